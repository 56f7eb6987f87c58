/** SP2, SP7: plain transactions, read where they lie. A transaction is plain if `parse` gives it no optional field. Every method takes one
 *  as `bytes` from `start` up to `end`, and neither copies nor hashes it. */

import { assert } from "../assert.ts";
import { Height } from "../ids.ts";
import type { CheckResult, SignatureCheck, TransactionFees } from "./checks.ts";
import type { PriorityClaim } from "./priority.ts";

export interface Span {
  bytes: Uint8Array;
  start: number;
  end: number;
}

/** The fields of `ParsedTransaction`. One object serves many reads. */
export interface PlainFields {
  expiryHeight: Height;
  operationCount: number;
  nonce: number;
  /** Where the sender's 32 bytes begin, counted from `start`; NO_SENDER if the application has no senders. */
  senderAt: number;
}

export const NO_SENDER = -1;

export const createPlainFields = (): PlainFields => ({ expiryHeight: Height.ZERO, operationCount: 0, nonce: 0, senderAt: NO_SENDER });

/** All methods but `read` take only what `read` has accepted, and answer as `Application` does for the parsed transaction. */
export interface PlainReader {
  /** True only if `parse` accepts the bytes as a plain transaction; `into` then has its fields. Otherwise ask `parse`. Never throws. */
  read(bytes: Uint8Array, start: number, end: number, into: PlainFields): boolean;
  /** The check has views of the bytes, which must not change before its validation result. */
  signatureOf(bytes: Uint8Array, start: number, end: number): SignatureCheck | undefined;
  /** It does not know the transaction's hash, so it refuses nothing for having been ordered lately. */
  check(bytes: Uint8Array, start: number, end: number, promised?: bigint): CheckResult;
  fees(bytes: Uint8Array, start: number, end: number): TransactionFees;
  spending(bytes: Uint8Array, start: number, end: number): bigint;
  hidesSpending(bytes: Uint8Array, start: number, end: number): boolean;
  /** MK20: one claim for each operation of a transaction that has priority in the present state and passes `check`; otherwise undefined.
   *  Like `read`, it takes any bytes. Left out by an application without priority operations. */
  readonly priorityClaims?: ((bytes: Uint8Array, start: number, end: number) => readonly PriorityClaim[] | undefined) | undefined;
  /** W7: a counter that grows by the signatures that a call of `priorityClaims` checks. */
  readonly hookSignatureCount?: (() => number) | undefined;
}

/** An application without a reader leaves everything to `parse`. */
export const plainReaderOf = <Reader>({ plain }: { readonly plain?: Reader | undefined }): Reader | PlainReader => plain ?? NOTHING_PLAIN;

function neverRead(): never {
  assert(false, "SP2: only what `read` has accepted is read in place");
}

const NOTHING_PLAIN: PlainReader = {
  read: () => false,
  signatureOf: neverRead,
  check: neverRead,
  fees: neverRead,
  spending: neverRead,
  hidesSpending: neverRead,
};
