/** How a transaction is given to an order link, and what comes of it. */

import type { ExecutedStatus } from "../answers.ts";

export interface LinkSending {
  /** How long the link may take, waiting for room included. */
  readonly patienceMs: number;
  /** It waits for no other transaction. */
  readonly isUrgent?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Without a result, HTTP takes over with the same bytes. unsent: the node does not have them. inDoubt: it may have them. late: it may,
 *  and has used up the patience. */
export type LinkOutcome = ExecutedStatus | { readonly type: "unsent" | "inDoubt" | "late" };
