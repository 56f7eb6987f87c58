/** The one error that the client's own methods throw. Its message says what failed, why, and what to do. */

import type { Height } from "../../types/ids.ts";
import { meantHint } from "../../types/near.ts";
import type { OperationCodeName, TransactionCodeName } from "../../types/transactions/result_codes.ts";
import { isUnavailable } from "../http.ts";
import type { PreparedTransaction } from "../open.ts";
import type { Failure, FailureReason } from "./failures.ts";
import type { OperationResult, ProvableReceipt, Receipt, WaitOptions } from "./interface.ts";

type Retry = (options?: WaitOptions) => Promise<Receipt>;

interface Details extends Pick<ClientError, "type" | "reason" | "advice"> {
  readonly receipt?: Receipt;
  readonly transaction?: PreparedTransaction;
  readonly mayHappenUntil?: Height | "never" | undefined;
  readonly isRejected?: boolean | undefined;
  readonly mayBePublic?: boolean | undefined;
  readonly retry?: Retry;
  readonly cause?: unknown;
}

/** What the methods of `createClient` throw. It says whether the transaction was sent, why it failed, and what to do. */
export class ClientError extends Error {
  override readonly name = "ClientError";
  /** notSent: no node has the transaction. executed: it is final and failed. unfinished: it was submitted and has no proven result.
   *  read: the call was no transaction. */
  readonly type: "notSent" | "executed" | "unfinished" | "read";
  /** Any other string is a module's error or the code of a node's refusal. */
  readonly reason:
    | OperationCodeName
    | TransactionCodeName
    | FailureReason
    | "unanswered"
    | "deadline"
    | "aborted"
    | "unproven"
    | "resultLost"
    | (string & {});
  readonly advice: string;
  /** The last block in which the transaction may still be executed. Until this is "never", a new transaction could repeat its effect.
   *  "never" is one node's word with `prove: false`, and for a client with one node and no `chainId`. */
  readonly mayHappenUntil: Height | "never";
  /** A node has rejected the transaction, and `reason` says why. That node still has the signed bytes. */
  readonly isRejected: boolean;
  /** The transaction was encrypted and given to a node, so others may have read it, or still may. They could get ahead of a new one. */
  readonly mayBePublic: boolean;
  /** If `type` is "executed", or if a read fails after the transaction has succeeded. */
  declare readonly receipt: Receipt | undefined;
  /** If `type` is "unfinished". It is not enumerable, so that logs do not show bytes that can still be submitted. */
  declare readonly transaction: PreparedTransaction | undefined;
  readonly #retry: Retry | undefined;

  constructor(message: string, { type, reason, advice, receipt, transaction, mayHappenUntil = "never", retry, cause, ...more }: Details) {
    super(message, cause === undefined ? {} : { cause });
    this.type = type;
    this.reason = reason;
    this.advice = advice;
    this.mayHappenUntil = mayHappenUntil;
    this.isRejected = more.isRejected === true;
    this.mayBePublic = more.mayBePublic === true;
    this.#retry = retry;
    Object.defineProperties(this, { receipt: { value: receipt }, transaction: { value: transaction } });
  }

  /** CL17: submits the same signed bytes again and waits for their result, so it never pays twice. If they are rejected, it may
   *  pay for an empty transaction that takes their nonce. Unless `type` is "unfinished" it rejects with this error. */
  retry(options?: WaitOptions): Promise<Receipt> {
    return this.#retry?.(options) ?? Promise.reject(this);
  }
}

/** For an invalid argument. */
export const inputError = (advice: string): ClientError => new ClientError(advice, { type: "notSent", reason: "badInput", advice });

/** Throws ClientError "badInput" unless `given` is an object with only these keys. */
export function checkKeys(given: unknown, keys: readonly string[], example: string): void {
  if (typeof given !== "object" || given === null) throw inputError(`Expected an object, as in ${example}.`);
  const unknown = Object.keys(given).find((key) => !keys.includes(key));
  if (unknown !== undefined)
    throw inputError(`There is no option ${show(unknown)}${meantHint(unknown, keys)}. The options are ${keys.join(", ")}.`);
}

/** A caller's value in a message. */
export function show(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value.length > 80 ? `${value.slice(0, 80)}…` : value);
  if (typeof value === "bigint") return `${value}n`;
  return typeof value === "object" && value !== null ? "an object" : String(value);
}

/** Returns a success, and throws a failure. `what` begins the message, as in "The balance could not be read". */
export function orThrow<Success extends { readonly ok: true }>(
  result: Success | Failure,
  { what, type = "read" }: { readonly what: string; readonly type?: "notSent" | "read" },
): Success {
  if (result.ok) return result;
  const cause = "failure" in result ? result.failure : result.cause;
  throw new ClientError(`${what} (${result.reason}). ${result.advice}`, { type, reason: result.reason, advice: result.advice, cause });
}

/** CL51: for a read of a module that the caller can do without. Undefined if the chain lacks the module in a version that has it, or no
 *  node serves it. Throws ClientError for any other failure, such as a node that is down. */
export function unlessUnserved<Success extends { readonly ok: true }>(result: Success | Failure, what: string): Success | undefined {
  const isUnserved = !result.ok && (result.reason === "moduleInactive" || result.reason === "otherDeclaration" || isUnavailable(result));
  return isUnserved ? undefined : orThrow(result, { what });
}

/** `subject` names the transaction, as in "The payment of 5 USD to ab12cd34…". */
export function receiptOrThrow(
  result: OperationResult,
  context: {
    readonly subject: string;
    readonly resume: (transaction: PreparedTransaction, options?: WaitOptions) => Promise<OperationResult>;
  },
): ProvableReceipt {
  if (result.ok) return result;
  const { subject, resume } = context;
  if (result.type === "notSent") return orThrow<never>(result, { what: `${subject} was not sent`, type: "notSent" });
  const { type, reason, advice, mayBePublic } = result;
  if (result.type === "executed") {
    const others = result.results.length > 1 && result.results.includes("ok") ? ` Its operations: ${result.results.join(", ")}.` : "";
    const why = [result.meaning, advice].filter((text) => text !== undefined).join(" ");
    throw new ClientError(`${subject} failed in block ${result.height} (${reason}). ${why}${others}`, {
      type,
      reason,
      advice,
      mayBePublic,
      receipt: result,
    });
  }
  const { transaction, mayHappenUntil, isRejected } = result;
  const message =
    mayHappenUntil === "never"
      ? `${subject} was rejected (${reason}). ${advice}`
      : reason === "resultLost" || reason === "noReply"
        ? `${subject} has no known ${reason === "noReply" ? "reply" : "result"} (${reason}). ${advice}`
        : `${subject} ${isRejected ? "was rejected" : "has no result yet"} (${reason}). ${advice} It may have been executed, or still be until block ${mayHappenUntil}. ` +
          "Do not send a new one: call retry() on this error, which can never execute it twice.";
  const retry: Retry = async (options) => receiptOrThrow(await resume(transaction, options), context);
  throw new ClientError(message, { type, reason, advice, transaction, mayHappenUntil, isRejected, mayBePublic, retry });
}
