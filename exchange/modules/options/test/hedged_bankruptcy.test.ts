/** Who pays when a hedged account goes bankrupt while the funds are empty. Alice and Bob are one trader, and Carol is a stranger. A lot of
 *  the underlying is a dollar. The lists show two revisions. */

import t from "tap";
import { BTC, DOLLAR, ETH } from "../../margin/sim/fixture.ts";
import { violationsOf } from "../../margin/test/conservation.ts";
import { OptionsFixture } from "./options_fixture.ts";

const DEPOSIT = 500_000;
const gainOf = (fixture, name) => Math.round(fixture.portfolio(name).equity / DOLLAR) - DEPOSIT;
const venue = (revision, dollars) => new OptionsFixture({ revision }).open("alice", dollars).open("bob", DEPOSIT).open("carol", DEPOSIT);

/** Runs until the jump is confirmed. */
function jump(fixture, prices) {
  for (let second = 0; second < 400 && fixture.contract().mark !== prices[BTC]; second++) fixture.second(prices);
}

t.test("X99: a deleveraged trader loses only the deficit, and the other side of the hedge bears its own loss", async (t) => {
  const gains = [1, 2].map((revision) => {
    const fixture = venue(revision, 21_000);
    const [future] = fixture.list({ strikes: [] });
    fixture.trade("alice", "carol", 160_000);
    fixture.tradeIn(future, ["bob", "alice"], 50_000);
    fixture.addTwin();
    jump(fixture, { [BTC]: 8_000 });
    return [gainOf(fixture, "bob"), gainOf(fixture, "carol")];
  });
  // The move owes Carol 32,000, and Alice lacks 1,000.
  t.same(gains, [
    [0, 21_000],
    [-10_000, 31_000],
  ]);
});

t.test("X45, X99: a hedge on one underlying takes no equity from the fund of another", async (t) => {
  const gains = [1, 2].map((revision) => {
    const fixture = venue(revision, 30_000);
    const [future] = fixture.list({ strikes: [] });
    fixture.trade("alice", "bob", 70_000);
    fixture.tradeIn(future, ["bob", "alice"], 70_000);
    fixture.trade("alice", "carol", 155_000, { market: ETH });
    jump(fixture, { [BTC]: 8_000, [ETH]: 8_000 });
    return gainOf(fixture, "carol");
  });
  t.same(gains, [20_667, 30_000]);
});

t.test("X400, X401: a gain on another underlying keeps a share of every leg, and the winner misses only the deficit", async (t) => {
  const outcomes = [2, 3].map((revision) => {
    const fixture = venue(revision, 22_490);
    const [future] = fixture.list({ strikes: [] });
    fixture.trade("alice", "carol", 160_000);
    fixture.tradeIn(future, ["bob", "alice"], 50_000);
    fixture.trade("bob", "alice", 11_000, { market: ETH });
    fixture.addTwin();
    jump(fixture, { [BTC]: 7_800, [ETH]: 8_900 });
    const kept = [BTC, future, ETH].map((market) => Math.round(fixture.sizeOf("alice", market) / 100) * 100);
    return [gainOf(fixture, "carol"), ...kept, violationsOf(fixture)];
  });
  // The move owes Carol 35,200. Alice loses 24,200 on BTC and gains 1,210 on ETH, so she lacks 500, and a twentieth of BTC stays.
  t.same(outcomes, [
    [33_490, 0, 0, 0, []],
    [34_700, 8_000, -2_500, -11_000, []],
  ]);
});

t.test("X46, X99: a fund that keeps hedged options at its floor delays no mark, and spares no loser", async (t) => {
  const fixture = venue(2, 22_000);
  fixture.trade("alice", "carol", 90_000);
  const [, call, put] = fixture.list();
  fixture.tradeIn(call, ["bob", "alice"], 30_000);
  fixture.tradeIn(put, ["alice", "bob"], 10_000);
  fixture.addTwin();
  for (const price of [9_200, 8_500, 7_800, 7_200, 6_600]) jump(fixture, { [BTC]: price });
  t.same([fixture.portfolio("alice").equity, fixture.sizeOf("bob", call), fixture.sizeOf("bob", put)], [0, 30_000, -10_000]);
  for (const price of [6_500, 6_501, 6_300, 6_300, 6_700, 7_000, 6_800]) {
    fixture.second({ [BTC]: price });
    const { mark, fund } = fixture.contract();
    t.same([mark, fund.equity >= 0, violationsOf(fixture)], [price, true, []]);
  }
});
