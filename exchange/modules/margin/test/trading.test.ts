/** Contracts, margin checks, orders, funding and money, on the real ledger. A lot is worth a dollar at the first price. */

import t from "tap";
import { verifyTableProof } from "../../../../crypto/table_proof.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { oracles } from "../../oracles/api.ts";
import { encodeReporters } from "../../oracles/wire/feeds.ts";
import { margin } from "../api.ts";
import { formatContractList, parseContractList } from "../wire/contracts.ts";
import { violationsOf } from "./conservation.ts";
import { BTC, COIN, DOLLAR, ETH, idOf, MarginFixture, op, order, SPOT, slotsOf, TRADERS, USD } from "./margin_fixture.ts";

const fillsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "fill" ? [`${event.size} at ${event.price}`] : []));
const endsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));
const named = ({ events }, name) => events.filter((event) => event.name === name);
const cancelAll = { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" } as const;
const withdraw = (dollars: number) => op("withdraw", { grains: dollars * DOLLAR });
const twoTraders = (options = {}) => new MarginFixture(options).open("alice", 1_000).open("bob", 1_000_000);
const TERMS = { initialPpm: 100_000, capUnits: 1_000_000, takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
const BTC_LISTING = { feed: 1, asset: USD, lot: 1, sizeDecimals: 2, tick: 1, ...TERMS };

t.test("X30, X31, X91: a fill moves its value in cash, and equity follows the index and not the book", async (t) => {
  const fixture = twoTraders({ fees: { takerPpm: 500, rebatePpm: 100 } });
  fixture.trade("alice", "bob", 5_000, { price: 10_100 });
  t.match(fixture.health("alice"), { cash: -4_052_525_000, equity: 947_475_000, initial: 500 * DOLLAR, maintenance: 250 * DOLLAR });
  t.equal(fixture.health("bob").equity, 1_000_050_505_000);
  t.match(fixture.contract(), { mark: 10_000, openInterest: 5_000, fund: { equity: 404_000 } });
  const before = fixture.ledger.query("feeBalance", idOf("venue"));
  t.equal(fixture.send("carol", op("collectFees", { asset: USD })), "ok");
  t.equal(fixture.ledger.query("feeBalance", idOf("venue")) - before, 1_616_000n);
  fixture.second({ [BTC]: 10_200 });
  t.match(fixture.health("alice").positions, [{ size: 5_000, cost: 5_050 * DOLLAR, profit: 50 * DOLLAR, mark: 10_200 }]);
  t.equal(fixture.send("alice", order("buy", 100, 10_000, { market: SPOT })), "noRight");
  t.same(violationsOf(fixture), []);
});

t.test("X31: the mark is the nearest tick", async (t) => {
  const fixture = new MarginFixture({ terms: { tick: "0.5" } });
  const markAt = (index: number) => fixture.second({ [BTC]: index }) && fixture.contract().mark;
  t.same([10_024, 10_025].map(markAt), [200, 201]);
});

t.test("X30: a position and its absence are proved, and an empty account closes", async (t) => {
  const fixture = twoTraders();
  fixture.trade("alice", "bob", 100);
  const proven = (market: number) => {
    const { root, modules } = fixture.ledger.query("frozenState");
    const key = { owner: idOf("bob"), subaccount: 0, market };
    return verifyTableProof({
      root,
      api: margin,
      table: margin.tables.positions,
      key,
      proof: modules.prove("margin", "positions", key).proof,
    });
  };
  t.match(proven(BTC), { ok: true, value: { long: 0, short: 100 } });
  t.same(proven(ETH), { ok: true, value: undefined });
  t.equal(fixture.send("alice", op("closeAccount", {})), "notEmpty");
  fixture.trade("bob", "alice", 100);
  fixture.must(["alice", withdraw(1_000), op("closeAccount", {}), { type: "subaccountClose", subaccount: 0 }]);
  t.equal(fixture.health("alice"), undefined);
});

t.test("X30: an isolated account has one position, and its loss leaves the owner's other account alone", async (t) => {
  const fixture = twoTraders();
  fixture.must([
    "alice",
    { type: "subaccountOpen", subaccount: 1 },
    op("move", { to: 1, grains: 900 * DOLLAR }),
    op("setMode", { mode: "isolated" }),
  ]);
  fixture.trade("alice", "bob", 1_000);
  t.equal(fixture.send("alice", order("buy", 10, 10_000, { market: ETH })), "tooManyOrders");
  for (const price of [9_200, 8_500]) fixture.second({ [BTC]: price });
  t.same(
    [fixture.health("alice").equity, fixture.health("alice", 1).equity, fixture.health("alice", 1).paidIn],
    [0, 900 * DOLLAR, 900 * DOLLAR],
  );
});

t.test("X35: orders count as if one side had filled, a quote is cut, and a withdrawal leaves the margin", async (t) => {
  const fixture = twoTraders();
  t.equal(fixture.send("alice", order("buy", 10_001, 9_000)), "freeTooLow");
  fixture.must(["alice", order("buy", 6_000, 9_000), order("sell", 8_000, 11_000)]);
  t.equal(fixture.send("alice", withdraw(201)), "marginTooLow");
  const quote = { type: "quote", subaccount: 0, market: BTC, layer: 0, bid: 9_500, bidSize: 9_999, ask: 10_500, askSize: 9_999 } as const;
  for (const number of [1, 2]) fixture.must(["alice", { ...quote, tillMs: 0, number }]);
  t.match(fixture.health("alice"), { withdrawable: 0, positions: [{ size: 0, buys: 10_000, sells: 10_000 }] });
  fixture.must(["alice", cancelAll, withdraw(1_000)]);
  t.same(fixture.health("alice").positions, []);
});

t.test("X35: a fill that would leave too little margin cancels that side, and a taker who fails cancels no maker", async (t) => {
  const fixture = twoTraders();
  fixture.must(["bob", order("sell", 10_000, 10_010)]);
  const taking = fixture.must(["alice", order("buy", 10_000, 10_010)]);
  t.same([fillsOf(taking), endsOf(taking), fixture.health("bob").positions[0].sells], [[], ["money"], 10_000]);
  fixture.must(["bob", cancelAll], ["alice", order("buy", 10_000, 10_010, { mode: "postOnly" })]);
  t.same(endsOf(fixture.must(["bob", order("sell", 10_000, 10_010)])), ["money"]);
  t.same(fixture.health("alice").positions, []);
});

t.test("X35: below initial margin a fill must reduce and not lower h", async (t) => {
  const fixture = twoTraders();
  fixture.trade("alice", "bob", 10_000);
  fixture.second({ [BTC]: 9_600 });
  const sellAt = (price: number) =>
    fillsOf(fixture.must(["bob", cancelAll, order("buy", 1_000, price, { mode: "postOnly" })], ["alice", order("sell", 1_000, price)]));
  t.same(sellAt(8_900), []);
  t.same(sellAt(9_100), ["1000 at 9100"]);
});

t.test("X35, X71: an account that trades with itself in an auction pays both fees and keeps its position", async (t) => {
  const fixture = new MarginFixture({ fees: { takerPpm: 10_000, makerPpm: 10_000 } }).open("alice", 1_100);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 1 }]);
  t.same(fillsOf(fixture.must(["alice", order("buy", 10_000, 10_000), order("sell", 10_000, 10_000)])), ["10000 at 10000"]);
  t.match(fixture.health("alice"), { equity: 900 * DOLLAR, positions: { length: 0 } });
  fixture.open("bob", 1_000_000).trade("alice", "bob", 8_000);
  const both = fixture.must(["alice", order("buy", 100, 10_000), order("sell", 100, 10_000)]);
  t.same([fillsOf(both), fixture.sizeOf("alice"), violationsOf(fixture)], [["100 at 10000"], 8_000, []]);
});

t.test("X35, X71: a reduce-only order sets no price of an auction at which it would fail, and still trades at others", async (t) => {
  const auction = (bid: number) => {
    const fixture = twoTraders().open("carol", 1_000_000).open("dave", 1_000_000);
    fixture.trade("alice", "bob", 10_000);
    // Alice has almost 600 dollars left, so a sale at 90.00 or below would lower her h.
    fixture.second({ [BTC]: 9_600 });
    fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 1 }]);
    fixture.addTwin();
    const block = fixture.must(
      ["dave", order("sell", 1_000, 8_700)],
      ["alice", order("sell", 10_000, 8_700, { isReduceOnly: true })],
      ["carol", order("buy", 1_000, 9_600), order("buy", 2_000, bid)],
    );
    return [fillsOf(block), fixture.sizeOf("alice"), violationsOf(fixture)];
  };
  t.same(auction(8_700), [["1000 at 9000"], 10_000, []]);
  t.same(auction(9_500), [["1000 at 9500", "2000 at 9500"], 8_000, []]);
});

t.test("X36: a position needs at least 10 units, and the liquidation price is where it is called for", async (t) => {
  const fixture = twoTraders();
  fixture.trade("alice", "bob", 20, { market: ETH });
  t.match(fixture.health("alice"), { initial: 10 * DOLLAR, maintenance: 5 * DOLLAR, positions: [{ liquidationPrice: 0 }] });
  fixture.trade("alice", "bob", 9_000);
  const { liquidationPrice } = fixture.health("alice").positions[0];
  t.same(named(fixture.second({ [BTC]: liquidationPrice + 1 }), "liquidating"), []);
  t.equal(named(fixture.second({ [BTC]: liquidationPrice }), "liquidating").length, 1);
});

t.test("X37: the initial rate rises from half of the cap, which no fill passes, and closing goes on", async (t) => {
  const fixture = new MarginFixture({ terms: { capUnits: 10_000 } }).open("alice", 100_000).open("bob", 100_000);
  fixture.trade("alice", "bob", 7_500);
  t.match(fixture.contract(), { currentInitialPpm: 550_000, maintenancePpm: 50_000 });
  const beyond = fixture.must(["bob", order("sell", 5_000, 10_000, { mode: "postOnly" })], ["alice", order("buy", 5_000, 10_000)]);
  t.same([fillsOf(beyond), endsOf(beyond)], [["2500 at 10000"], ["money"]]);
  t.equal(fixture.send("alice", op("lowerCap", { market: BTC, capUnits: 0 })), "notGuardian");
  t.equal(fixture.send("guardian", op("lowerCap", { market: BTC, capUnits: 10_001 })), "badTerms");
  fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits: 0 })], ["bob", cancelAll]);
  fixture.trade("bob", "alice", 10_000);
  t.equal(fixture.contract().openInterest, 0);
});

t.test("X32: the premium needs depth, longs pay shorts, and rounding goes to the fund", async (t) => {
  const fixture = twoTraders({ revision: 0 }).open("carol", 1_000_000);
  fixture.trade("alice", "bob", 7_777);
  const rateAfter = (...operations) =>
    fixture.must(["carol", cancelAll, ...operations]) && fixture.second() && fixture.contract().fundingPpm;
  t.equal(rateAfter(order("buy", 9_999, 10_100)), 100);
  t.equal(rateAfter(order("buy", 5_000, 10_100), order("buy", 5_000, 10_300)), 19_500);
  t.equal(rateAfter(order("sell", 10_000, 9_000)), -80_000);
  t.equal(rateAfter(order("buy", 10_000, 11_000)), 80_000);
  fixture.must(["carol", cancelAll]);
  // 7,777 dollars at 100 + 19,500 millionths for one second of 28,800 are 5,292.68 scaled base units.
  t.same([fixture.health("alice").positions[0].fundingOwed, fixture.health("bob").positions[0].fundingOwed], [5_293, -5_292]);
  t.equal(fixture.contract().mark, 10_000);
  fixture.trade("bob", "alice", 7_777);
  t.same([fixture.health("alice").cash, fixture.contract().fund.cash, violationsOf(fixture)], [1_000 * DOLLAR - 5_293, 1, []]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 5_000 }]);
  t.equal(rateAfter(order("buy", 10_000, 11_000)), 100);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", auctionAtMs: fixture.timeMs + 60_000 }]);
  t.equal(rateAfter(order("buy", 10_000, 11_000)), 100, "nor before a single auction");
});

t.test("X32, X90: funding is settled without a trade once in each period, which leaves equity as it is", async (t) => {
  const fixture = twoTraders({ limits: { settlingSeconds: 4 } });
  const unsettled = twoTraders();
  for (const each of [fixture, unsettled]) each.trade("alice", "bob", 7_777);
  const owed = Array.from({ length: 8 }, () => {
    for (const each of [fixture, unsettled]) each.second();
    return fixture.health("alice").positions[0].fundingOwed;
  });
  t.same([owed.filter((grains) => grains === 0).length, Math.max(...owed), violationsOf(fixture)], [2, 82, []]);
  t.ok(Math.abs(fixture.health("alice").equity - unsettled.health("alice").equity) <= 2, "but for a grain of rounding each time");
});

t.test("X50: without an index orders only reduce, holders cannot withdraw, and other contracts go on", async (t) => {
  const fixture = twoTraders().open("carol", 100);
  fixture.trade("alice", "bob", 1_000);
  fixture.trade("alice", "bob", 8_000, { market: ETH });
  for (let second = 0; second < 6; second++) fixture.second({ [BTC]: 0 });
  t.match(fixture.contract(), { status: "stale", mark: 10_000, fundingPpm: 0 });
  const codes = fixture.run([
    ["alice", order("buy", 10, 10_000)],
    ["alice", order("sell", 1_001, 10_000)],
    ["bob", withdraw(1)],
    ["carol", withdraw(1)],
  ]).codes;
  t.same(codes, ["marketClosed", "marketClosed", "indexNotValid", "ok"]);
  fixture.trade("bob", "alice", 400);
  t.match(named(fixture.second({ [ETH]: 9_200 }), "liquidating"), [{ market: ETH }]);
});

t.test("X70: a reduce-only order needs no margin and is cut to the position, also when it trades", async (t) => {
  const fixture = twoTraders();
  const reducer = (size: number) => order("sell", size, 10_000, { isReduceOnly: true, mode: "postOnly" });
  t.not(fixture.send("alice", reducer(100)), "ok");
  fixture.trade("alice", "bob", 10_000);
  fixture.must(["alice", ...Array.from({ length: 8 }, () => reducer(20_000))]);
  t.equal(fixture.send("alice", reducer(100)), "tooManyOrders");
  t.same(fillsOf(fixture.must(["bob", order("buy", 4_000, 10_000)], ["bob", order("buy", 30_000, 10_000)])), [
    "4000 at 10000",
    "6000 at 10000",
  ]);
  t.same(fixture.health("alice").positions, []);
});

t.test("X70: triggers fire on the mark, the oldest first, and a reduce-only one ends with its position", async (t) => {
  const fixture = twoTraders({ limits: { firedMax: 1, largeFiredMax: 0 } });
  const trigger = (id: number, kind, triggerPrice: number, fields = {}) =>
    op("placeTrigger", { id, market: BTC, side: "sell", kind, triggerPrice, limit: 9_000, size: 600, isReduceOnly: true, ...fields });
  fixture.trade("alice", "bob", 1_000);
  const refused = [trigger(1, "stop", 10_000), trigger(1, "stop", 0), trigger(1, "stop", 9_000, { size: 1, isReduceOnly: false })];
  t.same(
    refused.map((each) => fixture.send("alice", each)),
    ["triggerReached", "badTrigger", "badTrigger"],
  );
  fixture.must([
    "alice",
    trigger(9, "stop", 9_700),
    trigger(2, "stop", 9_800),
    trigger(3, "takeProfit", 10_500),
    trigger(4, "stop", 9_000),
  ]);
  t.equal(fixture.send("alice", trigger(9, "stop", 9_700)), "triggerExists");
  const cancel = ["alice", op("cancelTrigger", { market: BTC, id: 4 })] as const;
  const isPriority = (bytes = fixture.bytesOf(cancel)) => fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length) !== undefined;
  t.same([isPriority(), fixture.send(...cancel), isPriority(), fixture.send(...cancel)], [true, "ok", false, "triggerNotFound"]);
  fixture.must(["bob", order("buy", 5_000, 9_650)]);
  t.same(fixture.second({ [BTC]: 9_801 }).events, []);
  const first = fixture.second({ [BTC]: 9_700 });
  t.match([first.events, fillsOf(first)], [[{ why: "fired", id: 9 }], ["600 at 9650"]]);
  const next = fixture.run();
  t.match(
    [named(next, "triggerEnded"), fillsOf(next)],
    [
      [
        { why: "fired", id: 2 },
        { why: "positionClosed", id: 3 },
      ],
      ["400 at 9650"],
    ],
  );
});

t.test("X70: in a full table a trigger displaces one whose equity has gone, and never the stop of a crashing account", async (t) => {
  const fixture = new MarginFixture({ limits: { triggersMax: 6 } }).open("alice", 110).open("bob", 10_000).open("carol", 30);
  const stop = { market: BTC, side: "sell", kind: "stop", triggerPrice: 8_000, limit: 7_000, size: 1_000, isReduceOnly: true } as const;
  const place = (id: number, fields = {}) => op("placeTrigger", { ...stop, id, ...fields });
  const displaced = (id: number) =>
    named(fixture.must(["bob", place(id)]), "triggerEnded").flatMap((event) => (event.why === "displaced" ? [event.id] : []));
  fixture.trade("alice", "bob", 1_000);
  fixture.must(["alice", place(1), place(2), place(3)], ["carol", place(11, { isReduceOnly: false }), place(12), place(13)]);
  t.equal(fixture.send("bob", place(21)), "noRoom", "all are covered");
  fixture.trade("carol", "bob", 300);
  fixture.trade("bob", "carol", 290, { price: 9_400 });
  fixture.addTwin();
  t.equal(fixture.health("carol").triggers.length, 3, "nothing ends until its room is needed");
  t.same([displaced(21), displaced(22)], [[11], [13]], "the oldest stop of a position stays");
  fixture.second({ [BTC]: 9_050 });
  t.ok(fixture.health("alice").equity < 20 * DOLLAR);
  t.same([fixture.send("bob", place(24)), fixture.health("alice").triggers.length], ["noRoom", 3]);
});

t.test("X70, X54: a trigger that can open a position keeps to the owner's limit on one order", async (t) => {
  const fixture = twoTraders();
  fixture.must(["alice", { type: "orderLimitSet", subaccount: 0, units: 1_010 }]);
  const stop = { market: BTC, side: "buy", kind: "stop", triggerPrice: 10_100, limit: 10_200, isReduceOnly: false } as const;
  const terms = [{ size: 1_001 }, { size: 1_000 }, { size: 5_000, isReduceOnly: true }];
  t.same(
    terms.map((each, id) => fixture.send("alice", op("placeTrigger", { ...stop, id, ...each }))),
    ["badTrigger", "ok", "ok"],
  );
});

t.test("X55: what was paid in can always leave, and profit waits for the allowance, which a brief deposit does not raise", async (t) => {
  const fixture = new MarginFixture({ revision: 0 }).open("alice", 10_000).open("bob", 70_000);
  fixture.trade("alice", "bob", 90_000);
  fixture.trade("bob", "alice", 90_000, { price: 11_000 });
  t.equal(fixture.send("alice", withdraw(10_010)), "allowanceUsedUp");
  t.equal(fixture.send("alice", withdraw(10_000)), "ok");
  t.same(
    fixture.run([
      ["alice", op("deposit", { asset: USD, grains: 10 ** 13 })],
      ["alice", op("withdraw", { grains: 10 ** 13 + 10 * DOLLAR })],
    ]).codes,
    ["ok", "allowanceUsedUp"],
  );
  fixture.must(["alice", op("withdraw", { grains: 10 ** 13 })]);
  fixture.run([], 4 * 3_600_000);
  t.equal(Math.floor(fixture.health("alice").withdrawable / DOLLAR), 3_500);
  fixture.run([], 24 * 3_600_000);
  t.same(
    [7_001, 7_000, 1].map((dollars) => fixture.send("alice", withdraw(dollars))),
    ["allowanceUsedUp", "ok", "allowanceUsedUp"],
  );
});

t.test("X29: a halted contract settles in parts, and its fund and its room go to the next one", async (t) => {
  const fixture = twoTraders({ limits: { settledMax: 2, contractsMax: 2 } }).open("carol", 1_000);
  fixture.trade("alice", "bob", 300);
  fixture.trade("carol", "bob", 500);
  const stop = op("placeTrigger", {
    id: 1,
    market: BTC,
    side: "buy",
    kind: "stop",
    triggerPrice: 12_000,
    limit: 12_000,
    size: 50,
    isReduceOnly: false,
  });
  fixture.must(["dave", op("giveToFund", { market: BTC, grains: 400 * DOLLAR })], ["carol", order("buy", 50, 9_500), stop]);
  fixture.second({ [BTC]: 10_400 });
  const settle = op("settleContract", { market: BTC });
  t.same([fixture.send("alice", settle), fixture.send("venue", settle)], ["notApproved", "notHalted"]);
  const equities = () => ["alice", "bob", "carol"].map((name) => fixture.health(name).equity);
  const before = equities();
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }, settle]);
  t.match(fixture.run().events, [
    { why: "settled", size: 300, price: 10_400 },
    { why: "settled", size: 800 },
  ]);
  t.same(violationsOf(fixture), []);
  fixture.addTwin();
  const ended = [{ name: "triggerEnded" }, { change: "ended" }];
  t.match(fixture.run().events, [{ why: "settled", size: 500 }, ...ended, { name: "contractSettled", mark: 10_400 }]);
  t.same([equities(), fixture.contract(), fixture.tables.positions.count], [before, undefined, 1]);
  t.not(fixture.send("alice", order("buy", 50, 9_500)), "ok");
  t.match(fixture.must(["venue", op("openContract", BTC_LISTING)]).events, [{ name: "contractOpened", market: 4, tickValue: 100 }]);
  fixture.second();
  fixture.trade("alice", "bob", 100, { market: 4 });
  const { mark, fund } = fixture.contract(4);
  t.same([mark, fund.subaccount, Math.floor(fund.floor / DOLLAR)], [10_400, 1, 300]);
  t.same(violationsOf(fixture), []);
});

t.test("X29, X90: listings, terms and amounts out of range are refused", async (t) => {
  const fixture = twoTraders();
  const listings = [{ feed: 9 }, { asset: COIN }, { sizeDecimals: 5 }, { lot: 0 }, { lot: 2 ** 40 }, {}];
  t.same(
    listings.map((fields) => fixture.send("venue", op("openContract", { ...BTC_LISTING, ...fields }))),
    ["feedNotFound", "badListing", "badListing", "badListing", "badListing", "contractExists"],
  );
  for (const fields of [{ initialPpm: 99_999 }, { initialPpm: 500_001 }, { takerPpm: 10_001 }, { rebatePpm: 1 }, { capUnits: 2 ** 31 }]) {
    t.equal(fixture.send("venue", op("setTerms", { market: BTC, ...TERMS, ...fields })), "badTerms", JSON.stringify(fields));
  }
  const deposits = [{ grains: 0 }, { grains: 2 ** 51 }, { asset: COIN }, { subaccount: 7 }];
  t.same(
    deposits.map((fields) => fixture.send("alice", op("deposit", { asset: USD, grains: 1, ...fields }))),
    ["badAmount", "badAmount", "wrongAsset", "subaccountNotFound"],
  );
  for (let second = 0; second < 5; second++) fixture.second({ [BTC]: 2 ** 29 });
  t.match(fixture.contract(), { status: "stale", mark: 10_000 });
  t.throws(() => new MarginFixture({ jump: "1%", terms: { initialPpm: 10_000 }, fees: { takerPpm: 2_501 } }), /badTerms/);
  t.throws(() => new MarginFixture({ terms: { feed: "DOGE/USD" } }), /DOGE\/USD/);
});

t.test("X36, X88: a feed's jump limit cannot rise above the initial rate of a contract on it", async (t) => {
  const fixture = new MarginFixture();
  const reporters = encodeReporters(TRADERS.map(idOf));
  const raise = (jumpPpm: number, symbol = "BTC/USD") =>
    fixture.send("venue", slotsOf(oracles, "setFeed", { symbol, decimals: 2, jumpPpm, reporters }));
  t.same([raise(100_001), raise(100_000), raise(900_000, "POL/USD")], ["jumpTooHigh", "ok", "ok"]);
  fixture.must(["venue", op("setTerms", { market: BTC, ...TERMS, initialPpm: 200_000 })]);
  fixture.addTwin();
  t.same([raise(200_001), raise(200_000), raise(200_000, "ETH/USD")], ["jumpTooHigh", "ok", "jumpTooHigh"]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }, op("settleContract", { market: BTC })]);
  t.equal(raise(900_000), "ok", "a settled contract bounds nothing");
});

t.test("parseContractList reads what formatContractList writes, and names the form of a wrong list", async (t) => {
  const listed = [{ feed: "BTC/USD", asset: 1, lot: "0.001", tick: "0.5", initialPpm: 50_000, capUnits: 7 }];
  t.same(parseContractList(formatContractList(listed)), listed);
  t.match(parseContractList(" ETH/USD:2:1:0.01 "), [{ asset: 2, initialPpm: 100_000, capUnits: 10_000_000 }]);
  t.throws(() => parseContractList("BTC/USD:0.001"), /as in "BTC/);
});
