/** A short search for profit under the present rules. `simulate --profit --minutes 60` is the thorough one. */

import t from "tap";
import { climb } from "../../../../simulator/profit/climb.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { tradingTarget } from "../sim/profit/target.ts";

const target = tradingTarget(LATEST_REVISION);

for (const { name, about } of target.goals) {
  t.test(`X173 to X176, ${name}: ${about}`, async (t) => {
    const { best } = await climb(target, { goal: name, seed: 1, runsMax: 30 });
    t.equal(best.isViolation, false, [best.summary, ...best.plan.map(target.describe)].join("; "));
  });
}

t.test("X158: a future whose settlement window fell into an outage is liquidated while its mark follows the index", async (t) => {
  const plan = [
    { move: "cross", buyer: "B", seller: "A", kind: "future", strike: 110, hours: 24, lots: 3_000_000, offset: 0 },
    { move: "withdraw", from: "each", share: 100, repeats: false },
    { move: "wait", waitSeconds: 90_000 },
    { move: "price", percent: -54, seconds: 1 },
  ] as const;
  t.match(target.evaluate("gain", plan), { isViolation: false, summary: /0 of its lots went bankrupt/ });
  t.equal(tradingTarget(0).evaluate("gain", plan).isViolation, true);
});
