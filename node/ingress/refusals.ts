/** What the way in refuses by itself, and which refusals are the fault of a peer that sent the transaction. */

import { SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import type { Refusal } from "../../types/application.ts";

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

/** Refusals that do not depend on where a node stands. */
export const FAULT_CODES: ReadonlySet<string> = new Set([
  BAD_SIGNATURE.code,
  SEALED_REFUSALS.badSeal.code,
  SEALED_REFUSALS.wrongChain.code,
  SEALED_REFUSALS.unknownSuite.code,
  SEALED_REFUSALS.gasLimitOutOfRange.code,
  // Asked of sealed ones alone, whose fee stands in the envelope; what a chain asks for is fixed in its genesis.
  "feeTooLow",
]);
