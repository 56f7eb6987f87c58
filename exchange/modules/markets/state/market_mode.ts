/** Whether a market trades continuously or in auctions (X71), and its state (X13, X47). */

import { MARKET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

export interface AuctionTerms {
  /** The time between auctions; 0: after the next auction the market trades continuously. */
  readonly batchMs: number;
  /** The time of the next auction; 0: `batchMs` from now. */
  readonly atMs: number;
  readonly nowMs: number;
}

export function isInAuction({ markets }: MarketsState, market: number): boolean {
  return markets.getInteger(market, MARKET.auctionAtMs) !== 0;
}

/** A market leaves auctions only through a last one, because its book may be crossed. */
export function setAuction(state: MarketsState, market: number, { batchMs, atMs, nowMs }: AuctionTerms): void {
  if (batchMs === 0 && atMs === 0 && !isInAuction(state, market)) return;
  state.markets.set(market, MARKET.batchMs, batchMs);
  state.markets.setInteger(market, MARKET.auctionAtMs, atMs === 0 ? nowMs + batchMs : atMs);
  passOn(state, market);
}

/** `value` is one of MARKET_STATES. Setting it ends a halt (X47). */
export function setMarketState(state: MarketsState, market: number, value: number): void {
  state.markets.set(market, MARKET.state, value);
  state.markets.set(market, MARKET.isHalted, 0);
  passOn(state, market);
}

/** SH2: the hub has changed its copy of a market that trades on another shard. */
function passOn({ markets, others }: MarketsState, market: number): void {
  if (markets.get(market, MARKET.away) !== 0) others?.noteMarket(market);
}
