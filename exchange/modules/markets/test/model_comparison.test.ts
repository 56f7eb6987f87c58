/** The ledger's markets against their model, which was written from the rules alone. `npm run markets` runs as long as one likes. */

import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { modules } from "../../../../test/support/simulator.ts";
import { compareMarkets } from "../sim/comparison.ts";

/** Odd seeds run on a chain on which subaccounts cost a deposit, and multiples of 3 with narrow limits. */
for (const seed of [1, 2, 3]) {
  t.test(`X1 to X27, MC1, MC2, MC3: compareMarkets, version 1, seed ${seed}: codes, events and roots equal the model's`, async (t) => {
    const { difference, fills, codes, ends } = compareMarkets({ modules, seed, versions: 1, operations: seed === 3 ? 4_000 : 2_000 });
    t.equal(difference, undefined);
    t.ok(fills > 50, `${fills} trades`);
    t.ok(codes.size > 20, `results: ${[...codes].join(", ")}`);
    if (seed !== 3) return;
    for (const name of ["noRoom", "tooManyOrders", "cancelTooCostly"]) t.ok(codes.has(name), `it reaches ${name}`);
    t.ok(ends.has("room"), "orders end for want of room");
  });
}

t.test("X54, X71 to X80: compareMarkets, version 2 and the upgrade to it: codes, events and roots equal the model's", async (t) => {
  const reached = new Set<string>();
  for (const [seed, versions] of [
    [4, 2],
    [6, 2],
    [9, "upgrade"],
  ] as const) {
    const { difference, version, fills, auctionFills, codes, ends } = compareMarkets({ modules, seed, versions, operations: 4_000 });
    t.strictSame({ difference, version }, { difference: undefined, version: 2 }, `seed ${seed}`);
    t.ok(fills - auctionFills > 50 && auctionFills > 10, `${fills} trades, ${auctionFills} of them in auctions`);
    for (const name of [...codes, ...ends]) reached.add(name);
  }
  for (const name of ["quoteNumberAhead", "orderAboveLimit", "cancelTooCostly", "band", "money", "wouldTake", "room"]) {
    t.ok(reached.has(name), `it reaches ${name}`);
  }
});

t.test("X132, X133: compareMarkets at the latest revision, where one order ends for each cause: all equals the model", async (t) => {
  for (const [seed, versions] of [
    [15, 1],
    [18, 2],
  ] as const) {
    const { difference, ends } = compareMarkets({ modules, seed, versions, operations: 3_000 });
    t.equal(difference, undefined, `seed ${seed}`);
    t.ok(ends.has("room"), "orders end for want of room");
  }
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(
      compareMarkets({ modules, seed: 10 * turn, versions: 2, operations: 3_000 }).difference,
      undefined,
      `revision ${revisionOfTurn(turn)}`,
    );
});
