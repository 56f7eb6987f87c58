/** D4: batches of transactions as bytes. */

import * as fc from "fast-check";
import t from "tap";
import { bytesEqual } from "../../types/bytes.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import { BATCH_BODY_BYTES_MAX, BATCH_TRANSACTIONS_MAX, batchCodec, encodeBatch } from "../../types/transactions/batch.ts";
import { holds } from "../support/property.ts";

const lists = fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }), { minLength: 1, maxLength: 20 });

t.test("D4: batchCodec: any list and back, as views of the bytes that were read", async (t) => {
  await holds(
    t,
    fc.property(lists, (transactions) => {
      const bytes = batchCodec.encode(transactions);
      const decoded = batchCodec.decode(bytes);
      return (
        decoded.ok &&
        decoded.value.length === transactions.length &&
        decoded.value.every((view, index) => bytesEqual(view, transactions[index] as Uint8Array) && view.buffer === bytes.buffer)
      );
    }),
    200,
  );
});

t.test("D4: batchCodec: whatever bytes are accepted are the one encoding of what they give", async (t) => {
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 40 }),
    fc.tuple(lists, fc.nat(), fc.nat(255)).map(([list, at, value]) => {
      const changed = batchCodec.encode(list);
      changed[at % changed.length] = value;
      return changed;
    }),
  );
  await holds(
    t,
    fc.property(bytes, (given) => {
      const decoded = batchCodec.decode(given);
      return !decoded.ok || bytesEqual(batchCodec.encode(decoded.value), given);
    }),
    500,
  );
});

t.test("D4: batchCodec: bounds of count and bytes", async (t) => {
  const many = new Array<Uint8Array>(BATCH_TRANSACTIONS_MAX).fill(Uint8Array.of(1));
  t.ok(batchCodec.decode(batchCodec.encode(many)).ok);
  t.throws(() => batchCodec.encode([...many, Uint8Array.of(1)]));
  t.throws(() => batchCodec.encode([]));
  const large = new Uint8Array(TRANSACTION_BYTES_MAX);
  const alone = batchCodec.encode([large]);
  t.equal(alone.length, batchCodec.bytesMax);
  t.ok(batchCodec.decode(alone).ok, "a large transaction travels alone");
  const halves = [new Uint8Array(BATCH_BODY_BYTES_MAX), Uint8Array.of(1)];
  t.same(batchCodec.decode(batchCodec.encode(halves)), { ok: false, reason: "oversize" });
  t.same(batchCodec.decode(batchCodec.encode([new Uint8Array(0)])), { ok: false, reason: "malformed" }, "an empty transaction");
});

t.test("encodeBatch: leaves room in front for whoever frames it", async (t) => {
  const list = [Uint8Array.of(1, 2), Uint8Array.of(3)];
  const framed = encodeBatch(list, 4);
  t.same(framed.subarray(0, 4), new Uint8Array(4));
  t.same(framed.subarray(4), batchCodec.encode(list));
});
