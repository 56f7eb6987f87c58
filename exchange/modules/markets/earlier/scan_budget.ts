/** X11 in version 1 at revision 0: `cancelAll` is refused for its cost, where X76 defers it. The fee of an order pays for ending it. But
 *  a scan that is rolled back or cancels nothing could be repeated without limit, so it has a budget. */

import type { UndoLog } from "../../../../ledger/tables/undo_log.ts";
import type { MarketsState } from "../state/markets_state.ts";
import { type CancelScope, isAllOrders } from "../state/mass_cancels.ts";

export class ScanBudget {
  readonly #state: MarketsState;
  readonly #undo: UndoLog;
  /** The orders that this block may still scan in undo scopes. */
  #undoableScansLeft = 0;
  /** The orders that were scanned for one market or one side. */
  readonly #scansBySubaccount = new Map<number, number>();

  constructor(state: MarketsState, undo: UndoLog) {
    this.#state = state;
    this.#undo = undo;
  }

  beginBlock(): void {
    this.#undoableScansLeft = this.#state.limits.blockScansMax;
    this.#scansBySubaccount.clear();
  }

  /** Returns false, and ends no order, if a budget does not cover the scan. */
  cancelAll(subaccount: number, scope: CancelScope): boolean {
    const { orders, massCancels, limits } = this.#state;
    const count = orders.lists.countOf(subaccount);
    if (this.#undo.isOpen) {
      if (count > this.#undoableScansLeft) return false;
      this.#undoableScansLeft -= count;
    }
    if (!isAllOrders(scope)) {
      const scans = (this.#scansBySubaccount.get(subaccount) ?? 0) + count;
      if (scans > limits.subaccountScansMax) return false;
      this.#scansBySubaccount.set(subaccount, scans);
    }
    massCancels.endOrders(subaccount, scope);
    return true;
  }
}
