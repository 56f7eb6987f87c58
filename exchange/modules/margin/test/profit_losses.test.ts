/** The search for losses with fixed seeds. Each is the first random plan of its seed, which `simulate --profit --goal segregated
 *  --revision 2 --seed N --runs 1` prints. Any change to the drawing of steps changes the plans of all seeds, and needs new ones here. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { climb } from "../../../../simulator/profit/climb.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { lossesTarget } from "../sim/profit/losses/target.ts";

const old = lossesTarget(2);
const mended = lossesTarget(LATEST_REVISION);
const FUND_LOSES = /the fund of BTC loses [\d,]{5,}/;

const planOf = (seed: number) => old.movesOf("segregated", createStream(seed, "profit segregated")).samplePlan();

/** These hold under both kinds of margin. */
const OF_EVERY_CHAIN = [
  ["X482", "a hedger's gaining side goes to another fund", 94, /^the bankruptcy of C moves [\d,]+ beyond .* to the fund of ETH$/],
  ["X482", "a hedger loses the gain that waits", 789, /^the bankruptcy of A, beside a waiting feed, moves .* to the fund of ETH$/],
  ["X483", "an empty pool spends a saver's cash", 226, /^saver holds only 1,000,000 of cash, .*; debts exceed the pool of -/],
] as const;

/** The last entry makes the surfaces true in one respect. The fund must then lose nothing. */
const OF_SEGREGATION = [
  ["X484", "coins that are hedged by a short cost the fund", 157_300, /through C, which holds perpetuals beside collateral$/],
  ["X484", "a hedge that is closed while a far jump waits costs the fund", 167_895, /through B, which holds perpetuals after series$/],
  ["X484", "sold puts cost the fund in a fall", 9_532, /through D, which holds series; D holds series, and is closed by force/],
  ["X484", "a forward that stays wrong costs the fund", 1_849, FUND_LOSES, { basis: 0 }],
  ["X484", "a volatility that stays wrong costs the fund", 21_784, FUND_LOSES, { volatility: 60, skew: 0 }],
] as const;

for (const [faults, goals] of [
  [OF_EVERY_CHAIN, ["portfolio", "segregated"]],
  [OF_SEGREGATION, ["segregated"]],
] as const) {
  for (const [rule, title, seed, summary, corrected] of faults) {
    t.test(`${rule}: a random plan finds that at revision 2 ${title}`, async (t) => {
      const plan = planOf(seed);
      t.match(old.evaluate("segregated", plan), { isViolation: true, summary });
      for (const goal of goals) t.match(mended.evaluate(goal, plan), { isViolation: false }, `revision 3, ${goal}`);
      if (corrected === undefined) return;
      const withoutCause = plan.map((step) => (step.move === "surface" ? { ...step, ...corrected } : step));
      t.notMatch(old.evaluate("segregated", withoutCause).summary, FUND_LOSES);
    });
  }
}

for (const { name: goal, about } of mended.goals) {
  t.test(`X480, X481, X482, X483, X484, X485, X486, ${goal}: ${about}`, async (t) => {
    const reached = new Set<string>();
    const observe = ({ cases = [] }) => {
      for (const name of cases) reached.add(name);
    };
    const { best } = await climb(mended, { goal, seed: 1, runsMax: 16, observe });
    t.equal(best.isViolation, false, [best.summary, ...best.plan.map(mended.describe)].join("; "));
    const wanted = [
      "bankruptcy in perpetuals",
      "debt",
      "cash withdrawn",
      ...(goal === "segregated" ? ["series through a large move"] : []),
    ];
    t.same(
      wanted.filter((name) => !reached.has(name)),
      [],
    );
  });
}
