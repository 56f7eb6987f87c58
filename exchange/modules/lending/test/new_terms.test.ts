/** Changes of a listing's terms under open loans. Each case shows revision 1 too. */

import t from "tap";
import { ETH, SPOT } from "../../margin/sim/fixture.ts";
import { LendingFixture, op, supply, withdraw } from "../sim/fixture.ts";

/** Alice owes 7,100 dollars against coins that are worth 10,000. */
function opened(revision) {
  const fixture = new LendingFixture({ revision });
  fixture.must(["dave", supply(100_000)]);
  fixture.borrow("alice", { lots: 10_000, dollars: 7_100 }).addTwin();
  return fixture;
}

t.test("X164: under a cap of 0, collateral recovers from a dip and backs no loan", async (t) => {
  const values = [1, 2].map((revision) => {
    const fixture = opened(revision);
    fixture.must(["guardian", op("lowerCap", { market: SPOT, capUnits: 0 })]);
    fixture.second({ [ETH]: 9_990 });
    fixture.seconds(7, { [ETH]: 10_000 });
    t.equal(fixture.send("alice", withdraw(1)), "marginTooLow");
    return fixture.listing.lotValue;
  });
  t.same(values, [799_200, 800_000]);
});

t.test("X38: a higher haircut sells slices of a healthy debtor's collateral, and seizes nothing", async (t) => {
  const outcomes = [1, 2].map((revision) => {
    const fixture = opened(revision).fundSpot("bob");
    fixture.bid("bob", 10_000, 10_000);
    fixture.must(["venue", op("setCollateral", { ...fixture.listing, haircutPpm: 300_000 })]);
    for (let step = 0; step < 210; step++) {
      fixture.report();
      fixture.run([], 4_000);
    }
    return [fixture.listing.lotValue, fixture.pool.seized > 0, fixture.account("alice").holdings[0]?.lots ?? 0];
  });
  t.same(outcomes, [
    [700_000, true, 0],
    [700_000, false, 8_000],
  ]);
});

t.test("X38: a fall of the index counts at once while a haircut is phased in", async (t) => {
  const fixture = opened(2);
  fixture.must(["venue", op("setCollateral", { ...fixture.listing, haircutPpm: 300_000 })]);
  fixture.second({ [ETH]: 9_500 });
  t.equal(fixture.listing.lotValue, 760_000 - 127);
});
