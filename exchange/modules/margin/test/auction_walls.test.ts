/** One account's orders that cross each other in an auction, ahead of another trader's close. */

import t from "tap";
import { OptionsFixture } from "../../options/test/options_fixture.ts";
import { BTC, MarginFixture, type Outcome, op, order } from "../sim/fixture.ts";

const AUCTIONS = { type: "marketSet", market: BTC, state: "open", batchMs: 100 } as const;
const close = (size: number, price: number) => order("sell", size, price, { isReduceOnly: true, mode: "immediateOrCancel" });
const fillsOf = ({ marketEvents }: Outcome) =>
  marketEvents.flatMap((event) => (event.type === "fill" ? `${event.size} at ${event.price}` : []));

t.test("X258: a reduce-only order beyond its position does not trade with its own account lot by lot", async (t) => {
  const fixture = new MarginFixture({ revision: 2, marketLimits: { auctionTradesMax: 8 } });
  for (const name of ["alice", "bob", "dave"]) fixture.open(name, 50_000);
  fixture.trade("alice", "bob", 900);
  fixture.trade("dave", "bob", 5_000);
  fixture.must(["dave", order("sell", 5_000, 10_001, { isReduceOnly: true })]);
  fixture.trade("bob", "dave", 4_999);
  fixture.second({ [BTC]: 10_100 });
  fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits: 900 })], ["venue", AUCTIONS]);
  // The screening stops at this ask, which then fails at the cap.
  fixture.must(["dave", order("sell", 6_000, 10_000), order("buy", 5_000, 10_100)], ["alice", close(900, 10_050)]);
  fixture.addTwin();
  t.same(fillsOf(fixture.run([], 200)), ["900 at 10100"]);
  t.equal(fixture.sizeOf("alice"), 0);
});

/** Dave's wall uses up the bids' weight. Carol has two bids near the mark, and Erin one far below. Both makers have a weight of 3. */
function behindHeavyWall(revision: number): OptionsFixture {
  const fixture = new OptionsFixture({ revision, marketLimits: { auctionWeightMax: 32 } });
  const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: Array.from({ length: 8 }, (_, at) => 9_000 + 20 * at) });
  for (const name of ["alice", "bob", "carol", "dave", "erin"]) fixture.open(name, 100_000);
  fixture.trade("alice", "bob", 5_000);
  for (const name of ["carol", "dave"]) fixture.must([name, ...series.map((market) => order("buy", 1_000, 100, { market }))]);
  fixture.must(["venue", AUCTIONS]);
  fixture.must(
    ["dave", ...Array.from({ length: 4 }, () => order("buy", 20, 10_000)), order("sell", 80, 9_499)],
    ["carol", order("buy", 100, 9_995), order("buy", 10_000, 9_990)],
    ["erin", order("buy", 5_000, 9_500)],
    ["alice", close(5_000, 9_500)],
  );
  fixture.addTwin();
  return fixture;
}

t.test("X144: a large account's wall ends no order of another, from revision 2 on", async (t) => {
  t.same(fillsOf(behindHeavyWall(1).run([], 200)).slice(4), ["100 at 9500", "4900 at 9500"]);
  t.same(fillsOf(behindHeavyWall(2).run([], 200)).slice(4), ["100 at 9995", "4900 at 9990"]);
});

t.test("X144: an order that is not screened sets no price", async (t) => {
  t.equal(fillsOf(behindHeavyWall(2).run([], 200))[0], "20 at 10000");
});
