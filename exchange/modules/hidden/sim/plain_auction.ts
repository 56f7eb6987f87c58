/** HO13: a call auction over orders in the clear, with its own arithmetic. */

export interface PlainTerms {
  readonly prices: readonly number[];
  readonly mid: number;
  readonly lot: number;
  readonly tickValue: number;
  readonly feePpm: number;
}

export interface PlainResult {
  readonly price: number;
  readonly volume: number;
  /** For each order, what it adds to its account. */
  readonly changes: readonly { size: bigint; cash: bigint }[];
}

interface Entry {
  readonly order: number;
  readonly isBuy: boolean;
  readonly limit: number;
  readonly lots: number;
}

const lotsOf = (entries: readonly Entry[]): number => entries.reduce((sum, { lots }) => sum + lots, 0);
const accepts = ({ isBuy, limit }: Entry, price: number): boolean => (isBuy ? limit >= price : limit <= price);

/** An order is its lots to buy at each price, then its lots to sell. */
export function runPlainAuction(orders: readonly (readonly number[])[], terms: PlainTerms): PlainResult {
  const { prices, mid } = terms;
  const entries = orders.flatMap((levels, order) =>
    levels.map((lots, level): Entry => ({ order, isBuy: level < prices.length, limit: prices[level % prices.length] as number, lots })),
  );
  const sideAt = (isBuy: boolean, price: number): Entry[] => entries.filter((each) => each.isBuy === isBuy && accepts(each, price));
  const volumeAt = (price: number): number => Math.min(lotsOf(sideAt(true, price)), lotsOf(sideAt(false, price)));
  const surplusAt = (price: number): number => Math.abs(lotsOf(sideAt(true, price)) - lotsOf(sideAt(false, price)));
  let best = prices;
  for (const cost of [(price: number) => -volumeAt(price), surplusAt, (price: number) => Math.abs(price - mid), (price: number) => price]) {
    const least = Math.min(...best.map(cost));
    best = best.filter((price) => cost(price) === least);
  }
  const price = best[0] as number;
  const volume = volumeAt(price);
  const changes = orders.map(() => ({ size: 0n, cash: 0n }));
  for (const entry of entries.filter((each) => each.lots > 0 && accepts(each, price))) {
    const atOrBefore = sideAt(entry.isBuy, entry.limit);
    const level = lotsOf(atOrBefore.filter(({ limit }) => limit === entry.limit));
    const filled = Math.max(0, Math.min(level, volume - (lotsOf(atOrBefore) - level)));
    const [change, each] = [changes[entry.order] as PlainResult["changes"][number], lotAt(terms, { ...entry, price, filled, level })];
    change.size += BigInt(entry.lots) * each.size;
    change.cash += BigInt(entry.lots) * each.cash;
  }
  return { price: volume === 0 ? 0 : price, volume, changes };
}

/** What a lot gets is rounded down, and what it gives is rounded up. */
export function lotAt(
  { lot, tickValue, feePpm }: Omit<PlainTerms, "prices" | "mid">,
  { isBuy, price, filled, level }: { readonly isBuy: boolean; readonly price: number; readonly filled: number; readonly level: number },
): { readonly size: bigint; readonly cash: bigint } {
  const part = (whole: bigint, ppm: number, isGiven: boolean): bigint => {
    const [above, below] = [whole * BigInt(filled) * BigInt(ppm), BigInt(level) * 1_000_000n];
    return isGiven ? -((above + below - 1n) / below) : above / below;
  };
  const worth = BigInt(price) * BigInt(tickValue);
  return { size: part(BigInt(lot), 1_000_000, !isBuy), cash: part(worth, 1_000_000 + (isBuy ? feePpm : -feePpm), isBuy) };
}
