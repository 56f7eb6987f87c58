/** The module and margin against their models. `npm run margin -- --options` runs as long as one likes. */

import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { options } from "../api.ts";
import { compareOptions } from "../sim/comparison.ts";
import { BRANCHES } from "../sim/model/store.ts";

/** The first two have wide and narrow limits, and the third switches to segregated margin. The others run only while something is not reached. */
const SEEDS = [17, 16, 51, 52, 22, 28, 23, 11, 7, 1, 2, 4, 9, 20];

function missedBy(reached: ReadonlySet<string>): readonly string[] {
  const results = [...reached].map((name) => name.split(": ")[1]);
  return [
    ...BRANCHES.filter((branch) => !reached.has(branch)),
    ...Object.keys(options.operations).filter((name) => !reached.has(`${name}: ok`)),
    ...Object.keys(options.errors).filter((name) => !results.includes(name)),
  ];
}

t.test(
  "X33, X40, X67, X93 to X103, X440 to X447, MC1, MC4, MC5: compareOptions: modules and models are equal in every branch",
  async (t) => {
    const reached = new Set<string>();
    for (const [turn, seed] of SEEDS.entries()) {
      if (turn >= 3 && missedBy(reached).length === 0) break;
      const run = compareOptions({ seed, operations: 6_000 });
      t.equal(run.difference, undefined, `seed ${seed}`);
      for (const name of run.reached.keys()) reached.add(name);
    }
    t.same(missedBy(reached), [], "every branch of the model, every operation and every error is reached");
  },
);

t.test("X131, X132: compareOptions at the latest revision, with narrow limits of options, margin and the markets", async (t) => {
  t.equal(compareOptions({ seed: 12, operations: 4_000 }).difference, undefined);
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(compareOptions({ seed: 10 * turn, operations: 3_000 }).difference, undefined, `revision ${revisionOfTurn(turn)}`);
});
