/** Alice and Bob are one trader with opposite positions, so what they gain together comes from others. Carol is a backstop, and the fund
 *  has 100,000 dollars. The lists show revisions 1 and 2. */

import t from "tap";
import { BTC, DOLLAR, op, order } from "../../margin/sim/fixture.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { OptionsFixture } from "./options_fixture.ts";

const surfaceOf = (percent, basis = 0) => ({ basis, volatilities: SURFACE_POINTS.map(() => 10_000 * percent) });

function opened(revision, firstSurface = surfaceOf(60)) {
  const fixture = new OptionsFixture({ revision }).open("alice", 20_000).open("bob", 500_000).open("carol", 500_000);
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 100_000 * DOLLAR })]);
  fixture.surface = firstSurface;
  const [future, , put] = fixture.list();
  fixture.addTwin();
  /** Reports a surface for so many seconds, and returns the expiry's status. */
  function report(surface, seconds = 1) {
    fixture.surface = surface;
    for (let second = 0; second < seconds; second++) fixture.second();
    return fixture.ask("expiries", {}).expiries[0].status;
  }
  function tryTrade(market, [buyer, seller], size) {
    const { mark } = fixture.series(market);
    fixture.run([
      [seller, order("sell", size, mark, { market, mode: "postOnly" })],
      [buyer, order("buy", size, mark, { market })],
    ]);
  }
  const gain = () => Math.round((fixture.health("alice").equity + fixture.health("bob").equity) / DOLLAR) - 520_000;
  return { fixture, future, put, report, tryTrade, gain };
}

t.test("X94: a pair that opens in one second of a wrong volatility gains nothing", async (t) => {
  const gains = [1, 2].map((revision) => {
    const { put, report, tryTrade, gain } = opened(revision);
    report(surfaceOf(600));
    tryTrade(put, ["alice", "bob"], 80_000);
    report(surfaceOf(60));
    return gain();
  });
  t.same(gains, [25_000, 0]);
});

t.test("X94: one second of a wrong volatility bankrupts no seller", async (t) => {
  const outcomes = [1, 2].map((revision) => {
    const { fixture, put, report, gain } = opened(revision);
    fixture.tradeIn(put, ["bob", "alice"], 100_000);
    return [report(surfaceOf(600)), report(surfaceOf(60)), fixture.sizeOf("alice", put), gain()];
  });
  t.same(outcomes, [
    ["live", "live", 0, 25_000],
    ["stale", "live", -100_000, 0],
  ]);
});

t.test("X94: a volatility that lasts is reached, and one far from all strikes stops no trading", async (t) => {
  const { fixture, put, report } = opened(2);
  const after = (surface, seconds) => `${report(surface, seconds)} ${fixture.series(put).volatilityPpm}`;
  const lower = surfaceOf(55);
  t.same([after(lower, 9), after(lower, 1), after(lower, 11)], ["stale 577500", "live 575000", "live 550000"]);
  t.equal(after({ ...lower, volatilities: lower.volatilities.with(0, 3_000_000) }, 1), "live 550000");
});

t.test("X94: a pair cannot open at a wrong first forward", async (t) => {
  const gains = [1, 2].map((revision) => {
    const { future, report, tryTrade, gain } = opened(revision, surfaceOf(60, 2_500));
    tryTrade(future, ["alice", "bob"], 160_000);
    return [report(surfaceOf(60), 3), gain()];
  });
  t.same(gains, [
    ["live", 20_000],
    ["live", 0],
  ]);
});

t.test("X158: a backstop takes sold puts in a crash whose surface is late or missing", async (t) => {
  for (const surface of [surfaceOf(60, 600), undefined]) {
    const { fixture, put, report } = opened(2);
    fixture.tradeIn(put, ["bob", "alice"], 100_000);
    fixture.tradeIn(put, ["carol", "bob"], 100);
    fixture.must(["carol", op("setBackstop", { grains: 500_000 * DOLLAR })]);
    for (let price = 9_700; price >= 6_400; price -= 300) {
      fixture.prices[BTC] = price;
      report(surface);
    }
    t.equal(report(surface), "stale");
    t.equal(fixture.contract().fund.equity, 100_000 * DOLLAR);
    t.equal(fixture.sizeOf("carol", put) + fixture.sizeOf("alice", put), -99_900, "the fund has none");
  }
});

t.test("X158: the fund trades no option at an old volatility", async (t) => {
  const { fixture, put, report } = opened(2);
  fixture.tradeIn(put, ["bob", "alice"], 100_000);
  report(undefined, 6);
  for (const price of [9_100, 8_300, 7_600, 7_000, 6_700]) fixture.second({ [BTC]: price });
  fixture.must(["bob", order("sell", 1_000, fixture.series(put).mark - 5, { market: put })]);
  report(undefined, 2);
  const take = () => fixture.send("carol", op("takeFromFund", { market: put, size: 1_000 }));
  t.same([fixture.sizeOf("alice", put), fixture.sizeOf("bob", put), take()], [0, 100_000, "contractNotActive"]);
  report(surfaceOf(60), 2);
  t.same([fixture.sizeOf("bob", put), take()], [99_000, "ok"]);
});
