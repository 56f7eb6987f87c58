/** HO24 The auction that orders would have had in the open, order by order and without sums of ciphertexts. */

/** Prices are ticks, and sizes lots. */
export interface PlainLimit {
  readonly isBuy: boolean;
  readonly price: number;
  readonly lots: number;
}

/** What a trader got, in scaled base units. */
export interface PlainOrder {
  readonly limits: readonly PlainLimit[];
  readonly added: { readonly size: bigint; readonly cash: bigint };
}

export interface AuctionTerms {
  readonly prices: readonly number[];
  readonly mid: number;
  readonly lot: number;
  readonly tickValue: number;
  readonly feePpm: number;
}

/** For the comparison's floating point. */
const TOLERANCE = 1e-3;

/** Whether price, volume and each trader's fill are those of a plain auction. A trader may lose less than a scaled base unit on each lot
 *  (HO7). */
export function equalsPlain(
  orders: readonly PlainOrder[],
  terms: AuctionTerms,
  result: { readonly price: number; readonly volume: number },
): boolean {
  const all = orders.flatMap(({ limits }) => limits);
  const lotsOf = (isMeant: (limit: PlainLimit) => boolean): number => all.filter(isMeant).reduce((sum, { lots }) => sum + lots, 0);
  const ranked = terms.prices.map((price) => {
    const demand = lotsOf((limit) => limit.isBuy && limit.price >= price);
    const supply = lotsOf((limit) => !limit.isBuy && limit.price <= price);
    return { price, volume: Math.min(demand, supply), surplus: Math.abs(demand - supply), distance: Math.abs(price - terms.mid) };
  });
  const [{ price, volume } = result] = ranked.sort((a, b) => b.volume - a.volume || a.surplus - b.surplus || a.distance - b.distance);
  if (volume !== result.volume || (volume > 0 && price !== result.price)) return false;

  function filledOf({ isBuy, price: limit, lots }: PlainLimit): number {
    const ahead = lotsOf((other) => other.isBuy === isBuy && (isBuy ? other.price > limit : other.price < limit));
    const beside = lotsOf((other) => other.isBuy === isBuy && other.price === limit);
    return lots * Math.min(1, Math.max(0, volume - ahead) / beside);
  }

  return orders.every(({ limits, added }) => {
    const sumOf = (termOf: (limit: PlainLimit) => number): number => limits.reduce((sum, limit) => sum + termOf(limit), 0);
    const bought = sumOf((limit) => (limit.isBuy ? 1 : -1) * filledOf(limit));
    const cash = -(bought + (sumOf(filledOf) * terms.feePpm) / 1e6) * price * terms.tickValue;
    const losses = [bought * terms.lot - Number(added.size), cash - Number(added.cash)];
    return losses.every((loss) => loss > -TOLERANCE && loss < sumOf(({ lots }) => lots) + TOLERANCE);
  });
}
