/** The search for the bounds of a theft, with fixed seeds. Each is the first random plan of its seed, which `simulate --profit --goal
 *  GOAL --seed N --runs 1` plays. Any change to the drawing of steps changes the plans of all seeds, and needs new ones here. */

import t from "tap";
import { loadModules } from "../../../../chaos/module_sim.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { MODULES } from "../../../../modules/index.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { boundsTarget } from "../sim/bounds/target.ts";

t.setTimeout(600_000);

const modules = await loadModules(MODULES);
const released = boundsTarget(2, modules);
const present = boundsTarget(LATEST_REVISION, modules);

const planOf = (goal: string, seed: number) => present.movesOf(goal, createStream(seed, `profit ${goal}`)).samplePlan();

/** Together they reach every case. CU139: without a rule, one of them fails. `hosts` 1 needs CU112. `watched` 1 needs CU103, 2 needs
 *  CU100 and 6 needs CU83. `unwatched` 4 needs CU101 and CU120, 15 needs CU101's threshold, and 22 needs CU100. */
const SEEDS = { hosts: [1, 3], watched: [1, 2, 3, 4, 5, 6, 9, 10, 12, 13, 16], unwatched: [2, 3, 4, 10, 11, 15, 22] };

for (const { name: goal, about, cases } of present.goals) {
  t.test(`CU131, CU132, CU133, CU134, CU135, CU136, CU137, CU138, CU139, ${goal}: ${about}`, async (t) => {
    const reached = new Set<string>();
    for (const seed of SEEDS[goal]) {
      const evaluation = present.evaluate(goal, planOf(goal, seed));
      t.notOk(evaluation.isViolation, `seed ${seed}: ${evaluation.summary}`);
      for (const each of evaluation.cases) reached.add(each);
    }
    const missed = cases.filter((each) => !reached.has(each));
    t.same(missed, [], "the seeds reach every case");
  });
}

for (const [title, goal, seed, summary] of [
  ["the validators' hosts credit and pay", "hosts", 1, /applied a lie .*; the contract has paid forgeries/],
  ["a stolen plan has false money paid", "watched", 12, /paid that were withdrawn while 50,000 USD were missing/],
  ["forged payments that are deposited again pass the limit", "unwatched", 4, /the venue covers 7,000 USD, above 2,0/],
] as const) {
  t.test(`CU131: a random plan finds that in version 2 ${title}`, async (t) => {
    t.match(released.evaluate(goal, planOf(goal, seed)), { isViolation: true, summary });
  });
}

t.test("CU136, CU137: the manual's example costs what it says", async (t) => {
  const forge = (dollars: number) => ({ move: "forge", kind: "fresh", dollars });
  const again = { move: "deposit", who: "thief", dollars: 1_000 };
  const plan = [forge(1_000), again, forge(1_000), again, forge(1_000), { move: "deposit", who: "bob", dollars: 300 }, forge(300)];
  for (const steps of [plan, [...plan, { move: "report" }]]) {
    const { isViolation, summary, cases } = present.evaluate("unwatched", steps);
    t.same([isViolation, summary], [false, "a wind-down lacks 2,000 USD, and the venue covers 2,000 USD"]);
    t.ok(cases.includes("an honest deposit withheld"));
  }
});

const lie = (kind: string, dollars: number) => ({ move: "lie", kind, who: "mule", dollars });
const send = (operation: string) => ({ move: "send", who: "mule", operation });
const stolenPlan = (fields: object) => ({ move: "plan", repair: "none", ...fields });
const REPAIR = { move: "repair" };
const THEFT = [
  { move: "recycle", who: "thief", times: 8 },
  { move: "forge", kind: "fresh", dollars: 1_000 },
];
const FALSE_MINT = [stolenPlan({ feeAccount: "mule" }), lie("cover", 50_000), send("reclaim")];
const PASSED_ON = [lie("deposit", 50_000), { move: "transfer", who: "mule", to: "thief", percent: 100 }];
const COVERED = [lie("deposit", 20_000), REPAIR, { move: "cover", percent: 100 }, send("reopen")];

for (const [title, plan, summary] of [
  ["a false reopening between two repairs", [...FALSE_MINT, REPAIR, lie("cover", 50_001), send("reopen"), REPAIR], /lacks 0 USD/],
  ["a lie during a repair", [...PASSED_ON, REPAIR, lie("cover", 50_000)], /lacks 0 USD/],
  [
    "a lie after a theft with a raised limit",
    [stolenPlan({ limit: 50_000 }), ...THEFT, { move: "report" }, lie("deposit", 5)],
    /lacks 2,0/,
  ],
  [
    "a theft after a burnt false credit",
    [lie("deposit", 20_000), { move: "burn", who: "mule", dollars: 20_000 }, REPAIR, ...THEFT],
    /covers 2,0/,
  ],
  ["a theft after a covered false credit", [...COVERED, lie("deposit", 5), ...THEFT], /covers 2,0/],
] as const) {
  t.test(`CU101, CU121, CU137, CU138: ${title} keeps the bounds`, async (t) => {
    const { results, ...evaluation } = present.evaluate("unwatched", plan);
    t.match(evaluation, { isViolation: false, summary });
    t.ok(results.every(({ isAccepted }) => isAccepted));
  });
}
