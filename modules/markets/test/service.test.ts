/** The markets' service and the upgrade to version 2, with a small clearing that keeps a position and the open lots of each order size. */

import t from "tap";
import { plannedMarketsOf } from "../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { ALICE, BOB } from "../../../test/ledger/ledger_world.ts";
import { call, genesisPlanOf, linkedToNext, ModuleWorld } from "../../../test/ledger/modules/module_world.ts";
import { STATES } from "../../../test/support/modules.ts";
import { decodeMarketEvents, GONE_REASONS } from "../../../types/markets/market_event.ts";
import { encodeMarketOperation as slotOf } from "../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { t as field } from "../../../types/schema/index.ts";
import { markets } from "../api.ts";
import { marketsOf } from "../state/index.ts";
import { CASH, cancel, cancelAll, endsOf, fillsOf, marketGenesis, OPENING, PARAMETERS, rests, takes, VENUE } from "./market_world.ts";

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
const [FAILS_IN_RESERVE, FAILS_IN_FILL] = [66, 77];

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

function worldOf({ markets: parameters, plan, switches }) {
  const { assets, balances } = marketGenesis();
  const world = new ModuleWorld({ states: [futuresState], genesis: { assets, balances, markets: parameters, plan }, ledger: { switches } });
  const open = (genesis = world.genesis, more = {}) =>
    createLedger({ genesis, chainId: world.chainId, modules: [...STATES, futuresState], switches, ...more });
  return Object.assign(world, {
    open,
    act: (name, sender, input) => world.resultOf(call(futures, name, input), sender),
    trade: (sender, ...operations) => world.resultOf(operations.map(slotOf), sender),
    events: () => decodeMarketEvents(world.result.events.bytes),
    keysOf: (table) =>
      world.ledger.modules.active
        .at(-1)
        .tables[table].list({ limit: 99 })
        .entries.map(({ key, value }) => Object.values({ ...key, ...value }))
        .join(" "),
    versions: () =>
      [...world.ledger.modules.configured, ...world.ledger.modules.active]
        .map(({ api }) => `${api.name} ${api.version}`)
        .filter((text) => /markets|futures/.test(text)),
    upgrade(modules) {
      const plan = world.plan(modules);
      const code = world.resultOf(planOperations(world.sign(plan)));
      world.advanceTo(plan.height);
      return code === "ok" ? world.ledger.modules.upgrades.last.isApplied : code;
    },
    twin() {
      const twin = open();
      if (!twin.restore(world.ledger.snapshot())) throw new Error("the twin does not take the snapshot");
      return twin;
    },
  });
}

function withContract() {
  const world = worldOf({ markets: PARAMETERS, plan: genesisPlanOf(...PLANNED) });
  const codes = [world.trade(VENUE, ...OPENING), world.act("list", VENUE)];
  for (const trader of [ALICE, BOB]) codes.push(world.resultOf([OPEN, ...call(futures, "claim")], trader));
  if (codes.some((code) => code !== "ok")) throw new Error(codes.join());
  return world;
}

t.test("X84, MK18: a contract market trades without money, and its clearing writes tables and events", async (t) => {
  const world = withContract();
  t.equal(world.trade(ALICE, rests(1, "sell", 100, 101, CONTRACT)), "freeTooLow");
  t.equal(world.trade(ALICE, rests(1, "sell", 100, 30, CONTRACT)), "ok");
  t.equal(world.trade(BOB, takes(1, "buy", 100, 12, CONTRACT)), "ok");
  t.same([fillsOf(world.events()), world.keysOf("bought"), world.result.moduleEvents.length], [["buy 12 at 100"], "3,12", 1]);
  t.match(marketsOf(world.ledger).market(2), { base: CASH, quote: CASH, clearing: futures.id });
});

t.test("MK18: a callback that throws takes back its operation, or the step of its market with the clearing's events", async (t) => {
  const world = withContract();
  t.equal(world.trade(ALICE, rests(1, "sell", 100, FAILS_IN_RESERVE, CONTRACT)), "handlerFailed");
  t.same([world.keysOf("open"), marketsOf(world.ledger).openOrders({ owner: ALICE, number: 0 })], ["", []]);
  world.trade(ALICE, rests(1, "sell", 100, 5, CONTRACT), rests(2, "sell", 100, FAILS_IN_FILL, CONTRACT));
  t.equal(world.trade(BOB, takes(1, "buy", 100, 90, CONTRACT)), "ok");
  t.same([fillsOf(world.events()), world.keysOf("bought"), world.result.moduleEvents], [[], "", undefined]);
  t.match(world.result.moduleFailures, [{ module: "futures", handler: "clearing", message: /no fill/ }]);
  t.equal(marketsOf(world.ledger).market(2).state, "cancelsOnly");
});

t.test("MK19: a step that returns false, aborts or throws is taken back alone", async (t) => {
  const world = withContract();
  t.same([world.act("steps", ALICE), world.keysOf("open")], ["ok", "3"]);
  t.match(world.result.moduleFailures, [{ message: /aborted with insufficientFunds/ }, { message: /SyntaxError/ }]);
});

t.test("X85: only claimed subaccounts trade contracts, and they neither trade spot nor close", async (t) => {
  const world = withContract();
  t.equal(world.trade(VENUE, rests(1, "buy", 100, 10, CONTRACT)), "noRight");
  t.same([world.act("claim", VENUE), world.act("claim", ALICE)], ["refused", "refused"]);
  t.equal(world.trade(ALICE, { type: "subaccountClose", subaccount: 0 }), "subaccountNotEmpty");
  world.trade(ALICE, { type: "deposit", subaccount: 0, asset: CASH, grains: 5_000 });
  t.equal(world.trade(ALICE, rests(1, "buy", 100, 10)), "noRight");
});

t.test("X83: free money moves between the vault and the module, and a rollback takes it back", async (t) => {
  const world = withContract();
  const free = () => [
    marketsOf(world.ledger).holding({ owner: ALICE, number: 0, asset: CASH }).free,
    marketsOf(world.ledger).assets()[1].held,
  ];
  world.trade(ALICE, { type: "deposit", subaccount: 0, asset: CASH, grains: 50 });
  t.same([world.act("take", ALICE, { grains: 51 }), world.act("take", ALICE, { grains: 30 }), free()], ["refused", "ok", [20, 20]]);
  world.send([...linkedToNext(call(futures, "give", { grains: 30 })), ...call(futures, "give", { grains: 1 })]);
  t.same(free(), [20, 20]);
  t.same([world.act("give", ALICE, { grains: 30 }), free()], ["ok", [50, 50]]);
});

t.test("X83, X86: a module ends orders, also those of the same block, and closes only its own markets", async (t) => {
  const world = withContract();
  world.trade(ALICE, rests(1, "sell", 101, 10, CONTRACT));
  t.same([world.act("end", ALICE), endsOf(world.events()), world.keysOf("open")], ["ok", ["1 money"], ""]);
  t.same([world.act("end", VENUE), world.act("close", ALICE, { market: 1 })], ["handlerFailed", "handlerFailed"]);
  world.trade(ALICE, rests(2, "sell", 101, 10, CONTRACT));
  world.send([slotOf(takes(3, "buy", 101, 11, CONTRACT)), ...call(futures, "close", CONTRACT)], BOB);
  t.same([endsOf(world.events()).toSorted(), world.keysOf("open")], [["2 marketClosed", "3 marketClosed"], ""]);
  world.trade(VENUE, { type: "marketSet", ...CONTRACT, state: "open" });
  t.equal(world.trade(ALICE, rests(4, "sell", 101, 10, CONTRACT)), "marketClosed");
});

t.test("X84: a restored node ends a subaccount's contract orders in the same order", async (t) => {
  const world = withContract();
  world.trade(ALICE, ...[1, 2, 3].map((id) => rests(id, "sell", 101, 10 + id, CONTRACT)));
  world.trade(ALICE, { ...cancel(1), ...CONTRACT });
  world.trade(ALICE, rests(4, "sell", 101, 14, CONTRACT));
  const twin = world.twin();
  const block = world.block([world.transaction([slotOf(cancelAll())])]);
  t.equal(twin.execute(block).stateRoot, world.ledger.execute(block).stateRoot);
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
    const world = worldOf(options);
    world.trade(VENUE, ...OPENING, { type: "deposit", subaccount: 0, asset: CASH, grains: 5_000 }, rests(1, "buy", 100, 10));
    t.equal(world.upgrade([plannedMarketsOf({ ...PARAMETERS, bandPpm: 5 })]), false, "other parameters");
    t.equal(world.upgrade(PLANNED.slice(1)), false, "a module that needs version 2");
    t.equal(world.upgrade([PLANNED[0], plannedModuleOf(futures, { isBroken: true })]), false, "a module that fails");
    t.same([world.versions(), world.trade(VENUE, LIMIT), world.twin().root], [["markets 1"], "reservedField", world.ledger.root]);
    t.equal(world.upgrade(PLANNED), true);
    t.same([world.versions(), world.trade(VENUE, LIMIT)], [["markets 2", "futures 1"], "ok"]);
    t.match(marketsOf(world.ledger).book({ market: 1, depth: 5 }).bids, [{ price: 100, size: 10, orders: 1 }]);
    t.equal(world.upgrade([PLANNED[0]]), "planVersion");
    const twin = world.twin();
    const block = world.block([world.transaction([slotOf({ ...LIMIT, units: 7 }), ...call(futures, "list")], VENUE)]);
    t.equal(twin.execute(block).stateRoot, world.ledger.execute(block).stateRoot);
  });
}

t.test("UP11: one plan activates version 2 and a module that needs it, and a successor chain inherits both", async (t) => {
  const world = worldOf({});
  t.equal(world.upgrade([PLANNED[0], plannedModuleOf(futures, { isBroken: true })]), false);
  t.same([marketsOf(world.ledger), world.twin().root], [undefined, world.ledger.root]);
  t.same([world.upgrade(PLANNED), world.trade(VENUE, ...OPENING), world.act("list", VENUE)], [true, "ok", "ok"]);
  const { chainId, height, root: stateRoot } = world.ledger;
  const genesis = { ...world.genesis, balances: [], origin: { chainId, height, stateRoot } };
  const successor = new ModuleWorld({ states: [futuresState], genesis, ledger: { readInheritance: () => world.ledger.snapshot() } });
  const operations = [OPEN, ...call(futures, "claim"), slotOf(LIMIT), slotOf(rests(1, "buy", 100, 10, CONTRACT))];
  t.same([...successor.execute([successor.transaction(operations, BOB)]).receipts[0].operationCodes], [0, 0, 0, 0]);
});
