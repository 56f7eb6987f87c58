/** MK14: the hooks of declared modules, and services between modules. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { GenesisPlanError } from "../../../ledger/upgrades/upgrades.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { t as field } from "../../../types/schema/index.ts";
import { buildTransaction, OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { ALICE, BOB, FEE_PER_OPERATION, FEE_PER_TRANSACTION, GENESIS_TIME_MS, operation, transfer } from "../ledger_fixture.ts";
import { call, ModuleFixture } from "./module_fixture.ts";

const sections = {
  version: 1,
  tables: { marks: { key: { number: field.u64 }, value: {}, ordered: true } },
  operations: { mark: { number: field.u64 } },
  events: { marked: { number: field.u64 } },
  queries: { ask: { input: {}, output: { height: field.u64 } } },
};
const first = defineModule({ ...sections, id: 20, name: "first" });
const second = defineModule({ ...sections, id: 10, name: "second", needs: [first] });

/** A module with these hooks, whose operation puts a mark. */
function withHooks(api, hooksOf = (_context): object => ({})) {
  return implement(api, (context) => ({
    operations: {
      mark: decoded(context, "mark", (key) => {
        context.tables.marks.put(key, {});
        return "ok";
      }),
    },
    queries: { ask: () => ({ height: context.block.height }) },
    ...hooksOf(context),
  }));
}

const marksOf = (fixture: ModuleFixture, name: string): number[] =>
  fixture
    .module(name)
    .tables.marks.list({ limit: 100 })
    .entries.map(({ key }) => key.number);

t.test("MK14: hooks run in list order around the transactions, and see the block", (t) => {
  const calls: string[] = [];
  const logging = (api) =>
    withHooks(api, ({ emit }) => ({
      activate: ({ fromVersion }) => calls.push(`${api.name} activate ${fromVersion}`),
      rebuild: () => calls.push(`${api.name} rebuild`),
      beginBlock: ({ height, timeMs }) => calls.push(`${api.name} begin ${height} ${timeMs - GENESIS_TIME_MS}`),
      admit: () => calls.push(`${api.name} admit`) > 0,
      endBlock: ({ height }) => calls.push(`${api.name} end`) && emit.marked({ number: height }),
    }));
  const fixture = ModuleFixture.with(logging(first), logging(second));
  t.same(calls.splice(0), ["first activate 0", "first rebuild", "second activate 0", "second rebuild"]);
  fixture.send([transfer(BOB, 1n)]);
  t.same(calls.splice(0), ["first begin 1 10", "second begin 1 10", "first admit", "second admit", "first end", "second end"]);
  t.match(fixture.result.moduleEvents, [
    { module: 20, transaction: undefined },
    { module: 10, transaction: undefined },
  ]);
  const twin = fixture.fresh();
  calls.length = 0;
  twin.restore(fixture.ledger.snapshot());
  t.same(calls, ["first rebuild", "second rebuild"]);
  fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups: [] });
  t.same(fixture.module("first").query("ask", {}), { ok: true, output: { height: 1 } }, "a query sees the last block, not a dry run");
  t.end();
});

t.test("MK7, MK14: a hook that exceeds its work or throws is rolled back and reported, and the block goes on", (t) => {
  const fixture = ModuleFixture.with(
    withHooks(first, ({ tables, work, bank }) => ({
      work: { beginBlock: 7 },
      beginBlock({ height }) {
        for (let index = 0; height === 1 ? work.left >= 3 : true; index++) tables.marks.put({ number: 100 * height + index }, {});
      },
      endBlock({ height }) {
        tables.marks.put({ number: height }, {});
        if (height === 3) bank.take({ amount: 1n });
      },
    })),
  );
  t.equal(fixture.execute().moduleFailures, undefined);
  t.equal(fixture.resultOf([transfer(BOB, 1n)]), "ok");
  t.match(fixture.result.moduleFailures, [{ module: "first", handler: "beginBlock", message: /aborted with workExceeded/ }]);
  t.same(fixture.result.moduleFailures[0].abort, { part: "hook", result: "workExceeded" });
  t.match(fixture.execute().moduleFailures[1], { handler: "endBlock", message: /needs a sender/ });
  t.same(marksOf(fixture, "first"), [1, 2, 100, 101]);
  t.end();
});

t.test("MK14: admit vetoes operations of the ledger and of modules, but never a plan", (t) => {
  const admitting = (admit) => ModuleFixture.with(withHooks(first, (context) => ({ admit: (pending) => admit(pending, context) })));
  const selective = admitting(({ kind, module, words, at }, { sender }) =>
    kind === OPERATION_KINDS.transfer ? sender.id === BOB : module !== first.id || words[at] !== 13,
  );
  const mark = (number: number) => call(first, "mark", { number });
  t.same(selective.send([transfer(BOB, 1n), ...mark(13), ...mark(14), operation("void")]), ["vetoed", "vetoed", "ok", "pendingNotFound"]);
  t.equal(selective.resultOf([transfer(ALICE, 1n)], BOB), "ok");
  const closed = admitting(() => false);
  t.same(closed.send([operation("void"), operation("void", { flags: 2 }), operation("void", { kind: 99 })]), [
    "vetoed",
    "reservedFlag",
    "unknownKind",
  ]);
  t.equal(closed.resultOf(planOperations(closed.sign(closed.plan([])))), "ok");
  const writing = admitting((_, { tables }) => tables.marks.put({ number: 1 }, {}));
  t.equal(writing.resultOf([transfer(BOB, 1n)]), "handlerFailed");
  t.match(writing.result.moduleFailures[0].message, /cannot change the state/);
  t.end();
});

t.test("MK2: a hook that reads behind a payload sees zeros, whatever ran before", (t) => {
  const seen: number[][] = [];
  const admit = ({ words, at }) => seen.push([words[at + 2], words[at + 16]]) > 0;
  const fixture = ModuleFixture.with(withHooks(first, () => ({ admit })));
  fixture.send([transfer(BOB, 1n), ...call(first, "mark", { number: 1 })]);
  fixture.send([...planOperations(fixture.sign(fixture.plan([]))), transfer(BOB, 1n)]);
  const [ofTransfer, ofMark, behindPlan] = seen;
  t.not(ofTransfer[0], 0, "the transfer wrote the word that the next operation reads");
  t.same(ofMark, [0, 0]);
  t.same(behindPlan, ofTransfer);
  t.end();
});

t.test("MK14: price sets the fee at admission, in the pools and in a block, and a failure leaves it", (t) => {
  const fixture = ModuleFixture.with(
    withHooks(first, () => ({ price: (fee, slots) => (slots === 2 ? -1 : 2 * fee) })),
    withHooks(second, () => ({ price: (fee, slots) => (slots === 3 ? 50_001 : fee + 1) })),
  );
  const paidFor = (slots: number): bigint => {
    const before = fixture.ledger.query("feeBalance", ALICE);
    fixture.send(Array(slots).fill(operation("void")));
    return before - fixture.ledger.query("feeBalance", ALICE);
  };
  const priced = BigInt(2 * (FEE_PER_TRANSACTION + FEE_PER_OPERATION) + 1);
  t.equal(paidFor(1), priced);
  t.equal(paidFor(2), BigInt(FEE_PER_TRANSACTION + 2 * FEE_PER_OPERATION + 1));
  t.match(fixture.result.moduleFailures, [{ module: "first", handler: "price" }]);
  t.equal(fixture.ledger.query("fees", fixture.transaction([operation("void")])).fee, priced);
  t.match(fixture.ledger.check(fixture.transaction(Array(3).fill(operation("void")))), { refusal: { code: "feeTooLow" } });
  t.end();
});

t.test("MK5, MK7: a service writes its own tables, on its caller's work and under its caller's rollback", (t) => {
  const counts: number[] = [0];
  const counter = { undo: (_: number, count: number) => counts.splice(0, 1, count) };
  const provider = withHooks(first, ({ tables, undo }) => ({
    service(number: number) {
      tables.marks.put({ number }, {});
      undo.saveAction(counter, 0, counts[0]++);
    },
  }));
  const user = withHooks(second, (context) => ({
    work: { operation: 7 },
    operations: {
      mark: decoded(context, "mark", ({ number }) => {
        for (let index = 0; index < number; index++) context.first(10 * number + index);
        return "ok";
      }),
    },
  }));
  const fixture = ModuleFixture.withAt(0, provider, user);
  t.same(fixture.send([...call(second, "mark", { number: 2 }), ...call(second, "mark", { number: 3 })]), ["ok", "workExceeded"]);
  t.same([marksOf(fixture, "first"), marksOf(fixture, "second"), counts], [[20, 21], [], [2]]);
  t.throws(() => ModuleFixture.withAt(0, user, provider), /second needs first, which is not active before it/);
  t.end();
});

t.test("MK14: a query that writes, loops or throws fails without a trace", (t) => {
  const rows = [
    [/cannot change the state/, ({ tables }) => tables.marks.delete({ number: 1 })],
    [/workExceeded/, ({ tables }) => Array.from({ length: 11 }, () => tables.marks.has({ number: 1 }))],
    [/only an operation has a sender/, ({ sender }) => sender.id],
    [/must return an object/, () => 5],
  ] as const;
  for (const [message, ask] of rows) {
    const fixture = ModuleFixture.with(withHooks(first, (context) => ({ work: { query: 10 }, queries: { ask: () => ask(context) } })));
    t.match(fixture.module("first").query("ask", {}), { ok: false, message });
    t.equal(fixture.execute().moduleFailures, undefined);
  }
  t.end();
});

t.test("UP8: a module that cannot start is an error of the genesis, with its reason", (t) => {
  t.throws(() => ModuleFixture.with(implement(first, () => ({}))), GenesisPlanError);
  t.throws(() => ModuleFixture.with(implement(first, () => ({}))), /first has no handler for mark/);
  t.throws(() => ModuleFixture.with(withHooks(first, () => ({ work: { endBlock: Infinity } }))), /work.endBlock must be a whole number/);
  const plan = { name: "genesis", sequence: 0, height: 0, modules: [{ ...plannedModuleOf(first), id: 220 }] };
  t.throws(() => new ModuleFixture({ genesis: { plan } }), /the genesis needs what this node lacks: module 220 in version 1/);
  t.end();
});

t.test("MK20: the hook sees arguments, sender and the last block; one that fails, writes or is vetoed gives nothing priority", (t) => {
  const hooksOf = ({ tables, sender, block }) => ({
    admit: ({ words, at }) => words[at] !== 6,
    urgent: {
      mark(words, at) {
        const number = words[at];
        if (number === 2) throw new Error("broken");
        if (number === 3) tables.marks.put({ number }, {});
        if (number === 4) return { key: "x".repeat(161) };
        if (number === 5) for (;;) tables.marks.get({ number });
        return tables.marks.get({ number }) === undefined ? { key: `${sender.id} ${block.height} ${number}`, rank: number } : undefined;
      },
    },
  });
  const fixture = ModuleFixture.with(withHooks(first, hooksOf), withHooks(second));
  const claimsOf = (api, number) => {
    const operations = call(api, "mark", { number });
    const payload = { chainId: fixture.ledger.chainId, sender: BOB, nonce: 0, expiryHeight: 9, feeMax: 1_000n, operations };
    const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
    return fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length);
  };
  t.same(claimsOf(first, 1), [{ group: "first.mark", key: `first/${BOB} 0 1`, rank: 1 }]);
  t.equal(claimsOf(second, 1), undefined);
  for (const number of [2, 3, 4, 5, 6]) t.equal(claimsOf(first, number), undefined, `mark ${number}`);
  fixture.send(call(first, "mark", { number: 1 }));
  t.equal(fixture.result.moduleFailures, undefined, "no block reports what the hook did");
  t.same(marksOf(fixture, "first"), [1]);
  t.equal(claimsOf(first, 1), undefined);
  t.equal(claimsOf(first, 7)?.[0].key, `first/${BOB} 1 7`);
  t.end();
});
