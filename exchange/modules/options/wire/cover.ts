/** X440: what the series of one expiry pay at each settlement price from 0 to its ceiling. The ledger and clients share it. Prices are
 *  ticks, sizes lots, and payoffs ticks · lots. */

export interface Holding {
  readonly kind: "future" | "call" | "put";
  /** Below the ceiling; 0 for a future. */
  readonly strike: number;
  /** Negative if short. */
  readonly size: number;
}

export interface Payoff {
  readonly price: number;
  readonly payoff: number;
}

/** What one bought lot pays at a settlement price that is not above the ceiling. */
export const lotPayoffOf = ({ kind, strike }: Omit<Holding, "size">, price: number): number =>
  Math.max(0, kind === "put" ? strike - price : price - strike);

/** The payoff at 0, at each strike and at the ceiling. It is linear between those prices, so one of them is the worst. */
export function payoffsOf(holdings: readonly Holding[], ceiling: number): Payoff[] {
  let payoff = 0;
  let slope = 0;
  for (const { kind, strike, size } of holdings) {
    if (kind !== "put") continue;
    payoff += size * strike;
    slope -= size;
  }
  let price = 0;
  const payoffs = [{ price, payoff }];
  for (const { strike, size } of holdings.toSorted((left, right) => left.strike - right.strike)) {
    payoff += slope * (strike - price);
    price = strike;
    // At its strike a call begins to gain, and a put stops losing.
    slope += size;
    payoffs.push({ price, payoff });
  }
  payoffs.push({ price: ceiling, payoff: payoff + slope * (ceiling - price) });
  return payoffs;
}

export function worstPayoffOf(holdings: readonly Holding[], ceiling: number): number {
  let worst = Number.POSITIVE_INFINITY;
  for (const { payoff } of payoffsOf(holdings, ceiling)) worst = Math.min(worst, payoff);
  return worst;
}
