/** The way of a loss, from the collateral call to deleveraging. Alice is long 10,000 dollars with 1,000, so she is called below 96.00,
 *  liquidated below 94.74, open to takeover below 93.11, and bankrupt at 90.00. */

import t from "tap";
import { state } from "../state/index.ts";
import { violationsOf } from "./conservation.ts";
import { BTC, DOLLAR, ETH, idOf, MarginWorld, op, order, USD } from "./margin_world.ts";

const fillsOf = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "fill" ? [`${event.size} at ${event.price}`] : []));
const named = ({ events }, name) => events.filter((event) => event.name === name);
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const gift = (amount: number, market = BTC) => ["erin", op("giveToFund", { market, grains: amount * DOLLAR })] as const;
const takeOver = (sharePpm: number) => op("takeOver", { owner: idOf("alice"), target: 0, sharePpm });

function leveraged(options = {}) {
  const world = new MarginWorld(options).open("alice", 1_000).open("bob", 1_000_000).open("carol", 1_000_000);
  world.trade("alice", "bob", 10_000);
  return world;
}

/** The module with another context or other handlers. */
const planted = ({ context = (own) => own, handlers = (own) => own }) => ({
  api: state.api,
  create: (own) => handlers(state.create(context(own))),
});

t.test("X52: a call is told once, and again only after h was 1.5", async (t) => {
  const world = leveraged();
  const calls = [9_610, 9_590, 9_610, 9_590, 9_800, 9_590].map((price) => named(world.second({ [BTC]: price }), "called").length);
  t.same(calls, [0, 1, 0, 0, 0, 1]);
});

t.test("X52: a top-up comes before the account would pass to the fund, within its limit", async (t) => {
  const world = leveraged();
  const spot = [
    { type: "subaccountOpen", subaccount: 1 },
    { type: "deposit", subaccount: 1, asset: USD, grains: 5_000 * DOLLAR },
  ] as const;
  world.must(["alice", ...spot, op("setTopUp", { source: 1, grains: 1_500 * DOLLAR })]);
  world.second({ [BTC]: 9_700 });
  t.match(world.second({ [BTC]: 8_800 }).events, { length: 1, 0: { name: "toppedUp" } });
  t.same([dollars(world.health("alice").equity), dollars(world.health("alice").topUpLimit)], [880, 420]);
  t.equal(dollars(named(world.second({ [BTC]: 8_000 }), "toppedUp")[0].grains), 420);
  t.same([world.sizeOf("alice"), violationsOf(world)], [10_000, []]);
});

t.test("X43: orders end, a fifth closes in each second before other takers, and it stops at h = 1", async (t) => {
  const world = leveraged().open("dave", 10_000);
  world.must(["alice", order("sell", 100, 10_900)], ["carol", order("buy", 2_500, 9_380), order("buy", 90_000, 9_300)]);
  const first = world.second({ [BTC]: 9_380 }, [["dave", order("sell", 1_000, 9_300)]]);
  t.match(named(first, "liquidating"), [{ side: "sell", size: 2_000, limit: 9_146 }]);
  t.same(fillsOf(first), ["2000 at 9380", "500 at 9380", "500 at 9300"]);
  t.match([world.health("alice").positions[0].sells, world.contract().fund.equity], [0, 18_760_000]);
  t.same(named(world.run(), "liquidating"), []);
  t.same(violationsOf(world), []);
});

t.test("X43: a deposit in the same block saves the account, and the limit never passes its bankruptcy price", async (t) => {
  const world = leveraged();
  t.match(named(world.second({ [BTC]: 9_050 }), "liquidating"), [{ limit: 9_001 }]);
  t.same(named(world.second({}, [["alice", op("deposit", { asset: USD, grains: 500 * DOLLAR })]]), "liquidating"), []);
});

t.test("X43: the lowest h goes first, and the others follow in later blocks of the second", async (t) => {
  const world = new MarginWorld({ limits: { forcedMax: 1 } }).open("alice", 1_100).open("dave", 1_000).open("bob", 1_000_000);
  for (const name of ["alice", "dave"]) world.trade(name, "bob", 10_000);
  const owners = [world.second({ [BTC]: 9_300 }), world.run(), world.run()].map((block) =>
    named(block, "liquidating").map(({ owner }) => owner),
  );
  t.same(owners, [[idOf("dave")], [idOf("alice")], []]);
  t.match(world.query("takeovers", { count: 9 }), { total: 1, accounts: [{ owner: idOf("dave"), isOpenToTakeover: true }] });
  const { accounts, bands } = world.query("atRisk", { asset: USD, count: 2, from: 0 });
  t.same(
    [accounts.map(({ owner }) => owner), bands.map((band) => band.accounts)],
    [
      [idOf("dave"), idOf("alice")],
      [2, 0, 0, 0, 0, 0, 1],
    ],
  );
});

t.test("X44, FE7: a takeover moves its share with the equity, and only one that would succeed is urgent", async (t) => {
  const world = leveraged().open("dave", 100);
  const claimOf = (sender: string, sharePpm: number, bytes = world.bytesOf([sender, takeOver(sharePpm)])) =>
    world.ledger.plain.urgentClaims(bytes, 0, bytes.length)?.[0];
  const tried = (sender: string, sharePpm: number) => [claimOf(sender, sharePpm) !== undefined, world.send(sender, takeOver(sharePpm))];
  world.second({ [BTC]: 9_320 });
  t.same(tried("carol", 1_000_000), [false, "notOpenToTakeover"]);
  world.second({ [BTC]: 9_300 });
  t.same(tried("dave", 1_000_000), [false, "marginTooLow"]);
  t.same(tried("carol", 100_000), [false, "badShare"]);
  t.same(tried("alice", 1_000_000), [false, "sameSubaccount"]);
  t.equal(claimOf("carol", 500_000).key, claimOf("bob", 250_000).key);
  t.same(tried("carol", 250_000), [true, "ok"]);
  t.same([world.sizeOf("alice"), dollars(world.health("alice").equity), world.sizeOf("carol")], [7_500, 225, 2_500]);
  t.same(violationsOf(world), []);
});

t.test("X44: a share that rounds down to few lots brings only their equity", async (t) => {
  const world = new MarginWorld({ terms: { lot: "100" } }).open("alice", 2_000).open("bob", 1_000_000);
  world.trade("alice", "bob", 2);
  world.second({ [BTC]: 9_300 });
  const [{ equity }] = named(world.must(["bob", takeOver(999_999)]), "takenOver");
  t.same([world.sizeOf("alice"), dollars(equity)], [1, 300]);
});

t.test("X44: backstops take in turn up to their caps before the book, and a weak offer displaces none", async (t) => {
  const world = leveraged({ limits: { offersMax: 2 } })
    .open("dave", 50_000)
    .open("erin", 1_500);
  const offer = (amount: number) => op("setBackstop", { grains: amount * DOLLAR });
  world.must(["carol", offer(4_650)], ["dave", offer(1_860)]);
  t.same([world.send("erin", offer(999)), world.send("erin", offer(1_000_000))], ["marginTooLow", "noRoom"]);
  const block = world.second({ [BTC]: 9_300 });
  t.same(
    ["carol", "dave", "alice"].map((name) => world.sizeOf(name)),
    [5_000, 2_000, 3_000],
  );
  t.match(named(block, "liquidating"), [{ size: 1_076 }]);
  t.same(world.query("backstops", {}).backstops, []);
});

t.test("X44: a backstop without room for a position keeps no other out of the line", async (t) => {
  const world = leveraged({ limits: { backstopsMax: 1 } }).open("dave", 100_000);
  const offer = (amount: number) => op("setBackstop", { grains: amount * DOLLAR });
  world.must(
    ["carol", offer(20_000)],
    ["dave", offer(50_000), op("setMode", { mode: "isolated" }), order("buy", 20, 9_500, { market: ETH })],
  );
  world.second({ [BTC]: 9_300 });
  t.same([world.sizeOf("carol"), world.send("dave", offer(60_000)), world.send("dave", offer(0))], [10_000, "tooManyPositions", "ok"]);
});

t.test("X45: the fund takes a bankrupt account at the old mark, and sells within its floor", async (t) => {
  const world = leveraged();
  world.must(gift(1_200));
  world.second({ [BTC]: 9_100 });
  const block = world.second({ [BTC]: 8_900 });
  t.match(named(block, "positionClosed"), [{ why: "bankrupt", size: 10_000, price: 9_100 }]);
  t.match(named(block, "liquidating"), [{ subaccount: 1, size: 2_000, limit: 8_701 }]);
  t.same([world.health("alice").equity, dollars(world.contract().fund.equity), world.sizeOf("bob")], [0, 1_100, -10_000]);
  const take = op("takeFromFund", { market: BTC, size: 10_000 });
  t.match(world.must(["carol", take]).events, [{ name: "positionTaken", size: 9_009, price: 8_678 }]);
  t.same([world.send("carol", take), dollars(world.contract().fund.equity), violationsOf(world)], ["fundCannotSell", 900, []]);
});

t.test("X154: a fund that has sold out starts without a discount, also for a bankruptcy in the very next block", async (t) => {
  const world = leveraged({ revision: 1 }).open("dave", 2_100);
  world.trade("dave", "bob", 10_000);
  world.must(gift(20_000));
  for (const price of [9_100, 8_900, 8_900, 8_900, 8_900, 8_900, 8_900]) world.second({ [BTC]: price });
  world.must(["carol", op("setBackstop", { grains: 100_000 * DOLLAR })]);
  world.report({ [BTC]: 8_600 });
  world.prices[BTC] = 7_800;
  const sale = world.run(world.reports(), 1_000 - (world.timeMs % 1_000));
  t.match(named(sale, "positionTaken"), [{ size: 10_000, price: 8_385 }], "the whole discount");
  const block = world.run([], 1_000);
  t.match(named(block, "positionClosed"), [{ why: "bankrupt", size: 10_000 }]);
  t.match(named(block, "positionTaken"), [{ size: 10_000, price: 7_761 }], "a fifth of it");
});

t.test("X45: each fund gets the equity in proportion to its loss", async (t) => {
  const world = new MarginWorld().open("alice", 1_000).open("bob", 1_000_000);
  for (const market of [BTC, ETH]) world.must(gift(10_000, market)) && world.trade("alice", "bob", 5_000, { market });
  world.second({ [BTC]: 9_200, [ETH]: 9_200 });
  const parts = named(world.second({ [BTC]: 8_600, [ETH]: 9_000 }), "positionClosed").map(({ grains }) => dollars(grains));
  t.same(parts, [150, 50]);
});

t.test("X46: at the floor the other side is cut in proportion, odd lots from the largest, and nobody else pays", async (t) => {
  const world = new MarginWorld().open("alice", 1_000);
  for (const name of ["bob", "carol", "dave", "erin"]) world.open(name, 100_000);
  world.trade("alice", "bob", 10_000);
  world.trade("dave", "carol", 5_001);
  world.trade("erin", "bob", 700, { market: ETH });
  world.must(gift(400), gift(400, ETH));
  world.second({ [BTC]: 9_100 });
  const cut = named(world.second({ [BTC]: 8_500 }), "positionClosed").slice(1);
  t.same(
    cut.map(({ why, size, price, grains }) => [why, size, price, dollars(grains)]),
    [
      ["deleveraged", 6_667, 9_100, 133],
      ["deleveraged", 3_333, 9_100, 67],
    ],
  );
  t.same(
    [BTC, ETH].map((market) => dollars(world.contract(market).fund.equity)),
    [300, 400],
  );
  t.same([world.sizeOf("dave"), dollars(world.health("erin").equity), violationsOf(world)], [5_001, 100_000, []]);
});

t.test("X46: closing a hedge needs another round, and beyond the last round the marks wait for the next block", async (t) => {
  const world = new MarginWorld({ limits: { roundsMax: 2 } }).open("alice", 1_000).open("bob", 2_000).open("carol", 1_000_000);
  world.trade("alice", "bob", 10_000);
  world.trade("bob", "carol", 10_000, { market: ETH });
  // A jump counts from its third second on.
  for (let second = 0; second < 3; second++) world.second({ [BTC]: 6_000, [ETH]: 6_000 });
  t.same([world.contract().status, world.contract().mark, world.sizeOf("carol", ETH), violationsOf(world)], ["stale", 10_000, 0, []]);
  world.run();
  t.match(world.contract(), { status: "live", mark: 6_000 });
});

t.test("X65: forced closes beyond 5 % bring auctions until the next minute ends, and forced orders add up", async (t) => {
  const world = leveraged();
  world.must(["carol", order("buy", 600, 9_100)]);
  t.same(fillsOf(world.second({ [BTC]: 9_100 })), ["600 at 9100"]);
  const [{ untilMs }] = named(world.second(), "breakerTripped");
  t.equal(untilMs, (Math.floor(world.timeMs / 60_000) + 2) * 60_000);
  world.must(["carol", order("buy", 20_000, 9_100)]);
  t.same(
    [1, 2, 3, 4, 5].map(() => fillsOf(world.second())),
    [[], [], [], [], ["9400 at 9100"]],
  );
  while (world.timeMs < untilMs) world.second();
  t.equal(world.contract().breakerUntilMs, 0);
  t.same(fillsOf(world.must(["bob", order("sell", 100, 9_100)])), ["100 at 9100"]);
});

t.test("X42: after ten minutes without blocks nothing closes or trades for 60 s, a deposit saves, and auctions follow", async (t) => {
  const world = leveraged();
  world.run([], 600_000);
  t.same([world.contract().status, world.contract(ETH).status], ["grace", "stale"]);
  const seconds = [world.second({ [BTC]: 9_050 })];
  const waiting = world.run([
    ["alice", order("sell", 100, 9_500)],
    ["bob", order("buy", 100, 9_500)],
    ["carol", order("buy", 100, 9_500)],
  ]);
  t.same(waiting.codes, ["ok", "ok", "marketClosed"]);
  world.must(["alice", op("deposit", { asset: USD, grains: 1_000 * DOLLAR })]);
  for (let second = 1; second < 60; second++) seconds.push(world.second());
  t.same(
    [[waiting, ...seconds].flatMap(fillsOf), seconds.flatMap(({ events }) => events.filter(({ market }) => market === BTC))],
    [[], []],
  );
  t.match(world.second().events, [{ name: "breakerTripped" }, { name: "statusChanged", status: "live", mark: 9_050 }]);
  t.equal(world.sizeOf("alice"), 10_000);
});

t.test("X92: a failure of X45 leaves one contract stale, and the other moves", async (t) => {
  const failing = () => {
    throw new Error("planted");
  };
  const world = leveraged({ state: planted({ context: (own) => ({ ...own, emitWords: { ...own.emitWords, positionClosed: failing } }) }) });
  world.second({ [BTC]: 9_100 });
  world.addTwin();
  world.second({ [BTC]: 8_900, [ETH]: 9_900 });
  t.match(
    [world.contract(), world.contract(ETH)],
    [
      { status: "stale", mark: 9_100, fund: { size: 0 } },
      { status: "live", mark: 9_900 },
    ],
  );
  t.same([world.sizeOf("alice"), violationsOf(world)], [10_000, []]);
  world.second({ [BTC]: 9_200 });
  t.match(world.contract(), { status: "live", mark: 9_200 });
});

t.test("X92, X47, MC5: a fill that takes equity below 0 halts its market, where X44 rests and X45 goes on", async (t) => {
  const lenient = (own) => ({ ...own, callbacks: { clearing: { ...own.callbacks.clearing, mayFill: ({ size }) => size } } });
  const world = leveraged({ state: planted({ handlers: lenient }) });
  world.second({ [BTC]: 9_100 });
  const block = world.must(["carol", order("buy", 5_000, 8_500, { mode: "postOnly" })], ["alice", order("sell", 5_000, 8_500)]);
  t.same([fillsOf(block), world.contract().isHalted, world.sizeOf("alice")], [[], true, 10_000]);
  t.equal(world.send("carol", takeOver(1_000_000)), "notOpenToTakeover");
  world.trade("carol", "bob", 100, { market: ETH });
  t.match(named(world.second({ [BTC]: 8_900 }), "positionClosed"), [{ why: "bankrupt" }, { why: "deleveraged" }]);
  t.same(violationsOf(world), []);
});
