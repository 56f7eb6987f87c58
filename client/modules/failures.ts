/** Why a call of a module's client did not succeed. Every failure is a value with a literal reason and advice (CL4). */

import type { RpcFailure } from "../http.ts";
import type { SendError } from "../sender.ts";

/** badInput: a value does not fit its field. noAccount: the client has no account to sign with. moduleInactive, otherDeclaration: the chain does not run
 *  this module, or runs another declaration of it. behind: no node has reached the wanted height. absenceUnprovable: the node says that the key is
 *  missing, and the table is not ordered. */
export type ClientError = SendError | "badInput" | "noAccount" | "moduleInactive" | "otherDeclaration" | "behind" | "absenceUnprovable";

export type Failure<Reason extends string = ClientError> =
  | { readonly ok: false; readonly reason: Reason; readonly advice: string }
  | { readonly ok: false; readonly reason: "unanswered"; readonly advice: string; readonly failure: RpcFailure };

const CHECKPOINT = "Give the client a recent `checkpoint` from a node that you trust.";
const ADVICE: Partial<Readonly<Record<ClientError, string>>> = {
  noAccount: "Give `createClient` an `account` to sign with.",
  otherChain: "The node runs another chain. Check `urls` and `chainId`.",
  generating: "The validators are generating their sealing key. Try again in a moment.",
  replacedKey: "The node shows a sealing key that was replaced. Try again in a moment.",
  notCertified: "The node has no certified state to show yet. Try again in a moment.",
  behind: "No node has reached the wanted height. Try again, or add other nodes to `urls`.",
  stale: "The certified state is too old. Check this machine's clock, and that the chain makes progress.",
  absenceUnprovable: "The node says that there is no such key. Only a table with `ordered: true` can prove that.",
  otherDeclaration: "The chain runs another declaration of the module. Use the one that it runs.",
  checkpointNeeded: CHECKPOINT,
  otherCheckpoint: CHECKPOINT,
  noOperations: "Give at least one operation.",
  tooManyOperations: "The operations take more slots than one transaction has. Send them in several transactions.",
  operationOutOfRange: "A field of an operation is out of range.",
};

export function fail<Reason extends ClientError>(reason: Reason, advice?: string): Failure<Reason> {
  return { ok: false, reason, advice: advice ?? ADVICE[reason] ?? "The node sent invalid data. Use another node." };
}

export function unanswered(failure: RpcFailure): Failure {
  const advice = adviceOf(failure);
  // Two refusals of the routes of modules are reasons of their own, which callers act on.
  if (failure.type === "refused" && (failure.code === "moduleInactive" || failure.code === "notCertified"))
    return fail(failure.code, advice);
  return { ok: false, reason: "unanswered", advice, failure };
}

export function adviceOf(failure: RpcFailure): string {
  if (failure.type === "refused") return `${failure.message}; ${failure.advice}`;
  if (failure.type === "aborted") return "The caller's signal ended the call.";
  return `No node answered (${failure.type === "deadline" ? `not within ${failure.deadlineMs} ms` : failure.message}). Check the addresses.`;
}

/** A failure of the light client or the sender, with advice. */
export const withAdvice = (
  refusal: { readonly reason: ClientError } | { readonly reason: "unanswered"; readonly failure: RpcFailure },
): Failure => (refusal.reason === "unanswered" ? unanswered(refusal.failure) : fail(refusal.reason));
