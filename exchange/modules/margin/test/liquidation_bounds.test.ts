/** What a liquidation closes (X270, X271), and what stops positions from growing (X272, X273), with revision 1 for contrast. */

import t from "tap";
import { BTC, DOLLAR, ETH, MarginFixture, op, order } from "./margin_fixture.ts";

/** Alice is long 10,000 lots from 100.00, and the mark falls to 93.00. Five slices wait when one bid at 92.50 meets them. */
function soldInAuction(revision: number, dollars: number): number {
  const fixture = new MarginFixture({ revision }).open("alice", dollars).open("bob", 100_000);
  fixture.trade("alice", "bob", 10_000);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 5_000 }], ["bob", order("buy", 30_000, 9_250)]);
  for (let second = 0; second < 7; second++) fixture.second({ [BTC]: 9_300 });
  return 10_000 - fixture.sizeOf("alice");
}

t.test("X270: an auction closes the fewest slices that restore health", async (t) => {
  // The margin is 465. A slice frees 93, and costs 10 against the mark and a fee of 18.50.
  t.equal(soldInAuction(2, 1_150), 2_000, "15 are missing");
  t.equal(soldInAuction(2, 1_095), 4_000, "70 are missing, which one slice would bring only without its fee");
  t.equal(soldInAuction(1, 1_150), 10_000);
});

t.test("X270: a slice is finished although its first fill restores health, from revision 2 on", async (t) => {
  const left = [1, 2].map((revision) => {
    const fixture = new MarginFixture({ revision }).open("alice", 1_160).open("bob", 100_000);
    fixture.trade("alice", "bob", 10_000);
    fixture.must(["bob", order("buy", 300, 9_300), order("buy", 30_000, 9_290)]);
    fixture.second({ [BTC]: 9_300 });
    return fixture.sizeOf("alice");
  });
  t.same(left, [9_700, 8_000]);
});

t.test("X299: weaker accounts without buyers leave another its turn, whatever its size", async (t) => {
  const fixture = new MarginFixture({ revision: 2, limits: { forcedMax: 1, largeForcedMax: 0 } }).open("alice", 580).open("bob", 100_000);
  fixture.trade("alice", "bob", 5_000);
  for (const name of ["carol", "dave"]) fixture.open(name, 1_100).trade(name, "bob", 10_000, { market: ETH });
  fixture.must(["bob", order("buy", 5_000, 9_300)]);
  for (let second = 0; second < 3; second++) fixture.second({ [BTC]: 9_300, [ETH]: 9_300 });
  t.equal(fixture.sizeOf("alice"), 3_924);
});

for (const [revision, sizes] of [
  [1, [5_000, 5_000, 5_000]],
  [2, [5_000, 4_000, 4_000]],
] as const) {
  t.test(`X271: the largest position has only tiny bids, at revision ${revision}`, async (t) => {
    const fixture = new MarginFixture({ revision }).open("alice", 1_540).open("bob", 100_000);
    fixture.trade("alice", "bob", 5_000);
    fixture.trade("alice", "bob", 10_000, { market: ETH });
    fixture.must(["bob", order("buy", 5_000, 9_990)]);
    for (const size of sizes) {
      fixture.must(["bob", order("buy", 11, 9_150, { market: ETH })]);
      fixture.second({ [ETH]: 9_150 });
      t.equal(fixture.sizeOf("alice"), size);
    }
  });
}

t.test("X272: below 200 ticks at a rate of 10 %, positions only shrink", async (t) => {
  const fixture = new MarginFixture({ revision: 2, terms: { tick: "0.5" } }).open("alice", 1_000).open("bob", 1_000).open("carol", 1_000);
  fixture.trade("alice", "bob", 1_000);
  fixture.must(["carol", order("buy", 100, 199)]);
  fixture.second({ [BTC]: 9_950 });
  t.match(fixture.contract(), { mark: 199, status: "live", isTickTooCoarse: true });
  t.equal(fixture.send("alice", order("buy", 100, 199)), "marketClosed");
  fixture.must(["bob", order("buy", 100, 198)]);
  fixture.must(["alice", order("sell", 100, 198)]);
  t.same(
    ["alice", "bob", "carol"].map((name) => fixture.sizeOf(name)),
    [900, -900, 0],
    "the bid from before opens nothing",
  );
  fixture.second({ [BTC]: 10_000 });
  t.equal(fixture.send("alice", order("buy", 100, 199)), "ok");
});

t.test("X273: a lowered cap stops growth and leaves margin as it is, until the venue sets another", async (t) => {
  const fixture = new MarginFixture({ revision: 2 }).open("alice", 5_000).open("bob", 50_000).open("carol", 2_000);
  fixture.trade("alice", "bob", 10_000);
  for (const capUnits of [10_000, 0]) fixture.must(["guardian", op("lowerCap", { market: BTC, capUnits })]);
  fixture.addTwin();
  t.equal(fixture.health("alice").withdrawable, 4_000 * DOLLAR);
  t.throws(() => fixture.trade("alice", "bob", 100), /does not trade/);
  fixture.trade("carol", "alice", 10_000, { price: 9_999 });
  const rateWith = (capUnits: number): number => {
    fixture.must(["venue", op("setTerms", { market: BTC, initialPpm: 100_000, capUnits, takerPpm: 100, makerPpm: 0, rebatePpm: 0 })]);
    return fixture.contract().currentInitialPpm;
  };
  t.equal(rateWith(0), 100_000, "a change of fees");
  t.equal(rateWith(16_000), 325_000);
});
