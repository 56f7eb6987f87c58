/** Finds the exits of an entry. It stands apart from the planner, so that a page can use it without loading any codec. It is pure. */

import { isUnlinkedExitOf } from "./earlier_chains.ts";
import type { Entry, StoredTrigger } from "./order_terms.ts";

/** The take-profit and the stop-loss of an order, whichever program has placed them. */
export const exitsOf = (entry: Omit<Entry, "size">, triggers: readonly StoredTrigger[]): readonly StoredTrigger[] =>
  triggers.filter((each) =>
    each.isExit ? (each.entryId ?? 0) === entry.id && each.market === entry.market : isUnlinkedExitOf(entry, each),
  );
