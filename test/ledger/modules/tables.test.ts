/** MK9 to MK11 and MK17: declared tables against a Map, through rollbacks and restores, and their proofs. */

import t from "tap";
import { verifyTableProof } from "../../../crypto/table_proof.ts";
import { decoded, implement, type TableReader } from "../../../ledger/modules/interface.ts";
import { PAGE_SKIPS_MAX } from "../../../ledger/modules/limits.ts";
import { verifyAccountProof } from "../../../ledger/proofs/account_proof.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { type TableProof, tableProofCodec } from "../../../types/modules/table_proof.ts";
import { t as field } from "../../../types/schema/index.ts";
import { holds } from "../../support/property.ts";
import { fc } from "../../support/seeded.ts";
import { ALICE, BOB, FEE_ASSET } from "../ledger_fixture.ts";
import { call, erase, linkedToNext, ModuleFixture, notes, write } from "./module_fixture.ts";

function allEntries(table: TableReader, limit: number) {
  const entries = [];
  let cursor: string | undefined;
  do {
    const page = table.list({ limit, cursor });
    entries.push(...page.entries);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return entries;
}

const PAGES_MAX = 10;
/** Beyond 255, so that the order of bytes and the order of numbers differ. */
const numbers = fc.integer({ min: 0, max: 13 }).map((index) => index * 100);
const step = fc.record({ number: numbers, text: fc.option(fc.string({ maxLength: 250, size: "max" }), { freq: 3 }) });
/** Steps that succeed or fail together. */
const chain = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 4 }), isSpoiled: fc.boolean() });

t.test("MK5, MK9, MK10, MK17: random chains of writes give the table of a Map, in order, after a restore and in old proofs", async (t) => {
  const property = fc.property(fc.array(fc.array(chain, { minLength: 1, maxLength: 8 }), { minLength: 2, maxLength: 6 }), (blocks) => {
    const fixture = ModuleFixture.withNotes();
    const frozen = [];
    let model = new Map<number, string>();
    for (const chains of blocks) {
      const twin = fixture.twin();
      const transactions = chains.map(({ steps, isSpoiled }) => {
        const next = new Map(model);
        const isDone = steps.every(({ number, text }) => (text === null ? next.delete(number) : next.set(number, text).size <= PAGES_MAX));
        if (isDone && !isSpoiled) model = next;
        const runs = steps.flatMap(({ number, text }) => linkedToNext(text === null ? erase(number) : write(number, text)));
        return fixture.transaction([...runs, ...call(notes, "refund", { to: BOB, amount: isSpoiled ? 2n ** 100n : 0n })]);
      });
      if (twin.execute(fixture.block(transactions)).stateRoot !== fixture.execute(transactions).stateRoot) return false;
      const listed = allEntries(fixture.module().tables.pages, 3).map(({ key, value }) => [key.number, value.text]);
      if (JSON.stringify(listed) !== JSON.stringify([...model].sort(([left], [right]) => left - right))) return false;
      frozen.push({ state: fixture.ledger.query("frozenState"), model });
    }
    return frozen.every(({ state, model: then }) =>
      [0, 50, 300, 700, 1_300, 9_999].every((number) => {
        const { value, proof } = state.modules.prove("notes", "pages", { number });
        const result = verifyTableProof({ root: state.root, api: notes, table: notes.tables.pages, key: { number }, proof });
        return result.ok && result.value?.text === then.get(number) && value?.text === then.get(number);
      }),
    );
  });
  await holds(t, property, 15);
});

t.test("MK6, MK9: a full table refuses a new key, takes a known one, and reuses a deleted entry at once", (t) => {
  const fixture = ModuleFixture.withNotes();
  t.equal(fixture.resultOf(Array.from({ length: PAGES_MAX }, (_, number) => write(number)).flat()), "ok");
  t.equal(fixture.resultOf(write(99)), "tableFull");
  t.equal(fixture.resultOf([...write(3, "again"), ...erase(4), ...write(99)]), "ok");
  t.same(
    fixture.ledger.query("tableSizes").find(({ table }) => table === "notes.pages"),
    { table: "notes.pages", count: 10, countMax: 10 },
  );
  t.end();
});

const shapes = defineModule({
  id: 8,
  name: "shapes",
  version: 1,
  tables: {
    sorted: { key: { group: field.u8, name: field.text(8), amount: field.u128 }, value: {}, ordered: true },
    loose: { key: { number: field.u32 }, value: { data: field.bytes(4_000) } },
    single: { key: {}, value: { count: field.u64 }, ordered: true },
  },
  operations: { run: {} },
});

/** Runs a function of the tables as one operation. */
function shapesFixture() {
  let action = (_tables): unknown => undefined;
  const state = implement(shapes, (context) => {
    const run = decoded(context, "run", () => {
      action(context.tables);
      return "ok";
    });
    return { operations: { run }, work: { operation: 100_000 } };
  });
  const fixture = ModuleFixture.withAt(0, state);
  const run = (next: typeof action): string => {
    action = next;
    return fixture.resultOf(call(shapes, "run"));
  };
  const verify = (name: string, key) => {
    const { root, modules } = fixture.ledger.query("frozenState");
    const proof = modules.prove("shapes", name, key)?.proof;
    return proof && verifyTableProof({ root, api: shapes, table: shapes.tables[name], key, proof });
  };
  return { fixture, run, verify, tables: fixture.module("shapes").tables };
}

t.test("MK10: keys compare field by field, numbers by value and text by its bytes", (t) => {
  const { run, tables } = shapesFixture();
  const rows = [
    [1, "", 0n],
    [1, "a", 255n],
    [1, "a", 256n],
    [1, "a", 2n ** 100n],
    [1, "a\0", 0n],
    [1, "ab", 0n],
    [1, "b", 0n],
    [2, "a", 0n],
  ];
  const keys = rows.map(([group, name, amount]) => ({ group, name, amount }));
  t.equal(
    run(({ sorted }) => [3, 7, 0, 5, 1, 6, 4, 2].map((index) => sorted.put(keys[index], {}))),
    "ok",
  );
  t.same(
    allEntries(tables.sorted, 5).map(({ key }) => key),
    keys,
  );
  const from = tables.sorted.list({ limit: 2, from: { group: 1, name: "aa", amount: 0n } });
  t.same(
    from.entries.map(({ key }) => key),
    keys.slice(5, 7),
  );
  t.end();
});

t.test("MK9, MK11, MK17: long values cross pages, and a page of an unordered table skips a bounded number of free entries", (t) => {
  const { fixture, run, verify, tables } = shapesFixture();
  const count = PAGE_SKIPS_MAX + 10;
  const dataOf = (number: number): Uint8Array => Uint8Array.from({ length: 4_000 }, (_, index) => number + index);
  t.equal(
    run(({ loose }) => Array.from({ length: count }, (_, number) => loose.put({ number }, { data: dataOf(number) }))),
    "ok",
  );
  // The sixteenth entry starts in the first page of records and ends in the second.
  t.same(verify("loose", { number: 15 }), { ok: true, value: { data: dataOf(15) } });
  t.equal(
    run(({ loose }) => Array.from({ length: count - 1 }, (_, number) => loose.delete({ number }))),
    "ok",
  );
  t.match(tables.loose.list({ limit: 5 }), { entries: { length: 0 }, cursor: String });
  t.same(allEntries(tables.loose, 5), [{ key: { number: count - 1 }, value: { data: dataOf(count - 1) } }]);
  t.equal(verify("loose", { number: 15 }), undefined, "an unordered table proves no absence");
  t.equal(fixture.twin().modules.active[0].tables.loose.count, 1);
  for (const request of [
    { limit: 0 },
    { limit: 1_001 },
    { limit: 1, cursor: "2" },
    { limit: 1, cursor: "1e0" },
    { limit: 1, from: { number: 1 } },
  ]) {
    t.throws(() => tables.loose.list(request), TypeError);
  }
  t.throws(() => tables.sorted.list({ limit: 1, cursor: "00" }), /cursor: /);
  t.end();
});

t.test("MK9, MK17: a table without a key has one entry or none", (t) => {
  const { run, verify } = shapesFixture();
  t.same(verify("single", {}), { ok: true, value: undefined });
  run(({ single }) => [1, 2].map((count) => single.put({}, { count })));
  t.same(verify("single", {}), { ok: true, value: { count: 2 } });
  t.end();
});

t.test("MK17: verifyTableProof refuses proofs that are forged from true records", (t) => {
  const fixture = ModuleFixture.withNotes();
  fixture.send([10, 20, 30, 40].flatMap((number) => write(number, "")).concat(call(notes, "bump", { step: 1, isDoubled: false })));
  const earlier = fixture.ledger.query("frozenState");
  fixture.send(erase(40));
  const { root, modules } = fixture.ledger.query("frozenState");
  const proofOf = (number: number): TableProof => tableProofCodec.decode(modules.prove("notes", "pages", { number }).proof).value;
  const reasonOf = (number: number, proof: TableProof, more = {}): string | undefined =>
    verifyTableProof({ root, api: notes, table: notes.tables.pages, key: { number }, proof: tableProofCodec.encode(proof), ...more })
      .reason;
  const [ten, twenty, thirty] = [10, 20, 30].map((number) => proofOf(number).records);
  const [header] = proofOf(5).records;
  const showing = (...records): TableProof => ({ ...proofOf(10), records });
  t.same(
    [5, 10, 15, 35].map((number) => reasonOf(number, proofOf(number))),
    [undefined, undefined, undefined, undefined],
  );
  t.equal(reasonOf(20, showing(ten[0], thirty[0])), "notAdjacent", "an entry is skipped");
  t.equal(reasonOf(20, showing(ten[0], twenty[0])), "notAdjacent", "the next entry is the key itself");
  t.equal(reasonOf(20, showing(ten[0])), "notAdjacent", "the table does not end there");
  t.equal(reasonOf(20, showing(header)), "notAdjacent", "the table is not empty");
  t.equal(reasonOf(5, showing(ten[0], twenty[0])), "wrongKey");
  t.equal(reasonOf(20, showing(ten[2])), "wrongKey", "a later record of an entry, all zero, is no last entry with key 0");
  t.equal(reasonOf(20, showing(...twenty.slice(0, 2))), "malformed", "a record is left out");
  t.equal(reasonOf(20, showing(twenty[0], ten[1], ten[2])), "malformed", "the records of two entries are mixed");
  t.equal(reasonOf(20, showing({ ...twenty[0], record: twenty[0].record.with(20, 1) }, ...twenty.slice(1))), "wrongRoot");
  t.equal(reasonOf(20, proofOf(20), { root: earlier.root }), "wrongRoot");
  t.equal(reasonOf(20, proofOf(20), { api: { ...notes, id: 8 } }), "wrongRoot");
  t.equal(reasonOf(20, proofOf(20), { api: { ...notes, bytes: shapes.bytes } }), "wrongDeclaration");
  t.equal(reasonOf(20, proofOf(20), { table: { ...notes.tables.pages, number: 1 } }), "wrongRoot");
  const counter = tableProofCodec.decode(modules.prove("notes", "counters", { owner: ALICE }).proof).value;
  t.equal(
    reasonOf(0, counter, { table: notes.tables.counters, key: { owner: "f".repeat(64) } }),
    "wrongKey",
    "its `next` of 0 ends no order",
  );
  t.same(verifyTableProof({ root, api: notes, table: notes.tables.pages, key: { number: 1 }, proof: new Uint8Array(3) }), {
    ok: false,
    reason: "malformed",
  });
  const query = { account: ALICE, asset: FEE_ASSET };
  t.ok(
    verifyAccountProof({ root, ...query, proof: fixture.ledger.query("accountProof", query).proof }).ok,
    "MK15: an account's proof is as before",
  );
  t.end();
});
