/** The module against its model, which was written from the rules alone. `npm run margin` runs as long as one likes. */

import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../../chaos/scenario/revision_turns.ts";
import { margin } from "../api.ts";
import { compareMargin } from "../sim/comparison.ts";
import { BRANCHES, BRANCHES_OF_DELISTING, BRANCHES_OF_TURNS, BRANCHES_OF_VERSIONS } from "../sim/model/branches.ts";

/** The first three have small amounts, amounts near the bounds, and narrow limits. The others run only while something is not reached. */
const SEEDS = [5, 2, 6, 0, 1, 3, 7, 8, 9];

/** These seeds have revision 0. versions.test.ts has the error. */
const OF_REVISION_1 = ["setProfitWait", "freezeProfits", "setFeeTier", "removeFeeTier"];
/** exits_model.test.ts reaches these. */
const OF_EXITS = ["moveExits", "amendTrigger", "cancelTriggers", "openSizeDiffers"];
const OF_DELISTING = ["setTick", "settleAt", "withdrawFund", "badTick", "badPrice"];
/** products_model.test.ts reaches these. */
const OF_PRODUCTS = ["segregateMargin", "openIsolatedContract", "otherProduct", "badLastDay", "alreadySegregated"];

function missedBy(reached: ReadonlySet<string>): readonly string[] {
  const results = [...reached].map((name) => name.split(": ")[1]);
  return [
    ...BRANCHES.filter((branch) => !reached.has(branch)),
    ...Object.keys(margin.operations).filter((name) => !reached.has(`${name}: ok`)),
    ...Object.keys(margin.errors).filter((name) => !results.includes(name)),
  ].filter((name) => ![...OF_DELISTING, ...OF_REVISION_1, "revisionTooLow", ...OF_EXITS, ...OF_PRODUCTS].includes(name));
}

t.test("X29 to X32, X35 to X37, X41 to X46, MC1, MC4, MC5: compareMargin: module and model are equal in every branch", async (t) => {
  const reached = new Set<string>();
  for (const [turn, seed] of SEEDS.entries()) {
    if (turn >= 3 && missedBy(reached).length === 0) break;
    const run = compareMargin({ seed, operations: 9_000 });
    t.equal(run.difference, undefined, `seed ${seed}`);
    for (const name of run.reached.keys()) reached.add(name);
  }
  t.same(missedBy(reached), [], "every branch of the model, every operation and every error is reached");
});

t.test(
  "X131, X132, X160 to X163: compareMargin: module and model are equal at the latest revision, with budgets of one account and two orders",
  async (t) => {
    const missed = new Set<string>(BRANCHES_OF_TURNS);
    for (const seed of [12, 13, 15, 33, 72, 52, 19, 39, 16, 35]) {
      const { difference, reached } = compareMargin({ seed, operations: 5_000 });
      t.equal(difference, undefined, `seed ${seed}`);
      t.ok(reached.has("X45 one fund"), "accounts pass to the fund");
      for (const name of reached.keys()) missed.delete(name);
    }
    t.same([...missed], [], "every kind of work waits for a later block");
  },
);

t.test("X241: compareMargin: module and model are equal at the latest revision when a plan raises the version", async (t) => {
  for (const seed of [13, 18]) t.equal(compareMargin({ seed, operations: 5_000 }).difference, undefined, `seed ${seed}`);
});

t.test("SC11: module and model are equal at each revision between 0 and the latest", async (t) => {
  for (const turn of MIDDLE_TURNS)
    t.equal(compareMargin({ seed: 10 * turn + 2, operations: 3_000 }).difference, undefined, `revision ${revisionOfTurn(turn)}`);
});

t.test("X240, X241: compareMargin: module and model are equal in version 1, in version 2, and during the migration", async (t) => {
  const missed = new Set<string>([...BRANCHES_OF_VERSIONS, ...OF_REVISION_1.map((name) => `${name}: ok`)]);
  for (const seed of [30, 39, 36, 15, 18, 33, 31, 32, 34, 35, 37, 38]) {
    if (missed.size === 0) break;
    const { difference, reached } = compareMargin({ seed, operations: 7_000 });
    t.equal(difference, undefined, `seed ${seed}`);
    for (const name of reached.keys()) missed.delete(name);
  }
  t.same([...missed], []);
});

t.test("X274, X275: compareMargin: module and model are equal through changes of tick and named settlement prices", async (t) => {
  const missed = new Set<string>([
    ...BRANCHES_OF_DELISTING,
    "setTick: badTick",
    "settleAt: ok",
    "settleAt: badPrice",
    "withdrawFund: ok",
    "withdrawFund: contractExists",
  ]);
  for (const seed of [14, 24, 54]) {
    const { difference, reached } = compareMargin({ seed, operations: 6_000 });
    t.equal(difference, undefined, `seed ${seed}`);
    for (const name of reached.keys()) missed.delete(name);
  }
  t.same([...missed], []);
});
