/** Transactions as clients submit them and gossip carries them, an SSZ list of byte lists:
 *
 *    version 1 | where each begins, counted from here 4 | the transactions, one after the other       (integers little-endian)
 *
 *  Y3: a list that is in order is read by hand, and neighbours are copied together, a slab at most. The library says what is wrong with any other. */

import { plainBytes } from "../bytes.ts";
import { type Codec, defineCodec, ssz } from "../codec.ts";
import { SLAB_BYTES } from "../collections/slab.ts";
import { BLOCK_TRANSACTIONS_MAX, FRAME_BYTES_MAX, TRANSACTION_BYTES_MAX } from "../limits.ts";

const OFFSET_BYTES = 4;

const definition: Codec<readonly Uint8Array[]> = defineCodec({
  name: "TransactionBatch",
  version: 1,
  type: ssz.list(ssz.byteList(TRANSACTION_BYTES_MAX), BLOCK_TRANSACTIONS_MAX),
  bytesMax: FRAME_BYTES_MAX - 1,
  toSsz: (transactions: readonly Uint8Array[]) => [...transactions],
  fromSsz: (value) => (value.length === 0 ? undefined : value),
});

export const transactionBatchCodec: Codec<readonly Uint8Array[]> = {
  ...definition,
  decode(bytes) {
    const list = plainBytes(bytes).subarray(1);
    const bounds = bytes[0] === definition.version && bytes.length <= definition.bytesMax ? boundsOf(list) : undefined;
    return bounds === undefined ? definition.decode(bytes) : { ok: true, value: cut(list, bounds) };
  },
};

/** The offset of each transaction, and the end of the last one; undefined if the list is malformed. */
function boundsOf(list: Uint8Array): readonly number[] | undefined {
  if (list.length < OFFSET_BYTES) return undefined;
  const view = new DataView(list.buffer, list.byteOffset, list.byteLength);
  let start = view.getUint32(0, true);
  const count = start / OFFSET_BYTES;
  if (!Number.isInteger(count) || count === 0 || count > BLOCK_TRANSACTIONS_MAX || start > list.length) return undefined;
  const bounds = [start];
  for (let index = 1; index <= count; index++) {
    const end = index < count ? view.getUint32(OFFSET_BYTES * index, true) : list.length;
    if (end < start || end - start > TRANSACTION_BYTES_MAX) return undefined;
    bounds.push(end);
    start = end;
  }
  return bounds;
}

function cut(list: Uint8Array, bounds: readonly number[]): readonly Uint8Array[] {
  const transactions: Uint8Array[] = [];
  const at = (index: number): number => bounds[index] as number;
  for (let next = 0; next + 1 < bounds.length;) {
    const start = at(next);
    let end = next + 1;
    while (end + 1 < bounds.length && at(end + 1) - start <= SLAB_BYTES) end++;
    const slab = list.slice(start, at(end));
    for (; next < end; next++) transactions.push(slab.subarray(at(next) - start, at(next + 1) - start));
  }
  return transactions;
}
