/** X11 in revision 0: a crowded order table evicts from one market only. X133 replaces it. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { MarketsState } from "../state/markets_state.ts";

/** Evicts from the side with the greatest excess, the worst price first. Returns the number of evicted orders. */
export function evictFromOneMarket(state: MarketsState, tooMany: number): number {
  const { orders, markets, book, limits } = state;
  // X81: the shares of all sides of all markets together leave half of the table to others.
  const share = Math.floor(limits.ordersCrowded / (4 * markets.count));
  let crowded = 0;
  let most = 0;
  let isSell = true;
  for (let market = 1; market <= markets.count; market++) {
    const sells = book.countOf(market, true);
    const buys = book.countOf(market, false);
    const isContract = state.isContract(market);
    const excess = isContract ? Math.max(sells, buys) - share : sells - buys;
    if (excess > most) {
      crowded = market;
      most = excess;
      isSell = !isContract || sells >= buys;
    }
  }
  const count = Math.min(tooMany, most, limits.expiriesMax);
  let order = book.last(crowded, isSell);
  for (let ended = 0; ended < count; ended++) {
    orders.end(order, GONE_REASONS.room);
    order = book.ahead(order);
  }
  return count;
}
