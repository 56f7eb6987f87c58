/** Orders that the chain ends before a block, worst price first: those of a crowded table (X133), and of a market that drains (X132). */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER_END_WORK } from "../limits.ts";
import { MARKET, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

interface Side {
  readonly market: number;
  readonly isSell: boolean;
}

/** X133: evicts from one side after the other, the largest excess first. Returns the number of evicted orders. */
export function evictAcrossMarkets(state: MarketsState, tooMany: number): number {
  const { ordersMax, ordersCrowded, expiriesMax } = state.limits;
  const wanted = Math.min(tooMany + Math.floor((ordersMax - ordersCrowded) / 8), expiriesMax, affordableEnds(state));
  let ended = 0;
  for (const side of excessesOf(state).sort((left, right) => right.excess - left.excess))
    ended += endWorst(state, side, { count: Math.min(side.excess, wanted - ended), reason: GONE_REASONS.room });
  return ended;
}

/** X132: goes on with the markets whose orders a module has ended. Returns how much of the budget it has used. */
export function drainMarkets(state: MarketsState, budget: number): number {
  const { markets } = state;
  let ended = 0;
  for (let market = 1; market <= markets.count && ended < budget; market++) {
    const reason = markets.get(market, MARKET.endingReason);
    if (reason === 0) continue;
    for (const isSell of [false, true]) ended += endWorst(state, { market, isSell }, { count: budget - ended, reason });
    if (ended < budget) markets.set(market, MARKET.endingReason, 0);
  }
  return ended;
}

/** X140: the orders that may end for one cause before the transactions, with half of the work that is left. */
export const affordableEnds = ({ budget }: MarketsState): number => Math.ceil(budget.left / 2 / ORDER_END_WORK);

/** By market, sellers first. */
function excessesOf(state: MarketsState): (Side & { readonly excess: number })[] {
  const { markets, book, limits } = state;
  const open = Array.from({ length: markets.count }, (_, at) => at + 1).filter((market) => markets.get(market, MARKET.isClosed) === 0);
  const share = Math.floor(limits.ordersCrowded / (4 * open.length));
  const sides = open.flatMap((market) => {
    const sells = book.countOf(market, true);
    const buys = book.countOf(market, false);
    if (!state.isContract(market)) return [{ market, isSell: true, excess: sells - buys }];
    return [true, false].map((isSell) => ({ market, isSell, excess: (isSell ? sells : buys) - share }));
  });
  return sides.filter(({ excess }) => excess > 0);
}

/** Returns how many it has ended. The book still has the orders that have ended in this block. */
function endWorst(
  { book, orders, budget }: MarketsState,
  { market, isSell }: Side,
  { count, reason }: { readonly count: number; readonly reason: number },
): number {
  let ended = 0;
  for (let order = book.last(market, isSell); order !== 0 && ended < count; order = book.ahead(order)) {
    if (orders.records.get(order, ORDER.status) !== STATUS.open) continue;
    orders.end(order, reason);
    ended++;
  }
  budget.count(ORDER_END_WORK * ended);
  return ended;
}
