/** X150 to X155, X157: what two accounts of one person can do at revision 0, and no longer at revision 1. The initial rate is 10 %, the cap
 *  10,000,000 and the fund 200,000. A lot is a dollar. A twin that starts from a snapshot must reach the same roots. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { PARAMETERS, post, supply, withdraw } from "../../lending/sim/fixture.ts";
import { state as lending } from "../../lending/state/index.ts";
import { margin } from "../../margin/api.ts";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, ETH, idOf, op, order, START_MS } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { OptionsFixture } from "./options_fixture.ts";

const HOUR_MS = 3_600_000;
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const named = ({ events }, name) => events.filter((event) => event.name === name);
const atBoth = (run) => [0, 1].map(run);
const offer = (name, cap = 5_000_000) => [name, op("setBackstop", { grains: cap * DOLLAR })] as const;
const strikesOf = (count: number) => Array.from({ length: count }, (_, at) => 12_000 + 100 * at);

function venue(revision: number, given = {}): OptionsFixture {
  const fixture = new OptionsFixture({ revision, ...given });
  fixture.must(["venue", op("giveToFund", { market: BTC, grains: 200_000 * DOLLAR })]);
  return fixture;
}

/** Returns the lots that trade. */
function tryTrade(fixture, [buyer, seller], size, { market = BTC, price }): number {
  const sent = fixture.run([
    [seller, order("sell", size, price, { market, mode: "postOnly" })],
    [buyer, order("buy", size, price, { market, mode: "immediateOrCancel" })],
  ]);
  fixture.run([[seller, { type: "cancelAll", subaccount: 0, market, sides: "both" }]]);
  return sent.marketEvents.reduce((lots, event) => lots + (event.type === "fill" ? event.size : 0), 0);
}

function withdrawAll(fixture, name): void {
  fixture.must([name, op("withdraw", { grains: fixture.health(name).withdrawable })]);
}

/** Lowers BTC by 1 % of its first price in each second. */
function slide(fixture, to: number): void {
  while (fixture.prices[BTC] > to) fixture.second({ [BTC]: Math.max(to, fixture.prices[BTC] - 100) });
}

t.test("X150: a ratio spread that loses only between two scenarios needs margin for that", async (t) => {
  const results = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 1_000_000).open("bob", 2_000_000);
    const [low, high] = fixture.list({ expiryMs: START_MS + 4 * HOUR_MS, hasFuture: false, kinds: "puts", strikes: [9_600, 10_200] });
    fixture.tradeIn(low, ["alice", "bob"], 2_200_000);
    fixture.tradeIn(high, ["bob", "alice"], 1_000_000);
    withdrawAll(fixture, "alice");
    fixture.addTwin();
    return named(fixture.second({ [BTC]: 9_680 }), "positionClosed").length;
  });
  t.same(results, [2, 0], "positions that pass to the fund");
});

t.test("X151: closing the last option, dearly or at the mark, does not leave a perpetual below its initial margin", async (t) => {
  const dearly = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 60_000).open("bob", 2_000_000);
    const [market] = fixture.list({ expiryMs: START_MS + 24 * HOUR_MS, hasFuture: false, kinds: "calls", strikes: [12_000] });
    fixture.trade("alice", "bob", 100_000);
    fixture.tradeIn(market, ["bob", "alice"], 400_000);
    const priceLeaving = (left) => 1 + Math.floor((dollars(fixture.portfolio("alice").equity) - left) / 40);
    fixture.must(["alice", op("withdraw", { grains: 16_000 * DOLLAR })]);
    return [9_000, 10_100].map((left) => tryTrade(fixture, ["alice", "bob"], 400_000, { market, price: priceLeaving(left) }));
  });
  t.same(dearly, [
    [400_000, 0],
    [0, 400_000],
  ]);

  const atTheMark = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 8_000).open("bob", 2_000_000);
    const [market] = fixture.list({ expiryMs: START_MS + 24 * HOUR_MS, hasFuture: false, kinds: "puts", strikes: [9_700] });
    const price = fixture.series(market).mark;
    fixture.tradeIn(market, ["alice", "bob"], 100_000);
    for (let part = 0; part < 50; part++) fixture.trade("alice", "bob", 2_000);
    const first = tryTrade(fixture, ["bob", "alice"], 100_000, { market, price });
    fixture.trade("bob", "alice", 25_000);
    return [first, fixture.sizeOf("alice", market) === 0 ? 0 : tryTrade(fixture, ["bob", "alice"], 100_000, { market, price })];
  });
  t.same(
    atTheMark,
    [
      [100_000, 0],
      [0, 100_000],
    ],
    "from revision 1 on, after a quarter of the perpetual is sold",
  );
});

t.test("X37, X151: closing another contract at a bad price does not free a locked profit", async (t) => {
  const results = atBoth((revision) => {
    const fixture = venue(revision, { terms: { capUnits: 200_000 } })
      .open("alice", 15_000)
      .open("bob", 1_000_000);
    fixture.trade("alice", "bob", 90_000);
    fixture.trade("alice", "bob", 50_000, { market: ETH });
    while (fixture.prices[BTC] < 23_000) fixture.second({ [BTC]: fixture.prices[BTC] + 900 });
    return [9_100, 9_990].map((price) => tryTrade(fixture, ["bob", "alice"], 10_000, { market: ETH, price }));
  });
  t.same(results, [
    [10_000, 10_000],
    [0, 10_000],
  ]);
});

t.test("X109, X151: the margin of a debt does not stand in for a hedge that is sold", async (t) => {
  const results = atBoth((revision) => {
    const fixture = venue(revision, { later: [{ state: lending, parameters: PARAMETERS }] }).open("bob", 2_000_000);
    fixture.must(["carol", supply(1_000_000)], ["alice", { type: "subaccountOpen", subaccount: 0 }, post(100_000)]);
    const [market] = fixture.list({ expiryMs: START_MS + 24 * HOUR_MS, hasFuture: false, kinds: "puts", strikes: [9_700] });
    fixture.tradeIn(market, ["alice", "bob"], 100_000);
    fixture.trade("alice", "bob", 100_000);
    fixture.must(["alice", withdraw(62_000)]);
    fixture.second();
    const { initial, equity } = fixture.portfolio("alice");
    fixture.trade("alice", "bob", 1_000 * Math.floor(dollars(equity - initial) / 100), { market: ETH });
    return tryTrade(fixture, ["bob", "alice"], 100_000, { market, price: fixture.series(market).mark });
  });
  t.same(results, [100_000, 0]);
});

t.test("X103, X151: liquidation over the settlement window leaves more than the initial rate when a hedge expires", async (t) => {
  const fixture = venue(1, { isPlanned: true }).open("alice", 8_000).open("bob", 2_000_000).open("carol", 1_000_000);
  fixture.upgrade(plannedModuleOf(options, { windowSeconds: 60, restSeconds: 4 }));
  const expiryMs = START_MS + 70_000;
  const [market] = fixture.list({ expiryMs, hasFuture: false, kinds: "puts", strikes: [10_000] });
  fixture.tradeIn(market, ["alice", "bob"], 100_000, 10);
  for (let part = 0; part < 10; part++) fixture.trade("alice", "bob", 10_000);
  fixture.must(["carol", order("buy", 100_000, 9_990)]);
  fixture.until(expiryMs + 1_000);
  const { equity, initial, positions } = fixture.portfolio("alice");
  t.same([positions.map(({ kind }) => kind), equity >= initial, fixture.contract().fund.size], [["perpetual"], true, 0]);
});

t.test("X152: a worthless call does not close the underlying, and filling the cap with it ties up millions", async (t) => {
  for (const strike of [20_000, 100_000]) {
    const traded = atBoth((revision) => {
      const fixture = venue(revision).open("alice", 10_000).open("bob", 2_000_000).open("carol", 100_000).open("dave", 100_000);
      const [far] = fixture.list({ expiryMs: START_MS + 168 * HOUR_MS, hasFuture: false, kinds: "calls", strikes: [strike] });
      const [market] = fixture.list({ strikes: [] });
      fixture.tradeIn(far, ["alice", "bob"], 10 ** 11 / strike);
      return [tryTrade(fixture, ["carol", "dave"], 1_000, { market, price: 10_000 }), fixture.contract().currentInitialPpm];
    });
    t.same(
      traded,
      [
        [0, 100_000],
        [1_000, 100_000],
      ],
      `strike ${strike}`,
    );
  }

  // The cheapest way: many sellers, each of which needs margin only at the rate that its own sale brings about.
  const traders = Array.from({ length: 20 }, (_, at) => `seller ${at}`);
  const fixture = venue(1, { traders }).open("alice", 100_000).open("carol", 100_000).open("dave", 100_000);
  const [far] = fixture.list({ expiryMs: START_MS + 168 * HOUR_MS, hasFuture: false, kinds: "calls", strikes: [20_000] });
  let tied = 0;
  for (const name of traders) {
    fixture.open(name, 1_000_000).tradeIn(far, ["alice", name], 2_000_000);
    tied += dollars(fixture.portfolio(name).initial);
    if (name === "seller 12") fixture.addTwin();
  }
  t.same([tied, tryTrade(fixture, ["carol", "dave"], 1_000, { price: 10_000 })], [3_478_340, 0]);
  t.match(fixture.contract(), { currentInitialPpm: 1_000_000, openInterestMax: 0 });
});

t.test("X152: a pump locks its profit in, also in futures and calls", async (t) => {
  const freeAfterPump = (revision, listing) => {
    const fixture = venue(revision).open("alice", 1_500_000).open("bob", 30_000_000);
    for (let week = 1; week <= 8; week++) {
      const [market] = fixture.list({ expiryMs: START_MS + week * 168 * HOUR_MS, ...listing });
      fixture.tradeIn(market, ["alice", "bob"], 600_000);
    }
    while (fixture.prices[BTC] < 32_000) fixture.second({ [BTC]: Math.round(fixture.prices[BTC] * 1.09) });
    const { equity, initial } = fixture.portfolio("alice");
    return equity - initial > 1_000_000 * DOLLAR;
  };
  t.same(
    atBoth((revision) => freeAfterPump(revision, { strikes: [] })),
    [true, false],
  );
  t.same(
    atBoth((revision) => freeAfterPump(revision, { hasFuture: false, kinds: "calls" })),
    [true, false],
  );
});

t.test("X152: the perpetual's open interest limits the series, and a restored ledger counts the series again", async (t) => {
  const fixture = venue(1, { terms: { capUnits: 10_000 } })
    .open("alice", 100_000)
    .open("bob", 100_000);
  const [market] = fixture.list({ strikes: [] });
  fixture.trade("alice", "bob", 6_000);
  t.equal(tryTrade(fixture, ["alice", "bob"], 6_000, { market, price: 10_000 }), 4_000);
  fixture.trade("bob", "alice", 6_000);
  const twin = fixture.addTwin();
  t.same([fixture.contract().openInterestMax, fixture.query("contracts", {}, twin).contracts[0].openInterestMax], [6_000, 6_000]);
});

t.test("X153: a few lots of a series do not hide a perpetual from an offer without series", async (t) => {
  for (const listing of [{ strikes: [] }, { hasFuture: false, kinds: "calls" }]) {
    const sizes = atBoth((revision) => {
      const fixture = venue(revision)
        .open("alice", listing.kinds ? 222_000 : 101_000)
        .open("bob", 1_000_000)
        .open("carol", 1_000_000);
      const [market] = fixture.list(listing);
      fixture.must(offer("carol"));
      fixture.trade("alice", "bob", 1_000_000);
      fixture.tradeIn(market, ["alice", "bob"], 100);
      fixture.addTwin();
      for (const price of listing.kinds ? [9_200, 8_400] : [9_200]) fixture.second({ [BTC]: price });
      return [fixture.sizeOf("carol"), fixture.sizeOf("carol", market), violationsOf(fixture)];
    });
    t.same(sizes, [
      [0, 0, []],
      [1_000_000, 0, []],
    ]);
  }
});

t.test("X153: an offer without series leaves a perpetual that hedges, and takes another one", async (t) => {
  const fixture = venue(1).open("alice", 40_000).open("bob", 1_000_000).open("carol", 1_000_000);
  const [market] = fixture.list({ perpetual: ETH, hasFuture: false, kinds: "calls", strikes: [5_000] });
  fixture.must(offer("carol"));
  fixture.tradeIn(market, ["bob", "alice"], 100_000);
  fixture.trade("alice", "bob", 50_000, { market: ETH });
  fixture.trade("alice", "bob", 200_000);
  for (const price of [9_250, 8_500]) fixture.second({ [BTC]: price });
  t.same([fixture.sizeOf("carol"), fixture.sizeOf("carol", ETH), fixture.sizeOf("alice", ETH)], [200_000, 0, 50_000]);
});

t.test("X153: an account with 64 positions neither sends a backstop out of the line nor fills its room", async (t) => {
  const results = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 1_700).open("bob", 1_000_000).open("carol", 1_000_000).open("dave", 11_000);
    fixture.open("erin", 1_000_000);
    const [future, ...puts] = fixture.list({ kinds: "puts", strikes: strikesOf(64) });
    fixture.tradeIn(future, ["carol", "erin"], 1_000);
    for (const market of puts) fixture.tradeIn(market, ["bob", "alice"], 100);
    fixture.trade("dave", "erin", 100_000, { market: ETH });
    slide(fixture, 8_000);
    const taken = named(fixture.second({ [ETH]: 9_200 }, [offer("carol")]), "takenOver").map(({ owner }) => owner);
    return [taken, fixture.portfolio("carol").positions.length];
  });
  t.same(results, [
    [[], 1],
    [[idOf("alice"), idOf("dave")], 33],
  ]);
});

t.test("X154: a fund's discount grows over five seconds, and starts again with a new position", async (t) => {
  const prices = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 10_000).open("bob", 1_000_000).open("carol", 200_000);
    fixture.trade("alice", "bob", 100_000);
    fixture.trade("carol", "bob", 1_000_000);
    fixture.second({ [BTC]: 9_600 });
    const buy = [["bob", op("takeFromFund", { market: BTC, size: 1 })]] as const;
    const discountAt = (mark) => mark - named(fixture.second({ [BTC]: mark }, buy), "positionTaken")[0].price;
    const first = [discountAt(8_800), discountAt(8_800)];
    fixture.addTwin();
    const fund = { owner: moduleAccountOf(margin.id), subaccount: fixture.contract().fund.subaccount };
    t.match(fixture.query("health", fund), { mode: "fund", topUpLimit: 0 }, "the field of the discount is not shown as a top-up");
    return [...first, ...[8_800, 8_800, 8_800, 8_800, 8_800, 7_960].map(discountAt)];
  });
  t.same(prices, [
    [220, 220, 220, 220, 220, 220, 220, 199],
    [0, 44, 88, 132, 176, 220, 220, 19],
  ]);
});

t.test("X155: portfolios that use up the work of every block neither delay other accounts nor keep each other waiting", async (t) => {
  const count = 110;
  const traders = Array.from({ length: count }, (_, at) => [`seller ${at}`, `buyer ${at}`]);
  const fixture = venue(1, { traders: traders.flat(), isAudited: false }).open("alice", 10_000).open("bob", 1_000_000);
  const puts = fixture.list({ hasFuture: false, kinds: "puts", strikes: strikesOf(64) });
  const { series } = fixture.ask("chain", { perpetual: BTC, expiryMs: 0 });
  for (const [seller, buyer] of traders) {
    fixture.open(seller, 1_700).open(buyer, 10_000);
    for (const part of [0, 1, 2, 3]) {
      const orders = (side, mode) =>
        series.slice(16 * part, 16 * part + 16).map(({ market, mark }) => order(side, 100, mark, { market, mode }));
      fixture.must([seller, ...orders("sell", "postOnly")], [buyer, ...orders("buy", "limit")]);
    }
  }
  t.equal(fixture.sizeOf("seller 0", puts[63]), -100);
  fixture.trade("alice", "bob", 100_000, { market: ETH });
  fixture.second({ [BTC]: 9_200 });
  fixture.second({ [BTC]: 8_500 });
  fixture.report({ [ETH]: 9_400 });
  // One block in each second.
  const sent = [1, 2, 3].map(() => named(fixture.run([], 1_000), "liquidating").map(({ owner }) => owner));
  const { equity, maintenance } = fixture.portfolio("seller 0");
  t.ok(equity / maintenance < fixture.health("alice").equity / fixture.health("alice").maintenance, "the portfolios have the lowest h");
  t.same(sent, [[idOf("alice")], [idOf("alice")], [idOf("alice")]]);
  const turns = traders.map(([seller]) => fixture.tables.accounts.get({ owner: idOf(seller), subaccount: 0 }).forcedSecond);
  const now = Math.floor(fixture.timeMs / 1_000);
  t.same([Math.min(...turns), Math.max(...turns)], [now - 1, now], "one block is not enough for all, and none waits longer than a second");
});

t.test("X157: backstops bring a future without a book back above its margin, so the next move costs the fund nothing", async (t) => {
  const results = atBoth((revision) => {
    const fixture = venue(revision).open("alice", 100_000).open("bob", 1_000_000).open("carol", 1_000_000);
    const [future] = fixture.list({ hasFuture: true, strikes: [] });
    fixture.tradeIn(future, ["bob", "alice"], 1_000_000);
    fixture.must(["carol", order("buy", 1_000, 9_000, { market: future, mode: "postOnly" }), offer("carol")[1]]);
    const first = named(fixture.second({ [BTC]: 10_500 }), "takenOver");
    const byHand = fixture.send("bob", op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 }));
    t.same([first, byHand], [[], "notOpenToTakeover"], "the book and the owner have a second");
    fixture.addTwin();
    const paid = named(fixture.second(), "takenOver").map(({ equity }) => dollars(equity));
    const size = fixture.sizeOf("alice", future);
    const closed = named(fixture.second({ [BTC]: 11_025 }), "positionClosed");
    return [paid, size, closed.some(({ why }) => why === "bankrupt")];
  });
  // Alice has 50,000 of the 52,500 that she needs. The share is 3 · 2,500 / 52,500 + 2 %, and brings two thirds of its margin.
  t.same(results, [
    [[], -1_000_000, true],
    [[5_700], -837_143, false],
  ]);
});

t.test("X155, X240: in version 1 of margin, a portfolio with waiting profit has its turn like any other", async (t) => {
  const fixture = venue(1, { limits: { forcedMax: 1 }, version: 1 })
    .open("alice", 2_000)
    .open("bob", 1_000_000)
    .open("carol", 4_000);
  fixture.trade("carol", "bob", 40_000, { price: 9_500 });
  fixture.trade("bob", "carol", 40_000);
  withdrawAll(fixture, "carol");
  fixture.run([], 4 * HOUR_MS);
  fixture.second();
  const [put] = fixture.list({ hasFuture: false, kinds: "puts", strikes: [12_000] });
  for (const seller of ["alice", "carol"]) fixture.tradeIn(put, ["bob", seller], 6_000);
  const fieldOf = (name) => fixture.tables.accounts.get({ owner: idOf(name), subaccount: 0 }).forcedSecond;
  for (const price of [9_200, 8_500, 8_000]) fixture.second({ [BTC]: price });
  t.ok(fieldOf("carol") > 2 ** 52, "its profit is noted");
  fixture.second({ [BTC]: 7_300 });
  fixture.run([], 1_000);
  const now = Math.floor(fixture.timeMs / 1_000);
  t.same([fieldOf("alice"), fieldOf("carol")].sort(), [now - 1, now]);
});
