/** Parses sealed transactions (L11): the envelope, then the gas limit and the hash of the sealed part. It reads envelopes and opened
 *  messages at fixed offsets, and accepts exactly what their codecs accept. It never decrypts and never throws. The caller verifies
 *  signature and seal. */

import { hashTransaction, sha256 } from "../../crypto/hashes.ts";
import type { ParseResult, Refusal } from "../../types/application.ts";
import { concatBytes, plainBytes, toHex } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import {
  ENVELOPE_AT as AT,
  envelopeBytesOf,
  LABEL_BYTES,
  messageBytesOf,
  SEALED_OPERATIONS_MAX,
  SEALED_SIZE_CLASS_MAX,
  type SealedEnvelope,
  sealedContentCodec,
  sealedEnvelopeCodec,
} from "../../types/sealing/envelope.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { TAGS } from "../../types/votes/signing.ts";
import { isReferenceSafe } from "./transaction_bytes.ts";

/** Where the operations begin in an opened message: behind their number (uint16) and the codec's version. */
export const CONTENT_AT = 3;

const refuse = (code: string, advice: string): ParseResult => {
  const refusal: Refusal = { code, canRetry: false, advice };
  return { ok: false, refusal };
};

const REFUSALS = {
  oversize: refuse("oversize", `A sealed transaction has at most ${sealedEnvelopeCodec.bytesMax} bytes.`),
  malformed: refuse("malformedEnvelope", "The bytes are not an encoded SealedEnvelope. Encode with the codec of this version."),
  gasLimit: refuse("gasLimitOutOfRange", `The gas limit is 1 to ${TRANSACTION_OPERATIONS_MAX} operations.`),
  sealedHash: refuse("wrongSealedHash", "The envelope signs another sealed part. Send the sealed part that was signed."),
} as const;

export function parseSealedTransaction(given: Uint8Array): ParseResult {
  const bytes = plainBytes(given);
  if (bytes.length > sealedEnvelopeCodec.bytesMax) return REFUSALS.oversize;
  const envelope = readEnvelope(bytes);
  if (envelope === undefined) return REFUSALS.malformed;
  const refusal = findError(envelope);
  if (refusal !== undefined) return refusal;
  const { sender, nonce, expiryHeight, gasLimit, keyId, sealed, signature } = envelope;
  // The clear fields and the hash of the sealed part are adjacent, so the label is a part of the signed message.
  const message = concatBytes([TAGS.envelope, TAGS.label, bytes.subarray(AT.chainId, AT.signature)]);
  return {
    ok: true,
    transaction: { hash: hashTransaction(bytes), bytes, sender, nonce, expiryHeight, operationCount: gasLimit, sealed: envelope },
    signature: { publicKey: bytes.slice(AT.sender, AT.nonce), message, signature },
    seal: { keyId, label: message.subarray(TAGS.envelope.length, TAGS.envelope.length + LABEL_BYTES), sealed },
  };
}

/** SP15: gives what `sealedEnvelopeCodec.decode` gives, without encoding the envelope again. */
function readEnvelope(bytes: Uint8Array): SealedEnvelope | undefined {
  const sizeClass = bytes[AT.sizeClass];
  if (bytes[AT.version] !== sealedEnvelopeCodec.version || sizeClass === undefined) return undefined;
  if (sizeClass > SEALED_SIZE_CLASS_MAX || bytes.length !== envelopeBytesOf(sizeClass)) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const uint64At = (at: number): number => view.getUint32(at, true) + 2 ** 32 * view.getUint32(at + 4, true);
  const [nonce, fee, expiryHeight] = [uint64At(AT.nonce), uint64At(AT.fee), uint64At(AT.expiryHeight)];
  if (Math.max(nonce, fee, expiryHeight) > Number.MAX_SAFE_INTEGER) return undefined;
  if (view.getUint32(AT.sealedOffset, true) !== AT.sealed - 1) return undefined;
  return {
    chainId: toHex(bytes.subarray(AT.chainId, AT.suite)),
    suite: view.getUint8(AT.suite),
    keyId: toHex(bytes.subarray(AT.keyId, AT.sender)),
    sender: toHex(bytes.subarray(AT.sender, AT.nonce)),
    nonce,
    gasLimit: view.getUint32(AT.gasLimit, true),
    fee,
    expiryHeight: Height.of(expiryHeight),
    sizeClass,
    sealedHash: toHex(bytes.subarray(AT.sealedHash, AT.signature)),
    signature: bytes.slice(AT.signature, AT.sealedOffset),
    sealed: bytes.slice(AT.sealed),
  };
}

/** Number of operations in an opened message; undefined when it is no content. */
export function contentCountOf(message: Uint8Array): number | undefined {
  if (!SIZES.has(message.length) || message[CONTENT_AT - 1] !== sealedContentCodec.version) return undefined;
  const count = (message[0] as number) + 256 * (message[1] as number);
  const end = CONTENT_AT + count * OPERATION_BYTES;
  if (count < 1 || count > SEALED_OPERATIONS_MAX || end > message.length) return undefined;
  for (let at = CONTENT_AT; at < end; at += OPERATION_BYTES) if (!isReferenceSafe(message, at)) return undefined;
  for (let at = end; at < message.length; at++) if (message[at] !== 0) return undefined;
  return count;
}

const SIZES: ReadonlySet<number> = new Set(Array.from({ length: SEALED_SIZE_CLASS_MAX + 1 }, (_, sizeClass) => messageBytesOf(sizeClass)));

function findError({ gasLimit, sealed, sealedHash }: SealedEnvelope): ParseResult | undefined {
  if (gasLimit < 1 || gasLimit > TRANSACTION_OPERATIONS_MAX) return REFUSALS.gasLimit;
  return toHex(sha256(sealed)) === sealedHash ? undefined : REFUSALS.sealedHash;
}
