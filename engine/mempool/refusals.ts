/** The mempool's refusals. Each has a stable code, a flag for whether the same bytes may succeed later, and advice for the user. */

import type { Refusal } from "../../types/application.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";

export type PoolRefusalCode =
  "duplicate" | "expired" | "oversize" | "nonceConflict" | "senderLimit" | "insufficientForFee" | "poolFull" | "evicted";

/** Codes that apply only to sealed transactions, which are encrypted to the validators' threshold key inside a readable envelope. */
export type SealedRefusalCode =
  | "wrongChain"
  | "unknownSuite"
  | "noSealingKey"
  | "wrongSealingKey"
  | "gasLimitOutOfRange"
  | "expiryTooFar"
  | "badSeal"
  | "sealingKeyReplaced";

export const POOL_REFUSALS: Readonly<Record<PoolRefusalCode, Refusal>> = {
  duplicate: {
    code: "duplicate",
    canRetry: false,
    advice: "This transaction is already waiting to be ordered. Nothing to do: ask for its status by its hash.",
  },
  expired: {
    code: "expired",
    canRetry: false,
    advice: "The expiry height has passed. Sign the transaction again with a later expiry height.",
  },
  oversize: {
    code: "oversize",
    canRetry: false,
    advice: "The transaction is larger than this validator's whole pool. Split it, or send it to another validator.",
  },
  nonceConflict: {
    code: "nonceConflict",
    canRetry: false,
    advice: "Another transaction of this sender with the same nonce is waiting. Sign again with an unused nonce.",
  },
  senderLimit: {
    code: "senderLimit",
    canRetry: true,
    advice: "This sender has too many transactions waiting. Send the same bytes again when some of them are final.",
  },
  /** The application uses the same code for a sender that cannot pay at all. */
  insufficientForFee: {
    code: "insufficientForFee",
    canRetry: true,
    advice:
      "The sender cannot pay this fee beside those of what it has waiting. Send the same bytes again when some of that is final, or fund the account.",
  },
  poolFull: {
    code: "poolFull",
    canRetry: true,
    advice:
      "This validator's pool is full. Send the same bytes again in a moment, or sign again with the same nonce and twice the fee or feeMax: those that pay more get in.",
  },
  /** Reported for a transaction that was evicted later (M5). `add` never returns it. */
  evicted: {
    code: "evicted",
    canRetry: true,
    advice:
      "The pool was full and others offered more, or this sender held most of it. Send the same bytes again in a moment; until it expires, another validator may still order it.",
  },
};

/** The refusal for a sender with too many *deferred* transactions, which blocks pass over until its earlier ones are executed (M8). */
export const TOO_MANY_DEFERRED: Refusal = {
  ...POOL_REFUSALS.senderLimit,
  advice:
    "This sender has too many transactions that wait for its earlier ones, which may spend its balance, or for the gas of a block. Send the same bytes again when some of them are final, or use several accounts.",
};

/** Too many bytes already wait for the ledger's prechecks (M10). */
export const NOT_PRECHECKED: Refusal = {
  code: "busy",
  canRetry: true,
  advice: "This node's ledger has more to check than it can. Send the same bytes again in a moment.",
};

/** A refusal that names the acceptable heights. `height` is the lowest one still to be ordered. */
export function expiredAt(height: number): Refusal {
  const { code, canRetry } = POOL_REFUSALS.expired;
  return { code, canRetry, advice: `The expiry height has passed. Sign the transaction again with one from ${height} on.` };
}

/** The same for sealed transactions, whose expiry height is bounded on both sides. */
export function expiryOutOfRange(code: "expired" | "expiryTooFar", height: number): Refusal {
  const { canRetry } = code === "expired" ? POOL_REFUSALS.expired : SEALED_REFUSALS.expiryTooFar;
  const what = code === "expired" ? "The expiry height has passed." : "The expiry height is too far ahead.";
  return { code, canRetry, advice: `${what} Seal and sign again with one from ${height} to ${height + SEALED_EXPIRY_HEIGHTS_MAX}.` };
}

export const SEALED_REFUSALS: Readonly<Record<SealedRefusalCode, Refusal>> = {
  wrongChain: {
    code: "wrongChain",
    canRetry: false,
    advice: "The envelope is for another chain. Seal and sign again with this chain's id.",
  },
  unknownSuite: {
    code: "unknownSuite",
    canRetry: false,
    advice: "This chain seals with another suite. Ask for its sealing key and seal again with the suite that it names.",
  },
  noSealingKey: {
    code: "noSealingKey",
    canRetry: true,
    advice: "The validators have not made a sealing key yet. Ask for the key in a moment and seal to it, or send an open transaction.",
  },
  wrongSealingKey: {
    code: "wrongSealingKey",
    canRetry: false,
    advice: "The envelope is sealed to a key that is not in use. Ask for the sealing key and seal again.",
  },
  gasLimitOutOfRange: {
    code: "gasLimitOutOfRange",
    canRetry: false,
    advice: `The gas limit is 1 to ${TRANSACTION_OPERATIONS_MAX} operations. Seal and sign again with one in this range.`,
  },
  /** The same bytes would be accepted later, but no client waits that long. */
  expiryTooFar: {
    code: "expiryTooFar",
    canRetry: false,
    advice: `The expiry height is at most ${SEALED_EXPIRY_HEIGHTS_MAX} above the next block. Seal and sign again with a nearer one.`,
  },
  /** For a transaction that fails the suite's check, before it reaches the pool. */
  badSeal: {
    code: "badSeal",
    canRetry: false,
    advice:
      "The sealed part is not proven under its envelope. Seal again, and change nothing of the envelope afterwards but its signature.",
  },
  /** Reported for a pooled transaction that `dropKey` has removed. */
  sealingKeyReplaced: {
    code: "sealingKeyReplaced",
    canRetry: false,
    advice: "The sealing key was replaced before this transaction was ordered. Ask for the new key and seal again.",
  },
};
