/** Whole runs with fast finality: the option, the plan, the strategies against it, and forks. */

import t from "tap";
import { createAttributionChecker } from "../../chaos/checks/attribution.ts";
import { createCommitDistanceChecker } from "../../chaos/checks/commit_distance.ts";
import { createFinalClaims } from "../../chaos/checks/final_claims.ts";
import { createQuorum } from "../../chaos/checks/quorum.ts";
import { createShownCertificates } from "../../chaos/checks/shown_certificates.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { expandSeed } from "../../chaos/scenario/expand.ts";
import { hasFastFinality, seedWithFastFinality } from "../../chaos/scenario/finality.ts";
import { FAST_STRATEGIES, type Scenario, type StrategyName } from "../../chaos/scenario/manifest.ts";
import { readScenario } from "../../chaos/scenario/read.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import type { CoveragePoint } from "../../chaos/trace/coverage.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { isSkip } from "../../types/votes/skip.ts";
import { createFixture, readCorpusScenario, runScenario } from "../support/simulator.ts";

function run(given: Scenario) {
  const events: TraceEvent[] = [];
  return { ...runScenario(given, { observers: [(event) => void events.push(event)] }), events };
}

t.test("SC10: --finality takes standard or fast", async (t) => {
  t.match(parseSimulateOptions([]), { options: { finality: "standard" } });
  t.match(parseSimulateOptions(["--finality", "fast"]), { options: { finality: "fast" } });
  t.throws(() => parseSimulateOptions(["--finality", "quick"]), /takes standard or fast, not "quick"/);
  t.throws(() => parseSimulateOptions(["--finality", "fast", "--story", "all"]), /not with --story/);
});

t.test("SC10: fast seeds draw plans and every new strategy, and can be written and read", async (t) => {
  const seeds = Array.from({ length: 120 }, (_, seed) => seedWithFastFinality(expandSeed(seed)));
  const drawn = seeds.flatMap(({ byzantine }) => byzantine.map(({ strategy }) => strategy));
  t.same(
    FAST_STRATEGIES.filter((name) => !drawn.includes(name)),
    [],
  );
  t.ok(seeds.every(hasFastFinality));
  for (const finality of ["fast", undefined]) {
    const seed = seeds.find((each) => each.finality === finality) as Scenario;
    t.same(readScenario(writeScenario(seed), { format: "yaml" }), { ok: true, scenario: seed });
  }
});

t.test("FF15: after a plan, a restart, a state sync and a change of the set, every validator signs fast votes", async (t) => {
  const { violation, events } = run(readCorpusScenario("fast_by_plan").scenario);
  t.equal(violation, undefined);
  const votes = events.filter((event) => event.type === "signedVote").filter(({ vote }) => vote.ballot.kind === "fastVote");
  t.ok(votes.every(({ vote }) => vote.ballot.height > 8));
  t.same([...new Set(votes.flatMap(({ vote, validator }) => (vote.ballot.epoch > 0 ? [validator] : [])))].sort(), [0, 2, 3, 4, 5]);
});

t.test("FF3: a validator that catches up is offered a fast QC as a proof, and does not take it", async (t) => {
  const { scenario } = readCorpusScenario("fast_lesser_proofs");
  const { violation, events } = run(scenario);
  t.equal(violation, undefined);
  const responses = events.flatMap((event) =>
    event.type === "delivered" && event.to === 0 && event.message.type === "response" ? [event.message.response] : [],
  );
  const proofs = responses.flatMap((response) => (response.type === "headers" ? (response.certificate ?? []) : []));
  t.ok(proofs.some((proof) => proof.ballot.kind === "fastVote" && !createQuorum(scenario.weights).provesFinality(proof)));
});

t.test("FF14: starvedCommits leaves revision 0 without CCs, which the checker reports, and revision 1 with them", async (t) => {
  const { scenario } = readCorpusScenario("fast_starved_commits");
  const [before, after] = [0, 1].map((revision) => {
    const { violation, events } = run({ ...scenario, revision });
    t.equal(violation, undefined);
    t.ok(events.some((event) => event.type === "byzantineAct" && event.what === "leaves its block without a CC"));
    const checker = createCommitDistanceChecker({ honest: new Set([0, 1, 2]) });
    return events.flatMap((event) => checker.observe(event) ?? [])[0];
  });
  t.match(before, { invariant: "progress", detail: /has no CC from height/ });
  t.equal(after, undefined);
});

for (const [name, quorum] of [
  ["fast_wrong_results", 3],
  ["fast_wrong_results_one_lost", 5],
] as const) {
  t.test(`FF17: ${name} halts, and goes on by skips once the results are replaced`, async (t) => {
    const { violation, events } = run(readCorpusScenario(name).scenario);
    t.equal(violation, undefined);
    const skips = events.filter((event) => event.type === "signedVote").filter(({ vote }) => isSkip(vote.ballot));
    t.ok(new Set(skips.map(({ validator }) => validator)).size >= quorum);
  });
}

const EFFECTS: readonly (readonly [StrategyName, CoveragePoint])[] = [
  ["fastVoteAndTimeout", "fastVoteAndTimeoutEvidence"],
  ["keepEverything", "commitAndKeepEvidence"],
  ["phantomBlocks", "keptBlockFinal"],
  ["mixedVotes", "commitAndKeepEvidence"],
  ["privateCertificate", "fastBlockFinalByCc"],
  ["keptFork", "beatenByTwoHeaders"],
  ["equivocatingLeader", "ownBlockBeaten"],
  ["doubleVote", "doubleVoteEvidence"],
];

for (const [strategy, point] of EFFECTS) {
  t.test(`${strategy}: one of seven acts on a fast chain, which passes and reaches ${point}`, async (t) => {
    const options = {
      validators: 7,
      finality: "fast",
      workload: { perSecond: 40, mix: { transfer: 1 } },
      phases: { faultsMs: 500 },
    } as const;
    const { violation, coverage, events } = run(scenario(strategy, options).byzantineValidator(3, strategy).build());
    t.equal(violation, undefined);
    t.ok(events.some(({ type }) => type === "byzantineAct"));
    t.not(coverage.get(point), 0);
  });
}

const FORKS = [
  ["must_break_fast_split_brain", [/fastVote for both/, /fastVote for both/]],
  ["must_break_kept_fork", [/two headers/, /was not beaten/]],
] as const;

for (const [name, offences] of FORKS) {
  t.test(`FF11: ${name} forks, and exactly the Byzantine validators are named`, async (t) => {
    const { scenario } = readCorpusScenario(name);
    const { violation, events } = run(scenario);
    t.equal(violation, undefined);
    const { checked } = createFixture(scenario, "fast");
    const shown = createShownCertificates(checked);
    const attribution = createAttributionChecker(checked, { shown, claims: createFinalClaims(checked, shown) });
    for (const event of events) attribution.observe(event);
    t.same(
      attribution.offences.map(({ validator }) => validator),
      [2, 3],
    );
    t.match(
      attribution.offences.map(({ what }) => what),
      offences,
    );
  });
}
