/** Isolated contracts, under either kind of margin. ETH is the isolated one. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { margin } from "../api.ts";
import { MARGIN_KINDS } from "../wire/query_outputs.ts";
import { activeOf, BTC, DOLLAR, ETH, idOf, MarginFixture, nextMarginOf, op, order, USD } from "./margin_fixture.ts";

const FEES = { takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
const SOL = { feed: 3, asset: USD, lot: 1, sizeDecimals: 2, tick: 1, initialPpm: 100_000, capUnits: 1_000_000, ...FEES };

function open(options = {}) {
  const fixture = new MarginFixture({ revision: 3, secondTerms: { isIsolated: true }, moreFeeds: ["SOL/USD"], ...options });
  for (const name of ["bob", "carol", "dave", "erin"]) fixture.open(name, 100_000);
  return fixture.open("alice", 1_000);
}

const stop = (market) =>
  op("placeTrigger", { id: 1, market, side: "buy", kind: "stop", isReduceOnly: false, triggerPrice: 11_000, limit: 12_000, size: 100 });
const bid = (market) => order("buy", 100, 9_900, { market });
const cancelAll = (market) => ({ type: "cancelAll", subaccount: 0, market, sides: "both" });

for (const kind of MARGIN_KINDS) {
  t.test(`X421, X423: ${kind} margin: lots, an order or a trigger in one contract keep out the other, until they end`, async (t) => {
    for (const [held, other] of [
      [BTC, ETH],
      [ETH, BTC],
    ]) {
      const fixture = open({ margin: kind });
      fixture.trade("alice", "bob", 100, { market: held });
      fixture.must(["carol", bid(held)], ["dave", stop(held)]);
      fixture.addTwin();
      for (const name of ["alice", "carol", "dave"]) {
        t.same([fixture.send(name, bid(other)), fixture.send(name, stop(other))], ["otherProduct", "otherProduct"], name);
        const sides = { bid: 9_900, bidSize: 100, ask: 10_100, askSize: 100 };
        fixture.send(name, { type: "quote", subaccount: 0, market: other, layer: 0, ...sides, tillMs: 0, number: 0 });
        t.notOk(fixture.health(name).positions.some(({ market }) => market === other));
      }
      fixture.must(["carol", cancelAll(held)], ["dave", op("cancelTrigger", { market: held, id: 1 })]);
      fixture.trade("bob", "alice", 100, { market: held });
      for (const name of ["alice", "carol", "dave"]) t.equal(fixture.send(name, bid(other)), "ok", name);
    }
  });
}

t.test("X421: a stop that waits for an auction does not fill once its account holds an isolated contract", async (t) => {
  const fixture = open();
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 10_000 }], ["alice", stop(BTC)]);
  fixture.second({ [BTC]: 10_500 });
  t.match(fixture.second({ [BTC]: 11_000 }).events, [{ name: "triggerEnded", why: "fired" }]);
  fixture.trade("alice", "bob", 100, { market: ETH });
  fixture.must(["carol", order("sell", 100, 11_000)]);
  const events = Array.from({ length: 12 }, () => fixture.second().marketEvents).flat();
  t.ok(
    events.some(({ type }) => type === "gone"),
    "the auction ends the order",
  );
  t.equal(fixture.sizeOf("alice", BTC), 0);
});

t.test("X423: a crash of the isolated contract leaves the other fund and the owner's other position alone", async (t) => {
  const fixture = open().open("alice", 1_000, 1).open("bob", 100_000, 1);
  fixture.must(...[BTC, ETH].map((market) => ["erin", op("giveToFund", { market, grains: 10_000 * DOLLAR })]));
  fixture.trade("alice", "bob", 9_000, { market: ETH });
  fixture.trade("alice", "bob", 9_000, { subaccount: 1 });
  const before = fixture.contract(BTC).fund;
  for (let second = 0; second < 4; second++) fixture.second({ [ETH]: 8_500, [BTC]: 9_999 });
  t.equal(fixture.contract(ETH).fund.size, 9_000);
  t.match(fixture.contract(BTC).fund, { size: 0, equity: before.equity });
  t.match(fixture.health("alice", 1).positions, [{ market: BTC, size: 9_000 }]);
  t.equal(fixture.send("bob", op("takeFromFund", { subaccount: 1, market: ETH, size: 100 })), "otherProduct");
  t.equal(fixture.send("carol", op("takeFromFund", { market: ETH, size: 100 })), "ok");
});

t.test("X421, X424: only an account that may hold the contract takes it over, and an offer covers what its account holds", async (t) => {
  const fixture = open({ limits: { backstopsMax: 1 } });
  fixture.trade("alice", "bob", 9_000, { market: ETH });
  fixture.must(["carol", bid(BTC)], ["dave", op("setBackstop", { grains: 90_000 * DOLLAR })]);
  fixture.second({ [ETH]: 9_100 });
  t.equal(fixture.sizeOf("alice", ETH), 9_000, "the offer of an account with only cash does not cover it");
  t.equal(fixture.send("carol", op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 })), "otherProduct");
  fixture.must(["erin", order("buy", 100, 8_300, { market: ETH }), op("setBackstop", { grains: 10_000 * DOLLAR })]);
  fixture.second();
  t.same(
    ["alice", "dave", "erin"].map((name) => fixture.sizeOf(name, ETH)),
    [0, 0, 9_000],
    "the stronger offer for other contracts does not take its place in the queue",
  );
});

t.test("X423, X274: a successor is isolated too, and takes the positions", async (t) => {
  const fixture = open();
  fixture.trade("alice", "bob", 100, { market: ETH });
  fixture.must(["venue", op("setTick", { market: ETH, tick: 2, priceDecimals: 2, lot: 1, sizeDecimals: 2 })]);
  fixture.second();
  fixture.addTwin();
  t.match(fixture.contract(ETH + 1), { isIsolated: true, openInterest: 100 });
  t.equal(fixture.send("alice", bid(BTC)), "otherProduct");
});

t.test("X423: the venue or a plan lists an isolated contract, from version 3 and revision 3 on", async (t) => {
  const listing = (contracts, version = 3) => plannedModuleOf(atVersion(margin, version), { contracts, ...FEES });
  const isolatedOf = (fixture) => fixture.query("contracts", {}).contracts.flatMap((each) => (each.isIsolated ? each.symbol : []));
  const item = "SOL/USD:1:0.01:0.01:10%:1000000:isolated";

  const announced = open({ secondTerms: {}, version: 2 });
  t.equal(announced.send("venue", op("openIsolatedContract", SOL)), "unknownOperation");
  announced.upgrade(nextMarginOf(announced.ledger));
  t.equal(announced.send("alice", op("openIsolatedContract", SOL)), "notApproved");
  t.match(announced.must(["venue", op("openIsolatedContract", SOL)]).events, [{ name: "contractOpened" }, { name: "contractIsolated" }]);
  t.same(isolatedOf(announced), ["SOL/USD"]);
  t.equal(open({ secondTerms: {}, revision: 2 }).send("venue", op("openIsolatedContract", SOL)), "revisionTooLow");

  const planned = open({ secondTerms: {}, version: 2 });
  t.throws(() => planned.upgrade(listing(item, 2)), /cannot isolate SOL.USD before version 3/);
  t.throws(() => planned.upgrade(listing("BTC/USD:1:0.01:0.01:10%:1000000:isolated")), /BTC.USD, which is listed already/);
  t.same([activeOf(planned.ledger, margin).api.version, isolatedOf(planned)], [2, []]);
  planned.upgrade(listing(item));
  t.same(isolatedOf(planned), ["SOL/USD"]);
});
