/** In revision 0, all accounts of an asset share an allowance for what they withdraw beyond their deposits (X55). */

import { mulDivFloor } from "../state/numbers.ts";
import type { Pool } from "../state/pool.ts";
import type { Store } from "../state/store.ts";

const ALLOWANCE_REFILL_MS = 8 * 3_600_000;

/** X55: what can be withdrawn now beyond what was paid in. With X160 that is nothing. */
export function allowanceOf({ context }: Store, { held, allowance, allowanceMs }: Pool): number {
  if (context.changes.profitWaits) return 0;
  const nowMs = context.block.timeMs;
  const capacity = Math.floor(held / 10);
  const elapsedMs = Math.max(0, Math.min(nowMs - allowanceMs, ALLOWANCE_REFILL_MS));
  return Math.min(capacity, allowance + mulDivFloor(capacity, elapsedMs, ALLOWANCE_REFILL_MS));
}

/** Call it before `held` changes, while the pool is being edited. */
export function refillAllowance(store: Store, pool: Pool): void {
  pool.allowance = allowanceOf(store, pool);
  pool.allowanceMs = store.context.block.timeMs;
}
