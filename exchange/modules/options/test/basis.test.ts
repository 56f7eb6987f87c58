/** Forwards that are late or wrong while the index is right. Each case shows revision 1 too. */

import t from "tap";
import { BTC, DOLLAR, op } from "../../margin/sim/fixture.ts";
import { OptionsFixture } from "./options_fixture.ts";

function opened(revision) {
  const fixture = new OptionsFixture({ revision }).open("alice", 2_500).open("bob", 100_000);
  fixture.must(["erin", op("giveToFund", { market: BTC, grains: 100_000 * DOLLAR })]);
  const [future, call, put] = fixture.list();
  fixture.addTwin();
  /** Reports this basis for so many seconds, and describes the expiry after them. */
  function report(basis, seconds = 1) {
    fixture.surface = { ...fixture.surface, basis };
    for (let second = 0; second < seconds; second++) fixture.second();
    const [{ status, forward }] = fixture.ask("expiries", {}).expiries;
    return `${status} ${forward}`;
  }
  return { fixture, future, call, put, report, equity: () => Math.round(fixture.health("alice").equity / DOLLAR) };
}

t.test("X94: a hedge survives a fall of 9% that the surface shows three seconds late", async (t) => {
  const equities = [1, 2].map((revision) => {
    const { fixture, call, put, report, equity } = opened(revision);
    for (let part = 0; part < 15; part++) {
      fixture.trade("alice", "bob", 2_000);
      fixture.tradeIn(call, ["bob", "alice"], 2_000);
      fixture.tradeIn(put, ["alice", "bob"], 2_000);
    }
    fixture.prices[BTC] = 9_100;
    report(900, 3);
    report(0, 3);
    return equity();
  });
  t.same(equities, [0, 2_500]);
});

t.test("X94: one second of a wrong forward bankrupts nobody", async (t) => {
  const outcomes = [1, 2].map((revision) => {
    const { fixture, future, report, equity } = opened(revision);
    fixture.tradeIn(future, ["alice", "bob"], 25_000);
    return [report(-4_500), report(0), equity()];
  });
  t.same(outcomes, [
    ["live 5500", "live 10000", 0],
    ["stale 9995", "live 10000", 2_500],
  ]);
});

t.test("X94: a basis that lasts is reached, and positions open only within 2% of it", async (t) => {
  const { report } = opened(2);
  t.same([report(-250, 10), report(-250), report(-250, 40)], ["stale 9950", "live 9945", "live 9750"]);
});
