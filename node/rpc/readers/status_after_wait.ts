/** The status of a transaction once it is final, or the client has waited long enough. */

import type { TransactionHash } from "../../../types/ids.ts";
import type { WaitOptions } from "../../ingress/transaction_tracker.ts";
import type { NodeCore, TransactionStatus } from "../core.ts";

/** Undefined: too many wait already. It runs on the engine's thread, where no block can come between the first look and the wait. */
export async function statusAfterWait(
  core: Pick<NodeCore, "transaction" | "waitForFinal">,
  hash: TransactionHash,
  options: WaitOptions,
): Promise<TransactionStatus | undefined> {
  if (core.transaction(hash).status !== "final") {
    const waiting = core.waitForFinal(hash, options);
    if (waiting === undefined) return undefined;
    await waiting;
  }
  return core.transaction(hash);
}
