/** What options that cost next to nothing can do to others. Alice, Bob and Dave are one trader, Carol is a backstop, and the fund has
 *  200,000 dollars. A lot of the underlying is a dollar. The lists show revisions 1 and 2. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { BTC, DOLLAR, ETH, op, order, START_MS } from "../../margin/sim/fixture.ts";
import { options } from "../api.ts";
import { OptionsFixture } from "./options_fixture.ts";

const WORTHLESS = { expiryMs: START_MS + 86_400_000, hasFuture: false, kinds: "calls", strikes: [20_000] } as const;
const dollars = (grains: number) => Math.round(grains / DOLLAR);
const fundGainOf = (fixture) => dollars(fixture.contract().fund.equity) - 200_000;

function venue(revision, { windowSeconds = 6, portfoliosMax = 100 } = {}) {
  const fixture = new OptionsFixture({ revision, isPlanned: true, optionsLimits: { portfoliosMax } });
  fixture.upgrade(plannedModuleOf(options, { windowSeconds, restSeconds: 4 }));
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 200_000 * DOLLAR })]);
  return fixture.open("bob", 3_000_000).open("carol", 3_000_000);
}

function offer(fixture, future) {
  fixture.tradeIn(future, ["carol", "bob"], 100);
  fixture.must(["carol", op("setBackstop", { grains: 2_000_000 * DOLLAR })]);
}

t.test("X153: worthless calls do not use up a backstop's offer, so a slow fall costs the fund nothing", async (t) => {
  const gains = [1, 2].map((revision) => {
    const fixture = venue(revision).open("alice", 100_000).open("dave", 1_200);
    const [future] = fixture.list({ strikes: [] });
    const [call] = fixture.list(WORTHLESS);
    offer(fixture, future);
    fixture.tradeIn(future, ["alice", "bob"], 1_000_000);
    fixture.tradeIn(call, ["dave", "bob"], 1_500_000);
    fixture.trade("dave", "bob", 10_000, { market: ETH });
    fixture.addTwin();
    fixture.second({ [ETH]: 9_200 });
    for (let price = 9_900; price >= 8_900; price -= 100) fixture.second({ [BTC]: price });
    fixture.until(fixture.timeMs + 5_000);
    fixture.send("bob", op("takeFromFund", { market: future, size: 1_000_000 }));
    return fundGainOf(fixture);
  });
  t.same(gains, [-32_200, 0]);
});

t.test("X154: worthless calls in a fund do not prepare its discount for a large position", async (t) => {
  const discounts = [1, 2].map((revision) => {
    const fixture = venue(revision).open("alice", 10_000).open("dave", 1_200);
    const [call] = fixture.list(WORTHLESS);
    fixture.trade("alice", "bob", 100_000);
    fixture.tradeIn(call, ["dave", "bob"], 1_500_000);
    fixture.trade("dave", "bob", 10_000, { market: ETH });
    for (const price of [9_200, 8_500]) fixture.second({ [ETH]: price, [BTC]: 9_600 });
    fixture.until(fixture.timeMs + 5_000);
    const { events } = fixture.second({ [BTC]: 8_800 }, [["bob", op("takeFromFund", { market: BTC, size: 100_000 })]]);
    return 8_800 - Number(events.find(({ name }) => name === "positionTaken").price);
  });
  t.same(discounts, [213, 3]);
});

t.test("X102: a displaced account cannot sell the fund a minimum tick, or the time value of the window", async (t) => {
  for (const strike of [11_000, 10_000]) {
    const gains = [1, 2].map((revision) => {
      const fixture = venue(revision, { windowSeconds: 20, portfoliosMax: 3 }).open("alice", 1_000);
      const expiryMs = START_MS + 23_000;
      fixture.surface = { basis: 0, volatilities: fixture.surface.volatilities.map(() => 1_300_000) };
      const [market] = fixture.list({ ...WORTHLESS, expiryMs, strikes: [strike] });
      const { mark } = fixture.series(market);
      fixture.tradeIn(market, ["alice", "bob"], Math.floor(3_000_000 / mark), 3 * mark);
      fixture.must(["carol", order("sell", 10_000, 100, { market })]);
      fixture.until(expiryMs + 1_000);
      return fundGainOf(fixture);
    });
    t.same(gains, [strike === 11_000 ? -300 : -225, 0]);
  }
});

t.test("X103: margin rises before the last option expires, so a hedged account does not lose everything at once", async (t) => {
  const outcomes = [1, 2].map((revision) => {
    const fixture = venue(revision, { windowSeconds: 20 }).open("alice", 50_000);
    const expiryMs = START_MS + 25_000;
    const [future] = fixture.list({ strikes: [] });
    const [call] = fixture.list({ ...WORTHLESS, expiryMs });
    offer(fixture, future);
    fixture.tradeIn(call, ["alice", "bob"], 100_000);
    fixture.trade("alice", "bob", 100_000);
    fixture.tradeIn(future, ["bob", "alice"], 100_000);
    // This loss leaves 6,600, which is still above initial margin.
    fixture.tradeIn(call, ["alice", "bob"], 500_000, 869);
    fixture.addTwin();
    const events = fixture.until(expiryMs - 1_000).flatMap((outcome) => outcome.events);
    fixture.until(expiryMs + 2_000);
    return [events.some(({ name }) => /call/i.test(name)), dollars(fixture.portfolio("alice").equity)];
  });
  t.same(outcomes, [
    [false, 0],
    [true, 2_505],
  ]);
});
