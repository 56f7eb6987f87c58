/** Each strategy of the simulator's traders does its harm on version 1 of the markets, and none on version 2. */

import t from "tap";
import { modules } from "../../../../test/support/simulator.ts";
import { STRATEGIES } from "../sim/strategies/list.ts";
import { playOnLedger } from "../sim/strategies/on_ledger.ts";

/** Version 1 has no auctions and no reference. The planted bugs `auction-ends-when-full` and `band-ignores-the-book` show that the checks
 *  of those strategies can fail. */
const HARMS_IN_VERSION_1: Readonly<Record<string, number>> = {
  "dust fills the chain": 4,
  "dust uses up the trades": 2,
  "a phantom order pushes quotes away": 2,
  "one quote number serves all markets": 3,
  "a stranger defeats a cancel": 2,
  "a book cannot be continued": 1,
  "the band stops no fat finger": 2,
  "a stranger claims a trade": 1,
  "ten units steer the middle": 1,
  "a sale at any price is too small": 1,
};

t.test("X61, X71, X73, X74, X75, X76, X77, X78, X79, X80, X82: the strategies that game the markets", async (t) => {
  t.equal(STRATEGIES.filter(({ name }) => name in HARMS_IN_VERSION_1).length, 10);
  for (const strategy of STRATEGIES) {
    const { name, rule } = strategy;
    const count = HARMS_IN_VERSION_1[name];
    if (count !== undefined) {
      const { harms, difference } = playOnLedger(strategy, { version: 1, hasDepthStream: false, modules });
      t.equal(harms.length, count, `version 1, ${name}: ${harms.join("; ")}`);
      t.equal(difference, undefined);
    }
    const mended = playOnLedger(strategy, { version: 2, hasDepthStream: true, modules });
    t.strictSame(mended, { harms: [], difference: undefined }, `${rule}, version 2, ${name}: no harm`);
  }
});
