/** D4: transactions on their way from the validator whose clients brought them to the others:
 *
 *    version 1 | count 2 | length of each 4 | the transactions, one after the other       (integers little-endian)
 *
 *  A list has one encoding, so a reader has nothing to encode again and compare. It reads in place: the transactions that it gives are views. */

import { assert } from "../assert.ts";
import { plainBytes } from "../bytes.ts";
import { type Codec, type Decoded, HASH_BYTES } from "../codec.ts";
import { copyHash, HashColumn } from "../collections/hash_column.ts";
import { TRANSACTION_BYTES_MAX } from "../limits.ts";

export const BATCH_TRANSACTIONS_MAX = 1_024;
/** The total size of a batch's transactions. A larger transaction is sent alone. */
export const BATCH_BODY_BYTES_MAX = 64 * 1024;

const VERSION = 1;
const HEAD_BYTES = 3;
const LENGTH_BYTES = 4;

assert(TRANSACTION_BYTES_MAX > BATCH_BODY_BYTES_MAX + LENGTH_BYTES * BATCH_TRANSACTIONS_MAX, "the longest batch is a single transaction");

/** Encoded transactions, and the hash of each. */
export interface HashedTransactions {
  readonly transactions: readonly Uint8Array[];
  readonly hashes: HashColumn;
}

/** Those at the positions that are kept. */
export function pickFrom({ transactions, hashes }: HashedTransactions, isKept: (position: number) => boolean): HashedTransactions {
  const positions = [...transactions.keys()].filter(isKept);
  const column = new DataView(new ArrayBuffer(HASH_BYTES * positions.length));
  for (const [index, position] of positions.entries()) copyHash(hashes, position, column, HASH_BYTES * index);
  return {
    transactions: positions.map((position) => transactions[position] as Uint8Array),
    hashes: new HashColumn(new Uint8Array(column.buffer)),
  };
}

/** Where the longest batch ends that begins at `start` of a list. */
export function batchEndOf(transactions: readonly Uint8Array[], start: number): number {
  let end = start;
  for (let bytes = 0; end < transactions.length && end - start < BATCH_TRANSACTIONS_MAX; end++) {
    bytes += (transactions[end] as Uint8Array).length;
    if (bytes > BATCH_BODY_BYTES_MAX && end > start) break;
  }
  return end;
}

function sizeOf(transactions: readonly Uint8Array[]): number {
  let bytes = HEAD_BYTES + LENGTH_BYTES * transactions.length;
  for (const { length } of transactions) bytes += length;
  return bytes;
}

/** Encodes a batch after `before` bytes that are left free for the caller's framing. */
export function encodeBatch(transactions: readonly Uint8Array[], before: number): Uint8Array {
  assert(transactions.length > 0 && transactions.length <= BATCH_TRANSACTIONS_MAX, "a batch has 1 to BATCH_TRANSACTIONS_MAX transactions");
  const bytes = new Uint8Array(before + sizeOf(transactions));
  const view = new DataView(bytes.buffer);
  view.setUint8(before, VERSION);
  view.setUint16(before + 1, transactions.length, true);
  let at = before + HEAD_BYTES + LENGTH_BYTES * transactions.length;
  for (const [index, transaction] of transactions.entries()) {
    view.setUint32(before + HEAD_BYTES + LENGTH_BYTES * index, transaction.length, true);
    bytes.set(transaction, at);
    at += transaction.length;
  }
  return bytes;
}

/** Never throws, since peers control the bytes. */
function decodeBatch(given: Uint8Array): Decoded<readonly Uint8Array[]> {
  const bytes = plainBytes(given);
  if (bytes.length === 0) return { ok: false, reason: "empty" };
  if (bytes.length > batchCodec.bytesMax) return { ok: false, reason: "oversize" };
  if (bytes[0] !== VERSION) return { ok: false, reason: "unknownVersion" };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const count = bytes.length < HEAD_BYTES ? 0 : view.getUint16(1, true);
  let at = HEAD_BYTES + LENGTH_BYTES * count;
  if (count === 0 || count > BATCH_TRANSACTIONS_MAX || at > bytes.length) return { ok: false, reason: "malformed" };
  if (count > 1 && bytes.length - at > BATCH_BODY_BYTES_MAX) return { ok: false, reason: "oversize" };
  const transactions: Uint8Array[] = [];
  for (let index = 0; index < count; index++) {
    const end = at + view.getUint32(HEAD_BYTES + LENGTH_BYTES * index, true);
    if (end === at || end > bytes.length) return { ok: false, reason: "malformed" };
    transactions.push(bytes.subarray(at, end));
    at = end;
  }
  return at === bytes.length ? { ok: true, value: transactions } : { ok: false, reason: "malformed" };
}

export const batchCodec: Codec<readonly Uint8Array[]> = {
  name: "Batch",
  version: VERSION,
  bytesMax: HEAD_BYTES + LENGTH_BYTES + TRANSACTION_BYTES_MAX,
  encode: (transactions) => encodeBatch(transactions, 0),
  decode: decodeBatch,
};
