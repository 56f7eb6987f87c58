/** Finds and sizes the exits of an entry. It stands apart from the planner, so that a page can use it without loading any codec.
 *  It is pure. */

import { isUnlinkedExitOf, unlinkedPendingOf } from "./earlier_chains.ts";
import type { Entry, StoredTrigger } from "./order_terms.ts";

/** The take-profit and the stop-loss of an order, whichever program has placed them. */
export const exitsOf = (entry: Omit<Entry, "size">, triggers: readonly StoredTrigger[]): readonly StoredTrigger[] =>
  triggers.filter((each) =>
    each.isExit ? (each.entryId ?? 0) === entry.id && each.market === entry.market : isUnlinkedExitOf(entry, each),
  );

/** AM3: the size of an exit whose entry will have `lots` open. Only its pending lots change, and an exit for a part does not grow. */
export function resizedLotsOf(exit: StoredTrigger, entry: Entry, lots: number): number {
  // The trigger may have been read before the entry's last fill.
  const pending = exit.isExit ? Math.min(exit.pendingSize ?? 0, entry.size) : unlinkedPendingOf(exit, entry);
  return exit.size - pending + (pending === entry.size ? lots : Math.min(pending, lots));
}
