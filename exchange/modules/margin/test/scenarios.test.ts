/** Three attacks and accidents that a venue must survive. The crash has a file of its own. */

import t from "tap";
import { oracles } from "../../oracles/api.ts";
import { encodePrices } from "../../oracles/wire/feeds.ts";
import { Holdings } from "../sim/invariants.ts";
import { marginOf } from "../sim/tables.ts";
import { BTC, DOLLAR, MarginFixture, op, order, START_PRICE, slotsOf, USD } from "./margin_fixture.ts";

const findError = ({ ledger }: MarginFixture) => new Holdings().readAll(marginOf(ledger)).findError(ledger);

t.test("X31, X32: the book is held 5 % above the index for an hour: no mark moves, nobody is liquidated, and longs pay", async (t) => {
  const fixture = new MarginFixture().open("alice", 1_000_000).open("bob", 1_000).open("carol", 100_000).open("dave", 100_000);
  // Bob is short at ten times his equity. A mark of 105 would liquidate him.
  fixture.trade("alice", "bob", 10_000);
  fixture.must(["alice", order("buy", 20_000, 10_500, { mode: "postOnly" }), order("sell", 20_000, 10_502, { mode: "postOnly" })]);
  fixture.trade("carol", "dave", 50_000, { price: 10_501 });
  const marks = new Set();
  const events = new Set();
  const prices = encodePrices([{ feed: 1, price: START_PRICE }]);
  for (let second = 0; second <= 3_600; second += 8) {
    // A report that is dated 4 s ahead still counts 8 s later.
    const afterMs = second === 0 ? 1_000 : 8_000;
    const report = slotsOf(oracles, "report", { timeMs: fixture.timeMs + afterMs + 4_000, prices });
    const outcome = fixture.run(
      [1, 2, 3].map((reporter) => [`reporter ${reporter}`, report]),
      afterMs,
    );
    marks.add(fixture.contract().mark);
    for (const { name, market } of outcome.events) if (market === undefined || market === BTC) events.add(name);
  }
  t.same([...marks], [START_PRICE]);
  t.same([...events], [], "no call, no forced order, no change of status");
  t.equal(fixture.sizeOf("bob"), -10_000);
  t.equal(fixture.contract().fundingPpm, 49_500, "5 % less 500 ppm");
  const paid = fixture.health("alice").positions[0].fundingOwed / DOLLAR;
  t.ok(Math.abs(paid - (10_000 * 0.0495) / 8) < 0.1, `an hour costs an eighth of the rate: ${paid}`);
  t.equal(findError(fixture), undefined);
});

for (const { fund, isDeleveraged } of [
  { fund: 30_000, isDeleveraged: false },
  { fund: 8_000, isDeleveraged: true },
]) {
  for (const jump of [0.85, 1.15]) {
    t.test(`X36, X45, X46: one person's long and short meet a jump to ${jump}: a fund of ${fund} loses a quarter at most`, async (t) => {
      const fixture = new MarginFixture().open("alice", 10_000).open("alice", 10_000, 1).open("bob", 100_000);
      fixture.must(["carol", op("giveToFund", { market: BTC, grains: fund * DOLLAR })]);
      fixture.trade("alice", "bob", 100_000);
      fixture.must(
        ["bob", order("buy", 100_000, START_PRICE, { mode: "postOnly" })],
        ["alice", order("sell", 100_000, START_PRICE, { subaccount: 1 })],
      );
      t.equal(fixture.sizeOf("bob"), 0, "the two accounts hold all open interest, at ten times their equity");
      const price = Math.round(jump * START_PRICE);
      const events = [0, 1, 2].flatMap(() => fixture.second({ [BTC]: price }).events);
      t.equal(fixture.contract().mark, price);
      const loss = fund * DOLLAR - fixture.contract().fund.equity;
      const gain = fixture.health("alice").equity + fixture.health("alice", 1).equity - 20_000 * DOLLAR;
      t.ok(loss <= (fund * DOLLAR) / 4, `the fund loses ${loss / DOLLAR}`);
      t.ok(Math.abs(gain - loss) < 10, "the person gains what the fund loses, but for rounding");
      t.equal(
        events.some(({ why }) => why === "deleveraged"),
        isDeleveraged,
      );
      if (!isDeleveraged)
        t.ok(Math.abs(loss - 5_000 * DOLLAR) < DOLLAR / 100, "that is the jump beyond the initial rate, but for seconds of funding");
      t.equal(findError(fixture), undefined);
    });
  }
}

t.test(
  "X42, X65: all validators stop for ten minutes while the price falls: nothing is closed for 60 s, and then in auctions",
  async (t) => {
    const fixture = new MarginFixture().open("alice", 1_000).open("bob", 1_000).open("carol", 100_000);
    for (const name of ["alice", "bob"]) fixture.trade(name, "carol", 10_000);
    fixture.must(["carol", order("buy", 20_000, 9_290, { mode: "postOnly" })]);
    const resumed = fixture.run([], 600_000);
    const resumedMs = fixture.timeMs;
    const outcomes = [resumed, fixture.must(["bob", op("deposit", { asset: USD, grains: 1_000 * DOLLAR })])];
    outcomes.push(fixture.must(["alice", order("sell", 100, 9_200, { isReduceOnly: true })]));
    while (fixture.timeMs < resumedMs + 59_000) outcomes.push(fixture.second({ [BTC]: 9_300 }));
    const happened = outcomes.flatMap(({ events, marketEvents }) => [
      ...events.map(({ name }) => name),
      ...marketEvents.map(({ type }) => type),
    ]);
    t.same(
      happened.filter((name) => ["fill", "liquidating", "positionClosed"].includes(name)),
      [],
    );
    t.match(fixture.contract(), { status: "grace", mark: START_PRICE });
    const later = Array.from({ length: 12 }, () => fixture.second());
    const fills = later.flatMap(({ marketEvents }) => marketEvents.filter(({ type }) => type === "fill"));
    t.match(fixture.contract(), { status: "live", mark: 9_300 });
    t.ok(fills.length > 0 && fills.every(({ taker }) => taker === "both"), "all trades are in auctions");
    t.ok(fixture.sizeOf("alice") < 9_900, "Alice is liquidated");
    t.equal(fixture.sizeOf("bob"), 10_000, "Bob's deposit has saved him");
    t.equal(findError(fixture), undefined);
  },
);
