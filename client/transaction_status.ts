/** CL17: asks a node what became of a transaction, gives it the bytes again if it has lost them, and decides whether it has expired. */

import type { Refusal } from "../types/application.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX } from "../types/limits.ts";
import { refusalOf } from "../types/transactions/result_codes.ts";
import type { TransactionStatus } from "./answers.ts";
import { type Answer, canRetry } from "./http.ts";
import type { PreparedTransaction } from "./open.ts";
import type { CallOptions, Rpc } from "./rpc.ts";

export interface Relayed extends PreparedTransaction {
  readonly expiryHeight: number;
}

/** The way to one node or several. */
export interface Via extends Pick<Rpc, "submit" | "transaction"> {
  /** True if `transaction` gives the result of `verdictAt`. */
  readonly givesVerdict?: boolean;
}

type Status = Promise<Answer<TransactionStatus>>;

/** The longest lifetime that the client gives a transaction, in blocks. */
export const EXPIRES_AFTER_MAX: number = SEALED_EXPIRY_HEIGHTS_MAX;

export const RESULT_LOST: Refusal = {
  code: "resultLost",
  canRetry: false,
  advice: "It has expired, and no node has all blocks that could contain it. Read the state, or ask an archive, to see whether it ran.",
};

/** It counts as dropped only if the node has every block that could contain it. After a state sync, a mempool also drops transactions
 *  that were executed in the skipped blocks. */
export async function verdictAt(rpc: Via, transaction: Relayed, options: CallOptions | undefined): Status {
  const answer = await resubmitIfUnknown(rpc, transaction, options);
  if (!answer.ok || answer.value.type !== "unknown") return answer;
  const { oldestHeight = 1, executedHeight, dropped } = answer.value;
  const hasAllBlocks = oldestHeight <= Math.max(1, transaction.expiryHeight - EXPIRES_AFTER_MAX);
  if (hasAllBlocks || dropped?.code === "feeTooLow") return answer;
  const hasExpired = executedHeight === undefined ? dropped?.code === "expired" : executedHeight > transaction.expiryHeight;
  return { ok: true, value: { ...answer.value, dropped: hasExpired ? RESULT_LOST : undefined } };
}

export const isLost = (answer: Answer<TransactionStatus>): boolean =>
  answer.ok && answer.value.type === "unknown" && answer.value.dropped === RESULT_LOST;

/** For a caller that has other nodes to ask: a result that this one has lost is merely unknown. */
export const withoutLoss = (answer: Answer<TransactionStatus>): Answer<TransactionStatus> =>
  answer.ok && answer.value.type === "unknown" && isLost(answer) ? { ok: true, value: { ...answer.value, dropped: undefined } } : answer;

export const statusAt: typeof verdictAt = async (...given) => withoutLoss(await verdictAt(...given));

/** It counts as expired only if the node still does not know it after refusing it as expired. */
async function resubmitIfUnknown(rpc: Via, transaction: Relayed, options: CallOptions | undefined): Status {
  const answer = await rpc.transaction(transaction.hash, options);
  if (!answer.ok || answer.value.type !== "unknown" || answer.value.dropped?.code === "expired") return answer;
  const sent = await rpc.submit(transaction.bytes, options);
  if (sent.ok) return { ok: true, value: { type: "pending" } };
  const code = sent.failure.type === "refused" ? sent.failure.code : undefined;
  if (code === "feeTooLow") return { ok: true, value: { ...answer.value, dropped: answer.value.dropped ?? refusalOf(code) } };
  if (code === undefined || canRetry(sent.failure)) return { ok: true, value: { ...answer.value, mayBeResent: true } };
  if (code !== "expired") return answer;
  const after = await rpc.transaction(transaction.hash, { signal: options?.signal });
  if (!after.ok || after.value.type !== "unknown") return after;
  // CL35: this response may be of another node than the refusal, and that node may lag.
  const { executedHeight = transaction.expiryHeight } = after.value;
  return executedHeight < transaction.expiryHeight ? after : { ok: true, value: { ...after.value, dropped: refusalOf("expired") } };
}
