/** MK1 to MK8, MK12 and MK13: long operations, their result codes, and what a failure takes back. */

import t from "tap";
import { sha256 } from "../../../crypto/hashes.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { BLOCK_EVENT_BYTES_MAX, BLOCK_FAILURES_MAX } from "../../../ledger/modules/limits.ts";
import { AssertionError, assert } from "../../../types/assert.ts";
import { Height } from "../../../types/ids.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import {
  decodeLongOperation,
  encodeLongOperation,
  LONG_PAYLOAD_BYTES_MAX,
  operationRunsOf,
  slotCountOf,
} from "../../../types/modules/long_operation.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { t as field } from "../../../types/schema/index.ts";
import { buildEnvelope, encodeContent } from "../../../types/sealing/envelope.ts";
import { SEALING_SIZES, SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { fc } from "../../support/seeded.ts";
import { builtBy } from "../bundle_fixture.ts";
import {
  ALICE,
  BOB,
  CAROL,
  FEE_ASSET,
  FEE_PER_OPERATION,
  FEE_PER_TRANSACTION,
  operation,
  testGenesis,
  transfer,
} from "../ledger_fixture.ts";
import { asRows, spanOf } from "../rows.ts";
import { call, erase, linkedToNext, ModuleFixture, notes, publicKeyOf, RENT, write } from "./module_fixture.ts";

const VAULT = moduleAccountOf(notes.id);
const feeOf = (slots: number): bigint => BigInt(FEE_PER_TRANSACTION + FEE_PER_OPERATION * slots);
const raw = (module: number, number: number, payload: ArrayLike<number>): Operation[] =>
  encodeLongOperation({ module, operation: number, payload: Uint8Array.from(payload) });
const changed = (slots: readonly Operation[], index: number, fields: Partial<Operation>): Operation[] =>
  slots.with(index, { ...slots.at(index), ...fields });

t.test("MK1: every payload comes back from its slots, which are as few as its length allows", async (t) => {
  t.same([0, 50, 51, 102, 103, LONG_PAYLOAD_BYTES_MAX].map(slotCountOf), [1, 1, 2, 2, 3, 1_024]);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 400, size: "max" }), fc.nat(255), fc.nat(255), (payload, module, number) => {
      const long = { module, operation: number, payload };
      const slots = encodeLongOperation(long);
      const runs = operationRunsOf([transfer(BOB, 1n), ...slots, ...slots]);
      const expected = [
        { first: 0, count: 1 },
        ...[1, 1 + slots.length].map((first) => ({ first, count: slotCountOf(payload.length), long })),
      ];
      return JSON.stringify(runs) === JSON.stringify(expected) && slots.every(({ reference }) => reference === 0);
    }),
  );
});

t.test("MK1, MK12, MK13: an operation writes its table, takes money and emits, and pays for each slot", (t) => {
  const fixture = ModuleFixture.withNotes({}, 0);
  const slots = write(5, "é".repeat(100));
  const before = fixture.ledger.query("feeBalance", ALICE);
  t.same(fixture.send(slots), Array(slots.length).fill("ok"));
  t.same(fixture.module().tables.pages.get({ number: 5 }), { owner: ALICE, text: "é".repeat(100) });
  t.equal(before - fixture.ledger.query("feeBalance", ALICE), feeOf(slots.length) + BigInt(RENT));
  t.equal(fixture.ledger.query("feeBalance", VAULT), BigInt(RENT));
  const [{ payload, ...event }, ...others] = fixture.result.moduleEvents;
  t.same([event, others], [{ module: 7, version: 1, event: 0, transaction: fixture.result.receipts[0].hash }, []]);
  t.same(notes.events.written.decode(payload, 0), { owner: ALICE, number: 5 });
  t.same(fixture.module().query("length", { number: 5 }), { ok: true, output: { characters: 100 } });
  t.same(fixture.module().query("length", { number: 6 }), { ok: true, output: undefined });
  t.equal(fixture.ledger.query("spending", fixture.transaction(slots)), 0n, "no byte of a payload is read as an amount");
  t.end();
});

t.test("SP7, MK12, MK13: a row's events name its own hash, and its module hides spending as it does for an object", (t) => {
  const fixture = ModuleFixture.withNotes();
  const transactions = [write(1), [transfer(BOB, 1n)], write(2), erase(1)].map((slots) => fixture.transaction(slots));
  const { moduleEvents } = fixture.execute(asRows(transactions));
  const written = moduleEvents.filter(({ event }) => event === 0).map(({ transaction }) => transaction);
  t.same(written, [transactions[0].hash, transactions[2].hash]);
  t.equal(fixture.resultOf(call(notes, "refund", { to: BOB, amount: 1n })), "ok");
  const hidden = transactions
    .map(({ bytes }) => spanOf(bytes))
    .map(({ bytes, start, end }) => fixture.ledger.plain.hidesSpending(bytes, start, end));
  t.same(hidden, [true, false, true, true]);
  t.same(
    hidden,
    transactions.map((each) => fixture.ledger.query("hidesSpending", each)),
  );
  t.end();
});

t.test("MK1: a sealed transaction carries long operations", (t) => {
  const fixture = ModuleFixture.withNotes({}, 0);
  const operations = [...write(1, "sealed"), ...erase(2)];
  const message = encodeContent({ operations });
  const gasLimit = operations.length;
  const bytes = buildEnvelope({
    fields: { chainId: fixture.chainId, keyId: "5a".repeat(32), sender: ALICE, nonce: 0, gasLimit, fee: 100, expiryHeight: Height.of(9) },
    content: message,
    suite: { suite: SEALING_SUITES.tdh2Ristretto255, seal: () => new Uint8Array(message.length + SEALING_SIZES.overhead) },
    publicKey: new Uint8Array(32),
    randomness: new Uint8Array(64),
    sign: () => new Uint8Array(64),
    sha256,
  });
  const { receipts } = fixture.execute([fixture.ledger.parse(bytes).transaction], { opened: [{ ok: true, message }] });
  t.same(receipts[0].operationCodes, [...Array(gasLimit - 1).fill(0), notes.errors.notFound.code]);
  t.equal(fixture.module().tables.pages.get({ number: 1 })?.text, "sealed");
  t.end();
});

t.test("MK2, MK4: a bad run fails as a whole with the first code that applies, and its neighbours run", (t) => {
  const good = write(1);
  const rows: readonly (readonly [string, string, readonly Operation[]])[] = [
    ["malformedRun", "no head", good.slice(1)],
    ["malformedRun", "a slot too few", good.slice(0, -1)],
    ["malformedRun", "a slot too many", [...good, good[1]]],
    ["malformedRun", "a reference", changed(good, 1, { reference: 1 })],
    ["malformedRun", "an index in a continuation", changed(good, 1, { index: 1 })],
    ["malformedRun", "a byte behind the payload", changed(erase(1), 0, { amount: 1n })],
    ["reservedFlag", "a flag on a continuation of a short run", changed(good.slice(0, -1), 1, { flags: 2 })],
    ["moduleInactive", "another module", raw(8, 0, [])],
    ["moduleInactive", "a module with a legacy placement", raw(3, 0, [])],
    ["unknownOperation", "of the module", raw(7, 4, [])],
    ["unknownOperation", "of the kernel", raw(0, 1, [])],
    ["malformedArguments", "too short", raw(7, 1, [1, 0, 0])],
    ["malformedArguments", "too long", raw(7, 1, [1, 0, 0, 0, 0])],
    ["malformedArguments", "a boolean of 2", raw(7, 2, [1, 0, 0, 0, 2])],
    ["malformedArguments", "text that is no UTF-8", raw(7, 0, [0, 0, 0, 0, 1, 0xff, ...Array(250).fill(0)])],
    ["malformedArguments", "an enum beyond its names", raw(7, 0, [...Array(255).fill(0), 3])],
    ["malformedArguments", "no plan", raw(0, 0, [1, 2, 3])],
    ["notFound", "an error of the module", erase(9)],
  ];
  const fixture = ModuleFixture.withNotes();
  for (const [code, when, slots] of rows) {
    t.same(fixture.send([transfer(BOB, 1n), ...slots, transfer(BOB, 1n)]), ["ok", ...slots.map(() => code), "ok"], `${code}: ${when}`);
    t.equal(decodeLongOperation(slots) === undefined, code === "malformedRun" || code === "reservedFlag", "the client's decoder agrees");
  }
  t.equal(fixture.module().tables.pages.count, 0);
  t.end();
});

t.test("MK2: the last slot of a run links it, and a chain fails as one", (t) => {
  const fixture = ModuleFixture.withNotes();
  const slots = write(1).length;
  const results = fixture.send([...linkedToNext(write(1)), ...linkedToNext(write(2, "x", "refuse")), transfer(BOB, 1n), ...erase(1)]);
  t.same(results, [...Array(slots).fill("linkedOperationFailed"), ...Array(slots).fill("refused"), "linkedOperationFailed", "notFound"]);
  t.same([fixture.result.moduleEvents, fixture.ledger.query("feeBalance", VAULT)], [undefined, 0n]);
  t.equal(fixture.resultOf(linkedToNext(write(1))), "linkedChainOpen");
  t.equal(
    fixture.resultOf([...changed(write(1), 0, { flags: 1 }), ...erase(2)]),
    "ok,notFound",
    "the flag of an earlier slot links nothing",
  );
  t.end();
});

t.test("MK3: before the first plan, each slot is an operation of an unknown kind", (t) => {
  const [fixture, other] = [new ModuleFixture({ revision: 0 }), new ModuleFixture({ revision: 0, states: [] })];
  const slots = [...changed(write(1).slice(0, 3), 0, { flags: 1 }), transfer(BOB, 1n)];
  t.same(fixture.send(slots), ["unknownKind", "linkedOperationFailed", "unknownKind", "ok"]);
  other.send(slots.map((slot) => (slot.kind >= 128 ? { ...slot, kind: 200 } : slot)));
  t.equal(fixture.ledger.root, other.ledger.root);
  t.same(
    [fixture.ledger.query("frozenState").modules, fixture.ledger.snapshot().manifest[0], fixture.result.events],
    [undefined, 2, undefined],
  );
  t.end();
});

t.test("MK5, MK8: an error and a throw leave the state of an operation that did nothing", (t) => {
  const [refused, thrown, idle] = [ModuleFixture.withNotes(), ModuleFixture.withNotes(), ModuleFixture.withNotes()];
  for (const fixture of [refused, thrown, idle]) fixture.send(write(1, "first"));
  const both = (ending: string): Operation[] => [...write(1, "second", ending), ...write(2, "new", ending)];
  t.equal(refused.resultOf(both("refuse")), "refused");
  t.equal(thrown.resultOf(both("throw")), "handlerFailed");
  t.equal(idle.resultOf(both("ok").map((slot) => ({ ...slot, flags: 2 }))), "reservedFlag");
  // The receipts differ, and so do the state roots. All other roots stand in the manifest as the names of chunks.
  for (const fixture of [refused, thrown]) {
    t.same(fixture.ledger.snapshot().names, idle.ledger.snapshot().names);
    t.equal(fixture.result.moduleEvents, undefined);
  }
  t.equal(refused.result.moduleFailures, undefined);
  const { hash } = thrown.result.receipts[0];
  t.match(thrown.result.moduleFailures[0], {
    module: "notes",
    handler: "write",
    transaction: hash,
    message: /the page is cursed\n.*module_fixture\.ts/,
  });
  thrown.send(Array.from({ length: 20 }, () => write(1, "", "throw")).flat());
  t.equal(thrown.result.moduleFailures.length, BLOCK_FAILURES_MAX);
  t.end();
});

t.test("MK5: a failed group of a bundle and a dry run take back records, money and events", (t) => {
  const genesis = { parameters: testGenesis({ rules: 2, builderBondMin: 1_000n }).parameters };
  const [fixture, plain] = [ModuleFixture.withNotes(genesis), ModuleFixture.withNotes(genesis)];
  for (const each of [fixture, plain]) each.send([operation("builderRegister", { account: BOB, amount: 1_000n })], BOB);
  const transactions = [fixture.transaction(write(3), BOB), fixture.transaction(write(4, "", "throw"), BOB)];
  const tried = fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups: [{ transactions, isAllOrNone: false }] });
  t.same(
    tried[0].result.receipts.map(({ code }) => code === 0),
    [true, false],
  );
  const built = builtBy(BOB, { proposer: publicKeyOf(0) });
  const failing = [fixture.transaction(write(1), BOB), fixture.transaction(erase(2), BOB)];
  const result = fixture.execute([], { built, bundle: [failing, [fixture.transaction(write(2))]] });
  plain.execute([], { built, bundle: [[plain.transaction(write(2))]] });
  t.same(
    result.bundle.map(({ isIncluded }) => isIncluded),
    [false, true],
  );
  t.same([result.moduleEvents.length, result.moduleFailures], [1, undefined]);
  t.equal(fixture.ledger.root, plain.ledger.root);
  t.end();
});

t.test("MK12: the bank's codes, and nobody sends from a module's account", (t) => {
  const fixture = ModuleFixture.withNotes({ balances: [...testGenesis().balances, { account: CAROL, asset: FEE_ASSET, amount: 60n }] }, 0);
  const refund = (to: string, amount: bigint): string => fixture.resultOf(call(notes, "refund", { to, amount }));
  t.equal(refund(BOB, 1n), "insufficientFunds", "the account is not open yet");
  t.equal(fixture.resultOf(write(1), CAROL), "insufficientFunds", "`take` ends the handler");
  t.same(
    [fixture.module().tables.pages.count, fixture.ledger.query("account", { account: VAULT, asset: FEE_ASSET }).record],
    [0, undefined],
  );
  fixture.send(write(1));
  t.same(
    [refund(VAULT, 1n), refund("12".repeat(32), 1n), refund(BOB, 101n), refund("12".repeat(32), 0n)],
    ["sameAccount", "payeeNotFound", "insufficientFunds", "ok"],
  );
  t.same([refund(BOB, 40n), fixture.ledger.query("feeBalance", BOB), fixture.ledger.query("feeBalance", VAULT)], ["ok", 100_040n, 60n]);
  t.match(fixture.ledger.check(fixture.transaction([transfer(BOB, 1n)], VAULT)), { ok: false, refusal: { code: "unknownSender" } });
  t.end();
});

t.test("word form: a handler reads its arguments as words, without the rest of an earlier payload", (t) => {
  const fixture = ModuleFixture.withNotes();
  const bump = (step: number, isDoubled: boolean): Operation[] => call(notes, "bump", { step, isDoubled });
  t.equal(fixture.resultOf([...write(1, "leftovers"), ...bump(5, false), ...bump(7, true)]), "ok");
  t.same(fixture.module().tables.counters.get({ owner: ALICE }), { count: 19 });
  t.same(
    fixture.result.moduleEvents.slice(1).map(({ payload }) => notes.events.bumped.decode(payload, 0)),
    [{ count: 5 }, { count: 19 }],
  );
  t.end();
});

const probe = defineModule({
  id: 9,
  name: "probe",
  version: 1,
  tables: { marks: { key: { number: field.u32 }, value: {} } },
  operations: { run: {} },
  events: { large: { data: field.bytes(1_022) } },
});

/** A chain whose only operation is this function of the context. */
function probeFixture(run: (context) => unknown, work = {}): ModuleFixture {
  return ModuleFixture.withAt(
    0,
    implement(probe, (context) => ({ operations: { run: decoded(context, "run", () => run(context)) }, work })),
  );
}

t.test("MK6, MK7: an operation may do exactly its declared work, and cannot catch its abort", (t) => {
  const fill = ({ tables }): string => {
    for (let number = 0; number < 4; number++) tables.marks.put({ number }, {});
    return "ok";
  };
  t.equal(probeFixture(fill, { operation: 12 }).resultOf(call(probe, "run")), "ok");
  const short = probeFixture(fill, { operation: 11 });
  t.same([short.resultOf(call(probe, "run")), short.module("probe").tables.marks.count], ["workExceeded", 0]);
  const catching = probeFixture(
    (context) => {
      t.throws(() => fill(context));
      return "ok";
    },
    { operation: 11 },
  );
  t.same([catching.resultOf(call(probe, "run")), catching.module("probe").tables.marks.count], ["workExceeded", 0]);
  const endless = probeFixture(({ tables }) => {
    for (;;) tables.marks.has({ number: 1 });
  });
  t.equal(endless.resultOf(call(probe, "run")), "workExceeded");
  t.end();
});

t.test("MK8: a mistake of a handler is handlerFailed, and says what it was", (t) => {
  const rows: readonly (readonly [RegExp, (context) => unknown])[] = [
    [/must return "ok" or the name of a declared error, and returned undefined/, () => undefined],
    [/returned "toString"/, () => "toString"],
    [/returned a promise/, () => Promise.resolve("ok")],
    [/the key of marks: number: /, ({ tables }) => tables.marks.put({ number: -1 }, {})],
    [/bank: amount: /, ({ bank }) => bank.take({ amount: -1n })],
    [/the event large: data: /, ({ emit }) => emit.large({ data: "text" })],
    [/marks has no entry in slot 1/, ({ tables }) => tables.marks.remove(1)],
    [/marks has no order of keys/, ({ tables }) => tables.marks.next(0)],
    [/Division by zero/, () => 1n / 0n],
  ];
  for (const [message, run] of rows) {
    const fixture = probeFixture(run);
    t.equal(fixture.resultOf(call(probe, "run")), "handlerFailed");
    t.match(fixture.result.moduleFailures[0].message, message);
  }
  const foreign = ModuleFixture.with(implement(probe, () => ({ operations: { run: () => 128 } })));
  t.equal(foreign.resultOf(call(probe, "run")), "handlerFailed", "a code that the module does not declare");
  const kept: unknown[] = [];
  probeFixture((context) => kept.push(context) && "ok").send(call(probe, "run"));
  t.throws(() => kept[0].tables.marks.put({ number: 1 }, {}), /only while a handler or hook runs/);
  t.end();
});

t.test("MK8: an assertion and a failure of the host halt", (t) => {
  const recurse = (): number => recurse() + 1;
  t.throws(() => probeFixture(recurse).send(call(probe, "run")), RangeError);
  t.throws(() => probeFixture(() => new ArrayBuffer(2 ** 52)).send(call(probe, "run")), RangeError);
  t.throws(() => probeFixture(() => assert(false, "broken")).send(call(probe, "run")), AssertionError);
  t.end();
});

t.test("MK13: the events of a block are bounded, and the next block starts anew", (t) => {
  const data = new Uint8Array(0);
  const fixture = probeFixture(({ emit }) => {
    for (let count = 0; count < 64; count++) emit.large({ data });
    return "ok";
  });
  const fitting = BLOCK_EVENT_BYTES_MAX / (64 * 1_024);
  const [{ operationCodes }] = fixture.execute([fixture.transaction(Array(fitting + 1).fill(call(probe, "run")[0]))]).receipts;
  t.same([operationCodes.indexOf(MODULE_CODES.workExceeded), fixture.result.moduleEvents.length], [fitting, 64 * fitting]);
  t.equal(fixture.resultOf(call(probe, "run")), "ok");
  t.end();
});
