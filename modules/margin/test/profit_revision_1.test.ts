/** A short search for profit under the present rules. `simulate --profit --minutes 60` is the thorough one. */

import t from "tap";
import { climb } from "../../../simulator/profit/climb.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { tradingTarget } from "../sim/profit/target.ts";

const target = tradingTarget(LATEST_REVISION);

for (const { name, about } of target.goals) {
  t.test(`X173 to X176, ${name}: ${about}`, async (t) => {
    const { best } = climb(target, { goal: name, seed: 1, runsMax: 30 });
    t.equal(best.isViolation, false, [best.summary, ...best.plan.map(target.describe)].join("; "));
  });
}
