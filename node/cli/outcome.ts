/** What became of a transaction that a command has sent, in words. */

import type { FollowResult } from "../../client/index.ts";
import { OPERATION_CODE_DESCRIPTIONS } from "../../ledger/transactions/result_codes.ts";
import { describeFailure } from "./node_option.ts";

export const FOLLOWING = { deadlineMs: 30_000, pauseMsMin: 20, pauseMsMax: 500 };

/** `words.not`: what has not happened. `words.again`: what to do about a transaction that may still be executed. */
export function describeUnfinished(
  result: Exclude<FollowResult, { type: "executed" }>,
  { node, words }: { readonly node: string; readonly words: { readonly not: string; readonly again: string } },
): string {
  const last = result.type === "deadline" && result.failure !== undefined ? ` (${describeFailure(result.failure, node)})` : "";
  const why =
    result.type === "failed"
      ? describeFailure(result.failure, node)
      : result.type === "dropped"
        ? `${result.refusal.code}: ${result.refusal.advice}`
        : `not executed after ${FOLLOWING.deadlineMs / 1_000} s${last}`;
  const until = "mayHappenUntil" in result ? result.mayHappenUntil : undefined;
  if (until === "never") return `${words.not}: ${why}`;
  return `${words.not} yet: ${why}. It may still happen${until === undefined ? "" : ` until height ${until}`}: ${words.again}`;
}

/** A sentence for each way in which an operation failed. */
export function explainCodes({ operationCodeNames }: { readonly operationCodeNames: readonly string[] }): readonly string[] {
  return Object.entries(OPERATION_CODE_DESCRIPTIONS)
    .filter(([name]) => name !== "ok" && operationCodeNames.includes(name))
    .map(([name, { meaning, advice }]) => `${name}: ${meaning} ${advice}`);
}
