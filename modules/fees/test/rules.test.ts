/** The rules of congestion fees on the real ledger. With a target of 10 transactions a second, 10 transfers are one second of excess. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { ALICE, BOB, CAROL, GENESIS_TIME_MS, operation, transfer, VALIDATOR_ACCOUNT } from "../../../test/ledger/ledger_world.ts";
import { genesisPlanOf, ModuleWorld } from "../../../test/ledger/modules/module_world.ts";
import { priceAt } from "../../../types/fees/prices.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/markets.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { FeeWorld, PAY, planned } from "./fee_world.ts";

const TARGET = { transactionTarget: 10 };

/** A transaction's price has been 40, four floors, for 128 blocks, so a transfer costs 43. */
function congested(parameters = {}, genesis = {}) {
  const world = new FeeWorld({ ...TARGET, ...parameters }, genesis);
  world.burst(100);
  for (let block = 0; block < 128; block++) world.execute([], { afterMs: 0 });
  return world;
}

t.test("FE1: without targets every fee and result is that of a chain with fixed fees", async (t) => {
  const run = (world) => [
    world.charge(world.open(12)),
    world.charge(world.open(13)),
    world.charge(world.open(500, [...PAY, ...PAY])),
    world.charge(world.sealed(18)),
    world.charge(world.sealed(25)),
  ];
  const expected = "feeTooLow,0,ok,13,ok,16,feeTooLow,0,ok,25";
  t.same([run(new FeeWorld()).join(), run(new FeeWorld({})).join()], [expected, expected]);
  t.equal(new FeeWorld().tariff, undefined);
});

t.test("FE2: a price is the floor times 2^(k/16), rounded up", async (t) => {
  const errors = Array.from({ length: 161 }, (_, step) => Math.abs(priceAt({ floor: 1e9, step }) / (1e9 * 2 ** (step / 16)) - 1));
  t.ok(Math.max(...errors) < 1e-5);
  t.equal(priceAt({ floor: 1, step: 1 }), 2);
});

t.test("FE2: the price doubles with each 4 s of excess beyond 2 s, up to 1,024 floors", async (t) => {
  const world = new FeeWorld(TARGET);
  const prices = [20, 40, 40, 200, 200].map((count) => {
    world.burst(count);
    return world.tariff.prices.transaction;
  });
  t.same(prices, [10, 20, 40, 1_280, 10_240]);
  t.equal(world.tariff.excess.transaction, 420_000);
  t.equal(world.tariff.prices.gas, 3, "a dimension without a target stays at its floor");
});

t.test("FE2: excess drains with time, however many blocks that takes", async (t) => {
  for (const blocks of [1, 40]) {
    const world = congested();
    for (let block = 0; block < blocks; block++) world.execute([], { afterMs: 4_000 / blocks });
    t.equal(world.tariff.prices.transaction, 20);
  }
});

t.test("FE2: a transaction adds the part of its use that it paid, and a refused one adds nothing", async (t) => {
  const world = new FeeWorld(TARGET);
  world.burst(100);
  world.execute([world.open(12), world.open(43, PAY, VALIDATOR_ACCOUNT)], { afterMs: 0 });
  t.equal(world.tariff.excess.transaction, 100_000);
  world.execute([world.open(13)], { afterMs: 0 });
  t.equal(world.tariff.excess.transaction, 100_000 + Math.floor(13_000 / 43));
});

t.test("FE3: admission asks for the present prices; execution takes them or the whole offer, down to the lowest prices", async (t) => {
  const fresh = new FeeWorld(TARGET);
  fresh.burst(100);
  t.same([fresh.admits(fresh.open(42)), fresh.admits(fresh.open(43))], ["feeTooLow", "ok"]);
  t.same(fresh.charge(fresh.open(1_000), { afterMs: 0 }), ["ok", 43]);
  t.same(fresh.charge(fresh.open(20), { afterMs: 0 }), ["ok", 20]);
  t.equal(fresh.admits(fresh.open(2 * 10 ** 12)), "insufficientForFee", "the sender must have the whole offer");
  const world = congested();
  t.same(world.charge(world.open(42), { afterMs: 0 }), ["feeTooLow", 0]);
});

t.test("FE3, FE6: cancels need only the floors, but not together with anything else", async (t) => {
  const world = congested({}, { markets: { venue: ALICE, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES } });
  const cancel = encodeMarketOperation({ type: "cancelAll", market: 0 });
  const verdictOf = (operations) => world.admits(world.open(10 + 3 * operations.length, operations), "ordered");
  t.same([[cancel], [cancel, cancel], [cancel, ...PAY], [...PAY, cancel]].map(verdictOf), ["ok", "ok", "feeTooLow", "feeTooLow"]);
  t.equal(world.admits(world.open(13, [cancel])), "feeTooLow", "one that has no effect is ordinary");
});

t.test("FE4: a sealed transaction pays its whole fee and counts its gas limit, whatever it holds", async (t) => {
  for (const operations of [PAY, [...PAY, ...PAY, ...PAY]]) {
    const world = new FeeWorld({ gasTarget: 10, sealedFloor: 5, sealedTarget: 10 });
    t.same(world.charge(world.sealed(30, operations), { afterMs: 0 }), ["ok", 30]);
    t.match(world.tariff.excess, { gas: 3_000, sealed: 1_000 });
  }
});

t.test("FE4: admission asks for the present prices, and once it is ordered the floors are enough", async (t) => {
  const world = congested();
  t.same([world.admits(world.sealed(48)), world.admits(world.sealed(49))], ["feeTooLow", "ok"]);
  t.same(world.charge(world.sealed(19), { afterMs: 0 }), ["ok", 19]);
  t.same(world.charge(world.sealed(18), { afterMs: 0 }), ["feeTooLow", 0]);
});

t.test("FE4, FE13: weights raise the gas of open operations, and sealed ones run only if the fee covers theirs", async (t) => {
  const world = new FeeWorld({ weights: "ledger.transfer=5" });
  t.same(world.charge(world.open(100)), ["ok", 25]);
  t.same(world.charge(world.sealed(24)), ["gasLimitExceeded", 24]);
  t.same(world.charge(world.sealed(25)), ["ok", 25]);
  const heavy = new FeeWorld({ weights: "ledger.transfer=4096" });
  t.same(
    [32, 33].map((length) => heavy.admits(heavy.open(10 ** 6, Array(length).fill(PAY[0])))),
    ["ok", "oversize"],
  );
});

t.test("FE5: a builder gets the fees at the floors, and the surcharge goes to the fee account", async (t) => {
  const world = congested();
  world.execute([world.open(100, [operation("builderRegister", { account: CAROL, amount: 5_000n })], BOB)], { afterMs: 0 });
  const before = [CAROL, FEE_ACCOUNT].map((account) => world.balanceOf(account));
  const built = { builder: BOB, value: 0n, proposer: VALIDATOR_ACCOUNT, failed: false };
  world.execute([world.open(100)], { afterMs: 0, built, bundle: [[world.open(100)]] });
  t.same([world.balanceOf(CAROL) - before[0], world.balanceOf(FEE_ACCOUNT) - before[1]], [26n, 60n]);
  t.equal(world.tariff.excess.transaction, 103_000);
  world.execute([], { afterMs: 0, built, bundle: [[world.open(100), world.open(100, [transfer(BOB, 10n ** 13n)])]] });
  t.equal(world.tariff.excess.transaction, 103_000, "a group that was rolled back paid nothing, and adds nothing");
});

t.test("FE5: a builder cannot raise prices with the floors that it pays to itself", async (t) => {
  const world = congested({}, { markets: { venue: ALICE, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES } });
  world.execute([world.open(100, [operation("builderRegister", { account: BOB, amount: 5_000n })], BOB)], { afterMs: 0 });
  const built = { builder: BOB, value: 0n, proposer: VALIDATOR_ACCOUNT, failed: false };
  const excessAfter = (offer) => {
    world.execute([world.open(offer, [encodeMarketOperation({ type: "cancelAll", market: 0 })], BOB)], { afterMs: 0, built });
    return world.tariff.excess.transaction;
  };
  t.same([13, 28].map(excessAfter), [101_000, 101_500]);
});

t.test("FE14: each step of a hook adds its weight to the use of gas, but hooks alone raise no price", async (t) => {
  const api = defineModule({ id: 7, name: "sweeper", version: 1 });
  const sweeper = implement(api, ({ attempt }) => ({ endBlock: () => void [1, 2].map(() => attempt(() => true)) }));
  const plan = genesisPlanOf(plannedModuleOf(api), planned({ gasTarget: 100, weights: "sweeper.hookStep=20" }));
  const world = new ModuleWorld({ states: [sweeper], genesis: { plan } });
  for (let block = 1; block <= 20; block++) world.execute([], { timeMs: GENESIS_TIME_MS + 10 * block });
  t.match(world.ledger.query("tariff"), { use: { hookGas: 40_000 }, excess: { gas: 0 } });
  const excessAfter = (timeMs) => {
    world.execute([world.transaction(Array(120).fill(PAY[0]))], { timeMs: GENESIS_TIME_MS + timeMs });
    return world.ledger.query("tariff").excess.gas / 1_000;
  };
  t.same([1_200, 1_400].map(excessAfter), [120 + 40 - 100, 60 + 120 + 10 - 20]);
});

t.test("FE15: a plan activates the module, and the fixed fees count for 128 more blocks", async (t) => {
  const world = new FeeWorld();
  t.ok(world.upgrade(planned({ ...TARGET, transactionFloor: 100 })));
  t.equal(world.admits(world.open(13)), "feeTooLow");
  t.same(world.charge(world.open(13)), ["ok", 13]);
  t.same(world.charge(world.sealed(19)), ["ok", 19]);
  world.advanceTo(world.ledger.height + 128);
  t.same(world.charge(world.open(13)), ["feeTooLow", 0]);
  t.same(world.charge(world.open(200)), ["ok", 103]);
});

t.test("FE15: a plan keeps the multiple of the floor, and one with bad parameters changes nothing", async (t) => {
  const world = congested();
  const seconds = () => world.tariff.excess.transaction / world.tariff.targets.transaction / 1_000;
  t.ok(world.upgrade(planned({ transactionTarget: 1_000, transactionFloor: 100 })));
  t.same([Math.round(seconds()), world.tariff.prices.transaction], [10, 400]);
  for (const bad of [{ weights: "transfer=5" }, { sealedTarget: 5 }]) t.equal(world.upgrade(planned(bad)), false);
  t.equal(world.tariff.floors.transaction, 100);
});

t.test("FE2, FE3: a ledger from a snapshot has the same prices, and goes on to the same root", async (t) => {
  const world = congested({ weights: "ledger.transfer=2" });
  const twin = world.twin();
  t.same(twin.query("tariff"), world.tariff);
  const block = world.block([world.open(45), world.open(46), world.open(100)], { afterMs: 700 });
  t.same(twin.execute(block).receipts, world.ledger.execute(block).receipts);
  t.equal(twin.root, world.ledger.root);
});

t.test("FE13, FF13: a gas counter keeps its weights when a plan changes them", async (t) => {
  const world = new FeeWorld({ weights: "ledger.transfer=5" });
  const before = world.ledger.query("gasCounter");
  t.ok(world.upgrade(planned({ weights: "ledger.transfer=7" })));
  const counters = [before, world.ledger.query("gasCounter"), world.twin().query("gasCounter")];
  t.same(
    counters.map((gasOf) => gasOf(world.open(100))),
    [5, 7, 7],
  );
});
