/** Thieves that try to take more than the loss limit, and strangers that try to get a trader paused. */

import t from "tap";
import { BTC, DOLLAR, SPOT } from "../../margin/test/margin_fixture.ts";
import { OptionsFixture } from "../../options/test/options_fixture.ts";
import { state } from "../state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../wire/limits.ts";
import { about } from "./guards_fixture.ts";
import { filled, gone, makes, perps, spot, spots, takes } from "./traders.ts";

t.test("X130: a resting order at a premium ends at the limit, and neither it nor the next taker starts a pause", async (t) => {
  const fixture = perps();
  const hit = (size) =>
    [
      ["alice", makes("buy", size, 10_200)],
      ["bob", takes("sell", size, 10_200)],
    ].map((plan) => fixture.must(plan))[1];
  t.strictSame(gone(hit(110_000)), ["lossLimit", "unfilled"]);
  t.equal(filled(hit(100_000)), 100_000, "which loses all of the limit");
  const taking = fixture.must(["bob", makes("sell", 1_000, 10_200)], ["alice", takes("buy", 1_000, 10_200)]);
  t.strictSame([gone(taking), fixture.isPaused("alice")], [["lossLimit"], false]);
  for (let second = 0; second < 8; second++) fixture.second();
  t.equal(filled(fixture.must(["alice", takes("buy", 1_000, 10_200)])), 1_000, "the count has drained enough");
});

t.test("X130: who sets a spot reference gets a lone maker's orders refused, and never paused", async (t) => {
  const fixture = spots();
  const reasons = new Set();
  for (let round = 0; round < 6; round++) {
    const [making, taking, reference, price] = round % 2 ? ["sell", "buy", 10_900, 10_010] : ["buy", "sell", 9_100, 9_990];
    for (const at of [10_000, reference]) {
      fixture.must(["bob", makes("sell", 100, at, spot)], ["carol", takes("buy", 100, at, spot)]);
      fixture.run([], 60_000);
    }
    fixture.send("alice", makes(making, 9_000, price, spot));
    for (const why of gone(fixture.must(["bob", takes(taking, 9_000, price, spot)]))) reasons.add(why);
  }
  t.strictSame([reasons.has("lossLimit"), fixture.ask("overview", {}).paused], [true, 0]);
});

for (const role of ["taker", "maker"]) {
  t.test(`X127: a thief that hides in an honest spread takes a tenth from a ${role}`, async (t) => {
    const fixture = spots();
    fixture.must(["bob", makes("buy", 10_000, 10_000, spot)], ["alice", takes("sell", 10_000, 10_000, spot)]);
    fixture.must(["carol", makes("buy", 1e6, 9_950, spot), makes("sell", 1e6, 10_050, spot)]);
    const wipe = { type: "cancelAll", subaccount: 0, market: SPOT, sides: "both" };
    const [own, other] = role === "taker" ? [takes, makes] : [makes, takes];
    let lots = 0;
    for (let leg = 0; leg < 100; leg++) {
      const [side, against, price] = leg % 2 ? ["sell", "buy", 9_951] : ["buy", "sell", 10_049];
      // Bob's small order moves the best price of alice's side.
      fixture.must(["bob", wipe, makes(side, 20, price, spot)]);
      lots += filled(
        fixture.run([
          ["bob", wipe, other(against, 5_000, price, spot)],
          ["alice", wipe, own(side, 5_000, price, spot)],
        ]),
      );
    }
    const lost = (lots / 2) * 0.0098;
    t.ok(lost > 1_500 && lost <= 2_100, `it lost ${lost} of 20,000 dollars, and fees`);
    t.equal(fixture.isPaused("alice"), role === "taker");
  });
}

t.test("X127: a falling market pauses nobody, and one who has held through it sells all at once", async (t) => {
  const [holding, scalping] = [spots(), spots()];
  const trade = (fixture, name, side, size, price) => {
    const wipe = { type: "cancelAll", subaccount: 0, market: SPOT, sides: "both" };
    return filled(
      fixture.run([
        ["bob", wipe, makes(side === "buy" ? "sell" : "buy", size, price, spot)],
        [name, takes(side, size, price, spot)],
      ]),
    );
  };
  for (const fixture of [holding, scalping]) trade(fixture, "alice", "sell", 10_000, 10_000);
  t.equal(trade(holding, "alice", "buy", 19_000, 10_000), 19_000);
  let sold = 0;
  for (let price = 10_000; price > 7_600; price -= 400) {
    trade(holding, "carol", "sell", 100_000, price - 400);
    trade(scalping, "alice", "buy", 14_000, price);
    sold += trade(scalping, "alice", "sell", 14_000, price - 400);
    for (const fixture of [holding, scalping]) fixture.run([], 60_000);
  }
  t.equal(trade(holding, "alice", "sell", 19_000, 7_600), 19_000, "at a loss of almost a quarter in six minutes");
  t.ok(sold >= 42_000, `the other sold ${sold} lots, all at a loss`);
  t.notOk([holding, scalping].some((fixture) => fixture.isPaused("alice")));
});

t.test("X122: closing at m/2 stands beyond the limit, and a thief that only posts cannot do it again", async (t) => {
  for (const [own, other] of [
    [takes, makes],
    [makes, takes],
  ]) {
    const fixture = perps();
    fixture.trade("alice", "bob", 199_000);
    fixture.must(["bob", other("buy", 199_000, 9_750)], ["carol", own("sell", 199_000, 9_750)]);
    t.strictSame([fixture.health("alice").equity, fixture.isPaused("alice")], [15_025 * DOLLAR, own === takes]);
    t.equal(
      filled(
        fixture.run([
          ["bob", other("sell", 1_000, 10_000)],
          ["carol", own("buy", 1_000, 10_000)],
        ]),
      ),
      0,
    );
  }
});

t.test("X120: an auction takes no more than the limit, and a reduce-only order gets a tighter limit", async (t) => {
  const auction = (fixture, market, ...plans) => {
    fixture.must(["venue", { type: "marketSet", market, state: "open", batchMs: 1 }]);
    return fixture.must(...plans);
  };
  const closing = perps();
  closing.trade("alice", "bob", 199_000);
  const refused = auction(closing, BTC, ["bob", makes("buy", 199_000, 9_000)], ["carol", takes("sell", 199_000, 9_000)]);
  t.strictSame([filled(refused), gone(refused)], [0, ["lossLimit"]]);
  const stop = () => ["carol", takes("sell", 199_000, 9_000, { isReduceOnly: true })];
  t.equal(filled(closing.must(stop())), 0);
  t.equal(filled(closing.must(["bob", makes("buy", 199_000, 9_750)], stop())), 199_000);
  for (const [fixture, market] of [
    [perps(), BTC],
    [spots(), SPOT],
  ]) {
    fixture.must(["alice", about("setLimits", "alice", { lossUnits: 500 })]);
    auction(fixture, market, ["bob", makes("buy", 20, 10_900, { market })]);
    const bids = Array.from({ length: 4 }, () => makes("buy", 2_000, 10_900, { market }));
    const split = fixture.must(["alice", ...bids], ["bob", makes("sell", 8_020, 10_900, { market })]);
    t.strictSame([filled(split), gone(split), fixture.isPaused("alice")], [4_020, ["lossLimit", "lossLimit"], false]);
  }
});

t.test("X120: an order that an auction reaches only because margin has cancelled another one is checked too", async (t) => {
  const fixture = perps({ revision: 0, terms: { capUnits: 19_000 } })
    .open("dave", 1e7)
    .open("erin", 1e7);
  fixture.trade("alice", "bob", 19_000);
  fixture.must(["alice", about("setLimits", "alice", { lossUnits: 500 })]);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", auctionAtMs: fixture.timeMs + 100 }]);
  // The cap on open interest cancels the first bid and the first ask. The search for the price has ended at the second ask.
  const orders = [
    ["dave", "buy", 1_000],
    ["bob", "buy", 15_000],
    ["erin", "sell", 16_000],
    ["erin", "sell", 100],
    ["alice", "sell", 14_900],
  ];
  for (const [name, side, size] of orders) fixture.must([name, makes(side, size, 9_000)]);
  const outcome = fixture.run([], 100);
  t.strictSame([filled(outcome), gone(outcome)], [100, ["money", "money", "lossLimit"]]);
});

t.test("X120: a series that is listed with auctions takes no more than the limit", async (t) => {
  const fixture = new OptionsFixture({ later: [{ state, parameters: DEFAULT_GUARD_PARAMETERS }] }).open("alice", 20_000).open("bob", 1e7);
  const [market] = fixture.list({ batchMs: 1, hasFuture: false, kinds: "calls" });
  const price = fixture.series(market).mark + 900;
  const buy = (size) => fixture.must(["bob", makes("sell", size, price, { market })], ["alice", takes("buy", size, price, { market })]);
  t.strictSame(gone(buy(40_000)), ["lossLimit"]);
  t.equal(filled(buy(20_000)), 20_000);
  t.equal(fixture.health("alice").equity, 18_200 * DOLLAR);
});
