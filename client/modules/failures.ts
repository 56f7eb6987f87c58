/** Why a call of the client did not succeed, as a value with a literal reason and advice (CL4). errors.ts makes exceptions of them. */

import type { RpcFailure } from "../http.ts";
import type { SendError } from "../sender.ts";

/** badInput: an argument is invalid. noAccount: the client has no account to sign with. signerFailed: the signer threw. unknownSender: the
 *  signing account is not open. noSealing: the chain has no encrypted mempool. noFaucet: the address is no testnet's.
 *  moduleInactive, otherDeclaration: the chain does not run
 *  this module, or runs another declaration of it. absenceUnprovable: the node says that the key is missing, and the table is not ordered.
 *  notRevived: the signing account is in cold storage, and its revival failed. noResultProof: the chain commits to results, and the node serves no proof of one.
 *  unprovenTerms: the node lists a symbol, decimals, a tick or a lot that it does not prove. */
export type FailureReason =
  | SendError
  | "badInput"
  | "noAccount"
  | "signerFailed"
  | "unknownSender"
  | "notRevived"
  | "noSealing"
  | "noFaucet"
  | "moduleInactive"
  | "otherDeclaration"
  | "absenceUnprovable"
  | "noResultProof"
  | "unprovenTerms";

export type Failure<Reason extends string = FailureReason> =
  | { readonly ok: false; readonly reason: Reason; readonly advice: string; readonly cause?: unknown }
  | { readonly ok: false; readonly reason: "unanswered"; readonly advice: string; readonly failure: RpcFailure };

const CHECKPOINT = "Give the client a recent `checkpoint` from a node that you trust.";
const HINTS: Partial<Readonly<Record<FailureReason, string>>> = {
  noAccount: "Give `createClient` an `account` to sign with.",
  otherChain: "The node runs another chain. Check `url` and `chainId`.",
  noFaucet: "This address has no faucet. Use the one that `sealstone testnet up` prints.",
  noSealing: "This chain has no encrypted mempool. Send the transaction without sealing.",
  noResultProof: "The node keeps no history, so it cannot prove results. Add a node that does to `url`, or pass `prove: false`.",
  inBundle: "The node reports that it ran in a builder's bundle, which this chain cannot prove.",
  retiredSet: "Only validators that the client no longer trusts have certified it.",
  wrongEpoch: "The node is behind a change of validators. Try again, or use another node.",
  replacedValidators: "The node is behind a change of validators. Try again, or use another node.",
  generating: "The validators are generating their sealing key. Try again in a moment.",
  replacedKey: "The node shows a sealing key that was replaced. Try again in a moment.",
  notCertified: "The node has no certified state to show yet. Try again in a moment.",
  behind: "No node has reached the wanted height. Try again, or add other nodes to `url`.",
  stale: "The certified state is too old. Check this machine's clock, and that the chain makes progress.",
  absenceUnprovable: "The node says that there is no such key. Only a table with `ordered: true` can prove that.",
  otherDeclaration: "The chain runs another declaration of the module. Use the one that it runs.",
  checkpointNeeded: CHECKPOINT,
  otherCheckpoint: CHECKPOINT,
  badFee: 'Give `fee` and `feeCap` as a decimal of the fee asset such as "0.05", or as a bigint in smallest units. `fee` may be "advised".',
  feeAboveCap: "The fee is above your cap. Wait until prices fall, or raise `feeCap` (for commands: SEALSTONE_FEE_CAP).",
  feeTooLow: "The `fee` is below the chain's floors, so the transaction could be decrypted without running. Raise it, or leave it out.",
  waitedTooLong: "The order waited behind transactions that got no result, and was not sent. Send it again if you still want it.",
  noOperations: "Give at least one operation.",
  tooManyOperations: "The operations take more slots than one transaction has. Send them in several transactions.",
  operationOutOfRange: "A field of an operation is out of range. An id has 64 hex digits, and an amount is a bigint in the smallest unit.",
};

export function fail<Reason extends FailureReason>(reason: Reason, advice?: string): Failure<Reason> {
  return { ok: false, reason, advice: advice ?? HINTS[reason] ?? "The node sent invalid data. Use another node." };
}

export function unanswered(failure: RpcFailure): Failure {
  const advice = adviceOf(failure);
  // Two refusals of the routes of modules are reasons of their own, which callers act on.
  if (failure.type === "refused" && (failure.code === "moduleInactive" || failure.code === "notCertified"))
    return fail(failure.code, advice);
  return { ok: false, reason: "unanswered", advice, failure };
}

export function adviceOf(failure: RpcFailure): string {
  if (failure.type === "refused") return `The node answered: ${failure.message}; ${failure.advice}`.replace(/\.?$/, ".");
  if (failure.type === "aborted") return "The caller's signal ended the call.";
  return `No node answered (${failure.type === "deadline" ? `not within ${failure.deadlineMs} ms` : failure.message}). Check that one is running, and its address.`;
}

/** A failure of the light client or the sender, with advice. */
export const withAdvice = (
  refusal: { readonly reason: FailureReason } | { readonly reason: "unanswered"; readonly failure: RpcFailure },
): Failure => (refusal.reason === "unanswered" ? unanswered(refusal.failure) : fail(refusal.reason));
