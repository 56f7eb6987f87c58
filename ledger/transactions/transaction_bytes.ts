/** Open transactions straight from their bytes (L11): strict parsing with the same acceptance as `signedTransactionCodec.decode`.
 *  Offsets are those that types/transactions/transaction.ts documents; tests hold them to the codec.
 *
 *  Encoding: version 1 at 0, offset of the payload (68) at 1, signature at 5, payload at 69. Payload: chain id 0, sender 32, nonce 64,
 *  expiry height 72, feeMax 80, offset of the operations (92) at 88, operations at 92, 64 bytes each. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { type ParsedTransaction, type ParseResult, type Refusal, type SignatureCheck, TRANSACTION_KINDS } from "../../types/application.ts";
import { plainBytes, toHex } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import type { PlainFields } from "../../types/transactions/plain.ts";
import { SplitCheck } from "../../types/transactions/split_check.ts";
import { OPERATION_BYTES, OPERATION_KINDS, signedTransactionCodec, transactionPayloadCodec } from "../../types/transactions/transaction.ts";
import { transactionSigningBytes } from "../../types/votes/signing.ts";

/** Where the payload begins, and its operations. */
export const PAYLOAD_AT = 69;
export const OPERATIONS_AT = PAYLOAD_AT + 92;

const SIGNATURE_AT = 5;
const SENDER_AT = PAYLOAD_AT + 32;
const NONCE_AT = PAYLOAD_AT + 64;
const EXPIRY_AT = PAYLOAD_AT + 72;
const OPERATIONS_OFFSET_AT = PAYLOAD_AT + 88;
const REFERENCE_IN_OPERATION = 56;
/** High word of the largest safe integer. */
const SAFE_HIGH_MAX = 0x1f_ffff;

/** Words of the payload, and of an operation within it. */
export const PAYLOAD = { chainId: 0, sender: 8, nonce: 16, expiryHeight: 18, feeMax: 20, operations: 23 } as const;
export const OPERATION = { head: 0, asset: 1, account: 2, amount: 10, reference: 14, words: OPERATION_BYTES / 4 } as const;

const refuse = (code: string, advice: string): ParseResult => {
  const refusal: Refusal = { code, canRetry: false, advice };
  return { ok: false, refusal };
};

const REFUSALS = {
  empty: refuse("empty", "The body is empty. Send one encoded SignedTransaction."),
  oversize: refuse("oversize", `A transaction has at most ${TRANSACTION_BYTES_MAX} bytes.`),
  unknownVersion: refuse(
    "unknownVersion",
    `The first byte must be ${TRANSACTION_KINDS.open} (open) or ${TRANSACTION_KINDS.sealed} (sealed).`,
  ),
  malformed: refuse("malformed", "The bytes are not an encoded SignedTransaction. Encode with the codec of this version."),
  noOperations: refuse("noOperations", "A transaction carries at least one operation."),
  tooManyOperations: refuse("tooManyOperations", `A transaction carries at most ${TRANSACTION_OPERATIONS_MAX} operations.`),
  integerTooLarge: refuse("integerTooLarge", "Nonce, expiry height and references are below 2^53."),
} as const;

/** L11: never throws. The signature itself is checked by whoever calls. */
export function parseTransaction(given: Uint8Array): ParseResult {
  const bytes = plainBytes(given);
  const refusal = findFormError(bytes, 0, bytes.length);
  if (refusal !== undefined) return refusal;
  const signature = signatureOfOpen(bytes, 0, bytes.length);
  const transaction: ParsedTransaction = {
    hash: hashTransaction(bytes),
    bytes,
    sender: toHex(signature.publicKey),
    nonce: safeInteger(bytes, NONCE_AT),
    expiryHeight: Height.of(safeInteger(bytes, EXPIRY_AT)),
    operationCount: operationCountOf(bytes.length),
  };
  return { ok: true, transaction, signature };
}

/** SP2: accepts what `parseTransaction` accepts. */
export function readOpen(bytes: Uint8Array, start: number, end: number, into: PlainFields): boolean {
  if (findFormError(bytes, start, end) !== undefined) return false;
  into.expiryHeight = Height.of(safeInteger(bytes, start + EXPIRY_AT));
  into.operationCount = operationCountOf(end - start);
  into.nonce = safeInteger(bytes, start + NONCE_AT);
  into.senderAt = SENDER_AT;
  return true;
}

/** The message is tag ‖ payload as `transactionPayloadCodec` encodes it: the bytes of the transaction behind a version byte. */
export function signatureOfOpen(bytes: Uint8Array, start: number, end: number): SignatureCheck {
  return new SplitCheck({
    publicKey: bytes.subarray(start + SENDER_AT, start + SENDER_AT + 32),
    signature: bytes.subarray(start + SIGNATURE_AT, start + PAYLOAD_AT),
    prefix: SIGNING_PREFIX,
    rest: bytes.subarray(start + PAYLOAD_AT, end),
  });
}

/** MK41: such an open transaction is free or does not run, so it spends nothing. */
export const hasFreeNonce = (bytes: Uint8Array, start: number): boolean => safeInteger(bytes, start + NONCE_AT) >= FREE_NONCE_MIN;

/** Of an open transaction of this length. */
export const operationCountOf = (length: number): number => (length - OPERATIONS_AT) / OPERATION_BYTES;

/** Whether the kernel executes operations of this kind itself. The kinds between `void` and `closeAccount` are left to modules. */
export function isKernelOperation(kind: number): boolean {
  if (kind === OPERATION_KINDS.closeAccount || kind === OPERATION_KINDS.closeAsset || kind === OPERATION_KINDS.reserve) return true;
  return kind >= OPERATION_KINDS.openAccount && kind <= OPERATION_KINDS.void;
}

/** Is the reference of the operation at this offset below 2^53? */
export function isReferenceSafe(bytes: Uint8Array, operationAt: number): boolean {
  return uint32At(bytes, operationAt + REFERENCE_IN_OPERATION + 4) <= SAFE_HIGH_MAX;
}

const SIGNING_PREFIX = transactionSigningBytes(Uint8Array.of(transactionPayloadCodec.version));

function findFormError(bytes: Uint8Array, start: number, end: number): ParseResult | undefined {
  const length = end - start;
  if (length === 0) return REFUSALS.empty;
  if (length > TRANSACTION_BYTES_MAX) return REFUSALS.oversize;
  if (bytes[start] !== signedTransactionCodec.version) return REFUSALS.unknownVersion;
  if (length < OPERATIONS_AT) return REFUSALS.malformed;
  if (uint32At(bytes, start + 1) !== PAYLOAD_AT - 1) return REFUSALS.malformed;
  if (uint32At(bytes, start + OPERATIONS_OFFSET_AT) !== OPERATIONS_AT - PAYLOAD_AT) return REFUSALS.malformed;
  if (length === OPERATIONS_AT) return REFUSALS.noOperations;
  if ((length - OPERATIONS_AT) % OPERATION_BYTES !== 0) return REFUSALS.malformed;
  if (operationCountOf(length) > TRANSACTION_OPERATIONS_MAX) return REFUSALS.tooManyOperations;
  return areIntegersSafe(bytes, start, end) ? undefined : REFUSALS.integerTooLarge;
}

function areIntegersSafe(bytes: Uint8Array, start: number, end: number): boolean {
  if (uint32At(bytes, start + NONCE_AT + 4) > SAFE_HIGH_MAX || uint32At(bytes, start + EXPIRY_AT + 4) > SAFE_HIGH_MAX) return false;
  for (let at = start + OPERATIONS_AT; at < end; at += OPERATION_BYTES) if (!isReferenceSafe(bytes, at)) return false;
  return true;
}

function safeInteger(bytes: Uint8Array, at: number): number {
  return uint32At(bytes, at + 4) * 0x1_0000_0000 + uint32At(bytes, at);
}

/** Little-endian. A DataView would be one more allocation for each transaction. */
function uint32At(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0
  );
}
