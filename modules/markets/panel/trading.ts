/** Describes the result of a signed action in a trader's words (LG14). */

import { isCause } from "../../../client/dashboard/explorer/reasons.ts";
import { UNCONFIRMED, type Words, wordsOf } from "../../../client/dashboard/result_words.ts";
import type { Done } from "../../../client/dashboard/session.ts";
import type { TradeResult } from "../../../client/trader.ts";

/** `own` has the words for codes that mean something else on this page. */
export function describe(result: TradeResult, own: Words = {}): Done {
  const failed = (name: string, before = ""): Done => ({ isDone: false, text: before + wordsOf(name, own) });
  if (result.type === "notSent") return failed(result.reason);
  if (result.type !== "executed" && typeof result.mayHappenUntil === "number") return { isDone: false, text: UNCONFIRMED };
  if (result.type === "failed") return failed(result.failure.type === "refused" ? result.failure.code : result.failure.type);
  if (result.type !== "executed") return failed(result.type === "dropped" ? result.refusal.code : result.type);
  const { code, codeName, operationCodes, operationCodeNames } = result.status;
  if (code === 0) return { isDone: true, text: "Done." };
  const cause = operationCodeNames[operationCodes.findIndex((each) => isCause({ code: each }))];
  return failed(cause ?? codeName, operationCodes.includes(0) ? "Only a part was done. " : "");
}
