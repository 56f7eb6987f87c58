/** Y3: lists of transactions that are read by hand against the SSZ library, and the memory that they share. */

import * as fc from "fast-check";
import t from "tap";
import { toHex } from "../../types/bytes.ts";
import { type Decoded, defineCodec, ssz } from "../../types/codec.ts";
import { createSlabs, SLAB_BYTES } from "../../types/collections/slab.ts";
import { BLOCK_TRANSACTIONS_MAX, TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { transactionBatchCodec } from "../../types/transactions/transaction_list.ts";
import { holds } from "../support/property.ts";

const library = defineCodec({
  ...transactionBatchCodec,
  type: ssz.list(ssz.byteList(TRANSACTION_BYTES_MAX), BLOCK_TRANSACTIONS_MAX),
  toSsz: (transactions: readonly Uint8Array[]) => [...transactions],
  fromSsz: (value) => (value.length === 0 ? undefined : value),
});

const textOf = (decoded: Decoded<readonly Uint8Array[]>): string =>
  decoded.ok ? decoded.value.map((each) => toHex(each)).join() : decoded.reason;
const isReadAlike = (bytes: Uint8Array): boolean => textOf(transactionBatchCodec.decode(bytes)) === textOf(library.decode(bytes));

t.test("Y3: transactionBatchCodec: whole, changed or cut, a list gets the library's verdict", async (t) => {
  const lists = fc.array(fc.uint8Array({ maxLength: 6 }), { maxLength: 5 });
  await holds(
    t,
    fc.property(lists, fc.nat(), fc.nat(48), (transactions, place, byte) => {
      const bytes = library.encode(transactions);
      const at = place % bytes.length;
      return [bytes, bytes.with(at, byte), bytes.subarray(0, at)].every(isReadAlike);
    }),
    2_000,
  );
  for (const more of [0, 1]) {
    t.ok(isReadAlike(library.encode([new Uint8Array(TRANSACTION_BYTES_MAX + more)])));
    t.ok(isReadAlike(library.encode(Array.from({ length: BLOCK_TRANSACTIONS_MAX + more }, () => Uint8Array.of(1)))));
  }
});

t.test("Y3: transactionBatchCodec: a transaction keeps a slab or its own bytes, never the request", async (t) => {
  const transactions = [100, 3 * SLAB_BYTES, 5_000, 3_000, 200, 1].map((length, index) => new Uint8Array(length).fill(index + 1));
  const request = library.encode(transactions);
  const decoded = transactionBatchCodec.decode(request);
  request.fill(0);
  t.equal(textOf(decoded), textOf({ ok: true, value: transactions }));
  t.strictSame(decoded.ok && decoded.value.map(({ buffer }) => buffer.byteLength), [100, 3 * SLAB_BYTES, 8_000, 8_000, 201, 201]);
});

t.test("Y3: createSlabs: arrays of any lengths never overlap", async (t) => {
  await holds(
    t,
    fc.property(fc.array(fc.nat(SLAB_BYTES + 1), { maxLength: 12 }), (lengths) => {
      const take = createSlabs();
      const arrays = lengths.map((length, index) => take(length).fill(index));
      return arrays.every((array, index) => array.length === lengths[index] && array.every((byte) => byte === index));
    }),
    100,
  );
});
