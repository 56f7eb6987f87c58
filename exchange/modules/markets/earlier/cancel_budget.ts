/** X132 before revision 2: an order that cannot trade may count as many cancels, and a forced order pays for them with its trades. */

import type { Capacity } from "../state/capacity.ts";

/** What a reduce-only order counts as if it fails an auction's screening. */
export const TIGHTENING_CANCELS = 16;

/** Returns false if nothing is left. Otherwise it uses `count`, or all that is left. */
export function useCancels(capacity: Capacity, count: number, { isForced } = { isForced: false }): boolean {
  if (capacity.cancelsLeft === 0) {
    if (!isForced || capacity.forcedTrades <= 0) return false;
    capacity.forcedTrades -= count;
    return true;
  }
  const own = Math.min(count, capacity.marketCancels);
  capacity.marketCancels -= own;
  capacity.cancels = Math.max(0, capacity.cancels - (count - own));
  return true;
}
