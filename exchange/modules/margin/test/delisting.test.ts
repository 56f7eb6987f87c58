/** A change of tick (X274), a named settlement price (X275) and a change of decimals (X276), with open positions. */

import t from "tap";
import { query } from "../../../../chaos/modules/reading.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { oracles } from "../../oracles/api.ts";
import { encodePrices } from "../../oracles/wire/feeds.ts";
import { venue } from "../../venue/api.ts";
import { describeAnnouncement } from "../../venue/wire/description.ts";
import { margin } from "../api.ts";
import {
  BTC,
  DOLLAR,
  ETH,
  type FixtureOptions,
  idOf,
  MarginFixture,
  op,
  order,
  type Plan,
  REPORTERS,
  slotsOf,
  USD,
} from "./margin_fixture.ts";

const NEXT = ETH + 1;
const STOP = {
  id: 1,
  market: BTC,
  side: "sell",
  kind: "stop",
  isReduceOnly: true,
  triggerPrice: 9_803,
  limit: 9_701,
  size: 10_005,
} as const;
const halt: Plan = ["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }];
const decimals: Plan = ["venue", slotsOf(oracles, "setDecimals", { symbol: "BTC/USD", decimals: 5 })];
const setTick = (tick: number, priceDecimals: number, fields = {}) =>
  op("setTick", { market: BTC, tick, priceDecimals, lot: 1, sizeDecimals: 2, ...fields });
const settleAt = (price: number, priceDecimals = 2) => op("settleAt", { market: BTC, price, priceDecimals });

/** Alice is long 100.05 coins from 100.00 against Bob, and the mark is 101.02. */
function opened(options: FixtureOptions = {}): MarginFixture {
  const fixture = new MarginFixture({ revision: 2, ...options }).open("alice", 2_000).open("bob", 50_000);
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 4_000 * DOLLAR })], ["alice", op("setMode", { mode: "isolated" })]);
  fixture.trade("alice", "bob", 10_005);
  fixture.second({ [BTC]: 10_102 });
  return fixture;
}

t.test("X274, X276: with more decimals and a finer tick, equity, entry price and stops stay, and old orders end", async (t) => {
  const fixture = opened({ limits: { settledMax: 1 } });
  fixture.must(["alice", op("placeTrigger", STOP)], ["bob", order("buy", 100, 9_000)]);
  const equities = () => ["alice", "bob"].map((name) => fixture.health(name).equity);
  const before = equities();
  t.equal(fixture.send("venue", setTick(1, 3)), "badTick", "the feed has two decimals");
  t.equal(fixture.send("guardian", setTick(5, 2)), "notApproved");
  fixture.must(decimals, ["venue", setTick(1, 3)]);
  const during = fixture.run([
    ["bob", op("withdraw", { grains: 1 })],
    ["venue", setTick(1, 2, { market: NEXT })],
  ]);
  t.same(during.codes, ["indexNotValid", "contractNotActive"]);
  t.same([fixture.sizeOf("alice", NEXT), fixture.sizeOf("bob")], [10_005, -10_005], "one account moves in a block");
  fixture.addTwin();
  fixture.prices[BTC] = 10_200;
  fixture.run(fixture.reports());
  t.same(equities(), before);
  t.equal(fixture.contract(), undefined);
  t.match(fixture.contract(NEXT), {
    mark: 101_020,
    feedDecimals: 5,
    openInterest: 10_005,
    fund: { subaccount: 1, size: 0, floor: 3_000 * DOLLAR },
  });
  t.match(fixture.health("alice"), {
    positions: [{ cost: 10_005 * DOLLAR }],
    triggers: [{ market: NEXT, triggerPrice: 98_030, limit: 97_010 }],
  });
  t.match(fixture.health("bob").positions, [{ market: NEXT, buys: 0 }]);
  t.equal(fixture.send("alice", order("sell", 100, 10_102)), "marketClosed", "an order in the old ticks");
  fixture.second();
  t.equal(fixture.contract(NEXT).mark, 102_000, "reports in the old decimals still count");

  const report = slotsOf(oracles, "report", { timeMs: fixture.timeMs + 1, prices: encodePrices([{ feed: 3, price: 9_802_900 }]) });
  fixture.must(...REPORTERS.map((name): Plan => [name, report]));
  fixture.run([], 1_000);
  t.same(fixture.health("alice").triggers, [], "the stop has fired before a maker is back");
  fixture.must(["bob", order("buy", 10_005, 98_001, { market: NEXT })]);
  fixture.run([], 4_000);
  t.match(fixture.contract(NEXT), { mark: 98_029, openInterest: 0 }, "the stop has closed the position");
  const listing = {
    feed: 1,
    asset: USD,
    lot: 1,
    sizeDecimals: 2,
    tick: 1,
    initialPpm: 100_000,
    capUnits: 1,
    takerPpm: 0,
    makerPpm: 0,
    rebatePpm: 0,
  };
  t.equal(fixture.send("venue", op("openContract", listing)), "contractExists", "under the feed's old number");
});

t.test("X274: a coarser tick moves positions at the nearest common price, and keeps a halt", async (t) => {
  const fixture = opened();
  t.same(
    [setTick(1, 2), setTick(51, 2), setTick(0, 0)].map((each) => fixture.send("venue", each)),
    ["badTick", "badTick", "badTick"],
  );
  fixture.must(["alice", op("placeTrigger", STOP)], halt, ["venue", setTick(5, 2)]);
  const before = fixture.health("alice").equity;
  fixture.second({ [BTC]: 10_500 });
  t.match(fixture.contract(NEXT), { mark: 2_020, isHalted: true }, "the index waits for the move");
  t.match(fixture.health("alice"), { equity: before - 2_001_000, triggers: [{ triggerPrice: 1_960, limit: 1_941 }] });
  t.same(fixture.contract(NEXT).settlementRange, { low: 2_000, high: 2_020 });
  t.equal(fixture.send("venue", op("settleAt", { market: NEXT, price: 10_050, priceDecimals: 2 })), "ok");
});

t.test("X274: a larger lot closes the odd lots at the mark", async (t) => {
  const fixture = opened();
  fixture.must(decimals, ["alice", op("placeTrigger", STOP)]);
  for (const fields of [{}, { lot: 10 }, { lot: 4, sizeDecimals: 3 }]) t.equal(fixture.send("venue", setTick(25, 5, fields)), "badTick");
  const { equity } = fixture.health("alice");
  fixture.must(["venue", setTick(25, 5, { lot: 4 })]);
  fixture.run();
  t.match(fixture.health("alice"), { equity, positions: [{ size: 2_501, cost: 10_004 * DOLLAR }], triggers: [{ size: 2_502 }] });
});

t.test("X275: the price lies within the marks before the halt, and needs no index", async (t) => {
  const fixture = opened();
  t.equal(fixture.send("venue", settleAt(10_050)), "notHalted");
  fixture.must(halt);
  fixture.second({ [BTC]: 11_000 });
  t.match(fixture.contract(), { mark: 11_000, settlementRange: { low: 10_000, high: 10_102 } });
  fixture.run([], 48 * 3_600_000);
  for (const each of [settleAt(9_999), settleAt(10_103), settleAt(100_505, 3), settleAt(0)])
    t.equal(fixture.send("venue", each), "badPrice");
  t.equal(fixture.send("guardian", settleAt(10_050)), "notApproved");
  const before = fixture.health("alice").equity;
  fixture.must(["venue", settleAt(1_005, 1)]);
  t.equal(fixture.send("alice", op("withdraw", { grains: 1 })), "indexNotValid");
  fixture.addTwin();
  t.match(fixture.run([], 1_000).events.at(-1), { name: "contractSettled", mark: 10_050 });
  t.equal(fixture.health("alice").cash, before - 950_475_000);
});

t.test("X275: the range forgets all but two hours", async (t) => {
  const fixture = new MarginFixture({ revision: 2 });
  for (const price of [10_300, 10_200]) {
    fixture.run([], 3_600_000);
    fixture.second({ [BTC]: price });
  }
  fixture.must(halt);
  t.same(fixture.contract().settlementRange, { low: 10_200, high: 10_300 });
});

t.test("X275, MC5: an account that the price bankrupts ends with 0, and the fund pays the rest", async (t) => {
  const fixture = opened().open("carol", 1_200);
  for (const price of [11_000, 11_500]) fixture.second({ [BTC]: price });
  fixture.trade("carol", "bob", 10_000);
  fixture.must(halt, ["venue", settleAt(10_000)]);
  fixture.second();
  t.equal(fixture.health("carol").equity, 0);
  t.match(fixture.query("totals", {}).assets, [{ bankrupt: 1, fundPaid: 300 * DOLLAR, deleveraged: 0 }]);
});

t.test("X274 to X276: the announcements read in symbols and decimals", async (t) => {
  const names = { apis: [margin, oracles], market: () => "BTC-PERP" };
  const announced = [
    announcementOf(margin, "setTick", { market: BTC, tick: 5, priceDecimals: 3, lot: 1, sizeDecimals: 2 }),
    announcementOf(margin, "settleAt", { market: BTC, price: 1_005, priceDecimals: 1 }),
    announcementOf(oracles, "setDecimals", { symbol: "BTC/USD", decimals: 5 }),
  ];
  t.strictSame(
    announced.map((each) => describeAnnouncement(each, names).terms),
    [
      { market: "BTC-PERP", tick: "0.005", lot: "0.01" },
      { market: "BTC-PERP", price: "100.5" },
      { symbol: "BTC/USD", decimals: "5" },
    ],
  );
});

t.test("X330, X334, X335: only after the settlement can the feed go, and the fund and the fees reach the new fee account", async (t) => {
  const fixture = opened({ fees: { takerPpm: 450 } });
  const withdrawal = op("withdrawFund", { feed: 1, asset: USD });
  const removal = slotsOf(oracles, "removeFeed", { symbol: "BTC/USD" });
  const heir = idOf("erin");
  const balance = () => fixture.ledger.query("account", { account: heir, asset: USD }).record.creditsPosted;
  t.same([fixture.send("venue", withdrawal), fixture.send("venue", removal)], ["contractExists", "feedInUse"]);
  fixture.must(["erin", { type: "subaccountOpen", subaccount: 0 }], ["venue", slotsOf(venue, "setFeeAccount", { account: heir })]);
  fixture.must(decimals, halt, ["venue", op("settleContract", { market: BTC })]);
  fixture.second();
  fixture.addTwin();
  t.same([fixture.send("guardian", withdrawal), fixture.send("venue", removal)], ["notApproved", "ok"]);
  const { cash } = query(fixture.ledger, margin, "health", { owner: moduleAccountOf(margin.id), subaccount: 1 });
  const before = balance();
  t.same([fixture.send("venue", withdrawal), fixture.send("venue", withdrawal)], ["ok", "badAmount"]);
  t.equal(balance() - before, BigInt(cash));
  fixture.must(["bob", op("collectFees", { asset: USD })]);
  t.ok(balance() - before > cash);
  t.equal(fixture.send("venue", op("openContract", { ...fixture.contract(ETH), feed: 1 })), "feedNotFound");
});
