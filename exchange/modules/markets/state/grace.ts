/** X254: after a halt of the chain, the owners of spot orders get time to cancel them. X500: so does whoever has a deadline. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { followsRevisions } from "../../../../types/markets/versions.ts";
import { HALT_GRACE_MS, HALT_MS } from "../limits.ts";
import { MARKET, MARKETS_META } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** An idle chain waits for its heartbeat, which is no halt. */
export const isHalt = ({ gapMs, heartbeatMs }: Readonly<Record<"gapMs" | "heartbeatMs", number>>): boolean =>
  gapMs >= Math.max(HALT_MS, 2 * heartbeatMs);

/** Call between the transactions and matching, while the book is that of the last block. */
export function startGrace(state: MarketsState, timeMs: number): void {
  const { markets, book } = state;
  if (!followsRevisions(state.version) || !state.changes.spotGrace) return;
  for (let market = 1; market <= markets.count; market++) {
    const hasOrders = book.countOf(market, false) + book.countOf(market, true) > 0;
    if (!hasOrders || state.isContract(market) || markets.get(market, MARKET.state) !== MARKET_STATES.open) continue;
    markets.setInteger(market, MARKET.auctionAtMs, Math.max(timeMs + HALT_GRACE_MS, markets.getInteger(market, MARKET.auctionAtMs)));
  }
}

export const graceUntilMsOf = ({ meta }: MarketsState): number => readInteger(meta.words, MARKETS_META.graceUntilMs);

/** X500: the time with which a deadline is compared at this block time. It never falls. */
export function deadlineTimeAt({ meta: { words } }: MarketsState, timeMs: number): number {
  return timeMs < readInteger(words, MARKETS_META.graceUntilMs) ? Math.min(timeMs, readInteger(words, MARKETS_META.haltedMs)) : timeMs;
}

/** X549: a stop that ran when a halt began gets the halt's length back, in the first block after it. */
export function stopEndOf(state: MarketsState, { untilMs, timeMs }: Readonly<Record<"untilMs" | "timeMs", number>>): number {
  return state.changes.stopsOutlastHalts && untilMs > deadlineTimeAt(state, timeMs) ? untilMs + state.haltMs : untilMs;
}

/** Call before anything else of the first block after a halt. `lastMs` is the time of the block before. */
export function stopDeadlineTime(state: MarketsState, { lastMs, timeMs }: Readonly<Record<"lastMs" | "timeMs", number>>): void {
  if (!followsRevisions(state.version) || !state.changes.deadlinesOutlastHalts) return;
  const { words } = state.meta;
  writeInteger(words, MARKETS_META.haltedMs, deadlineTimeAt(state, lastMs));
  // A whole second, so that all blocks of one second agree on which checkpoints have run (X160).
  writeInteger(words, MARKETS_META.graceUntilMs, timeMs - (timeMs % 1_000) + HALT_GRACE_MS);
}
