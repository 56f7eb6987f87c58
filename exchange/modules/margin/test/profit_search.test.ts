/** The search for profit with fixed seeds. Nothing tells it of a fault: each violation at revision 0 is recognised by what its shrunk
 *  plan does. Any change to the drawing of steps changes the plans of all seeds, and needs new ones here. */

import t from "tap";
import { type Attempt, climb } from "../../../../simulator/profit/climb.ts";
import type { Step } from "../sim/profit/steps.ts";
import { tradingTarget } from "../sim/profit/target.ts";

const old = tradingTarget(0);
const mended = tradingTarget(1);

const optionsOf = (plan: readonly Step[]) =>
  plan.flatMap((step) => (step.move === "cross" && (step.kind === "call" || step.kind === "put") ? [step] : []));

const FAULTS: readonly (readonly [title: string, goal: string, seed: number, isIt: (found: Attempt<Step>) => boolean])[] = [
  [
    "a spread of options loses more than its portfolio margin",
    "margin",
    4,
    ({ plan }) =>
      new Set(optionsOf(plan).map(({ strike }) => strike)).size > 1 && new Set(optionsOf(plan).map(({ buyer }) => buyer)).size > 1,
  ],
  [
    "a spread of options takes from the fund while the index falls in order",
    "gain",
    1,
    ({ plan }) => new Set(optionsOf(plan).map(({ buyer }) => buyer)).size > 1 && plan.some(({ move }) => move === "price"),
  ],
  [
    "a worthless option closes all series",
    "order",
    1,
    ({ plan, results, summary }) =>
      optionsOf(plan).length === plan.length && /at 0\.01$/.test(results[0]?.text ?? "") && /in a future/.test(summary),
  ],
  [
    "money that goes through a vault uses up the allowance of winners",
    "withdrawal",
    3,
    ({ plan }) => plan.map(({ move }) => move).join() === "joinVault,leaveVault,withdraw",
  ],
  [
    "small orders in front of the makers switch funding off",
    "funding",
    5,
    ({ plan }) => plan.some((step) => step.move === "order" && step.count >= 64 && step.lots < 100),
  ],
];

for (const [title, goal, seed, isIt] of FAULTS) {
  t.test(`X170, X171: the search finds that at revision 0 ${title}`, async (t) => {
    const { best } = await climb(old, { goal, seed, runsMax: 600 });
    t.same([best.isViolation, isIt(best)], [true, true], best.plan.map(old.describe).join("; "));
    t.equal(mended.evaluate(goal, best.plan).isViolation, false, "revision 1 has mended it");
  });
}
