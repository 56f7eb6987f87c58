/** The spot markets of a venue file on a testnet: traders in each. */

import type { Listing } from "../../../../../types/markets/parameters.ts";
import { deposit, openSubaccount } from "../../../../client/market_operations.ts";
import { GRAINS_MAX, SIZES, startTraders } from "../../../../testnet/traders.ts";
import type { VenueContext, VenueWorkload } from "../../../../testnet/workload.ts";
import { detailsOf, type Venue } from "../../../../venue_file/venue.ts";
import { section } from "../../commands/venue_section.ts";

/** Where a price starts if the file does not say. */
const TICKS_DEFAULT = 100_000;

export const traffic: VenueWorkload = {
  mockPrices: (venue) => detailsOf(venue, section)?.markets.map(({ symbol, mockPrice }) => [symbol, mockPrice]) ?? [],
  start: startSpot,
};

async function startSpot(venue: Venue, context: VenueContext): Promise<void> {
  const spot = detailsOf(venue, section);
  if (spot === undefined || spot.markets.length === 0) return;
  const funds = new Map<number, number>();
  const add = (asset: number, grains: number) => funds.set(asset, Math.min(GRAINS_MAX, (funds.get(asset) ?? 0) + Math.ceil(grains)));
  const books = spot.markets.map(({ symbol, tick }, index) => {
    const { base, quote, lot, tickValue } = spot.listings.markets[index] as Listing;
    const minimum = spot.parameters.orderUnitsMin * (spot.listings.assets.find(({ asset }) => asset === quote)?.unit ?? 0);
    const price = context.priceOf(symbol, TICKS_DEFAULT * Number(tick));
    const ticks = (): number => price() / Number(tick);
    const lotsMin = (): number => minimum / (ticks() * tickValue);
    const lots = Math.max(SIZES.funds * lotsMin(), SIZES.funds / SIZES.quote);
    add(base, lots * lot);
    add(quote, lots * ticks() * tickValue);
    return { market: index + 1, ticks, lotsMin };
  });
  await startTraders(context, { books, deposits: [openSubaccount(), ...[...funds].map(([asset, grains]) => deposit({ asset, grains }))] });
}
