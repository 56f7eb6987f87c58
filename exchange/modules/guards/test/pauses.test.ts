/** Pauses on a real ledger. */

import t from "tap";
import { BTC, DOLLAR, ETH, idOf, op, order, USD } from "../../margin/test/margin_fixture.ts";
import { about, eventsOf, GuardsFixture } from "./guards_fixture.ts";
import { filled, gone, makes, perps, spot, spots, takes } from "./traders.ts";

/** Alice's agent buys 10,000 lots 5% above the mark, and so loses 500 dollars. */
const overpay = (fixture, size = 10_000) => fixture.must(["bob", makes("sell", size, 10_500)], ["carol", takes("buy", size, 10_500)]);

t.test("X68: a bot loses a tenth of its worth, the next fill does not happen, and only the owner resumes", async (t) => {
  const fixture = perps();
  fixture.must(["carol", makes("buy", 100, 9_900, { market: ETH })]);
  for (let round = 0; round < 4; round++) t.equal(filled(overpay(fixture)), 10_000);
  fixture.must(["carol", makes("sell", 100, 10_900, { isReduceOnly: true })]);
  fixture.addTwin();
  const refused = overpay(fixture);
  t.strictSame([filled(refused), gone(refused)], [0, ["paused"]]);
  t.match(eventsOf(refused), [{ name: "paused", owner: idOf("alice"), why: "loss", tillMs: fixture.timeMs + 900_000 }]);
  t.equal(fixture.health("alice").equity, 18_000 * DOLLAR);
  fixture.addTwin();
  t.strictSame(gone(fixture.run()), ["paused"], "the reduce-only order stays");
  const quote = { type: "quote", subaccount: 0, market: BTC, layer: 0, bid: 9_000, bidSize: 100, ask: 0, askSize: 0, tillMs: 0, number: 0 };
  const tried = [
    ["carol", takes("buy", 100, 10_000)],
    ["alice", quote],
    ["carol", about("resume", "alice")],
    ["venue", about("resume", "alice")],
    ["carol", about("setLimits", "alice", { lossUnits: 1e9 })],
  ];
  t.strictSame(fixture.run(tried).codes, ["subaccountPaused", "subaccountPaused", "notOwner", "notOwner", "notOwner"]);
  const resumed = fixture.must(["alice", about("resume", "alice")], ["carol", takes("buy", 10_000, 10_500)]);
  t.equal(filled(resumed), 10_000, "at once, and with a new count");
  t.equal(fixture.send("alice", about("resume", "alice")), "notPaused");
  t.match(fixture.ask("overview", {}), { paused: 1, resumed: 1, pausedNow: 0 });
});

t.test("X57, X122: a paused subaccount cancels, deposits and reduces within m/2, and the pause ends by itself", async (t) => {
  const fixture = perps({ parameters: { pauseSeconds: 3 } });
  fixture.trade("alice", "bob", 1_000);
  fixture.must(["alice", about("pause", "alice")]);
  fixture.must(
    ["carol", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }],
    ["alice", op("deposit", { asset: USD, grains: 1 })],
  );
  const closeAt = (price) => fixture.must(["bob", makes("buy", 100, price)], ["carol", takes("sell", 100, price, { isReduceOnly: true })]);
  t.strictSame([filled(closeAt(9_749)), filled(closeAt(9_750))], [0, 100]);
  for (let second = 0; second < 4; second++) fixture.second();
  t.equal(fixture.send("carol", makes("buy", 100, 9_000)), "ok");
  t.match(fixture.ask("overview", {}), { pausedNow: 0 });
});

t.test("X121: fees count, the count drains in ten minutes, and an owner's limit replaces the default", async (t) => {
  const fixture = perps({ fees: { takerPpm: 1_000 } });
  fixture.must(["alice", about("setLimits", "alice", { lossUnits: 600 })]);
  overpay(fixture);
  t.match(fixture.status("alice").counts, [{ loss: 510.5 * DOLLAR, limit: 600 * DOLLAR }]);
  fixture.run([], 300_000);
  t.equal(fixture.status("alice").counts[0].loss, 255.25 * DOLLAR);
  fixture.run([], 300_000);
  t.equal(fixture.status("alice").counts[0].loss, 0);
  const other = perps();
  other.must(["alice", about("setLimits", "alice", { lossUnits: 499 })]);
  t.equal(filled(overpay(other)), 0);
});

t.test("X68: a thief gains nothing by quotes, triggers, many fills in a block, or another market", async (t) => {
  const quoting = perps();
  t.equal(filled(quoting.must(["carol", makes("buy", 50_000, 10_500)], ["bob", takes("sell", 50_000, 10_500)])), 0);
  // From revision 5 on, a trigger does not trade so far from the mark at all.
  const triggering = perps({ revision: 4 });
  const stop = { id: 1, market: BTC, side: "buy", kind: "stop", isReduceOnly: false, triggerPrice: 10_001, limit: 10_500, size: 50_000 };
  triggering.must(["carol", op("placeTrigger", stop)], ["bob", makes("sell", 50_000, 10_500)]);
  t.strictSame(gone(triggering.second({ [BTC]: 10_001 })), ["lossLimit"]);
  const splitting = perps();
  const both = (make) => [BTC, ETH].flatMap((market) => Array.from({ length: 30 }, () => make({ market })));
  const outcome = splitting.must(
    ["bob", ...both((at) => makes("sell", 1_000, 10_500, at))],
    ["carol", ...both((at) => takes("buy", 1_000, 10_500, at))],
  );
  t.equal(filled(outcome), 40_000);
  t.strictSame(
    [quoting, triggering, splitting].map((fixture) => fixture.isPaused("alice")),
    [false, false, true],
  );
});

t.test("X68: a thief that first makes the subaccount gain does not raise its limit", async (t) => {
  const fixture = perps();
  const trade = (side, size, price) =>
    filled(fixture.must(["bob", makes(side === "buy" ? "sell" : "buy", size, price)], ["carol", takes(side, size, price)]));
  t.strictSame([trade("buy", 100_000, 9_100), trade("sell", 100_000, 10_900)], [100_000, 100_000]);
  t.equal(fixture.health("alice").equity, 38_000 * DOLLAR);
  t.equal(trade("buy", 210_000, 10_000), 210_000);
  t.equal(trade("sell", 210_000, 9_000), 0, "it would leave 17,000 of the 20,000 dollars");
});

t.test("X123: those who pause their own subaccounts in every block keep nobody from resuming", async (t) => {
  const fixture = new GuardsFixture();
  const each = (make) => Array.from({ length: 1_000 }, (_, subaccount) => ["bob", make(subaccount)]);
  fixture.must(...each((subaccount) => ({ type: "subaccountOpen", subaccount })));
  fixture.open("alice", 20_000);
  const flood = each((subaccount) => about("pause", "bob", { subaccount }));
  fixture.must(...flood, ["alice", makes("buy", 100, 9_900), about("pause", "alice")]);
  const resuming = ["alice", about("resume", "alice")];
  const cancelling = ["alice", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }];
  t.strictSame(fixture.run([resuming, cancelling, resuming]).codes, ["stillEnding", "ok", "ok"]);
});

t.test("X120: a fillOrKill order is refused whole, for either side", async (t) => {
  const asks = () => Array.from({ length: 3 }, () => makes("sell", 10_000, 10_900, spot));
  const fixture = spots(100_000);
  fixture.must(["alice", about("setLimits", "alice", { lossUnits: 2_000 })], ["bob", ...asks()]);
  const killed = fixture.must(["alice", order("buy", 30_000, 10_900, { ...spot, mode: "fillOrKill" })]);
  t.strictSame([filled(killed), gone(killed), fixture.isPaused("alice")], [0, ["lossLimit"], false]);
  t.equal(filled(fixture.must(["alice", order("buy", 20_000, 10_900, { ...spot, mode: "fillOrKill" })])), 20_000);
  const making = spots(100_000);
  const bids = Array.from({ length: 3 }, () => makes("buy", 10_000, 10_900, spot));
  making.must(["alice", about("setLimits", "alice", { lossUnits: 2_000 }), ...bids]);
  const unfilled = making.must(["bob", order("sell", 30_000, 10_900, { ...spot, mode: "fillOrKill" })]);
  t.strictSame([filled(unfilled), gone(unfilled), making.isPaused("alice")], [0, ["unfilled"], false]);
});

t.test("X68: in a spot market the limit is a tenth of the money, and a lagging reference hides no loss", async (t) => {
  const fixture = spots(10_000);
  const quotes = () => ["bob", makes("buy", 5_000, 10_400, spot), makes("sell", 5_000, 10_800, spot)];
  fixture.run([], 60_000);
  fixture.must(["bob", makes("sell", 100, 10_000, spot)], ["carol", takes("buy", 100, 10_000, spot)]);
  let rounds = 0;
  for (; !fixture.isPaused("alice") && rounds < 30; rounds++) {
    fixture.must(quotes());
    fixture.run([["alice", takes("buy", 5_000, 10_800, spot), takes("sell", 5_000, 10_400, spot)]]);
  }
  t.ok(rounds >= 5 && rounds <= 6, `each round loses 200 dollars and fees; it took ${rounds}`);
});

t.test("X121: nobody gets a maker paused by a moving mark, by round trips at a premium, or by a liquidation", async (t) => {
  const fixture = perps();
  fixture.must(["alice", about("setLimits", "alice", { lossUnits: 100 }), makes("buy", 50_000, 10_001)]);
  fixture.second({ [BTC]: 9_300 });
  t.strictSame(gone(fixture.must(["bob", takes("sell", 50_000, 9_300)])), ["lossLimit", "unfilled"], "the stale bid would lose 3,505");
  const premium = perps();
  for (let round = 0; round < 20; round++) {
    premium.must(["alice", makes("buy", 50_000, 10_200), makes("sell", 50_000, 10_201)]);
    t.equal(filled(premium.must(["bob", takes("sell", 50_000, 10_200), takes("buy", 50_000, 10_201)])), 100_000);
  }
  const falling = perps();
  falling.must(["alice", about("setLimits", "alice", { lossUnits: 1 })]);
  falling.trade("alice", "bob", 190_000);
  falling.must(["bob", makes("buy", 190_000, 9_250)]);
  t.ok(filled(falling.second({ [BTC]: 9_350 })) > 0);
  t.match(falling.status("alice").counts, [{ loss: 0 }], "a liquidation does not count");
  t.notOk([fixture, premium, falling].some((each) => each.isPaused("alice")));
});

t.test("X121: nobody gets a spot maker paused by setting the reference and emptying the book", async (t) => {
  const fixture = new GuardsFixture().openSpot("alice", 10_000).openSpot("bob", 10_000_000).openSpot("carol", 10_000_000);
  fixture.must(["bob", makes("sell", 5_000_000, 9_200, spot)], ["carol", takes("buy", 5_000_000, 9_200, spot)]);
  let lots = 0;
  for (let round = 0; round < 20; round++) {
    fixture.must(["alice", makes("buy", 9_000, 9_990, spot), makes("sell", 9_000, 10_010, spot)]);
    lots += filled(fixture.must(["bob", takes("sell", 9_000, 9_990, spot)], ["carol", takes("buy", 9_000, 10_010, spot)]));
  }
  t.strictSame([lots, fixture.isPaused("alice")], [360_000, false]);
  const joining = spots(100_000);
  joining.must(["alice", about("setLimits", "alice", { lossUnits: 10 })], ["carol", makes("buy", 100, 10_800, spot)]);
  joining.must(["alice", makes("buy", 50_000, 10_800, spot)]);
  t.equal(filled(joining.must(["bob", takes("sell", 50_100, 10_800, spot)])), 50_100, "joining the best bid loses nothing");
});

t.test("X123: a pause and its appeal end all triggers but reduce-only ones", async (t) => {
  const fixture = perps();
  fixture.trade("alice", "bob", 1_000);
  const stop = (id, isReduceOnly) =>
    op("placeTrigger", { id, market: BTC, side: "sell", kind: "stop", isReduceOnly, triggerPrice: 9_000, limit: 8_000, size: 1_000 });
  const ended = ({ events }) => events.flatMap(({ name, id }) => (name === "triggerEnded" ? [id] : []));
  fixture.must(["carol", stop(1, true), stop(2, false)], ["alice", about("pause", "alice")]);
  fixture.addTwin();
  t.strictSame(ended(fixture.must(["carol", stop(3, false)])), [2]);
  t.strictSame(ended(fixture.must(["alice", about("resume", "alice")])), [3]);
});

t.test("X123: only the owner and its monitor pause, and the next subaccount in a slot inherits nothing", async (t) => {
  const fixture = perps();
  const pausing = (name) => fixture.send(name, about("pause", "alice", { reason: "odd sizes" }));
  t.strictSame(["bob", "carol", "venue", "guardian", "dave"].map(pausing), Array(5).fill("mayNotPause"));
  fixture.must(["alice", about("setLimits", "alice", { monitor: idOf("dave") }), makes("buy", 100, 10_000)]);
  t.strictSame(fixture.ask("monitored", { monitor: idOf("dave"), from: 0 }).subaccounts, [{ owner: idOf("alice"), subaccount: 0 }]);
  const outcome = fixture.run([
    ["dave", about("pause", "alice", { reason: "odd sizes" })],
    ["alice", about("resume", "alice")],
    ["dave", about("resume", "alice")],
    ["bob", takes("sell", 100, 10_000)],
  ]);
  t.strictSame([outcome.codes, filled(outcome)], [["ok", "stillEnding", "notOwner", "ok"], 0]);
  t.match(fixture.status("alice").pause, [{ why: "monitor", reason: "odd sizes" }]);
  fixture.must(["alice", about("setLimits", "alice")]);
  t.equal(pausing("dave"), "mayNotPause");
  const opening = { type: "subaccountOpen", subaccount: 0 };
  fixture.must(["erin", opening, about("setLimits", "erin", { lossUnits: 1, monitor: idOf("erin") }), about("pause", "erin")]);
  fixture.must(["erin", { type: "subaccountClose", subaccount: 0 }]);
  fixture.must(["dave", opening]);
  t.match(fixture.status("dave"), { lossUnits: 0, pause: { length: 0 } });
  t.equal(fixture.send("erin", about("pause", "dave")), "mayNotPause");
});
