/** Describes the result of a signed action in a trader's words. */

import { isCause, resultText, spelledOut } from "../../../client/dashboard/explorer/reasons.ts";
import type { Done } from "../../../client/dashboard/session.ts";
import type { RpcFailure } from "../../../client/http.ts";
import type { TradeResult } from "../../../client/trader.ts";

/** By the name of a result code. */
export type Advice = Readonly<Record<string, string>>;

const HINTS: Advice = {
  freeTooLow: "Deposit more, or cancel an order.",
  fundsTooLow: "The main account has less than that, once the transaction fee is paid.",
  subaccountExists: "The node was behind; send it again.",
  subaccountNotFound: "Deposit first.",
  orderNotFound: "It has been filled or cancelled meanwhile.",
  openSizeDiffers: "A part of the order was filled meanwhile, so nothing was changed.",
  noRight: "Log in again to renew this browser's permission to trade.",
};

const describeFailure = (failure: RpcFailure): string =>
  failure.type === "refused" ? `${failure.message}; ${failure.advice}` : "the node does not respond.";

/** A page's `own` advice comes before the node's, which is written for programs: the pages open a subaccount with its first deposit. */
export function describe(result: TradeResult, own: Advice = {}): Done {
  const failed = (text: string): Done => ({ isDone: false, text });
  if (result.type === "notSent") return failed(`Not sent: ${spelledOut(result.reason)}.`);
  if (result.type !== "executed" && typeof result.mayHappenUntil === "number")
    return failed(`No result yet. It may still be executed until block ${result.mayHappenUntil}.`);
  if (result.type === "failed") return failed(`Not accepted: ${describeFailure(result.failure)}`);
  if (result.type !== "executed") return failed(`Not executed: ${spelledOut(result.type)}.`);
  const { height, code, codeName, operationCodes, operationCodeNames } = result.status;
  if (code === 0) return { isDone: true, text: `Accepted in block ${height}.` };
  const operations = operationCodes.map((each, position) => ({ code: each, codeName: operationCodeNames[position] }));
  const advice = new Map(Object.entries({ ...HINTS, ...own })).get(operations.find(isCause)?.codeName ?? "") ?? result.status.advice;
  return failed(`${resultText({ code, codeName, operations })}. ${advice ?? ""}`.trimEnd());
}
