/** The rejections that ingress produces itself, and which rejections are the fault of the peer that sent the transaction. */

import { SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import { FAST_FINALITY_OFF, MEMBERS_NOT_YET } from "../../engine/replica/epochs/before_members.ts";
import type { Refusal } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { MEMBERS_OFF } from "../../types/members/members.ts";

/** A transaction that did not parse has no hash. */
export type SubmitResult =
  | { readonly hash: TransactionHash; readonly refusal: undefined }
  | { readonly hash: TransactionHash | undefined; readonly refusal: Refusal };

export const BUSY: Refusal = {
  code: "busy",
  canRetry: true,
  advice: "this validator has more to check than it can; send the same bytes again in a moment",
};
export const STOPPING: Refusal = {
  code: "stopping",
  canRetry: true,
  advice: "this validator is stopping; send the same bytes to another one",
};
export const BAD_SIGNATURE: Refusal = {
  code: "badSignature",
  canRetry: false,
  advice:
    "the Ed25519 signature does not fit sender and payload; sign tag and encoded payload with the sender's key (what was signed for a bundle runs in that bundle alone)",
};

/** The replica has the transaction already. For the client that is acceptance, or it would sign a second one. */
export const HELD_CODES: ReadonlySet<string> = new Set(["duplicate", "alreadyFinal"]);

/** Rejections that do not depend on a node's height or state. */
export const FAULT_CODES: ReadonlySet<string> = new Set([
  BAD_SIGNATURE.code,
  SEALED_REFUSALS.badSeal.code,
  SEALED_REFUSALS.wrongChain.code,
  SEALED_REFUSALS.unknownSuite.code,
  SEALED_REFUSALS.gasLimitOutOfRange.code,
  // Only encrypted transactions are checked for this, since their fee is stated in the clear. An offer that merely misses the present
  // congestion prices is no fault (FE4).
  "feeTooLow",
]);

/** Rejections that we may excuse, but that a node of an earlier release, or one that has not yet activated changes of the validator set,
 *  penalizes. A message with such a transaction is not forwarded, or its sender could get us banned (E45, FF15). */
export const UNFORWARDED_CODES: ReadonlySet<string> = new Set([
  MEMBERS_OFF.code,
  MEMBERS_NOT_YET.code,
  FAST_FINALITY_OFF.code,
  SEALED_REFUSALS.wrongSealingKey.code,
]);
