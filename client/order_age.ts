/** CL25: finds the orders that have waited for their turn through an outage. A transaction's expiry counts only from its signing. */

import { MARKET_OPERATION_KINDS } from "../types/markets/market_operation.ts";
import type { Operation } from "../types/transactions/transaction.ts";

const { place, quote } = MARKET_OPERATION_KINDS;

export interface OrderAges {
  /** A transaction of the queue was executed. */
  noteExecuted(): void;
  /** Call it when operations join the queue. The result says at their turn whether they are too old to be signed. */
  enter(operations: readonly Operation[]): () => boolean;
}

/** An order is too old once it has waited for `deadlineMs` in which nothing was executed. So a long queue that moves loses none. */
export function createOrderAges(deadlineMs: number): OrderAges {
  let executedMs = 0;
  let tooOldBeforeMs = 0;

  function noteOutage(): void {
    const sinceMs = performance.now() - deadlineMs;
    if (executedMs < sinceMs) tooOldBeforeMs = sinceMs;
  }

  return {
    noteExecuted() {
      noteOutage();
      executedMs = performance.now();
    },
    enter(operations) {
      const enteredMs = performance.now();
      return () => {
        noteOutage();
        return enteredMs < tooOldBeforeMs && operations.some((each) => each?.kind === place || each?.kind === quote);
      };
    },
  };
}
