/** The ledger's markets against their model, which was written from the rules alone. `npm run markets` runs as long as one likes. */

import t from "tap";
import { modules } from "../../../test/support/simulator.ts";
import { compareMarkets } from "../sim/comparison.ts";

/** Odd seeds run on a chain on which subaccounts cost a deposit, the third with narrow limits. */
for (const seed of [1, 2, 3]) {
  t.test(`X1 to X27, MC1, MC2, MC3: compareMarkets, seed ${seed}: codes, events and roots equal the model's`, async (t) => {
    const { difference, fills, codes, ends } = compareMarkets({ modules, seed, operations: 2_000 });
    t.equal(difference, undefined);
    t.ok(fills > 50, `${fills} trades`);
    t.ok(codes.size > 20, `results: ${[...codes].join(", ")}`);
    if (seed !== 3) return;
    for (const name of ["noRoom", "tooManyOrders", "cancelTooCostly"]) t.ok(codes.has(name), `it reaches ${name}`);
    t.ok(ends.has("room"), "orders end for want of room");
  });
}
