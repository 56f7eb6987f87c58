/** Batches by author: quotas, rings, the table of rows, and the choice of a block's transactions. */

import * as fc from "fast-check";
import t from "tap";
import { POOL_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { selectOpen } from "../../../engine/mempool/selection.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { Height, MonotonicMs, type TransactionHash } from "../../../types/ids.ts";
import { holds } from "../../support/property.ts";
import { createBatches, plain } from "./batches.ts";

/** Each of the four authors may have 4 transactions and 100 bytes. */
const SMALL = { countMax: 16, bytesMax: 400 };

const all = (...names: number[]) => names.map((name) => plain(name));
const hashes = (...names: number[]) => all(...names).map(({ hash }) => hash);
const gone = (dropped: [TransactionHash, string][]) => dropped.splice(0).map(([hash]) => hash);

t.test("D8: beyond its share an author loses its oldest batch, and no other author does", async (t) => {
  const { batches, bring, dropped } = createBatches(SMALL);
  bring(1, all(1, 2));
  bring(2, all(3, 4, 5));
  bring(1, all(6, 7));
  t.same(gone(dropped), []);
  bring(1, all(8));
  t.same(gone(dropped), hashes(1, 2));
  bring(1, [plain(9, { bytes: 95 })]);
  t.same(gone(dropped), hashes(6, 7, 8), "bytes count as well");
  t.equal(batches.total.count, 4);
});

t.test("D8: a batch that is larger than the share stays, alone", async (t) => {
  const { batches, bring, dropped } = createBatches(SMALL);
  bring(1, all(1));
  bring(1, all(2, 3, 4, 5, 6));
  t.same(gone(dropped), hashes(1));
  t.equal(batches.total.count, 5);
});

t.test("SP3: a batch takes its whole room in the ring until nothing of it waits", async (t) => {
  const { batches, bring, dropped } = createBatches({ bytesMax: 400_000 });
  for (let name = 0; name < 20; name += 2) {
    const large = plain(name + 1, { bytes: 50_000 });
    bring(1, [plain(name), large]);
    batches.remove(columnOf([large.hash]));
  }
  t.same(gone(dropped).slice(0, 3), hashes(0, 2, 4));
  t.equal(batches.ringBytes, 256 * 1024);
});

t.test("SP3: a ring stays small while its batches become final, and tiny transactions cannot grow the table beyond it", async (t) => {
  const { batches, bring } = createBatches({ countMax: 100_000 });
  for (let name = 0; name < 200; name++) {
    bring(1, all(name));
    batches.remove(columnOf(hashes(name)));
  }
  t.equal(batches.ringBytes, 4 * 1024);
  const tiny = Array.from({ length: 6_000 }, (_, name) => plain(1_000 + name, { bytes: 1 }));
  bring(2, tiny);
  t.ok(batches.rows.hashes.size < 3_000);
});

t.test("D8, SP3, SP4: whatever comes and goes, what waits keeps its bytes, and an author evicts only its own", async (t) => {
  const sizes = fc.array(fc.constantFrom(1, 700, 30_000), { maxLength: 3 });
  const steps = fc.array(fc.record({ author: fc.nat(2), sizes, removed: fc.nat(120) }), { maxLength: 80, size: "max" });
  await holds(
    t,
    fc.property(steps, (list) => {
      const { batches, bring, dropped } = createBatches({ countMax: 40, bytesMax: 600_000 });
      const waiting = new Map<TransactionHash, { author: number; bytes: Uint8Array }>();
      let next = 0;
      return list.every(({ author, sizes, removed }) => {
        const transactions = sizes.map((bytes) => plain(next++, { bytes }));
        for (const { hash, bytes } of transactions) waiting.set(hash, { author, bytes });
        const isTaken = bring(author, transactions).length === 0;
        const isOwn = gone(dropped).every((hash) => waiting.get(hash)?.author === author && waiting.delete(hash));
        batches.remove(columnOf(hashes(removed)));
        waiting.delete(plain(removed).hash);
        if (removed % 2 === 0) batches.collect();
        const isShared = [...waiting.values()].filter((each) => each.author === author).length <= 10;
        const isKept = [...waiting].every(
          ([hash, { bytes }]) => batches.has(hash) && bytesEqual(batches.rows.viewOf(batches.rows.rowOf(hash)), bytes),
        );
        return isTaken && isOwn && isShared && isKept && batches.total.count === waiting.size && batches.ringBytes <= 3 * 256 * 1024;
      });
    }),
    15,
  );
});

t.test("M2: a hash or a nonce that waits in a batch or in the open pool is not taken again", async (t) => {
  const { pool, batches, bring } = createBatches();
  const [first, conflicting, pooled, pooledConflict] = [1, 2, 3, 4].map((name) => plain(name, { sender: "a", nonce: name < 3 ? 1 : 2 }));
  pool.add(pooled);
  t.same(bring(1, [first, conflicting, pooled, pooledConflict]), [conflicting, pooled, pooledConflict]);
  t.same(bring(2, [first, conflicting]), [first, conflicting]);
  batches.remove(columnOf([first.hash]));
  t.equal(batches.hasNonce(conflicting), false);
});

t.test("M1: batches and the open pool keep to one limit, and the largest author makes room for the pool", async (t) => {
  const { pool, batches, bring, dropped } = createBatches({ countMax: 4 });
  bring(1, all(1));
  bring(2, all(2, 3));
  t.same(bring(3, all(4, 5)), all(5));
  pool.add(plain(6));
  batches.trim();
  t.same([gone(dropped), batches.total.count], [hashes(2), 4]);
});

t.test(
  "SP5: our own clients' transactions are left to the caller when the ring is full, and are never evicted for each other",
  async (t) => {
    const { bring, dropped } = createBatches({ bytesMax: 600_000 });
    const large = Array.from({ length: 6 }, (_, name) => plain(name, { bytes: 50_000 }));
    t.same([bring("self", large).map(({ hash }) => hash), dropped], [hashes(5), []]);
  },
);

t.test("M3, SP5: what has expired or can no longer pay is dropped with its reason, once", async (t) => {
  const { batches, bring, dropped } = createBatches();
  const unpaid = Array.from({ length: 200 }, (_, nonce) => plain(10 + nonce, { sender: "poor", nonce }));
  bring(1, [plain(1, { expiryHeight: 4 }), plain(2, { expiryHeight: 5 }), ...unpaid, plain(3)]);
  for (const height of [5, 5, 6]) batches.expire(Height.of(height), POOL_REFUSALS.expired);
  t.same(gone(dropped), hashes(1, 2));
  batches.recheck((row) =>
    batches.rows.senderOf(row) === "poor" ? { ok: false, refusal: POOL_REFUSALS.insufficientForFee } : { ok: true },
  );
  t.same(
    dropped,
    unpaid.map(({ hash }) => [hash, "insufficientForFee"]),
  );
  t.equal(batches.total.count, 1);
});

t.test("SP5: our own batches are published again in turn, without what is final", async (t) => {
  const { batches, bring } = createBatches();
  bring("self", all(1, 2), 0);
  bring("self", all(3), 50);
  bring(1, all(4), 0);
  batches.remove(columnOf(hashes(1)));
  const due = (nowMs: number) => batches.republish({ dueMs: nowMs - 100, nowMs: MonotonicMs.of(nowMs) });
  t.same([due(99), due(100), due(100), due(300), due(300), due(300)], [[], [plain(2).bytes], [], [plain(3).bytes], [plain(2).bytes], []]);
});

t.test("M4, SP5: a block takes transactions in order of arrival, and first an equal part of each author's", async (t) => {
  const pools = createBatches();
  const { pool, batches, bring } = pools;
  bring(1, all(1, 2, 3, 4, 5, 6));
  pool.add(plain(7));
  bring(2, all(8));
  pool.add(plain(9));
  const hashOf = (pooled) => (typeof pooled === "number" ? batches.rows.hashOf(pooled) : pooled.hash);
  const select = (countMax: number, bytesMax: number, carried: string[] = []) =>
    selectOpen(pools, {
      countMax,
      bytesMax,
      height: Height.of(1),
      isCarried: (pooled) => carried.includes(hashOf(pooled)),
      isWorthy: () => true,
    }).map(hashOf);
  t.same(select(100, 1_000), hashes(1, 2, 3, 4, 5, 6, 7, 8, 9));
  t.same(select(6, 1_000), hashes(1, 2, 7, 8, 9, 3));
  t.same(select(100, 60), hashes(1, 2, 7, 8, 9, 3));
  t.same(select(6, 1_000, hashes(1, 2)), hashes(3, 4, 7, 8, 9, 5));
});

t.test("SP5: authors share the gas too; a first transaction may exceed the share, and a sender's order is kept", async (t) => {
  const pools = createBatches();
  const from = (sender: string, ...names: number[]) => names.map((name) => plain(name, { sender, nonce: name }));
  pools.bring(1, from("mallory", 1, 2, 3, 4));
  pools.bring(2, [...from("ada", 5), ...from("bob", 6)]);
  const hashOf = (pooled) => (typeof pooled === "number" ? pools.batches.rows.hashOf(pooled) : pooled.hash);
  /** `eighths` is the gas of the transactions 1 to 7. */
  function select(eighths, urgent = [], height = 1) {
    const gasFractionOf = (pooled) => eighths[hashes(1, 2, 3, 4, 5, 6, 7).indexOf(hashOf(pooled))] / 8;
    const block = { countMax: 100, bytesMax: 1_000, height: Height.of(height), isCarried: () => false, isWorthy: () => true };
    return selectOpen(pools, { ...block, gasFractionOf, urgent }).map(hashOf);
  }
  t.same(select([1, 1, 1, 1, 1, 1]), hashes(1, 2, 3, 4, 5, 6));
  t.same(select([2, 2, 2, 2, 1, 1]), hashes(1, 2, 5, 6, 3, 4));
  t.same(select([1, 4, 1, 1, 1, 1]), hashes(1, 5, 6, 2, 3, 4));
  t.same(select([1, 1, 1, 2, 5, 1]), hashes(1, 2, 3, 5, 4, 6));
  t.same(select([1, 1, 1, 1, 1, 1, 4], all(7)), hashes(7, 1, 2, 5, 6, 3, 4), "they share what priority transactions leave");
  t.same(select([8, 8, 8, 8, 1, 1], [], 1), hashes(1, 5, 6, 2, 3, 4));
  t.same(select([8, 8, 8, 8, 1, 1], [], 2), hashes(5, 6, 1, 2, 3, 4), "a flood of whole blocks goes last in every second block");
  t.same(select([8, 8, 8, 8, 5, 1], [], 2), hashes(6, 1, 2, 3, 4, 5), "also behind a large call of another sender");
});

t.test("SP5: a transaction beyond the share holds back its sender's later ones, and no others of its author", async (t) => {
  const gas = new Map(hashes(1, 2, 3, 4, 5, 6, 7).map((hash, at) => [hash, [8, 8, 8, 8, 5, 1, 1][at] / 8]));
  const cases = [
    { senders: ["ada", "bob", "ada"], order: [6, 1, 2, 3, 4, 5, 7] },
    { senders: ["ada", "ada", "bob"], order: [7, 1, 2, 3, 4, 5, 6] },
    { senders: ["", "", ""], order: [6, 7, 1, 2, 3, 4, 5] },
  ];
  for (const { senders, order } of cases) {
    for (const store of ["peer", "own", "pool"]) {
      const pools = createBatches();
      const written = senders.map((sender, at) => plain(5 + at, { sender, nonce: at }));
      pools.bring(1, all(1, 2, 3, 4));
      if (store === "pool") for (const each of written) pools.pool.add(each);
      else pools.bring(store === "own" ? "self" : 2, written);
      const hashOf = (pooled) => (typeof pooled === "number" ? pools.batches.rows.hashOf(pooled) : pooled.hash);
      const block = { countMax: 100, bytesMax: 1_000, height: Height.of(2), isCarried: () => false, isWorthy: () => true };
      const selected = selectOpen(pools, { ...block, gasFractionOf: (pooled) => gas.get(hashOf(pooled)) });
      t.same(selected.map(hashOf), hashes(...order), `${senders} in ${store}`);
    }
  }
});
