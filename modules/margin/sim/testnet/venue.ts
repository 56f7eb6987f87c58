/** The perpetuals of a venue file on a testnet: traders in each. */

import { openSubaccount } from "../../../../client/market_operations.ts";
import { detailsOf, type Venue } from "../../../../node/venue_file/venue.ts";
import { GRAINS_MAX, SIZES, startTraders } from "../../../../testnet/venue/traders.ts";
import type { VenueContext, VenueWorkload } from "../../../../testnet/venue/workload.ts";
import { section as spotSection } from "../../../markets/commands/venue_section.ts";
import { margin } from "../../api.ts";
import { section } from "../../commands/venue_section.ts";

export const traffic: VenueWorkload = { start: startContracts };

async function startContracts(venue: Venue, context: VenueContext): Promise<void> {
  const spot = detailsOf(venue, spotSection);
  const contracts = detailsOf(venue, section)?.contracts ?? [];
  if (spot === undefined || contracts.length === 0) return;
  const reader = context.maker.use(margin).margin;
  await context.until("the first mark of each perpetual", async () => {
    const read = await reader.contracts({});
    return read.ok && (read.value?.contracts ?? []).every(({ status }) => status !== "stale");
  });
  // A subaccount has its margin in one asset, so the traders keep to that of the first contract.
  const { asset, minimum = "", grain } = spot.quotes.find((quote) => quote.asset === contracts[0]?.asset) ?? {};
  if (asset === undefined || grain === undefined) return;
  let worth = 0;
  const books = contracts.flatMap(({ feed, tick, lot, asset: own }, index) => {
    if (own !== asset) return [];
    // The reporters have begun this price.
    const price = context.priceOf(feed, Number(tick));
    worth += Math.max(SIZES.funds * Number(minimum), (SIZES.funds / SIZES.quote) * price() * Number(lot));
    return {
      market: spot.markets.length + index + 1,
      ticks: () => price() / Number(tick),
      lotsMin: () => Number(minimum) / (price() * Number(lot)),
    };
  });
  const grains = Math.min(GRAINS_MAX, Math.ceil((worth * Number(grain.denominator)) / Number(grain.numerator)));
  await startTraders(context, { books, deposits: [openSubaccount(), reader.operations.deposit({ subaccount: 0, asset, grains })] });
}
