/** X141: the work of finding an auction's price, as far as the state tells beforehand. X252: due auctions go first. */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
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

/** X21, X252: the markets take turns at being first, behind those whose auction is due. The oldest of these has the block's whole capacity. */
export function matchingOrderOf(state: MarketsState, { height, timeMs }: { readonly height: number; readonly timeMs: number }): number[] {
  const { markets, changes } = state;
  const due: number[] = [];
  const others: number[] = [];
  for (let turn = 0; turn < markets.count; turn++) {
    const market = 1 + ((height + turn) % markets.count);
    (changes.prepaidRemovals && isOverdue(state, market, timeMs) ? due : others).push(market);
  }
  const dueMsOf = (market: number): number => markets.getInteger(market, MARKET.auctionAtMs);
  return due.sort((left, right) => dueMsOf(left) - dueMsOf(right)).concat(others);
}
