/** The deposits of rows, on the real ledger. A record costs 10 units here. */

import t from "tap";
import { plannedMarketsOf } from "../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { PAYLOAD, PAYLOAD_AT } from "../../../ledger/transactions/transaction_bytes.ts";
import { ALICE, account, BOB, FEE_ASSET, operation, testGenesis, transfer } from "../../../test/ledger/ledger_fixture.ts";
import { call, genesisPlanOf, linkedToNext, ModuleFixture } from "../../../test/ledger/modules/module_fixture.ts";
import { MODULES } from "../../../test/support/modules.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/parameters.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { revision, revisionModuleOf } from "../../../types/modules/revision.ts";
import { doublingsOf } from "../../../types/modules/rows.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { rent } from "../../../types/rent/rent.ts";
import { t as s } from "../../../types/schema/index.ts";
import { FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../types/transactions/transaction.ts";

const HOLDER = moduleAccountOf(revision.id);
const ENTRY = plannedModuleOf(revisionModuleOf(1));
const FEE_MAX_AT = PAYLOAD_AT + 4 * PAYLOAD.feeMax;
const KEY = { number: s.u32 };
const TABLES = {
  small: { key: KEY, value: { mark: s.u32 } },
  wide: { key: KEY, value: { text: s.text(200) } },
  inner: { key: KEY, value: { mark: s.u32 } },
  staked: { key: KEY, value: {} },
};
const WHERE = { table: s.enum("small", "wide", "inner", "staked"), number: s.u32 };
const DECLARATION = {
  id: 200,
  name: "shelf",
  version: 1,
  tables: TABLES,
  rows: { small: { deposit: true, max: 8 }, staked: { stake: 1 } },
  operations: { put: WHERE, drop: WHERE, putFree: KEY },
  gas: { put: 1, drop: 1 },
};
const shelf = defineModule(DECLARATION);

function stateOf(api, hooks = () => ({})) {
  return implement(api, (context) => {
    const { tables } = context;
    const put = ({ table, number }) => tables[table].put({ number }, { mark: number + 1, text: "" }) ?? "ok";
    return {
      operations: {
        put: decoded(context, "put", put),
        drop: decoded(context, "drop", ({ table, number }) => (tables[table].delete({ number }) ? "ok" : "payerNotFound")),
        putFree: decoded(context, "putFree", ({ number }) => put({ table: "small", number })),
      },
      free: { putFree: () => 0 },
      // It reads the table whose entry is being added.
      fullness: { inner: ({ number }) => ({ used: (tables.inner.get({ number: 0 })?.mark ?? 0) * number, max: 32 }) },
      ...hooks(context),
    };
  });
}

function open({ states = [stateOf(shelf)], planned = [ENTRY], accountDeposit = 10n } = {}) {
  const modules = [...planned, plannedModuleOf(shelf)].sort((left, right) => left.id - right.id);
  const { parameters } = testGenesis({ rules: 2, accountDeposit });
  return new ModuleFixture({ revision: 0, states, genesis: { parameters, plan: genesisPlanOf(...modules) } });
}

const put = (table, number) => call(shelf, "put", { table, number });
const drop = (table, number) => call(shelf, "drop", { table, number });
const pend = (amount, reference = 0) => [operation("pend", { asset: FEE_ASSET, account: BOB, amount, reference })];
const balanceOf = (fixture, id) => fixture.ledger.query("feeBalance", id);
const lockedOf = (fixture, id = ALICE) => fixture.module("revision").tables.depositors.get({ account: id })?.amount ?? 0n;

/** What the operations take from the sender beside the fee, which is the same as what the deposits' account gains. */
function costOf(fixture, operations, sender = ALICE) {
  const sumOf = () => balanceOf(fixture, sender) + balanceOf(fixture, FEE_ACCOUNT);
  const [before, held] = [sumOf(), balanceOf(fixture, HOLDER)];
  const result = fixture.resultOf(operations, sender);
  if (result !== "ok") return result;
  return before - sumOf() === balanceOf(fixture, HOLDER) - held ? before - sumOf() : "the money went elsewhere";
}

t.test("RW1: every table of every module says who pays", async (t) => {
  const apis = MODULES.map(({ api }) => api);
  const mistakes = apis.flatMap(({ name, tables, costs }) =>
    Object.values(tables).flatMap((table) => {
      return table.key.words === 0 || table.name in costs.rows ? [] : [`${name}.${table.name} has no rule`];
    }),
  );
  t.strictSame(mistakes, []);
});

t.test("RW2: the price doubles with each 32nd beyond half, by the table and by an inner bound", async (t) => {
  t.strictSame(
    [0, 511, 512, 543, 544, 991, 992, 1_023, 1_024, 5_000].map((used) => doublingsOf({ used, max: 1_024 })),
    [0, 0, 1, 1, 2, 15, 16, 16, 16, 16],
  );
  const fixture = open();
  t.strictSame(
    [0, 1, 2, 3, 4, 5, 6, 7].map((number) => costOf(fixture, put("small", number))),
    [10n, 10n, 10n, 10n, 20n, 320n, 5_120n, 81_920n],
  );
  t.equal(costOf(fixture, put("small", 0)), 0n, "an existing row");
  t.equal(costOf(fixture, put("wide", 0)), 20n, "two records");
  t.equal(costOf(fixture, put("staked", 0)), 0n);
  t.strictSame([costOf(fixture, put("inner", 0)), costOf(fixture, put("inner", 18))], [10n, 80n]);
  t.strictSame(fixture.module("shelf").tables.inner.get({ number: 18 }), { mark: 19 }, "the hook has disturbed neither key nor value");
  t.equal(costOf(open({ accountDeposit: 0n }), put("small", 0)), 0n, "a chain without deposits");
});

t.test("RW3: all records with deposits raise the price, and have a limit", async (t) => {
  const fixture = open({ planned: [plannedModuleOf(revisionModuleOf(1), { recordDeposit: 1n, recordsMax: 8 })] });
  t.strictSame(
    [put("wide", 0), put("staked", 0), put("wide", 1), pend(1n), put("wide", 2), put("small", 0)].map((each) => {
      const before = lockedOf(fixture);
      return fixture.resultOf(each) === "ok" ? lockedOf(fixture) - before : "failed";
    }),
    [2n, 0n, 2n, 2n, 64n, 8_192n],
  );
  t.strictSame([fixture.resultOf(put("small", 1), BOB), fixture.resultOf(pend(1n), ALICE)], ["tableFull", "pendingTableFull"]);
  t.equal(fixture.upgrade(plannedModuleOf(revisionModuleOf(1), { recordDeposit: 1n, recordsMax: 2 ** 27 + 1 })), false);
  t.equal(fixture.upgrade(plannedModuleOf(revisionModuleOf(1), { recordDeposit: 7n, recordsMax: 0 })), true);
  t.strictSame([costOf(fixture, put("small", 1)), costOf(fixture, drop("small", 0))], [7n, -8_192n]);
});

t.test("RW4: the payer gets back what it paid, whoever removes the row, also after a snapshot", async (t) => {
  const fixture = open();
  for (let number = 0; number < 6; number++) fixture.send(put("small", number), number % 2 === 0 ? ALICE : BOB);
  t.strictSame([lockedOf(fixture), lockedOf(fixture, BOB), balanceOf(fixture, HOLDER)], [40n, 340n, 380n]);
  const [twin, before] = [fixture.twin(), balanceOf(fixture, BOB)];
  const block = fixture.block([fixture.transaction([0, 1, 2, 3, 4, 5].flatMap((number) => drop("small", number)))]);
  t.equal(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
  t.strictSame([balanceOf(fixture, BOB) - before, balanceOf(fixture, HOLDER)], [340n, 0n]);
  const { deposits, depositors, totals } = fixture.module("revision").tables;
  t.strictSame([deposits.count, depositors.count, totals.get({})], [0, 0, { records: 0 }]);
  fixture.send(put("small", 0), BOB);
  t.equal(fixture.resultOf([operation("closeAccount", { asset: FEE_ASSET, account: ALICE })], BOB), "ok");
  const fees = balanceOf(fixture, FEE_ACCOUNT);
  fixture.send(drop("small", 0));
  t.equal(balanceOf(fixture, FEE_ACCOUNT) - fees, 13n + 10n, "L24: the deposit of a closed account");
});

t.test("RW4: a rollback or a lack of funds leaves neither row nor deposit", async (t) => {
  const fixture = open();
  const failing = transfer(account("nobody"), 1n);
  fixture.send([...linkedToNext(put("small", 0)), failing]);
  t.strictSame([lockedOf(fixture), balanceOf(fixture, HOLDER)], [0n, 0n]);
  fixture.send(put("small", 0));
  fixture.send([...linkedToNext(drop("small", 0)), failing]);
  t.strictSame([lockedOf(fixture), balanceOf(fixture, HOLDER)], [10n, 10n]);
  fixture.send([transfer(BOB, balanceOf(fixture, ALICE) - 13n - 22n)]);
  t.equal(fixture.resultOf(put("small", 1)), "insufficientFunds", "9 are left after the fee");
  t.equal(fixture.module("shelf").tables.small.count, 1);
});

t.test("RW4: a row from revision 0 returns nothing, and a plan returns the deposits of a table that it replaces", async (t) => {
  const second = { ...DECLARATION, version: 2, tables: { ...TABLES, wide: { key: KEY, value: {} } }, rows: { inner: "operator" } };
  const failing = defineModule({ id: 201, name: "failing", version: 1 });
  const states = [stateOf(shelf), stateOf(defineModule(second)), implement(failing, () => ({ activate: () => undefined.fail }))];
  const fixture = open({ states, planned: [] });
  t.equal(costOf(fixture, put("small", 0)), 0n);
  fixture.upgrade(ENTRY);
  for (const table of ["small", "wide", "inner"]) fixture.send(put(table, 1));
  t.strictSame([costOf(fixture, drop("small", 0)), lockedOf(fixture)], [0n, 40n]);
  t.equal(fixture.upgrade(plannedModuleOf(states[1].api), plannedModuleOf(failing)), false);
  t.equal(lockedOf(fixture), 40n, "a dropped plan");
  t.equal(fixture.upgrade(plannedModuleOf(states[1].api)), true);
  t.strictSame([lockedOf(fixture), balanceOf(fixture, HOLDER), costOf(fixture, drop("small", 1))], [10n, 10n, -10n]);
});

t.test("RW4: a pending transfer locks a deposit until it ends, and with rent it ends", async (t) => {
  const fixture = open();
  const end = (kind, reference, amount) => fixture.resultOf([operation(kind, { account: ALICE, reference, amount })], BOB);
  for (const life of [0, 0, 15]) fixture.send(pend(5n, life));
  t.equal(lockedOf(fixture), 30n);
  t.strictSame([end("post", 0, 5n), lockedOf(fixture), end("void", 1, 0n), lockedOf(fixture)], ["ok", 20n, "ok", 0n]);
  t.equal(fixture.resultOf(pend(balanceOf(fixture, ALICE) - 13n - 9n)), "insufficientFunds");
  t.equal(fixture.resultOf(pend(balanceOf(fixture, ALICE) - 13n - 10n)), "ok");
  const rented = (...planned) => open({ planned: [plannedModuleOf(rent, { rentPerDay: 1, dayMs: 1_000 }), ...planned] });
  for (const [chain, tooLong, pending] of [
    [rented(), "ok", 10n],
    [rented(ENTRY), "timeToLiveTooLong", 0n],
  ]) {
    t.strictSame([chain.resultOf(pend(5n, 180_001_000)), chain.resultOf(pend(5n))], [tooLong, "ok"]);
    chain.execute([], { timeMs: chain.ledger.query("timeMs") + 180_000 });
    t.equal(chain.ledger.query("account", { account: ALICE, asset: FEE_ASSET }).record.debitsPending, pending);
  }
});

t.test("RW4: a subaccount locks a row's deposit in place of an account's, and an older one gets that back", async (t) => {
  const markets = plannedMarketsOf({ venue: BOB, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES });
  const fixture = open({ planned: [markets] });
  const send = (type, subaccount) => [encodeMarketOperation({ type, subaccount })];
  fixture.send(send("subaccountOpen", 0));
  fixture.upgrade(plannedModuleOf(revisionModuleOf(1), { recordDeposit: 25n, recordsMax: 0 }));
  t.equal(fixture.ledger.query("spending", fixture.transaction(send("subaccountOpen", 1))), 50n, "RW5");
  t.strictSame([costOf(fixture, send("subaccountOpen", 1)), costOf(fixture, send("subaccountClose", 1))], [25n, -25n]);
  t.equal(balanceOf(fixture, STORAGE_DEPOSIT_ACCOUNT), 10n);
  fixture.send(send("subaccountClose", 0));
  t.equal(balanceOf(fixture, STORAGE_DEPOSIT_ACCOUNT), 0n);
  // After two fees of 13, one unit is missing from the deposit.
  fixture.send([transfer(BOB, balanceOf(fixture, ALICE) - 2n * 13n - 24n)]);
  t.strictSame(fixture.send(send("subaccountOpen", 1)), ["fundsTooLow"]);
  t.equal(balanceOf(fixture, ALICE), 24n);
});

t.test("RW5: deposits count as spending", async (t) => {
  const ask = (fixture) => [
    fixture.ledger.query("hidesSpending", fixture.transaction(put("small", 0))),
    fixture.ledger.query("spending", fixture.transaction(pend(5n))),
  ];
  t.strictSame(ask(open()), [true, 25n]);
  t.strictSame(ask(open({ planned: [] })), [false, 5n]);
});

t.test("RW6: hooks, their operations and free operations pay nothing, and a hook's removal refunds", async (t) => {
  const payload = new Uint8Array(shelf.operations.put.bytes);
  shelf.operations.put.encode({ table: "small", number: 101 }, payload, 0);
  const hooks = ({ tables, operations }) => ({
    endBlock({ height }) {
      tables.small.put({ number: 100 }, { mark: 0 });
      operations.execute({ module: shelf.id, operation: 0, payload });
      if (height === 3) tables.small.delete({ number: 1 });
    },
  });
  const fixture = open({ states: [stateOf(shelf, hooks)] });
  const paid = fixture.transaction(call(shelf, "putFree", { number: 0 }), ALICE, FREE_NONCE_MIN).bytes.slice();
  paid.fill(0, FEE_MAX_AT, FEE_MAX_AT + 8);
  fixture.execute([fixture.ledger.parse(paid).transaction]);
  t.strictSame([fixture.module("shelf").tables.small.count, balanceOf(fixture, HOLDER)], [3, 0n]);
  t.equal(costOf(fixture, put("small", 1)), 10n);
  fixture.execute();
  t.equal(lockedOf(fixture), 0n);
});
