/** What an order that cannot trade does to the prices that are read from a book, compared with a valid one. */

import t from "tap";
import { BTC, ETH, MarginFixture, order, SPOT, TRADERS } from "../../margin/sim/fixture.ts";
import { Outcomes } from "../../margin/sim/outcomes/index.ts";
import { sealedFills } from "../../margin/test/sealed_block.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { about, GuardsFixture } from "./guards_fixture.ts";

/** Erin's loss limit of a dollar refuses her large bids above 100. */
function funded(market: number, revision = 2): GuardsFixture {
  const fixture = new GuardsFixture({ revision });
  for (const name of TRADERS) {
    if (market === SPOT) fixture.openSpot(name, 100_000);
    else fixture.open(name, 100_000);
  }
  fixture.must(["erin", about("setLimits", "erin", { lossUnits: 1 })]);
  fixture.trade("alice", "bob", 100, { market, price: 10_000 });
  return fixture;
}

const fillsOf = (events) => events.flatMap(({ type, size, price }) => (type === "fill" ? [[size, price]] : []));
const dollarsOf = (fills): number => fills.reduce((sum, { size, price }) => sum + size * price, 0) / 10_000;

t.test("X80: no bid makes a sealed buyer pay more than the book's 10,059 dollars", async (t) => {
  for (const market of [SPOT, BTC]) {
    for (const kind of ["refused", "ended by its owner's taker"]) {
      const paid = [1, 2].map((revision) => {
        const fixture = funded(market, revision);
        const taker = { market, mode: "immediateOrCancel" } as const;
        fixture.must(["bob", order("sell", 9_000, 10_010, { market }), order("sell", 9_000, 10_500, { market })]);
        const bid = order("buy", 10_000, 10_008, { market, mode: "postOnly" });
        if (kind === "refused") fixture.must(["erin", bid]);
        const own = kind === "refused" ? [] : [bid];
        return dollarsOf(
          sealedFills(fixture, [
            ["dave", ...own, order("sell", 10_000 + own.length, 10_008, taker)],
            ["alice", order("buy", 10_000, 10_500, taker)],
          ]),
        );
      });
      t.same(paid, [10_254, 10_059], `market ${market}, ${kind}`);
    }
  }
});

t.test("X80: a taker joins the midpoint from the size at which the book's mean price equals it", async (t) => {
  for (const [side, other, sign] of [
    ["buy", "sell", 1],
    ["sell", "buy", -1],
  ] as const) {
    const at = (ticks: number): number => 10_000 + sign * ticks;
    const prices = [159, 160].map((size) => {
      const fixture = funded(BTC);
      fixture.must(["bob", order(side, 900, at(-10)), order(other, 100, at(10)), order(other, 900, at(90))]);
      return sealedFills(fixture, [
        ["alice", order(side, size, at(90))],
        ["dave", order(other, size, at(-10))],
      ])[0]?.price;
    });
    t.same(prices, [at(10), at(40)], side);
  }
});

t.test("X71: a valid bid of ten dollars moves the price as far as a large refused one behind the walk", async (t) => {
  const cases = [
    { why: "within a range", first: 400, more: [], refused: 10_400, valid: 10_400, prices: [10_000, 10_401, 10_401] },
    {
      why: "to the other range",
      first: 200,
      more: [order("buy", 100, 10_200), order("sell", 500, 10_201)],
      refused: 10_200,
      valid: 10_201,
      prices: [10_000, 10_201, 10_201],
    },
  ];
  for (const { why, first, more, refused, valid, prices } of cases) {
    const found = ["none", "refused", "valid"].map((kind) => {
      const fixture = funded(BTC);
      fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 500 }]);
      fixture.must(["alice", order("buy", first, 10_500)], ["bob", order("sell", 200, 10_000), ...more]);
      if (kind === "refused") fixture.must(["erin", order("buy", 50_000, refused)]);
      if (kind === "valid") fixture.must(["dave", order("buy", 10, valid)]);
      return fillsOf(fixture.second().marketEvents)[0][1];
    });
    t.same(found, prices, why);
  }
});

t.test("X82: a refused bid widens the band as far as a valid one that no taker could meet", async (t) => {
  const fixture = funded(SPOT);
  const high = () => marketsOf(fixture.ledger).conditions({ market: SPOT, timeMs: fixture.timeMs })?.high;
  const seller = () => ["bob", order("sell", 100, 10_000, { market: SPOT, mode: "immediateOrCancel" })] as const;
  const placed = fixture.must(seller(), ["dave", order("buy", 10, 11_000, { market: SPOT, tillMs: fixture.timeMs + 2 })]);
  t.equal(high(), 12_000, "valid");
  t.same([fillsOf(fixture.must(seller()).marketEvents), high()], [[], 11_000]);
  fixture.must(["erin", order("buy", 1_000, 11_000, { market: SPOT })]);
  t.equal(high(), 12_000, "refused");
  t.same([fillsOf(placed.marketEvents), fillsOf(fixture.must(seller()).marketEvents), high()], [[], [], 11_000]);
});

t.test("X270, X316: a liquidation whose equity went in another market sets no price at its old limit", async (t) => {
  const fixture = new MarginFixture({ revision: 2 }).open("alice", 200);
  for (const name of ["bob", "carol", "dave"]) fixture.open(name, 50_000);
  for (const market of [BTC, ETH]) fixture.trade("alice", "bob", 1_000, { market });
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", auctionAtMs: fixture.timeMs + 2_500 }]);
  fixture.must(["bob", order("buy", 1_000, 8_950, { market: ETH }), order("buy", 100, 8_000)]);
  fixture.second({ [BTC]: 9_150, [ETH]: 9_150 });
  // The markets take turns, and BTC has to be matched before ETH.
  fixture.run();
  const { events } = fixture.second({}, [
    ["carol", order("buy", 1_000, 9_140)],
    ["dave", order("sell", 1_000, 8_960)],
  ]);
  t.same([fixture.sizeOf("alice"), fixture.sizeOf("alice", ETH)], [1_000, 0]);
  t.has(
    events.find(({ name }) => name === "liquidating"),
    { market: BTC, limit: 8_922 },
  );
  const outcomes = new Outcomes();
  for (const afterMs of [1, 600]) {
    const block = fixture.block([], afterMs);
    t.equal(outcomes.follow({ ledger: fixture.ledger, block, result: fixture.ledger.execute(block) }), undefined);
  }
  // Alice has 30 − 20 − a fee of 8.95 dollars left, which allows a limit of 91.40. Dave sells one tick below it.
  t.same([fixture.sizeOf("carol"), fixture.health("carol").equity], [1_000, 50_001_100_000]);
});
