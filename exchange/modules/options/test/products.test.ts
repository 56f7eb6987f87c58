/** Series beside perpetuals and collateral, under segregated margin and during the switch to it. */

import t from "tap";
import { PARAMETERS, post, supply, withdraw } from "../../lending/sim/fixture.ts";
import { state } from "../../lending/state/index.ts";
import { findProductError } from "../../margin/sim/product_invariants.ts";
import { BTC, DOLLAR, ETH, op, order } from "../../margin/test/margin_fixture.ts";
import { FAR_MS, OptionsFixture } from "./options_fixture.ts";

function open(given = {}) {
  const fixture = new OptionsFixture({ revision: 3, later: [{ state, parameters: PARAMETERS }], ...given });
  for (const name of ["alice", "bob", "carol", "dave"]) fixture.open(name, 10_000);
  fixture.must(["erin", supply(100_000)]);
  return fixture;
}

const bid = (fixture, market) => order("buy", 1_000, (fixture.series(market) ?? fixture.contract(market)).mark, { market });
const stop = op("placeTrigger", {
  id: 1,
  market: BTC,
  side: "buy",
  kind: "stop",
  isReduceOnly: false,
  triggerPrice: 11_000,
  limit: 12_000,
  size: 100,
});

t.test("X421, X422, X424: covered series share an account with each other, and with nothing else", async (t) => {
  const fixture = open({ margin: "segregated", secondTerms: { isIsolated: true } });
  const [, call] = fixture.list();
  const [, ofIsolated] = fixture.list({ perpetual: ETH });
  fixture.must(
    ["alice", bid(fixture, call), bid(fixture, ofIsolated)],
    ["bob", bid(fixture, BTC)],
    ["carol", stop],
    ["dave", post(10_000)],
  );
  fixture.addTwin();
  for (const name of ["bob", "carol", "dave"]) t.equal(fixture.send(name, bid(fixture, call)), "otherProduct", name);
  for (const each of [bid(fixture, BTC), bid(fixture, ETH), stop, op("setBackstop", { grains: 2_000 * DOLLAR })])
    t.equal(fixture.send("alice", each), "otherProduct");
  t.equal(fixture.send("alice", post(10_000)), "subaccountInUse");
});

t.test("X421, X423: uncovered series of an isolated perpetual share an account only with each other", async (t) => {
  const fixture = open({ secondTerms: { isIsolated: true } });
  const [, ofOther] = fixture.list();
  const [, call, put] = fixture.list({ perpetual: ETH });
  fixture.must(["alice", bid(fixture, call), bid(fixture, put)]);
  for (const market of [BTC, ETH, ofOther]) t.equal(fixture.send("alice", bid(fixture, market)), "otherProduct");
  t.equal(fixture.send("alice", post(10_000)), "subaccountInUse");
});

t.test(
  "X425, X426: an account with a perpetual, a put and a loan keeps its margin, and is left with the loan on the last day",
  async (t) => {
    const fixture = open();
    const [, , put] = fixture.list();
    fixture.must(["alice", post(10_000), withdraw(11_000)]);
    fixture.trade("bob", "alice", 2_000);
    fixture.tradeIn(put, ["bob", "alice"], 2_000);
    const { products: _, ...before } = fixture.health("alice");
    const lastDayMs = fixture.timeMs + 5_000;
    fixture.must(["venue", op("segregateMargin", { lastDayMs })]);
    fixture.addTwin();
    t.same(fixture.health("alice"), { ...before, products: ["perpetuals", "portfolioSeries", "collateral"] });
    t.match(fixture.query("segregation", {}), { mixedAccounts: 1, portfolioSeries: 3 });

    const [, covered] = fixture.list({ expiryMs: FAR_MS + 1_000 });
    t.equal(fixture.send("bob", bid(fixture, covered)), "otherProduct");
    fixture.trade("bob", "carol", 100);
    t.equal(fixture.sizeOf("bob"), 2_100, "the holder of an old series can still hedge it");

    fixture.must(["carol", order("sell", 2_000, 10_000)]);
    const closes = fixture.until(lastDayMs + 2_000).flatMap(({ events }) => events.filter(({ name }) => name === "positionClosed"));
    t.ok(closes.length > 0 && closes.every(({ why, market }) => why === "settled" && market === put));
    t.match(fixture.query("segregation", {}), { mixedAccounts: 0, portfolioSeries: 0 });
    t.same(
      [fixture.health("alice").products, fixture.sizeOf("carol"), findProductError(fixture.ledger)],
      [["collateral"], -2_100, undefined],
    );
    t.match(fixture.contract().fund, { size: 0, equity: 1 }, "the fund has only the rounding of funding");
  },
);
