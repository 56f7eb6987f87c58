/** X141: the work of finding an auction's price, as far as the state tells beforehand. */

import { MARKET_STATES } from "../../../types/markets/markets.ts";
import { AUCTION_ORDER_WORK } from "../limits.ts";
import { MARKET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

export const orderWorkOf = (state: MarketsState, market: number): number =>
  state.isContract(market) ? AUCTION_ORDER_WORK.contract : AUCTION_ORDER_WORK.spot;

/** As if all orders of a crossed book would trade. */
export function auctionWorkOf(state: MarketsState, market: number): number {
  const { book } = state;
  const ask = book.best(market, true);
  if (ask === 0 || book.best(market, false) < ask) return 0;
  return Math.ceil(orderWorkOf(state, market) * (book.countOf(market, false) + book.countOf(market, true)));
}

/** Whether the market's auction was due in the block of this time already. */
export function isOverdue({ markets }: MarketsState, market: number, lastMs: number): boolean {
  const atMs = markets.getInteger(market, MARKET.auctionAtMs);
  return atMs !== 0 && atMs <= lastMs && markets.get(market, MARKET.state) === MARKET_STATES.open;
}
