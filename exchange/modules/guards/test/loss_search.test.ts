/** The search for loss, with fixed seeds. Each is the first random plan of its seed, which `simulate --profit --goal guards --seed N
 *  --runs 1` plays. Any change to the drawing of steps changes the plans of all seeds, and needs new ones here. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { MODULES } from "../../../../modules/index.ts";
import { checkOut, skipWithout } from "../../../../test/released/releases.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { guardsTarget } from "../sim/loss/target.ts";

t.setTimeout(300_000);

const released = guardsTarget(3, MODULES);
const present = guardsTarget(LATEST_REVISION, MODULES);
const [{ name: goal, cases }] = present.goals;

const planOf = (seed: number) => present.movesOf(goal, createStream(seed, `profit ${goal}`)).samplePlan();

t.test("X68, X121, X540, X541, X542, X543, X544, X545: a stolen key loses no more than the bound, and the owner gets out", async (t) => {
  const reached = new Set<string>();
  for (const seed of [2, 3, 4, 5, 10, 16, 17, 18, 19, 32, 34, 46, 47]) {
    const evaluation = await present.evaluate(goal, planOf(seed));
    t.notOk(evaluation.isViolation, `seed ${seed}: ${evaluation.summary}`);
    for (const each of evaluation.cases) reached.add(each);
  }
  t.same([...reached].sort(), cases.toSorted(), "the seeds reach every case");
});

for (const [title, seed, summary] of [
  ["fees pass the limit", 47, /loses 17,274 USD in the perpetual/],
  ["trades before known moves pass the limit", 4, /loses 24,189 USD in the perpetual/],
  ["takeovers pass the limit", 34, /loses 61,129 USD in the perpetual/],
  ["a cycle of spot markets passes the limit", 22, /loses [\d,]+ USD in spot/],
  ["a stolen second key locks the owner in", 10, /rescue fails with notSecondKey/],
] as const) {
  t.test(`X543: a random plan finds that at revision 3 ${title}`, async (t) => {
    t.match(await released.evaluate(goal, planOf(seed)), { isViolation: true, summary });
  });
}

t.test("X543, X548: a random plan finds that at revision 4 friends raise the limit in spot", async (t) => {
  t.match(await guardsTarget(4, MODULES).evaluate(goal, planOf(18)), { isViolation: true, summary: /loses [\d,]+ USD in spot/ });
});

t.test(
  "X542, X543: a random plan finds that dust defeats the pause of release 0.6.0's SDK",
  { skip: skipWithout("affef8ae") },
  async (t) => {
    const directory = checkOut(t, "affef8ae", ["package.json", "client", "crypto", "modules", "types"]);
    const { guards } = await import(pathToFileURL(join(directory, "modules/guards/client/index.ts")).href);
    const evaluation = await guardsTarget(3, MODULES, guards).evaluate(
      goal,
      planOf(196).filter(({ move }) => move !== "pump"),
    );
    t.match(evaluation, { isViolation: true, summary: /pause fails with tooManyOperations/ });
  },
);

t.test("X544: closes near the mark pass the limit, and stay within the bound for an hour", async (t) => {
  const closes = { move: "churn", times: 3, leverage: 9.5, role: "maker", opening: 0, closing: 2.49 };
  const plan = Array.from({ length: 10 }, () => [closes, { move: "wait", seconds: 300 }]).flat();
  const { score, isViolation, summary } = await present.evaluate(goal, plan);
  t.same([score > 0.6, isViolation], [true, false], summary);
});
