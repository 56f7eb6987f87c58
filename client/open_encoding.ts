/** Signs and encodes an open transaction in place. It gives the bytes of `buildTransaction`, whose codecs encode the payload twice and
 *  cost a bot a fifth of a signature. The caller has checked the range of every field. */

import "./codecs.ts";

import { assert } from "../types/assert.ts";
import { writeHex } from "../types/bytes.ts";
import { setLong } from "../types/rpc/order_link.ts";
import { OPERATION_BYTES, type TransactionPayload } from "../types/transactions/transaction.ts";
import { TAGS } from "../types/votes/signing.ts";

const VERSION = 1;
const ID_DIGITS = 64;
/** Offsets in the payload, and in the signed transaction with its version byte. */
const PAYLOAD = { chainId: 0, sender: 32, nonce: 64, expiryHeight: 72, feeMax: 80, offset: 88, operations: 92 } as const;
const SIGNED = { offset: 1, signature: 5, payload: 69 } as const;

export function encodeSigned(payload: TransactionPayload, sign: (message: Uint8Array) => Uint8Array): Uint8Array {
  const { chainId, sender, operations } = payload;
  const start = TAGS.transaction.length + 1;
  const message = new Uint8Array(start + PAYLOAD.operations + OPERATION_BYTES * operations.length);
  const view = new DataView(message.buffer);
  message.set(TAGS.transaction);
  message[start - 1] = VERSION;
  assert(chainId.length === ID_DIGITS && sender.length === ID_DIGITS, "ids have 64 hex digits");
  writeHex(chainId, message, start + PAYLOAD.chainId);
  writeHex(sender, message, start + PAYLOAD.sender);
  setLong(view, start + PAYLOAD.nonce, payload.nonce);
  setLong(view, start + PAYLOAD.expiryHeight, payload.expiryHeight);
  view.setBigUint64(start + PAYLOAD.feeMax, payload.feeMax, true);
  view.setUint32(start + PAYLOAD.offset, PAYLOAD.operations, true);
  let at = start + PAYLOAD.operations;
  for (const { kind, flags, index, asset, account, amount, reference } of operations) {
    view.setUint32(at, kind + 256 * flags + 65_536 * index, true);
    view.setUint32(at + 4, asset, true);
    writeHex(account, message, at + 8);
    view.setBigUint64(at + 40, amount, true);
    view.setBigUint64(at + 48, amount >> 64n, true);
    setLong(view, at + 56, reference);
    at += OPERATION_BYTES;
  }
  const bytes = new Uint8Array(SIGNED.payload + message.length - start);
  bytes[0] = VERSION;
  bytes[SIGNED.offset] = SIGNED.payload - 1;
  bytes.set(message.subarray(start), SIGNED.payload);
  const signature = sign(message);
  assert(signature.length === SIGNED.payload - SIGNED.signature, "a signature has 64 bytes");
  bytes.set(signature, SIGNED.signature);
  return bytes;
}
