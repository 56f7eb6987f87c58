/** X105: names for the series that have expired. The state forgets them, but an account's trades and notices still name their markets.
 *  The same holds for the market that a perpetual had before a change of tick (X274). */

import type { Client } from "../../../client/modules/client.ts";
import { unlessUnserved } from "../../../client/modules/errors.ts";
import { margin } from "../../modules/margin/api.ts";
import { options as api } from "../../modules/options/api.ts";
import { type Catalog, formatPrice, formatSize, isSettled, type MarketInfo, seriesOf } from "../catalog.ts";

const UNREAD = "The terms of a settled market could not be read";

/** Adds these markets where the catalog lacks their terms, from the events of their settlement. One whose event the node no longer has is
 *  "market 7" and counts in lots and ticks. Throws ClientError if the node could not be asked. */
export async function withExpiredSeries(client: Client, catalog: Catalog, numbers: readonly number[]): Promise<Catalog> {
  const listed = new Map(catalog.markets.map((each) => [each.market, each]));
  const contract = catalog.markets.find(({ isContract }) => isContract);
  if (contract === undefined) return catalog;
  let minHeight: number | undefined;
  for (const market of new Set(numbers)) {
    const known = listed.get(market);
    if (known !== undefined && !isSettled(known)) continue;
    // A node writes a block's events after its state has forgotten the series.
    minHeight ??= (await client.read((rpc) => rpc.status())).executedHeight;
    const read = await client.use(api).options.events.seriesSettled({ where: { market }, count: 1 }, { minHeight });
    const terms = unlessUnserved(read, UNREAD)?.value.events[0]?.fields;
    const perpetual = await withEarlierTerms(client, listed, { market: terms?.perpetual ?? market, minHeight });
    listed.set(market, terms && perpetual ? seriesOf(perpetual, terms) : (perpetual ?? known ?? unnamed(contract, market)));
  }
  return { ...catalog, markets: [...listed.values()] };
}

/** A perpetual's earlier market is "BTC-PERP#2", in its own tick and lot. Any other market stays as it is listed. */
async function withEarlierTerms(
  client: Client,
  listed: ReadonlyMap<number, MarketInfo>,
  { market, minHeight }: Readonly<Record<"market" | "minHeight", number>>,
): Promise<MarketInfo | undefined> {
  const known = listed.get(market);
  if (known === undefined || !isSettled(known)) return known;
  const read = await client.use(margin).margin.events.tickSet({ where: { market }, count: 1 }, { minHeight });
  const change = unlessUnserved(read, UNREAD)?.value.events[0]?.fields;
  if (change === undefined || change.successor <= market) return known;
  const successor = await withEarlierTerms(client, listed, { market: change.successor, minHeight });
  if (successor === undefined || isSettled(successor)) return known;
  const terms = { ...known, base: { ...successor.base, decimals: change.sizeDecimals }, lot: change.lot };
  return { ...terms, symbol: `${terms.base.symbol}-PERP#${market}`, tickSize: formatPrice(terms, 1), lotSize: formatSize(terms, 1) };
}

function unnamed(contract: MarketInfo, market: number): MarketInfo {
  const base = { ...contract.base, symbol: "lots", decimals: 0 };
  const quote = { ...contract.quote, symbol: "ticks", decimals: 0, grainDigits: 0 };
  return { ...contract, market, symbol: `market ${market}`, base, quote, lot: 1, tickValue: 1 };
}
