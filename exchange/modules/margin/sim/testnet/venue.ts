/** The perpetuals of a venue file on a testnet: `sealstone maker` quotes them, and a taker trades. */

import { formatSteps } from "../../../../../types/assets/units.ts";
import { openSubaccount } from "../../../../client/market_operations.ts";
import { GRAINS_MAX, SIZES, startTraders } from "../../../../testnet/traders.ts";
import type { VenueContext, VenueWorkload } from "../../../../testnet/workload.ts";
import { detailsOf, type Venue } from "../../../../venue_file/venue.ts";
import { section as spotSection } from "../../../markets/commands/venue_section.ts";
import { margin } from "../../api.ts";
import { connectMaker } from "../../commands/maker/maker.ts";
import { type MakerSettings, makerSettingsOf, termsOf } from "../../commands/maker/settings.ts";
import { makerOf } from "../../commands/maker/venue_section.ts";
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
  const { asset, symbol, minimum = "", grain } = spot.quotes.find((quote) => quote.asset === contracts[0]?.asset) ?? {};
  if (asset === undefined || grain === undefined) return;
  let worth = 0;
  const books = contracts.flatMap(({ feed, tick, lot, asset: own, isIsolated }, index) => {
    if (own !== asset) return [];
    // The reporters have begun this price.
    const price = context.priceOf(feed, Number(tick));
    worth += Math.max(SIZES.funds * Number(minimum), (SIZES.funds / SIZES.quote) * price() * Number(lot));
    return {
      feed,
      isIsolated,
      market: spot.markets.length + index + 1,
      ticks: () => price() / Number(tick),
      lotsMin: () => Number(minimum) / (price() * Number(lot)),
    };
  });
  const grains = Math.min(GRAINS_MAX, Math.ceil((worth * Number(grain.denominator)) / Number(grain.numerator)));
  const capital = formatSteps(BigInt(grains), grain);
  const size = formatSteps(BigInt(Math.ceil(((grains / books.length) * SIZES.quote) / SIZES.funds)), grain);
  const terms = { capital: `${capital} ${symbol}`, size, layers: 2 };
  await startMaker(context, makerOf(venue) ?? { settings: makerSettingsOf({ ...terms, subaccount: 0 }) });
  // X465: each isolated contract gets a maker of its own, and the taker leaves it to the user.
  for (const [at, { feed }] of books.filter(({ isIsolated }) => isIsolated).entries())
    await startMaker(context, { settings: makerSettingsOf({ ...terms, subaccount: at + 1, markets: { [feed]: {} } }) });
  const shared = books.filter(({ isIsolated }) => !isIsolated);
  const deposits = [openSubaccount(), reader.operations.deposit({ subaccount: 0, asset, grains })];
  if (shared.length > 0) await startTraders(context, { books: shared, deposits, isQuoted: true });
}

/** Without `account` it uses the testnet's own. Resolves when it has sent its first quotes. */
async function startMaker(context: VenueContext, { account, settings }: { readonly account?: string; readonly settings: MakerSettings }) {
  const client = account === undefined ? context.maker : context.clientOf(account);
  const { decimal: amount, symbol } = settings.capital;
  const maker = await connectMaker({ client, asset: symbol, termsIn: (asset) => termsOf(settings, asset) });
  await maker.round(context.signal);
  // A genesis gives it its capital only in the fee asset, and only if the file lists no balances for it.
  if (account !== undefined && maker.last === undefined && maker.problem !== undefined)
    await context.maker.pay({ to: client.account ?? "", amount, asset: symbol, open: true, sealed: false, prove: false });
  await context.until("the maker's first quotes", () => maker.round(context.signal).then(() => maker.last !== undefined));
  context.own(maker.run(context.signal));
}
