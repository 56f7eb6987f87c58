/** Follows a command's transaction, and describes its result. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import type { ExecutedStatus, FollowResult } from "../../client/index.ts";
import { followOffers, type Offers } from "../../client/offers.ts";
import type { Rpc } from "../../client/rpc.ts";
import { type CodeDescription, OPERATION_CODE_DESCRIPTIONS } from "../../types/transactions/result_codes.ts";
import { CommandFailure, EXIT_CODES } from "../failure.ts";
import { describeValue, type JsonChoice, printResult } from "../result.ts";
import { describeFailure } from "./node_option.ts";

const FOLLOWING = { deadlineMs: 30_000, pauseMsMin: 20, pauseMsMax: 500 };

/** `not` says what has not happened. `again` says what to do about a transaction that may still be executed. */
type Words = { readonly not: string; readonly again: string };

interface ReportOptions extends JsonChoice, Pick<Offers, "raise"> {
  readonly rpc: Rpc;
  readonly node: string;
  readonly words: Words;
  readonly more?: object;
  /** The result codes of the module that the transaction is for, by name. */
  readonly codes?: Readonly<Record<string, CodeDescription>>;
}

/** Submits a transaction and waits until it is executed. Prints its status with `more`, and explains failed operations on standard error. Throws
 *  CommandFailure "liveness" if it is not executed. */
export async function submitAndReport(
  first: Offers["transaction"],
  { rpc, node, raise, words, more, codes, json }: ReportOptions,
): Promise<ExecutedStatus> {
  const { result, transaction } = await followOffers({ transaction: first, viaOf: () => rpc, raise }, FOLLOWING);
  if (result.type !== "executed") throw new CommandFailure("liveness", describeUnfinished(result, { node, words }));
  const { height, code, codeName } = result.status;
  const text = `Transaction ${transaction.hash} ${code === 0 ? "succeeded" : `failed (${codeName})`} at height ${height}.`;
  printResult({ ...result.status, ...more }, { json, text: [text, ...(more === undefined ? [] : [describeValue(more)])].join("\n") });
  for (const message of explainCodes(result.status, codes)) warn(message);
  return result.status;
}

export const warn = (message: string): void => void process.stderr.write(`${message}\n`);

export const exitCodeOfStatus = ({ code }: { readonly code: number }): number => (code === 0 ? EXIT_CODES.ok : EXIT_CODES.usage);

/** Polls until `isDone` accepts the value, at most `countMax` times. Returns the last value. */
export async function poll<Value>(
  ask: () => Promise<Value>,
  { isDone, countMax, pauseMs }: { readonly isDone: (value: Value) => boolean; readonly countMax: number; readonly pauseMs: number },
): Promise<Value> {
  for (let count = 1; ; count++) {
    const value = await ask();
    if (isDone(value) || count === countMax) return value;
    await sleep(pauseMs);
  }
}

function describeUnfinished(
  result: Exclude<FollowResult, { type: "executed" }>,
  { node, words }: { readonly node: string; readonly words: Words },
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

/** A message for each way in which an operation failed. */
function explainCodes(
  { operationCodeNames }: { readonly operationCodeNames: readonly string[] },
  codes: ReportOptions["codes"],
): readonly string[] {
  return Object.entries({ ...OPERATION_CODE_DESCRIPTIONS, ...codes })
    .filter(([name]) => name !== "ok" && operationCodeNames.includes(name))
    .map(([name, { meaning, advice }]) => `${name}: ${meaning} ${advice}`);
}
