/** The search for harm with seeds that find each fault early. Nothing tells it of a fault: each is recognised among the violations that a
 *  climb meets, since shrinking may end at a simpler relative. Any change to the drawing of steps needs new seeds here. */

import t from "tap";
import { climb } from "../../../../simulator/profit/climb.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { Step } from "../sim/harm/steps.ts";
import { crashTarget } from "../sim/harm/target.ts";

const old = crashTarget(1);
const present = crashTarget(LATEST_REVISION);

const FAULTS: readonly (readonly [title: string, goal: string, seed: number, runsMax: number, report: RegExp])[] = [
  ["failing reduce-only orders stop an auction", "budget", 5, 32, /an auction .* runs out.*reduce-only/],
  ["orders that cannot trade destroy a stop", "exit", 114, 5, /the stop.*had \d trades, and \d\d+ orders.*limit to 1\b/],
  ["an auction liquidates a whole position", "liquidation", 109, 6, /closes (\S+) of the \1 lots/],
  ["one tick of a collapsed price takes from the fund", "collapse", 2, 32, /may take 0; the token is at \d ticks/],
  ["a switched loss limit sets funding", "premium", 3, 40, /get 0;.*limit to 1, in.*limit to 1,000,000, in the last/],
  ["a position without bids shields another", "liquidation", 109, 6, /the token gets no order.*the maker leaves the coin/],
];

for (const [title, goal, seed, runsMax, report] of FAULTS) {
  t.test(`X290, X291: the search finds that at revision 1 ${title}`, async (t) => {
    let found: readonly Step[] = [];
    const evaluate: typeof old.evaluate = (_, plan) => {
      const evaluation = old.evaluate(goal, plan);
      if (evaluation.isViolation && report.test([evaluation.summary, ...plan.map(old.describe)].join("; "))) found = plan;
      return evaluation;
    };
    await climb({ ...old, evaluate }, { goal, seed, runsMax });
    t.not(found.length, 0, found.map(old.describe).join("; "));
    t.equal(present.evaluate(goal, found).isViolation, false, "the present rules have mended it");
  });
}
