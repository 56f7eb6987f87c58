/** X65: the circuit breaker, which turns a contract's market to auctions for a while. */

import { BREAKER_BATCH_MS } from "../limits.ts";
import type { Contract } from "./records.ts";
import type { Store } from "./store.ts";

const MINUTE_MS = 60_000;

/** Runs once a second, while the contract is being edited. `lastMs` lies in the second in which it ran last. */
export function advanceBreaker(store: Store, contract: Contract, lastMs: number): void {
  const { markets, block } = store.context;
  if (20 * contract.forcedLots > contract.longs + contract.forcedLots) {
    contract.forcedLots = 0;
    tripBreaker(store, contract, lastMs);
  }
  if (contract.breakerUntilMs !== 0 && block.timeMs >= contract.breakerUntilMs) {
    contract.breakerUntilMs = 0;
    // Auctions that the venue has set meanwhile stay.
    if (markets.batchMsOf(contract.market) === BREAKER_BATCH_MS) markets.setAuction(contract.market, 0);
  }
  if (Math.floor(block.timeMs / MINUTE_MS) !== Math.floor(lastMs / MINUTE_MS)) contract.forcedLots = 0;
}

/** Auctions last until the end of the minute after that of `atMs`. The contract is being edited. */
export function tripBreaker({ context }: Store, contract: Contract, atMs: number): void {
  const { markets, block, emit } = context;
  const { market, breakerUntilMs } = contract;
  const untilMs = (Math.floor(atMs / MINUTE_MS) + 2) * MINUTE_MS;
  if (untilMs <= Math.max(block.timeMs, breakerUntilMs)) return;
  if (breakerUntilMs === 0) {
    if (markets.batchMsOf(market) !== 0) return;
    markets.setAuction(market, BREAKER_BATCH_MS);
  }
  contract.breakerUntilMs = untilMs;
  emit.breakerTripped({ market, untilMs });
}
