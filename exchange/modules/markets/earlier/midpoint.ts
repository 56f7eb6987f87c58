/** X80 before revision 2: only a taker whose whole size rests at better prices skips the midpoint. */

import type { MarketStep } from "../state/market_step.ts";

/** The lots of a side at prices that a taker prefers to the midpoint. They lie within the levels that gave the midpoint. */
export function lotsBetterThan({ book, market }: MarketStep, isSell: boolean, midpoint: number): number {
  let lots = 0;
  for (let price = book.best(market, isSell); isSell ? price < midpoint : price > midpoint; price = book.worse(market, isSell, price)) {
    lots += book.totalAt(market, isSell, price).size;
  }
  return lots;
}
