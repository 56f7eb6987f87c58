/** X141: the work of finding an auction's price, as far as the state tells beforehand. */

import { MARKET_STATES } from "../../../types/markets/markets.ts";
import { ACCOUNT_WEIGHT_MAX, AUCTION_ORDER_WORK } from "../limits.ts";
import { MARKET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

export const orderWorkOf = (state: MarketsState, market: number): number =>
  state.isContract(market) ? AUCTION_ORDER_WORK.contract : AUCTION_ORDER_WORK.spot;

/** As if all orders of a crossed book would trade, and in a contract as if all were of the largest accounts (X144). */
export function auctionWorkOf(state: MarketsState, market: number): number {
  const { book } = state;
  const ask = book.best(market, true);
  if (ask === 0 || book.best(market, false) < ask) return 0;
  const orders = book.countOf(market, false) + book.countOf(market, true);
  const weight = state.isContract(market) ? Math.min(state.limits.auctionWeightMax, (ACCOUNT_WEIGHT_MAX - 1) * orders) : 0;
  return Math.ceil(orderWorkOf(state, market) * orders) + weight;
}

/** Whether the market's auction was due in the block of this time already. */
export function isOverdue({ markets }: MarketsState, market: number, lastMs: number): boolean {
  const atMs = markets.getInteger(market, MARKET.auctionAtMs);
  return atMs !== 0 && atMs <= lastMs && markets.get(market, MARKET.state) === MARKET_STATES.open;
}
