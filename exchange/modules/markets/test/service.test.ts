/** The markets' service and the upgrade to version 2, with a small clearing that keeps a position and the open lots of each order size. */

import t from "tap";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { ALICE, BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { call, genesisPlanOf, linkedToNext, ModuleFixture } from "../../../../test/ledger/modules/module_fixture.ts";
import { STATES } from "../../../../test/support/modules.ts";
import { encodeMarketOperation as slotOf } from "../../../../types/markets/market_operation.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { planOperations } from "../../../../types/modules/upgrade_plan.ts";
import { t as field } from "../../../../types/schema/index.ts";
import { decodeMarketEvents, GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { markets } from "../api.ts";
import { marketsOf } from "../state/index.ts";
import { CASH, cancel, cancelAll, endsOf, fillsOf, marketGenesis, OPENING, PARAMETERS, rests, takes, VENUE } from "./market_fixture.ts";

const futures = defineModule({
  id: 200,
  name: "futures",
  version: 1,
  needs: [markets],
  parameters: { isBroken: field.bool },
  tables: { open: { key: { size: field.u32 }, value: {} }, bought: { key: { slot: field.u32 }, value: { lots: field.u32 } } },
  operations: {
    list: {},
    claim: {},
    take: { grains: field.u32 },
    give: { grains: field.u32 },
    end: {},
    close: { market: field.u32 },
    steps: {},
  },
  events: { filled: { size: field.u32 } },
  errors: { refused: "Do not." },
});

/** Sizes with which the clearing fails. */
const FAILS_IN_RESERVE = 66;
const FAILS_IN_FILL = 77;

const futuresState = implement(futures, (context) => {
  const { tables, emit, markets: service, sender, attempt } = context;
  const own = () => service.subaccountOf(sender.id, 0);
  const operation = (name, run) => [name, decoded(context, name, (input) => (run(input) === false ? "refused" : "ok"))];
  const clearing = {
    accept: (_subaccount, _market, _flags, _price, size) => Math.min(size, 100),
    reserve(_subaccount, _market, _flags, size) {
      tables.open.put({ size }, {});
      if (size === FAILS_IN_RESERVE) throw new Error("no reserve");
    },
    release: (_subaccount, _market, _flags, size) => tables.open.delete({ size }),
    mayFill: ({ size }) => size,
    fill({ buyer: slot, size }) {
      tables.bought.put({ slot }, { lots: size + (tables.bought.get({ slot })?.lots ?? 0) });
      emit.filled({ size });
      if (size === FAILS_IN_FILL) throw new Error("no fill");
    },
    reference: () => 100,
    bandPpm: () => 100_000,
    isTrading: () => true,
    beforeTrading() {},
    forcedOrders() {},
    triggeredOrders() {},
    check: () => true,
  };
  const write = (size, then) => () => {
    tables.open.put({ size }, {});
    return then();
  };
  return {
    callbacks: { clearing },
    activate() {
      if (context.parameters.isBroken) throw new Error("broken");
    },
    operations: Object.fromEntries([
      operation("list", () => service.openContract({ quote: CASH, lot: 1, tickValue: 1 }) > 0),
      operation("claim", () => service.claim(own())),
      operation("take", ({ grains }) => service.takeFree(own(), CASH, grains)),
      operation("give", ({ grains }) => service.giveFree(own(), CASH, grains)),
      operation("end", () => service.endOrders(own(), ALL_MARKETS, GONE_REASONS.money)),
      operation("close", ({ market }) => service.closeContract(market)),
      operation("steps", () => {
        const ends = [() => false, () => context.bank.pay({ to: sender.id, amount: 1n }), () => JSON.parse("{"), () => true];
        return ends.map((then, size) => attempt(write(size, then))).join() === "false,false,false,true";
      }),
    ]),
  };
});

const PLANNED = [plannedMarketsOf(PARAMETERS), plannedModuleOf(futures, { isBroken: false })];
const CONTRACT = { market: 2 };
const OPEN = slotOf({ type: "subaccountOpen", subaccount: 0 });

function fixtureOf({ markets: parameters, plan, switches }) {
  const { assets, balances } = marketGenesis();
  const fixture = new ModuleFixture({
    states: [futuresState],
    genesis: { assets, balances, markets: parameters, plan },
    ledger: { switches },
  });
  const open = (genesis = fixture.genesis, more = {}) =>
    createLedger({ genesis, chainId: fixture.chainId, modules: [...STATES, futuresState], switches, ...more });
  return Object.assign(fixture, {
    open,
    act: (name, sender, input) => fixture.resultOf(call(futures, name, input), sender),
    trade: (sender, ...operations) => fixture.resultOf(operations.map(slotOf), sender),
    events: () => decodeMarketEvents(fixture.result.events.bytes),
    keysOf: (table) =>
      fixture.ledger.modules.active
        .at(-1)
        .tables[table].list({ limit: 99 })
        .entries.map(({ key, value }) => Object.values({ ...key, ...value }))
        .join(" "),
    versions: () =>
      [...fixture.ledger.modules.configured, ...fixture.ledger.modules.active]
        .map(({ api }) => `${api.name} ${api.version}`)
        .filter((text) => /markets|futures/.test(text)),
    upgrade(modules) {
      const plan = fixture.plan(modules);
      const code = fixture.resultOf(planOperations(fixture.sign(plan)));
      fixture.advanceTo(plan.height);
      return code === "ok" ? fixture.ledger.modules.upgrades.last.isApplied : code;
    },
    twin() {
      const twin = open();
      if (!twin.restore(fixture.ledger.snapshot())) throw new Error("the twin does not take the snapshot");
      return twin;
    },
  });
}

function withContract() {
  const fixture = fixtureOf({ markets: PARAMETERS, plan: genesisPlanOf(...PLANNED) });
  const codes = [fixture.trade(VENUE, ...OPENING), fixture.act("list", VENUE)];
  for (const trader of [ALICE, BOB]) codes.push(fixture.resultOf([OPEN, ...call(futures, "claim")], trader));
  if (codes.some((code) => code !== "ok")) throw new Error(codes.join());
  return fixture;
}

t.test("X84, MK18: a contract market trades without money, and its clearing writes tables and events", async (t) => {
  const fixture = withContract();
  t.equal(fixture.trade(ALICE, rests(1, "sell", 100, 101, CONTRACT)), "freeTooLow");
  t.equal(fixture.trade(ALICE, rests(1, "sell", 100, 30, CONTRACT)), "ok");
  t.equal(fixture.trade(BOB, takes(1, "buy", 100, 12, CONTRACT)), "ok");
  t.same([fillsOf(fixture.events()), fixture.keysOf("bought"), fixture.result.moduleEvents.length], [["buy 12 at 100"], "3,12", 1]);
  t.match(marketsOf(fixture.ledger).market(2), { base: CASH, quote: CASH, clearing: futures.id });
});

t.test("MK18: a callback that throws takes back its operation, or the step of its market with the clearing's events", async (t) => {
  const fixture = withContract();
  t.equal(fixture.trade(ALICE, rests(1, "sell", 100, FAILS_IN_RESERVE, CONTRACT)), "handlerFailed");
  t.same([fixture.keysOf("open"), marketsOf(fixture.ledger).openOrders({ owner: ALICE, number: 0 })], ["", []]);
  fixture.trade(ALICE, rests(1, "sell", 100, 5, CONTRACT), rests(2, "sell", 100, FAILS_IN_FILL, CONTRACT));
  t.equal(fixture.trade(BOB, takes(1, "buy", 100, 90, CONTRACT)), "ok");
  t.same([fillsOf(fixture.events()), fixture.keysOf("bought"), fixture.result.moduleEvents], [[], "", undefined]);
  t.match(fixture.result.moduleFailures, [{ module: "futures", handler: "clearing", message: /no fill/ }]);
  t.equal(marketsOf(fixture.ledger).market(2).state, "cancelsOnly");
});

t.test("MK19: a step that returns false, aborts or throws is taken back alone", async (t) => {
  const fixture = withContract();
  t.same([fixture.act("steps", ALICE), fixture.keysOf("open")], ["ok", "3"]);
  t.match(fixture.result.moduleFailures, [{ message: /aborted with insufficientFunds/ }, { message: /SyntaxError/ }]);
});

t.test("X85: only claimed subaccounts trade contracts, and they neither trade spot nor close", async (t) => {
  const fixture = withContract();
  t.equal(fixture.trade(VENUE, rests(1, "buy", 100, 10, CONTRACT)), "noRight");
  t.same([fixture.act("claim", VENUE), fixture.act("claim", ALICE)], ["refused", "refused"]);
  t.equal(fixture.trade(ALICE, { type: "subaccountClose", subaccount: 0 }), "subaccountNotEmpty");
  fixture.trade(ALICE, { type: "deposit", subaccount: 0, asset: CASH, grains: 5_000 });
  t.equal(fixture.trade(ALICE, rests(1, "buy", 100, 10)), "noRight");
});

t.test("X83: free money moves between the vault and the module, and a rollback takes it back", async (t) => {
  const fixture = withContract();
  const free = () => [
    marketsOf(fixture.ledger).holding({ owner: ALICE, number: 0, asset: CASH }).free,
    marketsOf(fixture.ledger).assets()[1].held,
  ];
  fixture.trade(ALICE, { type: "deposit", subaccount: 0, asset: CASH, grains: 50 });
  t.same([fixture.act("take", ALICE, { grains: 51 }), fixture.act("take", ALICE, { grains: 30 }), free()], ["refused", "ok", [20, 20]]);
  fixture.send([...linkedToNext(call(futures, "give", { grains: 30 })), ...call(futures, "give", { grains: 1 })]);
  t.same(free(), [20, 20]);
  t.same([fixture.act("give", ALICE, { grains: 30 }), free()], ["ok", [50, 50]]);
});

t.test("X83, X86: a module ends orders, also those of the same block, and closes only its own markets", async (t) => {
  const fixture = withContract();
  fixture.trade(ALICE, rests(1, "sell", 101, 10, CONTRACT));
  t.same([fixture.act("end", ALICE), endsOf(fixture.events()), fixture.keysOf("open")], ["ok", ["1 money"], ""]);
  t.same([fixture.act("end", VENUE), fixture.act("close", ALICE, { market: 1 })], ["handlerFailed", "handlerFailed"]);
  fixture.trade(ALICE, rests(2, "sell", 101, 10, CONTRACT));
  fixture.send([slotOf(takes(3, "buy", 101, 11, CONTRACT)), ...call(futures, "close", CONTRACT)], BOB);
  t.same([endsOf(fixture.events()).toSorted(), fixture.keysOf("open")], [["2 marketClosed", "3 marketClosed"], ""]);
  fixture.trade(VENUE, { type: "marketSet", ...CONTRACT, state: "open" });
  t.equal(fixture.trade(ALICE, rests(4, "sell", 101, 10, CONTRACT)), "marketClosed");
});

t.test("X84: a restored node ends a subaccount's contract orders in the same order", async (t) => {
  const fixture = withContract();
  fixture.trade(ALICE, ...[1, 2, 3].map((id) => rests(id, "sell", 101, 10 + id, CONTRACT)));
  fixture.trade(ALICE, { ...cancel(1), ...CONTRACT });
  fixture.trade(ALICE, rests(4, "sell", 101, 14, CONTRACT));
  const twin = fixture.twin();
  const block = fixture.block([fixture.transaction([slotOf(cancelAll())])]);
  t.equal(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
});

const VERSION_1 = { ...PLANNED[0], version: 1, declaration: plannedModuleOf(markets).declaration };
const ORIGINS = {
  genesis: { markets: PARAMETERS },
  "the configuration": { switches: { markets: { fromHeight: 1, parameters: PARAMETERS } } },
  "a plan": { plan: genesisPlanOf(VERSION_1) },
};
/** Only version 2 has this operation. */
const LIMIT = { type: "orderLimitSet", subaccount: 0, units: 1_000_000 };

for (const [origin, options] of Object.entries(ORIGINS)) {
  t.test(`UP11: markets from ${origin} go to version 2 with their orders, whole or not at all`, async (t) => {
    const fixture = fixtureOf(options);
    fixture.trade(VENUE, ...OPENING, { type: "deposit", subaccount: 0, asset: CASH, grains: 5_000 }, rests(1, "buy", 100, 10));
    t.equal(fixture.upgrade([plannedMarketsOf({ ...PARAMETERS, bandPpm: 5 })]), false, "other parameters");
    t.equal(fixture.upgrade(PLANNED.slice(1)), false, "a module that needs version 2");
    t.equal(fixture.upgrade([PLANNED[0], plannedModuleOf(futures, { isBroken: true })]), false, "a module that fails");
    t.same([fixture.versions(), fixture.trade(VENUE, LIMIT), fixture.twin().root], [["markets 1"], "reservedField", fixture.ledger.root]);
    t.equal(fixture.upgrade(PLANNED), true);
    t.same([fixture.versions(), fixture.trade(VENUE, LIMIT)], [["markets 2", "futures 1"], "ok"]);
    t.match(marketsOf(fixture.ledger).book({ market: 1, depth: 5 }).bids, [{ price: 100, size: 10, orders: 1 }]);
    t.equal(fixture.upgrade([PLANNED[0]]), "planVersion");
    const twin = fixture.twin();
    const block = fixture.block([fixture.transaction([slotOf({ ...LIMIT, units: 7 }), ...call(futures, "list")], VENUE)]);
    t.equal(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
  });
}

t.test("UP11: one plan activates version 2 and a module that needs it, and a successor chain inherits both", async (t) => {
  const fixture = fixtureOf({});
  t.equal(fixture.upgrade([PLANNED[0], plannedModuleOf(futures, { isBroken: true })]), false);
  t.same([marketsOf(fixture.ledger), fixture.twin().root], [undefined, fixture.ledger.root]);
  t.same([fixture.upgrade(PLANNED), fixture.trade(VENUE, ...OPENING), fixture.act("list", VENUE)], [true, "ok", "ok"]);
  const { chainId, height, root: stateRoot } = fixture.ledger;
  const genesis = { ...fixture.genesis, balances: [], origin: { chainId, height, stateRoot } };
  const successor = new ModuleFixture({ states: [futuresState], genesis, ledger: { readInheritance: () => fixture.ledger.snapshot() } });
  const operations = [OPEN, ...call(futures, "claim"), slotOf(LIMIT), slotOf(rests(1, "buy", 100, 10, CONTRACT))];
  t.same([...successor.execute([successor.transaction(operations, BOB)]).receipts[0].operationCodes], [0, 0, 0, 0]);
});
