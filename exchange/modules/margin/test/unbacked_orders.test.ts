/** Orders that seem able to trade and are not: at the cap on open interest, against a doubtful mark, and with margin that comes and goes. */

import t from "tap";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, op, order, USD } from "../sim/fixture.ts";

/** Alice has so many dollars, and is long 1,000 lots of BTC. */
function longFixture(dollars: number, revision = 2): MarginFixture {
  const fixture = new MarginFixture({ revision }).open("alice", dollars);
  for (const name of ["bob", "carol", "dave"]) fixture.open(name, 50_000);
  fixture.trade("alice", "bob", 1_000);
  fixture.addTwin();
  return fixture;
}

const fillsOf = ({ marketEvents }) => marketEvents.flatMap(({ type, size, price }) => (type === "fill" ? [[size, price]] : []));

t.test("X258: orders that fail at the cap do not keep a liquidation from its buyer", async (t) => {
  const cases = [
    { why: "a small ask meets the bid first", orders: [order("sell", 20, 9_000)] },
    { why: "a large bid sets the price and fails", orders: [order("sell", 20, 9_100), order("buy", 2_000, 10_200)] },
  ];
  for (const { why, orders } of cases) {
    const fills = [1, 2].map((revision) => {
      const fixture = longFixture(102, revision);
      fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits: 900 })]);
      fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 500 }]);
      return fillsOf(
        fixture.second({ [BTC]: 9_400 }, [
          ["carol", order("buy", 1_000, 9_390)],
          ["dave", ...orders],
        ]),
      );
    });
    t.same(fills, [[], [[1_000, 9_390]]], why);
  }
});

t.test("X285: during a far jump, only what is left at the worse price backs another contract", async (t) => {
  for (const [median, lots, held] of [
    [5_000, 990, 990],
    [5_000, 1_010, 0],
    [20_000, 5_990, 5_990],
  ] as const) {
    const fixture = longFixture(700);
    fixture.second({ [BTC]: median });
    fixture.must(["bob", order("sell", lots, 10_000, { market: ETH })], ["alice", order("buy", lots, 10_000, { market: ETH })]);
    t.equal(fixture.sizeOf("alice", ETH), held, `${lots} lots at ${median}`);
  }
});

t.test("X285: a holder that the far price would ruin can close, and cannot take over", async (t) => {
  const fixture = longFixture(700).open("erin", 102);
  for (const name of ["alice", "erin"]) fixture.trade(name, "bob", 1_000, { market: ETH });
  fixture.second({ [BTC]: 1, [ETH]: 9_250 });
  fixture.trade("bob", "alice", 1_000, { market: ETH, price: 9_000 });
  const takeOver = op("takeOver", { owner: idOf("erin"), target: 0, sharePpm: 1_000_000 });
  t.equal(fixture.send("alice", takeOver), "marginTooLow");
  fixture.second({ [BTC]: 10_000 });
  t.equal(fixture.send("alice", takeOver), "ok");
});

t.test("X259: a bid whose margin was away during the second does not set funding", async (t) => {
  const trades = (fixture: MarginFixture): void => {
    fixture.trade("alice", "bob", 1_500, { market: ETH, price: 10_900 });
    fixture.trade("bob", "alice", 1_500, { market: ETH, price: 10_900 });
  };
  const transfers = (fixture: MarginFixture): void => {
    fixture.must(["alice", op("withdraw", { grains: 190 * DOLLAR })]);
    fixture.must(["alice", op("deposit", { asset: USD, grains: 190 * DOLLAR })]);
  };
  for (const toggle of [trades, transfers]) {
    const rates = [longFixture(1_300, 1), longFixture(1_300), longFixture(5_000)].map((fixture) => {
      fixture.must(["alice", order("buy", 10_000, 10_050)]);
      fixture.second();
      toggle(fixture);
      fixture.second();
      return fixture.contract().fundingPpm;
    });
    t.same(rates, [4_500, 100, 4_500], toggle.name);
  }
});
