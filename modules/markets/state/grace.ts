/** X254: after a halt of the chain, the owners of spot orders get time to cancel them. */

import { MARKET_STATES } from "../../../types/markets/markets.ts";
import { HALT_MS, SPOT_GRACE_MS } from "../limits.ts";
import { MARKET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** An idle chain waits for its heartbeat, which is no halt. */
export const isHalt = ({ gapMs, heartbeatMs }: Readonly<Record<"gapMs" | "heartbeatMs", number>>): boolean =>
  gapMs >= Math.max(HALT_MS, 2 * heartbeatMs);

/** Call between the transactions and matching, while the book is that of the last block. */
export function startGrace(state: MarketsState, timeMs: number): void {
  const { markets, book } = state;
  if (state.version === 1 || !state.changes.spotGrace) return;
  for (let market = 1; market <= markets.count; market++) {
    const hasOrders = book.countOf(market, false) + book.countOf(market, true) > 0;
    if (!hasOrders || state.isContract(market) || markets.get(market, MARKET.state) !== MARKET_STATES.open) continue;
    markets.setInteger(market, MARKET.auctionAtMs, Math.max(timeMs + SPOT_GRACE_MS, markets.getInteger(market, MARKET.auctionAtMs)));
  }
}
