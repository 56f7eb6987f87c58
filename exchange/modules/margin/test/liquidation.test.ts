/** The way of a loss, from the collateral call to deleveraging. Alice is long 10,000 dollars with 1,000, so she is called below 96.00,
 *  liquidated below 94.74, open to takeover below 93.11, and bankrupt at 90.00. */

import t from "tap";
import { state } from "../state/index.ts";
import { violationsOf } from "./conservation.ts";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, op, order, USD } from "./margin_fixture.ts";

const fillsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "fill" ? [`${event.size} at ${event.price}`] : []));
const named = ({ events }, name) => events.filter((event) => event.name === name);
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const gift = (amount: number, market = BTC) => ["erin", op("giveToFund", { market, grains: amount * DOLLAR })] as const;
const takeOver = (sharePpm: number) => op("takeOver", { owner: idOf("alice"), target: 0, sharePpm });

function leveraged(options = {}) {
  const fixture = new MarginFixture(options).open("alice", 1_000).open("bob", 1_000_000).open("carol", 1_000_000);
  fixture.trade("alice", "bob", 10_000);
  return fixture;
}

/** The module with another context or other handlers. */
const planted = ({ context = (own) => own, handlers = (own) => own }) => ({
  api: state.api,
  create: (own) => handlers(state.create(context(own))),
});

t.test("X52: a call is told once, and again only after h was 1.5", async (t) => {
  const fixture = leveraged();
  const calls = [9_610, 9_590, 9_610, 9_590, 9_800, 9_590].map((price) => named(fixture.second({ [BTC]: price }), "called").length);
  t.same(calls, [0, 1, 0, 0, 0, 1]);
});

t.test("X52: a top-up comes before the account would pass to the fund, within its limit", async (t) => {
  const fixture = leveraged();
  const spot = [
    { type: "subaccountOpen", subaccount: 1 },
    { type: "deposit", subaccount: 1, asset: USD, grains: 5_000 * DOLLAR },
  ] as const;
  fixture.must(["alice", ...spot, op("setTopUp", { source: 1, grains: 1_500 * DOLLAR })]);
  fixture.second({ [BTC]: 9_700 });
  t.match(fixture.second({ [BTC]: 8_800 }).events, { length: 1, 0: { name: "toppedUp" } });
  t.same([dollars(fixture.health("alice").equity), dollars(fixture.health("alice").topUpLimit)], [880, 420]);
  t.equal(dollars(named(fixture.second({ [BTC]: 8_000 }), "toppedUp")[0].grains), 420);
  t.same([fixture.sizeOf("alice"), violationsOf(fixture)], [10_000, []]);
});

t.test("X43: orders end, a fifth closes in each second before other takers, and it stops at h = 1", async (t) => {
  const fixture = leveraged().open("dave", 10_000);
  fixture.must(["alice", order("sell", 100, 10_900)], ["carol", order("buy", 2_500, 9_380), order("buy", 90_000, 9_300)]);
  const first = fixture.second({ [BTC]: 9_380 }, [["dave", order("sell", 1_000, 9_300)]]);
  t.match(named(first, "liquidating"), [{ side: "sell", size: 2_000, limit: 9_146 }]);
  t.same(fillsOf(first), ["2000 at 9380", "500 at 9380", "500 at 9300"]);
  t.match([fixture.health("alice").positions[0].sells, fixture.contract().fund.equity], [0, 18_760_000]);
  t.same(named(fixture.run(), "liquidating"), []);
  t.same(violationsOf(fixture), []);
});

t.test("X43: a deposit in the same block saves the account, and the limit never passes its bankruptcy price", async (t) => {
  const fixture = leveraged();
  t.match(named(fixture.second({ [BTC]: 9_050 }), "liquidating"), [{ limit: 9_001 }]);
  t.same(named(fixture.second({}, [["alice", op("deposit", { asset: USD, grains: 500 * DOLLAR })]]), "liquidating"), []);
});

t.test("X43: the lowest h goes first, and the others follow in later blocks of the second", async (t) => {
  const fixture = new MarginFixture({ revision: 0, limits: { forcedMax: 1 } })
    .open("alice", 1_100)
    .open("dave", 1_000)
    .open("bob", 1_000_000);
  for (const name of ["alice", "dave"]) fixture.trade(name, "bob", 10_000);
  const owners = [fixture.second({ [BTC]: 9_300 }), fixture.run(), fixture.run()].map((block) =>
    named(block, "liquidating").map(({ owner }) => owner),
  );
  t.same(owners, [[idOf("dave")], [idOf("alice")], []]);
  t.match(fixture.query("takeovers", { count: 9 }), { total: 1, accounts: [{ owner: idOf("dave"), isOpenToTakeover: true }] });
  const { accounts, bands } = fixture.query("atRisk", { asset: USD, count: 2, from: 0 });
  t.same(
    [accounts.map(({ owner }) => owner), bands.map((band) => band.accounts)],
    [
      [idOf("dave"), idOf("alice")],
      [2, 0, 0, 0, 0, 0, 1],
    ],
  );
});

t.test("X44, FE7: a takeover moves its share with the equity, and only one that would succeed has priority", async (t) => {
  const fixture = leveraged().open("dave", 100);
  const claimOf = (sender: string, sharePpm: number, bytes = fixture.bytesOf([sender, takeOver(sharePpm)])) =>
    fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length)?.[0];
  const tried = (sender: string, sharePpm: number) => [claimOf(sender, sharePpm) !== undefined, fixture.send(sender, takeOver(sharePpm))];
  fixture.second({ [BTC]: 9_320 });
  t.same(tried("carol", 1_000_000), [false, "notOpenToTakeover"]);
  fixture.second({ [BTC]: 9_300 });
  t.same(tried("dave", 1_000_000), [false, "marginTooLow"]);
  t.same(tried("carol", 100_000), [false, "badShare"]);
  t.same(tried("alice", 1_000_000), [false, "sameSubaccount"]);
  t.equal(claimOf("carol", 500_000).key, claimOf("bob", 250_000).key);
  t.same(tried("carol", 250_000), [true, "ok"]);
  t.same([fixture.sizeOf("alice"), dollars(fixture.health("alice").equity), fixture.sizeOf("carol")], [7_500, 225, 2_500]);
  t.same(violationsOf(fixture), []);
});

t.test("X44: a share that rounds down to few lots brings only their equity", async (t) => {
  const fixture = new MarginFixture({ terms: { lot: "100" } }).open("alice", 2_000).open("bob", 1_000_000);
  fixture.trade("alice", "bob", 2);
  fixture.second({ [BTC]: 9_300 });
  const [{ equity }] = named(fixture.must(["bob", takeOver(999_999)]), "takenOver");
  t.same([fixture.sizeOf("alice"), dollars(equity)], [1, 300]);
});

t.test("X44: backstops take in turn up to their caps before the book, and a weak offer displaces none", async (t) => {
  const fixture = leveraged({ limits: { offersMax: 2 } })
    .open("dave", 50_000)
    .open("erin", 1_500);
  const offer = (amount: number) => op("setBackstop", { grains: amount * DOLLAR });
  fixture.must(["carol", offer(4_650)], ["dave", offer(1_860)]);
  t.same([fixture.send("erin", offer(999)), fixture.send("erin", offer(1_000_000))], ["marginTooLow", "noRoom"]);
  const block = fixture.second({ [BTC]: 9_300 });
  t.same(
    ["carol", "dave", "alice"].map((name) => fixture.sizeOf(name)),
    [5_000, 2_000, 3_000],
  );
  t.match(named(block, "liquidating"), [{ size: 1_076 }]);
  t.same(fixture.query("backstops", {}).backstops, []);
});

t.test("X44: a backstop without room for a position keeps no other out of the line", async (t) => {
  const fixture = leveraged({ limits: { backstopsMax: 1 } }).open("dave", 100_000);
  const offer = (amount: number) => op("setBackstop", { grains: amount * DOLLAR });
  fixture.must(
    ["carol", offer(20_000)],
    ["dave", offer(50_000), op("setMode", { mode: "isolated" }), order("buy", 20, 9_500, { market: ETH })],
  );
  fixture.second({ [BTC]: 9_300 });
  t.same(
    [fixture.sizeOf("carol"), fixture.send("dave", offer(60_000)), fixture.send("dave", offer(0))],
    [10_000, "tooManyPositions", "ok"],
  );
});

t.test("X45: the fund takes a bankrupt account at the old mark, and sells within its floor", async (t) => {
  const fixture = leveraged({ revision: 0 });
  fixture.must(gift(1_200));
  fixture.second({ [BTC]: 9_100 });
  const block = fixture.second({ [BTC]: 8_900 });
  t.match(named(block, "positionClosed"), [{ why: "bankrupt", size: 10_000, price: 9_100 }]);
  t.match(named(block, "liquidating"), [{ subaccount: 1, size: 2_000, limit: 8_701 }]);
  t.same([fixture.health("alice").equity, dollars(fixture.contract().fund.equity), fixture.sizeOf("bob")], [0, 1_100, -10_000]);
  const take = op("takeFromFund", { market: BTC, size: 10_000 });
  t.match(fixture.must(["carol", take]).events, [{ name: "positionTaken", size: 9_009, price: 8_678 }]);
  t.same([fixture.send("carol", take), dollars(fixture.contract().fund.equity), violationsOf(fixture)], ["fundCannotSell", 900, []]);
});

t.test("X154: a fund that has sold out starts without a discount, also for a bankruptcy in the very next block", async (t) => {
  const fixture = leveraged({ revision: 1 }).open("dave", 2_100);
  fixture.trade("dave", "bob", 10_000);
  fixture.must(gift(20_000));
  for (const price of [9_100, 8_900, 8_900, 8_900, 8_900, 8_900, 8_900]) fixture.second({ [BTC]: price });
  fixture.must(["carol", op("setBackstop", { grains: 100_000 * DOLLAR })]);
  fixture.report({ [BTC]: 8_600 });
  fixture.prices[BTC] = 7_800;
  const sale = fixture.run(fixture.reports(), 1_000 - (fixture.timeMs % 1_000));
  t.match(named(sale, "positionTaken"), [{ size: 10_000, price: 8_385 }], "the whole discount");
  const block = fixture.run([], 1_000);
  t.match(named(block, "positionClosed"), [{ why: "bankrupt", size: 10_000 }]);
  t.match(named(block, "positionTaken"), [{ size: 10_000, price: 7_761 }], "a fifth of it");
});

t.test("X45: each fund gets the equity in proportion to its loss", async (t) => {
  const fixture = new MarginFixture().open("alice", 1_000).open("bob", 1_000_000);
  for (const market of [BTC, ETH]) fixture.must(gift(10_000, market)) && fixture.trade("alice", "bob", 5_000, { market });
  fixture.second({ [BTC]: 9_200, [ETH]: 9_200 });
  const parts = named(fixture.second({ [BTC]: 8_600, [ETH]: 9_000 }), "positionClosed").map(({ grains }) => dollars(grains));
  t.same(parts, [150, 50]);
});

t.test("X46: at the floor the other side is cut in proportion, odd lots from the largest, and nobody else pays", async (t) => {
  const fixture = new MarginFixture({ revision: 0 }).open("alice", 1_000);
  for (const name of ["bob", "carol", "dave", "erin"]) fixture.open(name, 100_000);
  fixture.trade("alice", "bob", 10_000);
  fixture.trade("dave", "carol", 5_001);
  fixture.trade("erin", "bob", 700, { market: ETH });
  fixture.must(gift(400), gift(400, ETH));
  fixture.second({ [BTC]: 9_100 });
  const cut = named(fixture.second({ [BTC]: 8_500 }), "positionClosed").slice(1);
  t.same(
    cut.map(({ why, size, price, grains }) => [why, size, price, dollars(grains)]),
    [
      ["deleveraged", 6_667, 9_100, 133],
      ["deleveraged", 3_333, 9_100, 67],
    ],
  );
  t.same(
    [BTC, ETH].map((market) => dollars(fixture.contract(market).fund.equity)),
    [300, 400],
  );
  t.same([fixture.sizeOf("dave"), dollars(fixture.health("erin").equity), violationsOf(fixture)], [5_001, 100_000, []]);
});

t.test("X46: closing a hedge needs another round, and beyond the last round the marks wait for the next block", async (t) => {
  const fixture = new MarginFixture({ revision: 0, limits: { roundsMax: 2 } })
    .open("alice", 1_000)
    .open("bob", 2_000)
    .open("carol", 1_000_000);
  fixture.trade("alice", "bob", 10_000);
  fixture.trade("bob", "carol", 10_000, { market: ETH });
  // A jump counts from its third second on.
  for (let second = 0; second < 3; second++) fixture.second({ [BTC]: 6_000, [ETH]: 6_000 });
  t.same(
    [fixture.contract().status, fixture.contract().mark, fixture.sizeOf("carol", ETH), violationsOf(fixture)],
    ["stale", 10_000, 0, []],
  );
  fixture.run();
  t.match(fixture.contract(), { status: "live", mark: 6_000 });
});

t.test("X65: forced closes beyond 5 % bring auctions until the next minute ends, and forced orders add up", async (t) => {
  const fixture = leveraged();
  fixture.must(["carol", order("buy", 600, 9_100)]);
  t.same(fillsOf(fixture.second({ [BTC]: 9_100 })), ["600 at 9100"]);
  const [{ untilMs }] = named(fixture.second(), "breakerTripped");
  t.equal(untilMs, (Math.floor(fixture.timeMs / 60_000) + 2) * 60_000);
  fixture.must(["carol", order("buy", 20_000, 9_100)]);
  t.same(
    [1, 2, 3, 4, 5].map(() => fillsOf(fixture.second())),
    [[], [], [], [], ["9400 at 9100"]],
  );
  while (fixture.timeMs < untilMs) fixture.second();
  t.equal(fixture.contract().breakerUntilMs, 0);
  t.same(fillsOf(fixture.must(["bob", order("sell", 100, 9_100)])), ["100 at 9100"]);
});

t.test("X42: after four minutes without blocks nothing closes or trades for 60 s, a deposit saves, and auctions follow", async (t) => {
  const fixture = leveraged();
  fixture.run([], 230_000);
  t.same([fixture.contract().status, fixture.contract(ETH).status], ["grace", "stale"]);
  const seconds = [fixture.second({ [BTC]: 9_050 })];
  const waiting = fixture.run([
    ["alice", order("sell", 100, 9_500)],
    ["bob", order("buy", 100, 9_500)],
    ["carol", order("buy", 100, 9_500)],
  ]);
  t.same(waiting.codes, ["ok", "ok", "marketClosed"]);
  fixture.must(["alice", op("deposit", { asset: USD, grains: 1_000 * DOLLAR })]);
  for (let second = 1; second < 60; second++) seconds.push(fixture.second());
  t.same(
    [[waiting, ...seconds].flatMap(fillsOf), seconds.flatMap(({ events }) => events.filter(({ market }) => market === BTC))],
    [[], []],
  );
  t.match(fixture.second().events, [{ name: "breakerTripped" }, { name: "statusChanged", status: "live", mark: 9_050 }]);
  t.equal(fixture.sizeOf("alice"), 10_000);
});

t.test("X92: a failure of X45 leaves one contract stale, and the other moves", async (t) => {
  const failing = () => {
    throw new Error("planted");
  };
  const fixture = leveraged({
    state: planted({ context: (own) => ({ ...own, emitWords: { ...own.emitWords, positionClosed: failing } }) }),
  });
  fixture.second({ [BTC]: 9_100 });
  fixture.addTwin();
  fixture.second({ [BTC]: 8_900, [ETH]: 9_900 });
  t.match(
    [fixture.contract(), fixture.contract(ETH)],
    [
      { status: "stale", mark: 9_100, fund: { size: 0 } },
      { status: "live", mark: 9_900 },
    ],
  );
  t.same([fixture.sizeOf("alice"), violationsOf(fixture)], [10_000, []]);
  fixture.second({ [BTC]: 9_200 });
  t.match(fixture.contract(), { status: "live", mark: 9_200 });
});

t.test("X92, X47, MC5: a fill that takes equity below 0 halts its market, where X44 rests and X45 goes on", async (t) => {
  const lenient = (own) => ({ ...own, callbacks: { clearing: { ...own.callbacks.clearing, mayFill: ({ size }) => size } } });
  const fixture = leveraged({ state: planted({ handlers: lenient }) });
  fixture.second({ [BTC]: 9_100 });
  const block = fixture.must(["carol", order("buy", 5_000, 8_500, { mode: "postOnly" })], ["alice", order("sell", 5_000, 8_500)]);
  t.same([fillsOf(block), fixture.contract().isHalted, fixture.sizeOf("alice")], [[], true, 10_000]);
  t.equal(fixture.send("carol", takeOver(1_000_000)), "notOpenToTakeover");
  fixture.trade("carol", "bob", 100, { market: ETH });
  t.match(named(fixture.second({ [BTC]: 8_900 }), "positionClosed"), [{ why: "bankrupt" }, { why: "deleveraged" }]);
  t.same(violationsOf(fixture), []);
});
