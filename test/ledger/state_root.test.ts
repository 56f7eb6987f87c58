/** The state tree against its oracle: @chainsafe/ssz hashes the same records as lists of ByteVector[128]. */

import { ByteVectorType, ListCompositeType } from "@chainsafe/ssz";
import * as fc from "fast-check";
import t from "tap";
import { HashBatch } from "../../ledger/tables/hash_batch.ts";
import type { PairHasher } from "../../ledger/tables/pair_hasher.ts";
import { nativePairHasher } from "../../ledger/tables/pair_hasher_native.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";
import { type FrozenTable, RecordTable, recordOffset } from "../../ledger/tables/record_table.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { bytesOfChunk, type DeferredChunk } from "../../types/sync/chunk.ts";
import { holds } from "../support/property.ts";
import { ALICE, BOB, LedgerFixture, operation, transfer } from "./ledger_fixture.ts";

const HASHERS: readonly PairHasher[] = [wasmPairHasher, nativePairHasher];
const record = new ByteVectorType(128);

const newTable = (depth: number, hasher: PairHasher): RecordTable =>
  new RecordTable({ depth, batch: new HashBatch(hasher), keepsBefore: false });

function write(table: RecordTable, slot: number, value: number): void {
  const words = table.prepare(slot);
  words[recordOffset(slot) + (value % 32)] = value;
}

/** Each beside its records as they are now. */
function chunksOf(table: RecordTable): { readonly live: DeferredChunk; readonly copy: Uint8Array }[] {
  return table.chunks().map((live, page) => ({
    live,
    copy: concatBytes(Array.from({ length: live.length / 128 }, (_, index) => table.record(page * 512 + index))),
  }));
}

function oracle(table: RecordTable): string {
  const list = new ListCompositeType(record, 2 ** table.depth);
  return toHex(list.hashTreeRoot(Array.from({ length: table.count }, (_, slot) => table.record(slot))));
}

for (const hasher of HASHERS) {
  for (const count of [1, 2, 511, 512, 513, 1_024, 1_025, 2_600]) {
    t.test(`L9: RecordTable.root by ${hasher.name}: ${count} records hash as the SSZ list`, async (t) => {
      const table = newTable(28, hasher);
      while (table.count < count) write(table, table.append(), table.count * 2_654_435_761);
      t.equal(toHex(table.root()), oracle(table));
      for (const slot of [0, count >> 1, count - 1]) write(table, slot, 77);
      t.equal(toHex(table.root()), oracle(table), "after changing the first, a middle and the last record");
    });
  }
}

t.test(
  "L9 L12: RecordTable: random writes, appends, removals, roots and shares keep the SSZ root, and shared pages keep their bytes",
  async (t) => {
    const step = fc.record({
      what: fc.constantFrom("write", "append", "remove", "root", "share"),
      value: fc.integer({ min: 1, max: 2 ** 31 }),
    });
    const property = fc.property(fc.array(step, { maxLength: 60 }), fc.integer({ min: 0, max: 520 }), (steps, first) => {
      const table = newTable(16, wasmPairHasher);
      while (table.count < first) write(table, table.append(), table.count);
      const shared: { readonly live: DeferredChunk; readonly copy: Uint8Array }[] = [];
      for (const { what, value } of steps) {
        if (what === "write") write(table, value % table.count, value);
        else if (what === "append") write(table, table.append(), value);
        else if (what === "remove" && table.count > 1) table.removeNewest();
        else table.root();
        if (what === "share") shared.push(...chunksOf(table));
      }
      return toHex(table.root()) === oracle(table) && shared.every(({ live, copy }) => toHex(bytesOfChunk(live)) === toHex(copy));
    });
    await holds(t, property, 60);
  },
);

t.test("L9 L12: RecordTable.root: pages of which much has changed, beside others, keep the SSZ root and what was frozen", async (t) => {
  const table = newTable(12, wasmPairHasher);
  while (table.count < 1_900) write(table, table.append(), table.count);
  table.root();
  const frozen = table.freeze();
  const siblings = frozen.siblings(600);
  for (const [from, count] of [
    [500, 300],
    [512, 255],
    [512, 256],
    [0, 1_900],
    [700, 1],
  ] as const) {
    for (let slot = from; slot < from + count; slot++) write(table, slot, slot * count);
    t.equal(toHex(table.root()), oracle(table), `${count} from ${from}`);
  }
  for (let slot = 1_024; slot < 1_500; slot++) write(table, slot, 1);
  while (table.count > 1_535) table.removeNewest();
  t.equal(toHex(table.root()), oracle(table), "a page that lacks its last record");
  t.strictSame(frozen.siblings(600), siblings);
});

t.test(
  "L10: RecordTable.freeze: each of many frozen tables keeps its records and siblings, whatever is written, shared or taken back",
  async (t) => {
    // Few slots, so that records are written again and are each other's siblings; enough of them for a page to be copied.
    const slot = fc.oneof(fc.integer({ min: 1, max: 6 }), fc.integer({ min: 505, max: 518 }));
    const step = fc.oneof(
      { weight: 12, arbitrary: fc.array(slot, { minLength: 1, maxLength: 5 }) },
      { weight: 6, arbitrary: fc.constantFrom("root", "freeze", "freeze", "share", "append", "remove") },
    );
    const textOf = (record: Uint8Array, siblings: readonly Uint8Array[]): string => [record, ...siblings].map((each) => toHex(each)).join();
    const property = fc.property(fc.array(step, { minLength: 40, maxLength: 120 }), (steps) => {
      const table = newTable(12, nativePairHasher);
      while (table.count < 520) write(table, table.append(), table.count);
      const frozen: { readonly table: FrozenTable; readonly slots: readonly number[]; readonly texts: readonly string[] }[] = [];
      const shared: ReturnType<typeof chunksOf> = [];
      for (const [index, each] of steps.entries()) {
        if (typeof each !== "string") for (const at of each) write(table, at, 1_000 + index);
        else if (each === "append") write(table, table.append(), index);
        else if (each === "remove" && table.count > 519) table.removeNewest();
        else table.root();
        if (each === "share") shared.push(...chunksOf(table));
        if (each !== "freeze") continue;
        const slots = [0, 1, 4, 7, 300, 506, 511, 512, 517, table.count - 1];
        frozen.push({ table: table.freeze(), slots, texts: slots.map((at) => textOf(table.record(at), table.siblings(at))) });
      }
      if (!shared.every(({ live, copy }) => Buffer.compare(bytesOfChunk(live), copy) === 0)) return false;
      return frozen.every(({ table, slots, texts }) =>
        slots.every((at, index) => textOf(new Uint8Array(table.record(at).buffer), table.siblings(at)) === texts[index]),
      );
    });
    await holds(t, property, 60);
  },
);

t.test("L9: createLedger, genesis and a block: the root equals @chainsafe/ssz over the model's records", async (t) => {
  const fixture = new LedgerFixture({ revision: 0 });
  t.equal(fixture.ledger.root, fixture.model.root(), "at genesis");
  fixture.run([fixture.payload(ALICE, [transfer(BOB, 5n), operation("registerAsset", { asset: 1, amount: 4n })])]);
  t.equal(fixture.ledger.root, fixture.model.root(), "after a block");
  const before = fixture.ledger.root;
  fixture.run([]);
  t.not(fixture.ledger.root, before, "an empty block moves height and time, which the root covers");
  t.equal(fixture.ledger.root, fixture.model.root());
});

t.test("L13: createLedger: both hashers reach the same roots", async (t) => {
  const fixtures = HASHERS.map((hasher) => new LedgerFixture({ hasher }));
  for (let block = 0; block < 5; block++) {
    const roots = fixtures.map((fixture) => fixture.run([fixture.payload(ALICE, [transfer(BOB, BigInt(block) + 1n)])]).stateRoot);
    t.equal(roots[0], roots[1]);
  }
});
