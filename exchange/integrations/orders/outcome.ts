/** OM1: what has become of a transaction. */

import { ClientError } from "../../../client/modules/errors.ts";
import type { Receipt } from "../../../client/modules/interface.ts";

export type Outcome =
  | { readonly type: "executed"; readonly height: number }
  /** It has had no effect, and never will. */
  | { readonly type: "failed"; readonly error: ClientError }
  /** It has expired at `height`, and no node has the blocks that say whether it was executed. */
  | { readonly type: "lost"; readonly error: ClientError; readonly height: number }
  /** Only the same bytes may be submitted again. */
  | { readonly type: "undecided"; readonly error: ClientError };

/** CL17: whether the transaction may have been executed, or still be. */
export const isUndecided = (error: ClientError): boolean => error.type === "unfinished" && error.mayHappenUntil !== "never";

export async function outcomeOf(sending: Promise<Pick<Receipt, "height">>): Promise<Outcome> {
  try {
    return { type: "executed", height: (await sending).height };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.reason === "resultLost") return { type: "lost", error, height: Number(error.mayHappenUntil) };
    return { type: isUndecided(error) ? "undecided" : "failed", error };
  }
}

/** CL17: a node that rejects an order can still submit it, and whoever hears of a failure sends another. So a rejection is proven. */
export async function settledOutcomeOf(sending: Promise<Pick<Receipt, "height">>, signal?: AbortSignal): Promise<Outcome> {
  const outcome = await outcomeOf(sending);
  return outcome.type !== "executed" && outcome.error.isRejected ? outcomeOf(outcome.error.retry({ prove: true, signal })) : outcome;
}
