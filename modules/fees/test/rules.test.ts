/** The rules of congestion fees on the real ledger. With a target of 10 transactions a second, 10 transfers are one second of excess. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { ALICE, BOB, CAROL, GENESIS_TIME_MS, operation, transfer, VALIDATOR_ACCOUNT } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture } from "../../../test/ledger/modules/module_fixture.ts";
import { priceAt } from "../../../types/fees/prices.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../types/markets/parameters.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { FeeFixture, PAY, planned } from "./fee_fixture.ts";

const TARGET = { transactionTarget: 10 };

/** A transaction's price has been 40, four floors, for 128 blocks, so a transfer costs 43. */
function congested(parameters = {}, genesis = {}) {
  const fixture = new FeeFixture({ ...TARGET, ...parameters }, genesis);
  fixture.burst(100);
  for (let block = 0; block < 128; block++) fixture.execute([], { afterMs: 0 });
  return fixture;
}

t.test("FE1: without targets every fee and result is that of a chain with fixed fees", async (t) => {
  const run = (fixture) => [
    fixture.charge(fixture.open(12)),
    fixture.charge(fixture.open(13)),
    fixture.charge(fixture.open(500, [...PAY, ...PAY])),
    fixture.charge(fixture.sealed(18)),
    fixture.charge(fixture.sealed(25)),
  ];
  const expected = "feeTooLow,0,ok,13,ok,16,feeTooLow,0,ok,25";
  t.same([run(new FeeFixture()).join(), run(new FeeFixture({})).join()], [expected, expected]);
  t.equal(new FeeFixture().tariff, undefined);
});

t.test("FE2: a price is the floor times 2^(k/16), rounded up", async (t) => {
  const errors = Array.from({ length: 161 }, (_, step) => Math.abs(priceAt({ floor: 1e9, step }) / (1e9 * 2 ** (step / 16)) - 1));
  t.ok(Math.max(...errors) < 1e-5);
  t.equal(priceAt({ floor: 1, step: 1 }), 2);
});

t.test("FE2: the price doubles with each 4 s of excess beyond 2 s, up to 1,024 floors", async (t) => {
  const fixture = new FeeFixture(TARGET);
  const prices = [20, 40, 40, 200, 200].map((count) => {
    fixture.burst(count);
    return fixture.tariff.prices.transaction;
  });
  t.same(prices, [10, 20, 40, 1_280, 10_240]);
  t.equal(fixture.tariff.excess.transaction, 420_000);
  t.equal(fixture.tariff.prices.gas, 3, "a dimension without a target stays at its floor");
});

t.test("FE2: excess drains with time, however many blocks that takes", async (t) => {
  for (const blocks of [1, 40]) {
    const fixture = congested();
    for (let block = 0; block < blocks; block++) fixture.execute([], { afterMs: 4_000 / blocks });
    t.equal(fixture.tariff.prices.transaction, 20);
  }
});

t.test("FE2: a transaction adds the part of its use that it paid, and a refused one adds nothing", async (t) => {
  const fixture = new FeeFixture(TARGET);
  fixture.burst(100);
  fixture.execute([fixture.open(12), fixture.open(43, PAY, VALIDATOR_ACCOUNT)], { afterMs: 0 });
  t.equal(fixture.tariff.excess.transaction, 100_000);
  fixture.execute([fixture.open(13)], { afterMs: 0 });
  t.equal(fixture.tariff.excess.transaction, 100_000 + Math.floor(13_000 / 43));
});

t.test("FE3: admission asks for the present prices; execution takes them or the whole offer, down to the lowest prices", async (t) => {
  const fresh = new FeeFixture(TARGET);
  fresh.burst(100);
  t.same([fresh.admits(fresh.open(42)), fresh.admits(fresh.open(43))], ["feeTooLow", "ok"]);
  t.same(fresh.charge(fresh.open(1_000), { afterMs: 0 }), ["ok", 43]);
  t.same(fresh.charge(fresh.open(20), { afterMs: 0 }), ["ok", 20]);
  t.equal(fresh.admits(fresh.open(2 * 10 ** 12)), "insufficientForFee", "the sender must have the whole offer");
  const fixture = congested();
  t.same(fixture.charge(fixture.open(42), { afterMs: 0 }), ["feeTooLow", 0]);
});

t.test("FE3, FE6: cancels need only the floors, but not together with anything else", async (t) => {
  const fixture = congested({}, { markets: { venue: ALICE, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES } });
  const cancel = encodeMarketOperation({ type: "cancelAll", market: 0 });
  const verdictOf = (operations) => fixture.admits(fixture.open(10 + 3 * operations.length, operations), "ordered");
  t.same([[cancel], [cancel, cancel], [cancel, ...PAY], [...PAY, cancel]].map(verdictOf), ["ok", "ok", "feeTooLow", "feeTooLow"]);
  t.equal(fixture.admits(fixture.open(13, [cancel])), "feeTooLow", "one that has no effect is ordinary");
});

t.test("FE4: a sealed transaction pays its whole fee and counts its gas limit, whatever it holds", async (t) => {
  for (const operations of [PAY, [...PAY, ...PAY, ...PAY]]) {
    const fixture = new FeeFixture({ gasTarget: 10, sealedFloor: 5, sealedTarget: 10 });
    t.same(fixture.charge(fixture.sealed(30, operations), { afterMs: 0 }), ["ok", 30]);
    t.match(fixture.tariff.excess, { gas: 3_000, sealed: 1_000 });
  }
});

t.test("FE4: admission asks for the present prices, and once it is ordered the floors are enough", async (t) => {
  const fixture = congested();
  t.same([fixture.admits(fixture.sealed(48)), fixture.admits(fixture.sealed(49))], ["feeTooLow", "ok"]);
  t.same(fixture.charge(fixture.sealed(19), { afterMs: 0 }), ["ok", 19]);
  t.same(fixture.charge(fixture.sealed(18), { afterMs: 0 }), ["feeTooLow", 0]);
});

t.test("FE4, FE13: weights raise the gas of open operations, and sealed ones run only if the fee covers theirs", async (t) => {
  const fixture = new FeeFixture({ weights: "ledger.transfer=5" }, {}, 0);
  t.same(fixture.charge(fixture.open(100)), ["ok", 25]);
  t.same(fixture.charge(fixture.sealed(24)), ["gasLimitExceeded", 24]);
  t.same(fixture.charge(fixture.sealed(25)), ["ok", 25]);
  const heavy = new FeeFixture({ weights: "ledger.transfer=4096" }, {}, 0);
  t.same(
    [32, 33].map((length) => heavy.admits(heavy.open(10 ** 6, Array(length).fill(PAY[0])))),
    ["ok", "oversize"],
  );
});

t.test("FE5: a builder gets the fees at the floors, and the surcharge goes to the fee account", async (t) => {
  const fixture = congested();
  fixture.execute([fixture.open(100, [operation("builderRegister", { account: CAROL, amount: 5_000n })], BOB)], { afterMs: 0 });
  const before = [CAROL, FEE_ACCOUNT].map((account) => fixture.balanceOf(account));
  const built = { builder: BOB, value: 0n, proposer: VALIDATOR_ACCOUNT, failed: false };
  fixture.execute([fixture.open(100)], { afterMs: 0, built, bundle: [[fixture.open(100)]] });
  t.same([fixture.balanceOf(CAROL) - before[0], fixture.balanceOf(FEE_ACCOUNT) - before[1]], [26n, 60n]);
  t.equal(fixture.tariff.excess.transaction, 103_000);
  fixture.execute([], { afterMs: 0, built, bundle: [[fixture.open(100), fixture.open(100, [transfer(BOB, 10n ** 13n)])]] });
  t.equal(fixture.tariff.excess.transaction, 103_000, "a group that was rolled back paid nothing, and adds nothing");
});

t.test("FE5: a builder cannot raise prices with the floors that it pays to itself", async (t) => {
  const fixture = congested({}, { markets: { venue: ALICE, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES } });
  fixture.execute([fixture.open(100, [operation("builderRegister", { account: BOB, amount: 5_000n })], BOB)], { afterMs: 0 });
  const built = { builder: BOB, value: 0n, proposer: VALIDATOR_ACCOUNT, failed: false };
  const excessAfter = (offer) => {
    fixture.execute([fixture.open(offer, [encodeMarketOperation({ type: "cancelAll", market: 0 })], BOB)], { afterMs: 0, built });
    return fixture.tariff.excess.transaction;
  };
  t.same([13, 28].map(excessAfter), [101_000, 101_500]);
});

t.test("FE14: each step of a hook adds its weight to the use of gas, but hooks alone raise no price", async (t) => {
  const api = defineModule({ id: 7, name: "sweeper", version: 1 });
  const sweeper = implement(api, ({ attempt }) => ({ endBlock: () => void [1, 2].map(() => attempt(() => true)) }));
  const plan = genesisPlanOf(plannedModuleOf(api), planned({ gasTarget: 100, weights: "sweeper.hookStep=20" }));
  const fixture = new ModuleFixture({ revision: 0, states: [sweeper], genesis: { plan } });
  for (let block = 1; block <= 20; block++) fixture.execute([], { timeMs: GENESIS_TIME_MS + 10 * block });
  t.match(fixture.ledger.query("tariff"), { use: { hookGas: 40_000 }, excess: { gas: 0 } });
  const excessAfter = (timeMs) => {
    fixture.execute([fixture.transaction(Array(120).fill(PAY[0]))], { timeMs: GENESIS_TIME_MS + timeMs });
    return fixture.ledger.query("tariff").excess.gas / 1_000;
  };
  t.same([1_200, 1_400].map(excessAfter), [120 + 40 - 100, 60 + 120 + 10 - 20]);
});

t.test("FE15: a plan activates the module, and the fixed fees count for 128 more blocks", async (t) => {
  const fixture = new FeeFixture();
  t.ok(fixture.upgrade(planned({ ...TARGET, transactionFloor: 100 })));
  t.equal(fixture.admits(fixture.open(13)), "feeTooLow");
  t.same(fixture.charge(fixture.open(13)), ["ok", 13]);
  t.same(fixture.charge(fixture.sealed(19)), ["ok", 19]);
  fixture.advanceTo(fixture.ledger.height + 128);
  t.same(fixture.charge(fixture.open(13)), ["feeTooLow", 0]);
  t.same(fixture.charge(fixture.open(200)), ["ok", 103]);
});

t.test("FE15: a plan keeps the multiple of the floor, and one with bad parameters changes nothing", async (t) => {
  const fixture = congested();
  const seconds = () => fixture.tariff.excess.transaction / fixture.tariff.targets.transaction / 1_000;
  t.ok(fixture.upgrade(planned({ transactionTarget: 1_000, transactionFloor: 100 })));
  t.same([Math.round(seconds()), fixture.tariff.prices.transaction], [10, 400]);
  for (const bad of [{ weights: "transfer=5" }, { sealedTarget: 5 }]) t.equal(fixture.upgrade(planned(bad)), false);
  t.equal(fixture.tariff.floors.transaction, 100);
});

t.test("FE2, FE3: a ledger from a snapshot has the same prices, and goes on to the same root", async (t) => {
  const fixture = congested({ weights: "ledger.transfer=2" });
  const twin = fixture.twin();
  t.same(twin.query("tariff"), fixture.tariff);
  const block = fixture.block([fixture.open(45), fixture.open(46), fixture.open(100)], { afterMs: 700 });
  t.same(twin.execute(block).receipts, fixture.ledger.execute(block).receipts);
  t.equal(twin.root, fixture.ledger.root);
});

t.test("FE13, FF13: a gas counter keeps its weights when a plan changes them", async (t) => {
  const fixture = new FeeFixture({ weights: "ledger.transfer=5" }, {}, 0);
  const before = fixture.ledger.query("gasCounter");
  t.ok(fixture.upgrade(planned({ weights: "ledger.transfer=7" })));
  const counters = [before, fixture.ledger.query("gasCounter"), fixture.twin().query("gasCounter")];
  t.same(
    counters.map((gasOf) => gasOf(fixture.open(100))),
    [5, 7, 7],
  );
});
