/** The rules of programs on the real ledger, beside markets, margin, fees, guards, rent and shards. A twin that began from a snapshot
 *  follows most tests, and must reach the same roots. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { rent } from "../../../../modules/rent/api.ts";
import { state as rentState } from "../../../../modules/rent/state/index.ts";
import { asciiBytes, concatBytes, fromHex } from "../../../../types/bytes.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { FEE_ACCOUNT, OPERATION_KINDS, operationToSsz, operationType } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { guards } from "../../guards/api.ts";
import { state as guardsState } from "../../guards/state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../guards/wire/limits.ts";
import { margin } from "../../margin/api.ts";
import { activeOf, BTC, COIN, DOLLAR, idOf, order, SPOT, USD } from "../../margin/test/margin_fixture.ts";
import { shards } from "../../shards/api.ts";
import { state as shardsState } from "../../shards/state/index.ts";
import { programs } from "../api.ts";
import { prepareCall } from "../client/calls.ts";
import { codeHashOf, programIdOf } from "../crypto/program_ids.ts";
import { exampleCode } from "../examples/index.ts";
import { BOMBS, ENDLESS, mutantOf } from "../sim/hostile.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { resultsOf, STEP_DATA_BYTES_MAX, scriptCode, steps } from "../sim/script.ts";
import { assemble } from "../vm/assembler.ts";
import { eventsOf, GAS_PRICE, ID, PARAMETERS, ProgramsFixture, SCRIPT, scripted } from "./fixture.ts";

const linked = (slots) => slots.map((slot) => ({ ...slot, flags: 1 }));
const slotOf = (operation) => operationType.serialize(operationToSsz(operation));
const market = (operation) => steps.operate(0, slotOf(encodeMarketOperation(operation)));
const marginStep = (name, input) => {
  const layout = margin.operations[name];
  return steps.operate(256 * margin.id + layout.number, encodePayload(layout, { subaccount: 0, ...input }));
};
const ask = (topic, ...bytes) => steps.query(topic, Uint8Array.from(bytes));
const paying = (dollars) => ({ asset: USD, amount: BigInt(dollars * DOLLAR) });
const namesOf = (fixture, results) => results.map(({ code }) => fixture.ledger.describeCode(code));
const stateOf = (fixture) => ["cells", "instances", "timers"].map((table) => fixture.entries(table));
const timersOf = (outcome) => eventsOf(outcome).filter(({ name }) => name === "timerRan");
const OPEN_SUBACCOUNT = market({ type: "subaccountOpen", subaccount: 0 });

t.test("VM6: a plan activates programs, and only a listed account deploys, in chunks and against deposits", async (t) => {
  const fixture = new ProgramsFixture({ isPlanned: true });
  const code = scriptCode(32_700);
  const [first, second] = uploadsOf(code);
  t.equal(fixture.send("alice", first), "moduleInactive");
  fixture.upgrade(plannedModuleOf(programs, PARAMETERS));
  const held = () => fixture.balanceOf(fixture.programs.account);
  const send = (sender, ...each) => each.map((slots) => fixture.run([[sender, slots]], 1_000).codes[0]);
  t.same(send("bob", first, installOf(code), creationOf("a", code)), ["notDeployer", "notDeployer", "notDeployer"]);
  t.same(send("alice", second, first, installOf(code), creationOf("a", code)), ["badPiece", "ok", "wrongHash", "codeNotFound"]);
  const junk = new Uint8Array(100);
  t.same([send("alice", ...uploadsOf(junk), installOf(junk)), held()], [["ok", "badCode"], 1_300n], "the first upload was refunded");
  t.match(fixture.programs.query("inspect", { owner: idOf("alice") }).output.refusal, /\w/);
  t.same(send("alice", first, second, second, installOf(code), installOf(code)), ["ok", "ok", "badPiece", "ok", "codeExists"]);
  t.same(fixture.programs.query("code", { hash: codeHashOf(code) }).output.bytes, code);
  const failing = creationOf("a", code, { input: concatBytes([steps.put(1, 1), steps.abort()]) });
  const creations = [failing, creationOf("A", code), creationOf("a", code), creationOf("a", code)];
  t.same(send("alice", ...creations), ["trapped", "badName", "ok", "nameTaken"]);
  t.equal(held(), 2_000n + 3n * BigInt(code.length));
  fixture.addTwin();
  t.same(send("bob", callOf("a", { input: steps.put(1, 1) })), ["ok"], "a restored ledger has prepared the code");
  fixture.upgrade(plannedModuleOf(programs, { ...PARAMETERS, isOpen: true }));
  t.same(send("bob", creationOf("b", code)), ["ok"]);
});

t.test("VM6: code whose installation is rolled back does not exist", async (t) => {
  const fixture = new ProgramsFixture();
  const code = scriptCode(1);
  t.equal(fixture.send("alice", ...uploadsOf(code), linked(installOf(code)), callOf("nobody")), "linkedOperationFailed");
  t.equal(fixture.send("alice", creationOf("b", code)), "codeNotFound");
});

t.test("VM7, MK37: a failed call changes only what its fee and its fuel cost, also in a linked chain", async (t) => {
  const fixture = new ProgramsFixture({ revision: 0 });
  fixture.addTwin();
  fixture.play("bob", [steps.put(1, 1), steps.setTimer(1e9, 50_000)], paying(5));
  const effects = [steps.put(1, 0), steps.put(2, 2), steps.transfer(idOf("carol"), USD, 9n), steps.emit(Uint8Array.of(1)), OPEN_SUBACCOUNT];
  const failing = [steps.abort(), steps.spin(), steps.recurse(), steps.stray()].map((end) =>
    scripted([...effects, steps.setTimer(5, 60_000), end], paying(1)),
  );
  for (const slots of [...failing, [...linked(scripted(effects)), ...slotsOf(margin, "withdraw", { subaccount: 9, grains: 1 })]]) {
    const snapshot = () => [
      stateOf(fixture),
      fixture.balanceOf(ID),
      fixture.balanceOf("carol"),
      fixture.balanceOf("bob") + fixture.balanceOf(FEE_ACCOUNT),
    ];
    const [before, own] = [snapshot(), fixture.balanceOf("bob")];
    const outcome = fixture.run([["bob", slots]]);
    t.same([outcome.codes[0], eventsOf(outcome), snapshot()], [failing.includes(slots) ? "trapped" : "linkedOperationFailed", [], before]);
    t.equal(own - fixture.balanceOf("bob"), GAS_PRICE * BigInt(slots.length + 200_000 / 500));
  }
  t.same(namesOf(fixture, fixture.play("bob", [OPEN_SUBACCOUNT])), ["ok"], "no failed call has left its subaccount");
});

t.test("VM7, MK37: calls that may not run are refused, and fuel above its price limit is not charged", async (t) => {
  const fixture = new ProgramsFixture({ revision: 0 });
  const costOf = (sender, slots) => {
    const before = fixture.balanceOf(sender);
    return [fixture.send(sender, slots), Number((before - fixture.balanceOf(sender)) / GAS_PRICE) - slots.length];
  };
  const refused = [
    [{ method: "init" }, "noMethod", 400],
    [{ method: "onTimer" }, "noMethod", 400],
    [{ method: "other" }, "noMethod", 400],
    [{ program: programIdOf("other") }, "programNotFound", 400],
    [{ fuel: 1 }, "badFuel", 1],
    [{ fuel: 10_000_001 }, "badFuel", 0],
    [{ gasPriceMax: 1 }, "gasPriceAbove", 0],
    [{ asset: 77, amount: 1n }, "assetNotFound", 400],
  ];
  for (const [terms, ...expected] of refused) t.same(costOf("bob", scripted([], terms)), expected, Object.keys(terms).join());
  const all = {
    kind: OPERATION_KINDS.transfer,
    flags: 0,
    index: 0,
    asset: USD,
    account: idOf("carol"),
    amount: fixture.balanceOf("erin") - 102n,
    reference: 0,
  };
  fixture.must(["erin", [all]]);
  t.same(costOf("erin", scripted([])), ["insufficientFunds", 0]);
});

t.test("VM7: failed calls empty the bucket, which refills with block time and survives a restore", async (t) => {
  const fixture = new ProgramsFixture();
  const burn = ["bob", scripted([steps.abort()], { fuel: 10_000_000 })];
  const { codes } = fixture.run(new Array(12).fill(burn));
  t.same(codes, [...new Array(10).fill("trapped"), "bucketEmpty", "bucketEmpty"]);
  fixture.addTwin();
  t.same(fixture.run([burn], 99).codes, ["bucketEmpty"]);
  t.same(fixture.run([burn, burn], 1).codes, ["trapped", "bucketEmpty"]);
  t.same(fixture.run([["alice", installOf(scriptCode(1))]], 499).codes, ["bucketEmpty"]);
});

t.test("VM8, VM12: storage slots cost their writer a deposit within its limit, which comes back to it", async (t) => {
  const fixture = new ProgramsFixture();
  const held = () => fixture.balanceOf(fixture.programs.account);
  const before = held();
  t.equal(fixture.send("bob", scripted([steps.put(1, 1), steps.put(2, 1)], { depositMax: 139n })), "depositAbove");
  fixture.play("bob", [steps.put(1, 1), steps.put(2, 1), steps.put(2, 7)], { depositMax: 140n });
  fixture.deploy("other", scriptCode(1));
  const other = fixture.view([steps.get(2)], { program: programIdOf("other") });
  t.same([fixture.play("carol", [steps.get(2)])[0].row[0], resultsOf(other.output)[0].row[0]], [7, 0]);
  const [own, locked] = [fixture.balanceOf("bob"), held()];
  fixture.play("carol", [steps.put(1, 0), steps.put(1, 0)], { depositMax: 0n });
  t.same([fixture.balanceOf("bob") - own, locked - held(), locked - before > 140n], [70n, 70n, true]);
  t.equal(fixture.programs.tables.instances.get({ program: ID }).cells, 1);
  const events = (count) => fixture.send("bob", scripted(new Array(count).fill(steps.emit(new Uint8Array(0))), { fuel: 500_000 }));
  t.same([events(16), events(17)], ["ok", "trapped"]);
});

t.test("VM12: without a limit from its user, the SDK does not agree to whatever a trial takes", async (t) => {
  const fixture = new ProgramsFixture();
  const answer = (name) => async (input) => ({ ok: true, value: fixture.programs.query(name, input).output });
  const raw = { status: answer("status"), view: answer("view"), operations: { call: (fields) => fields } };
  const reader = { raw, methods: async () => new Map([["run", undefined]]), encode: async (_, { input }) => input };
  const client = { account: idOf("bob"), asset: async () => ({ asset: USD, symbol: "USD", decimals: 6 }) };
  const withTimers = (count) =>
    prepareCall(
      { client, reader },
      "script",
      "run",
      { input: concatBytes(new Array(count).fill(steps.setTimer(1, 10_000_000))) },
      { sealed: false },
    );
  const timer = 20_000n * GAS_PRICE;
  t.equal((await withTimers(1)).operation.depositMax, 2n * (timer + 70n));
  t.equal((await withTimers(3)).operation.depositMax, 4n * timer + 64n * 70n);
  await t.rejects(withTimers(5), { reason: "depositAbove", type: "notSent" });
});

t.test("VM8: a payment in a new asset opens the program's account, and it pays only its own money", async (t) => {
  const fixture = new ProgramsFixture();
  const given = [steps.transfer(idOf("carol"), COIN, 11n), steps.transfer(idOf("carol"), COIN, 4n), steps.balance(COIN)];
  const results = fixture.play("bob", given, { asset: COIN, amount: 10n });
  t.same([namesOf(fixture, results), results[2].row[0]], [["insufficientFunds", "ok", "ok"], 6]);
});

t.test("VM9: a timer runs once, never early, by time, and a failed one is gone", async (t) => {
  const fixture = new ProgramsFixture();
  fixture.deploy("other", scriptCode(1));
  fixture.addTwin();
  fixture.play("bob", [steps.onTimer(steps.put(5, 5), steps.abort()), steps.setTimer(10, 60_000), steps.setTimer(500, 60_000)], paying(1));
  const dueMs = fixture.timeMs + 500;
  fixture.must(["bob", callOf("other", { input: steps.setTimer(-1e6, 30_000) })]);
  t.match(timersOf(fixture.run()), [{ program: programIdOf("other"), dueMs: fixture.timeMs, isOk: true, transaction: undefined }]);
  t.same(timersOf(fixture.run([], dueMs - 1 - fixture.timeMs)), []);
  t.match(timersOf(fixture.run()), [{ program: ID, dueMs, isOk: false, fuelUsed: 60_000 }]);
  t.same([timersOf(fixture.run([], 5_000)), fixture.entries("timers"), fixture.play("bob", [steps.get(5)])[0].row[0]], [[], [], 0]);
  const codes = fixture.play("bob", [steps.setTimer(1, 1), steps.setTimer(1, 50_000), steps.setTimer(0, 0)]).map(({ code }) => code);
  t.same([codes, fixture.entries("timers")], [[programs.errors.badFuel.code, 0, 0], []]);
});

t.test("VM9: a timer renews itself while its program can pay, and timers wait for their bucket", async (t) => {
  const fixture = new ProgramsFixture();
  fixture.play("bob", [steps.onTimer(steps.setTimer(0, 50_000)), steps.setTimer(0, 50_000)], { asset: USD, amount: 450n });
  const ran = Array.from({ length: 5 }, () => timersOf(fixture.run()).filter(({ isOk }) => isOk).length);
  t.same([ran, fixture.balanceOf(ID)], [[1, 1, 1, 0, 0], 50n]);
  fixture.run([], 1_000);
  const input = concatBytes([steps.onTimer(steps.abort()), steps.setTimer(0, 10_000_000)]);
  fixture.must(...["a", "b", "c"].map((name) => ["alice", creationOf(name, SCRIPT, { input })]));
  fixture.addTwin();
  t.same(
    [1, 499, 1].map((afterMs) => timersOf(fixture.run([], afterMs)).length),
    [2, 0, 1],
  );
});

t.test("VM9, MK38: a view reports fuel, deposits and the reason of a failure, and changes nothing", async (t) => {
  const fixture = new ProgramsFixture();
  fixture.addTwin();
  const given = [steps.put(1, 1), steps.setTimer(5, 50_000), OPEN_SUBACCOUNT];
  const viewed = fixture.view(given, paying(1));
  t.match(viewed, { result: "ok", deposit: 70n + 100n * GAS_PRICE, gasPrice: 2 });
  t.match(fixture.view([steps.abort(asciiBytes("too late"))]), { result: "trapped", message: "too late" });
  t.match(fixture.view(given, { caller: "0".repeat(64) }), { result: "payerNotFound" });
  t.equal(fixture.send("bob", scripted(given, { ...paying(1), fuel: viewed.fuelUsed - 1 })), "trapped");
  const called = eventsOf(fixture.must(["bob", scripted(given, { ...paying(1), fuel: viewed.fuelUsed })])).at(-1);
  t.same([called.fuelUsed, called.output], [viewed.fuelUsed, viewed.output]);
});

for (const revision of REVISIONS)
  t.test(
    `VM10, VM11: at revision ${revision}, a program reads prices, trades from a call and a timer, and sees only its own margin`,
    async (t) => {
      const fixture = new ProgramsFixture({ revision });
      fixture.open("bob", 1_000);
      const rowsOf = (...given) =>
        resultsOf(fixture.view(given).output).map(({ code, row }) => (code < 0 ? undefined : row.slice(0, code / 8)));
      t.same(rowsOf(ask(2, 0, 0), ask(7), ask(3, 9, 0, 0, 0), ask(3, 0, 0, 0, 0), ask(5, 1), ask(1, 255)), new Array(6).fill(undefined));
      fixture.addTwin();
      fixture.second();
      fixture.second({}, [["bob", order("sell", 50, 10_000)]]);
      const opening = [OPEN_SUBACCOUNT, marginStep("deposit", { asset: USD, grains: 50 * DOLLAR }), market(order("buy", 10, 10_000))];
      t.same(namesOf(fixture, fixture.play("carol", opening, paying(100))), ["ok", "ok", "ok"]);
      const timer = steps.onTimer(marginStep("deposit", { asset: USD, grains: DOLLAR }), market(order("buy", 12, 10_000)));
      fixture.play("carol", [timer, steps.setTimer(0, 200_000)]);
      const { result } = fixture.run();
      t.same(new Set(result.moduleEvents.map(({ transaction }) => transaction)), new Set([undefined]));
      const { cash, equity, initial, maintenance } = fixture.query("health", { owner: ID, subaccount: 0 });
      const [price, ...rows] = rowsOf(
        steps.query(1, asciiBytes("BTC/USD")),
        ask(2, 0, 0),
        ask(6, 0, 0, BTC, 0, 0, 0),
        ask(3, BTC, 0, 0, 0),
      );
      t.same(price.slice(0, 3), [10_000, 2, 1]);
      t.same(rows, [
        [USD, cash, equity, initial, maintenance],
        [22, 22 * DOLLAR, 10_000],
        [USD, USD, fixture.contract().lot, 100, 0, 10_000],
      ]);
      t.same(
        [equity, rowsOf(ask(5, COIN, 0, 0, 0), ask(4, 0, 0, USD, 0, 0, 0))],
        [
          51 * DOLLAR,
          [
            [6, 0],
            [0, 0],
          ],
        ],
      );
    },
  );

t.test("VM11, MK38: operate runs only what is opened, as the program, and never lends its subaccount to the caller", async (t) => {
  const fixture = new ProgramsFixture();
  const kernel = (kind) =>
    steps.operate(0, slotOf({ kind, flags: 0, index: 0, asset: USD, account: idOf("bob"), amount: 0n, reference: 0 }));
  const closed = [
    ...[OPERATION_KINDS.pend, OPERATION_KINDS.closeAccount, 43, 128, 129].map(kernel),
    steps.operate(0, new Uint8Array(63).fill(32)),
    steps.operate(256 * programs.id + programs.operations.call.number, new Uint8Array(100)),
    marginStep("collectFees", { asset: USD }),
  ];
  t.same(new Set(resultsOf(fixture.view(closed).output).map(({ code }) => code)), new Set([programs.errors.notOpened.code]));
  const funding = [OPEN_SUBACCOUNT, market({ type: "deposit", subaccount: 0, asset: USD, grains: 50 * DOLLAR })];
  fixture.play("bob", funding, paying(100));
  const bid = () => order("buy", 10, 10_000, { market: SPOT });
  t.equal(fixture.send("bob", scripted([market(bid())]), bid()), "subaccountNotFound");
});

t.test("VM11: as an agent, a program has the rights that it was given, and does not trade for a paused subaccount", async (t) => {
  const fixture = new ProgramsFixture({ beside: [{ state: guardsState, parameters: DEFAULT_GUARD_PARAMETERS }] });
  fixture.open("carol", 100).play("bob", [market({ type: "agentServe", subaccount: 0, owner: idOf("carol") })]);
  fixture.second();
  fixture.second();
  const grant = (rights) => fixture.must(["carol", { type: "agentSet", subaccount: 0, market: ALL_MARKETS, key: ID, rights, tillMs: 0 }]);
  function trade() {
    const results = fixture.play("bob", [market(order("buy", 10, 10_000)), ask(2, 0, 0)]);
    return [namesOf(fixture, results)[0], results[1].code > 0 ? results[1].row[2] : "hidden"];
  }
  t.same(trade(), ["noRight", "hidden"]);
  grant("cancel");
  t.same(trade(), ["noRight", 100 * DOLLAR]);
  grant("trade");
  t.same(trade(), ["ok", 100 * DOLLAR]);
  fixture.must(["carol", slotsOf(guards, "pause", { owner: idOf("carol"), subaccount: 0, reason: "" })]);
  t.equal(trade()[0], "subaccountPaused");
});

t.test("VM11: a market on another shard is out of a program's reach", async (t) => {
  const parameters = { count: 2, planner: idOf("venue"), noticeMs: 0, gapMs: 0 };
  const fixture = new ProgramsFixture({ beside: [{ state: shardsState, parameters }] });
  fixture.addTwin();
  fixture.play("bob", [OPEN_SUBACCOUNT, market({ type: "deposit", subaccount: 0, asset: USD, grains: 50 * DOLLAR })], paying(100));
  fixture.must(["venue", slotsOf(shards, "move", { market: SPOT, to: 1 })]);
  fixture.run([], 20_000);
  const results = fixture.play("bob", [market(order("buy", 10, 10_000, { market: SPOT })), ask(3, SPOT, 0, 0, 0)]);
  t.same([namesOf(fixture, results)[0], results[1].code], ["otherShard", -1]);
});

t.test("VM12: rent evicts no account of a program", async (t) => {
  const fixture = new ProgramsFixture({ beside: [{ state: rentState, parameters: { rentPerDay: 1, dayMs: 10 } }] });
  fixture.play("bob", [], { asset: COIN, amount: 5n });
  fixture.run([], 10_000);
  const lapsed = activeOf(fixture.ledger, rent)
    .query("lapsed", { from: 0 })
    .output.accounts.map(({ account }) => account);
  t.same([lapsed.includes(idOf("erin")), lapsed.includes(ID)], [true, false]);
  const keyOf = (id) => concatBytes([fromHex(id), Uint8Array.of(COIN, 0, 0, 0)]);
  const evict = (id) => fixture.send("bob", slotsOf(rent, "evict", { accounts: keyOf(id) }));
  t.same([evict(ID), evict(idOf("erin"))], ["nothingToEvict", "ok"]);
});

t.test("VM14: bombs and endless loops trap, mutated code is refused or runs, and a restored ledger agrees", async (t) => {
  const fixture = new ProgramsFixture();
  const vault = exampleCode("vault");
  const mutated = new Set();
  fixture.addTwin();
  for (let number = 0; number < 12; number++) {
    const [code, name] = [mutantOf(vault, number), `mutant-${number}`];
    const deposit = callOf(name, { method: "deposit", ...paying(1) });
    const plans = [...uploadsOf(code), installOf(code), creationOf(name, code), deposit].map((slots) => ["alice", slots]);
    mutated.add(fixture.run(plans, 1_000).codes.find((result) => result !== "ok") ?? "ok");
  }
  t.ok(mutated.delete("badCode") && mutated.delete("ok"), "some are refused, and some work");
  t.same(
    [...mutated].filter((result) => result !== "trapped" && result !== "noMethod"),
    [],
  );
  const texts = [BOMBS.nestedLoops(), ENDLESS.empty, ENDLESS.recursion];
  for (const [at, text] of texts.entries()) fixture.deploy(`endless-${at}`, assemble(text));
  fixture.addTwin();
  const calls = texts.map((_, at) => ["bob", callOf(`endless-${at}`, { method: "go", fuel: 10_000_000 })]);
  t.same(fixture.run(calls).codes, ["trapped", "trapped", "trapped"]);
});

t.test("VM14: no arguments of query and operate, and no caller of a view, make the host throw or leave a trace", async (t) => {
  const fixture = new ProgramsFixture();
  const stream = createStream(14, "host calls");
  fixture.play("bob", [OPEN_SUBACCOUNT, marginStep("deposit", { asset: USD, grains: 50 * DOLLAR })], paying(100));
  fixture.addTwin();
  const sparse = (length) => Uint8Array.from({ length }, () => stream.pick([0, 0, 0, 0, 0, 0, 1, 2, 255]));
  const layouts = Object.values(margin.operations);
  const draw = () => {
    const { number, bytes } = stream.pick(layouts);
    return stream.pick([
      steps.query(stream.between(0, 7), sparse(stream.pick([0, 2, 4, 6, 100]))),
      steps.operate(0, new Uint8Array(64).with(0, stream.between(30, 46)).with(stream.between(1, 63), stream.pick([0, 1, 255]))),
      steps.operate(256 * margin.id + number, sparse(Math.min(stream.pick([0, bytes, bytes, 100]), STEP_DATA_BYTES_MAX))),
      steps.transfer(stream.pick([ID, FEE_ACCOUNT, MARKETS_ACCOUNT]), stream.between(0, 3), stream.pick([1n, 2n ** 128n - 1n])),
    ]);
  };
  const callers = [ID, FEE_ACCOUNT, MARKETS_ACCOUNT, moduleAccountOf(programs.id), idOf("issuer"), idOf("erin")];
  const results = new Set();
  for (let round = 0; round < 100; round++) {
    const payment = { asset: stream.between(1, 3), amount: stream.pick([0n, 1n, 2n ** 128n - 1n]) };
    results.add(fixture.view([steps.put(9, 1), draw(), draw()], { caller: stream.pick(callers), ...payment }).result);
    fixture.must(["bob", scripted(Array.from({ length: 8 }, draw), { fuel: 1_000_000 })]);
  }
  t.same([results.has("ok"), results.has("handlerFailed")], [true, false]);
});

t.test("VM11, X340, X342: a program amends and cancels its trigger", async (t) => {
  const fixture = new ProgramsFixture();
  const stop = { id: 1, market: BTC, side: "sell", kind: "stop", isReduceOnly: true, triggerPrice: 9_000, limit: 8_900, size: 5 };
  const amendment = { ...stop, openSize: 5, size: 3, coveredMin: 0, rests: false, persists: true, followsPosition: false };
  const sizes = () => fixture.query("health", { owner: ID, subaccount: 0 }).triggers.map(({ size }) => size);
  fixture.play("bob", [OPEN_SUBACCOUNT, marginStep("deposit", { asset: USD, grains: 50 * DOLLAR })], paying(100));
  fixture.play("bob", [marginStep("placeTrigger", stop), marginStep("amendTrigger", amendment)]);
  t.same(sizes(), [3]);
  fixture.play("bob", [marginStep("cancelTriggers", { market: BTC, fromId: 0, toId: 9 })]);
  t.same(sizes(), []);
});
