/** The climb on a target of numbers, and the options of `simulate --profit`. */

import t from "tap";
import { parseSimulateOptions } from "../../../simulator/options.ts";
import { climb } from "../../../simulator/profit/climb.ts";
import { runProfit } from "../../../simulator/profit/command.ts";
import type { SearchTarget } from "../../../simulator/profit/target.ts";

/** Steps are drawn below 10 and vary by 3, so only climbing reaches a step of `limit`. */
function targetOf(limit: number): SearchTarget<number> {
  return {
    goals: [],
    movesOf: (_, stream) => ({
      firstPlans: 16,
      samplePlan: () => [stream.below(10), stream.below(10), stream.below(10)],
      sampleStep: () => stream.below(10),
      vary: (plan, at) => plan.with(at, Math.min(40, (plan[at] ?? 0) + stream.between(-3, 3))),
    }),
    evaluate(_, plan) {
      const score = Math.max(0, ...plan);
      return { score, isViolation: score >= limit, summary: "", results: [] };
    },
    simpler: (step) => (step > 0 ? [step - 1] : []),
    describe: String,
    mistakeOf: () => undefined,
  };
}

t.test("X170: a climb reaches what no random plan does, and shrinks it to the least violation", async (t) => {
  const climbs = await Promise.all([1, 2, 3, 4, 5].map((seed) => climb(targetOf(15), { goal: "", seed, runsMax: 600 })));
  const plans = climbs.map(({ best }) => best);
  const found = plans.filter(({ isViolation }) => isViolation);
  t.ok(found.length >= 3);
  for (const { plan } of found) t.same(plan, [15]);
});

t.test("X170: a seed repeats, and a climb ends at its budget or without progress", async (t) => {
  const run = (runsMax: number) => climb(targetOf(99), { goal: "", seed: 7, runsMax });
  t.same(await run(600), await run(600));
  t.ok((await run(20)).runs <= 20);
  t.ok((await run(1_000_000)).runs < 2_000);
});

t.test("X486: a search that has not reached one of a goal's cases is inconclusive", async (t) => {
  const { options } = parseSimulateOptions("--profit --seed 1 --runs 4".split(" "));
  function exitCodeWith(cases: readonly string[]): Promise<number> {
    const evaluate = () => ({ score: 0, isViolation: false, summary: "", results: [], cases });
    return runProfit(options, () => [{ ...targetOf(99), goals: [{ name: "calm", about: "", cases: ["a", "b"] }], evaluate }]);
  }
  t.same([await exitCodeWith(["a"]), await exitCodeWith(["a", "b"])], [125, 0]);
});

t.test("simulate --profit: flags that do not go together are refused", async (t) => {
  const refused = {
    "--goal gain": /--goal goes with --profit/,
    "--profit --costs": /does not go with/,
    "--profit --search": /--search does not go with --profit/,
    "--profit --replay a.json --seed 1": /--seed does not go with --replay/,
    "--profit --application a.ts --revision 0": /--revision does not go with/,
    "--profit --revision 9": /--revision/,
  };
  for (const [line, message] of Object.entries(refused)) t.throws(() => parseSimulateOptions(line.split(" ")), message, line);
  const profit = { revision: 0, goals: ["gain", "jump"] };
  t.match(parseSimulateOptions("--profit --revision 0 --goal gain,jump".split(" ")), { options: { first: 1, last: 3, profit } });
});
