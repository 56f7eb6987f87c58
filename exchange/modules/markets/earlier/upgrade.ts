/** X72: the migration of the records from version 1 to version 2. */

import { STATUS, SUBACCOUNT } from "../state/market_layout.ts";
import type { MarketsState } from "../state/markets_state.ts";

/** Runs before the block of this height and time. The undo log covers it. */
export function upgradeToVersion2(
  { subaccounts }: MarketsState,
  { height, timeMs }: { readonly height: number; readonly timeMs: number },
): void {
  for (let slot = 1; slot < subaccounts.table.count; slot++) {
    if (subaccounts.get(slot, SUBACCOUNT.status) !== STATUS.open) continue;
    subaccounts.setInteger(slot, SUBACCOUNT.fromHeight, Math.max(1, height));
    subaccounts.setInteger(slot, SUBACCOUNT.quoteNumber, Math.min(subaccounts.getInteger(slot, SUBACCOUNT.quoteNumber), timeMs * 1_000));
  }
}
