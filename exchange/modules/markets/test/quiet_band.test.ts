/** The band of a spot market in which nothing has traded for a while, before and after `quietBandStays`. The last trade was at 100.00. */

import t from "tap";
import { changesOf, REVISIONS } from "../../../../types/revisions.ts";
import { LendingFixture, supply } from "../../lending/sim/fixture.ts";
import { ETH, type Outcome, order, SPOT } from "../../margin/sim/fixture.ts";
import { marketsOf } from "../state/index.ts";

const spot = (side, size, price, mode = "limit") => order(side, size, price, { subaccount: 9, market: SPOT, mode });
const CANCEL = { type: "cancelAll", subaccount: 9, market: SPOT, sides: "both" } as const;
const pricesOf = ({ marketEvents }: Outcome) => marketEvents.flatMap((event) => (event.type === "fill" ? [event.price] : []));
const bandOf = (fixture) => marketsOf(fixture.ledger).conditions({ market: SPOT, timeMs: fixture.timeMs });

function quietMarket(revision: number): LendingFixture {
  const fixture = new LendingFixture({ revision }).fundSpot("bob").fundSpot("carol");
  fixture.must(["bob", spot("sell", 100, 10_000, "postOnly")], ["carol", spot("buy", 100, 10_000)]);
  // A longer gap between blocks would be a halt of the chain.
  for (let blocks = 0; blocks < 30; blocks++) fixture.run([], 12_000);
  return fixture;
}

/** Renews an order until the band no longer clamps it, and returns the prices at which it has rested. */
function walk(fixture: LendingFixture, side: "buy" | "sell", price: number): number[] {
  const prices: number[] = [];
  while (prices.at(-1) !== price && prices.length < 40) {
    fixture.must(["bob", CANCEL, spot(side, 100_000, price)]);
    const { bids, asks } = marketsOf(fixture.ledger).book({ market: SPOT, depth: 1 });
    prices.push((side === "buy" ? bids : asks)[0].price);
  }
  return prices;
}

for (const revision of REVISIONS.slice(2)) {
  const { quietBandStays } = changesOf(revision);

  t.test(`X54, revision ${revision}: mistyped orders ${quietBandStays ? "do not meet" : "meet"} old orders at absurd prices`, async (t) => {
    const fixture = quietMarket(revision);
    fixture.must(["bob", spot("buy", 100_000, 10), spot("sell", 1_000, 25_000)]);
    const sale = fixture.must(["carol", spot("sell", 100_000, 10, "immediateOrCancel")]);
    const purchase = fixture.must(["carol", spot("buy", 1_000, 25_000, "immediateOrCancel")]);
    t.same([sale, purchase].flatMap(pricesOf), quietBandStays ? [] : [10, 25_000]);
    if (quietBandStays) t.match(sale.marketEvents, [{ type: "gone", why: "band" }]);
  });

  t.test(`X54, revision ${revision}: collateral is sold to a quiet book that has only a bid, 30 % lower`, async (t) => {
    const fixture = quietMarket(revision);
    fixture.seconds(70);
    fixture.must(["erin", supply(10_000)]);
    fixture.borrow("alice", { lots: 11_000, dollars: 6_000 }).bid("bob", 50_000, 7_000);
    const sold = [9_200, 8_400, 7_700, 7_050].flatMap((price) => fixture.seconds(2, { [ETH]: price }));
    t.ok(sold.some(({ name }) => name === "collateralSold"));
  });
}

t.test("X82: a market follows any move if an order rests at the edge, and only on that side", async (t) => {
  for (const [side, price, prices, band] of [
    ["sell", 1_000, [9_000, 8_000, 6_000, 3_000, 1_500, 1_000], { low: 500, high: 11_000 }],
    ["buy", 30_000, [11_000, 12_000, 14_000, 18_000, 26_000, 30_000], { low: 9_000, high: 50_000 }],
  ] as const) {
    const fixture = quietMarket(3);
    t.same(walk(fixture, side, price), prices);
    t.match(bandOf(fixture), band);
    t.same(pricesOf(fixture.must(["carol", spot(side === "buy" ? "sell" : "buy", 1_000, price, "immediateOrCancel")])), [price]);
    fixture.run([], 60_000);
    t.equal(bandOf(fixture).reference, price);
  }
});

t.test("X82: an ask at half the price opens the band to half of that ask, and only while it rests", async (t) => {
  const fixture = quietMarket(3);
  fixture.must(["carol", spot("buy", 100_000, 10)]);
  walk(fixture, "sell", 5_000);
  t.equal(bandOf(fixture).low, 2_500);
  t.same(pricesOf(fixture.fundSpot("dave").must(["dave", spot("sell", 100_000, 10, "immediateOrCancel")])), []);
  fixture.must(["bob", CANCEL]);
  t.equal(bandOf(fixture).low, 9_000);
});

t.test("X82: an auction reopens a quiet market at a fifth of its last price", async (t) => {
  const fixture = quietMarket(3);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "open", auctionAtMs: fixture.timeMs + 5_000 }]);
  fixture.must(["carol", spot("buy", 100_000, 2_000)]);
  t.same(walk(fixture, "sell", 2_000), [9_000, 8_000, 6_000, 3_000, 2_000]);
  t.same(pricesOf(fixture.run([], 5_000)), [2_000]);
});
