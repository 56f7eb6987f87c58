/** The verdict of a measured run and of a script, and their wait for a restarted validator. No process is started. */

import t from "tap";
import { type Check, checkOf, verdictOf } from "../../chaos/verdict/verdict.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { Monitor } from "../../testnet/monitor/monitor.ts";
import { createRpcClient } from "../../testnet/monitor/rpc_client.ts";
import type { RunResult } from "../../testnet/run/summary.ts";
import { describeScenario, stageOf } from "../../testnet/scenarios/process_scenarios/stage.ts";
import { CheckFailure, violationsOf } from "../../testnet/verdict/failures.ts";
import { type Activity, awaitParticipation, watchActivity } from "../../testnet/verdict/participation.ts";
import { createEvidence, type Evidence, outcomeOf } from "../../testnet/verdict/run_verdict.ts";
import { parseOptions } from "../support/testnet.ts";
import { chainOf, startFakeValidator } from "./fake_validator.ts";

interface Given extends Partial<Evidence> {
  readonly blocks?: number;
  readonly failure?: CommandFailure;
  readonly killOne?: object;
  readonly more?: object;
}

function outcomeAfter(line: string, { blocks = 9, failure, killOne, more, ...evidence }: Given = {}) {
  const parsed = parseOptions(line.split(" "), "node");
  if (parsed.type !== "run") throw new Error("these arguments ask for help");
  const violations = failure === undefined ? [] : [...violationsOf(failure)];
  return outcomeOf({
    options: parsed.options,
    monitor: { agreement: { height: blocks, comparedHeight: blocks, comparedBlocks: blocks } } as Monitor,
    counters: { submitted: 5 },
    evidence: { ...createEvidence(), starts: 4, isConcluded: failure === undefined, violations, ...evidence },
    failure,
    killOne,
    ...more,
  } as RunResult);
}

const namesOf = (checks: readonly Check[], wanted: Check["outcome"]) =>
  checks.flatMap(({ name, outcome }) => (outcome === wanted ? name : []));

t.test("TV1, TV2: a run's outcome and exit code follow from what it has tested", async (t) => {
  const subject = { name: "margin.conserved", count: 1, unit: "traders" };
  const lost = checkOf({ ...subject, violation: { kind: "safety", detail: "1 is missing" } });
  const unread = checkOf({ ...subject, incomplete: "no response", isRequired: true });
  const [killing, builders] = ["--duration 9 --kill-one", "--duration 9 --builders 1 --kill-builders"];
  const cases: readonly (readonly [name: string, line: string, given: Given, outcome: string, exitCode: number])[] = [
    ["healthy", "--json", {}, "held", 0],
    ["no block, also after Ctrl-C", "--json", { blocks: 0, isInterrupted: true }, "inconclusive", 125],
    ["no block, allowed", "--allow-inconclusive", { blocks: 0 }, "inconclusive", 0],
    ["Ctrl-C before the kill", killing, { isInterrupted: true }, "held", 0],
    ["no kill", killing, {}, "inconclusive", 125],
    ["the victim has not voted", killing, { killOne: {} }, "inconclusive", 125],
    ["the victim works again", killing, { killOne: {}, hasParticipated: true }, "held", 0],
    ["no builder was killed", builders, {}, "inconclusive", 125],
    ["a builder was killed", builders, { buildersKilled: 1 }, "held", 0],
    ["unreadable books", "--json", { checks: [unread] }, "inconclusive", 125],
    ["lost money", "--allow-inconclusive", { checks: [lost], isInterrupted: true }, "violated", 129],
    ["a full disk", "--allow-inconclusive", { failure: new CommandFailure("environment", "") }, "inconclusive", 2],
  ];
  for (const [name, line, given, outcome, exitCode] of cases) t.has(outcomeAfter(line, given), { verdict: { outcome }, exitCode }, name);
  t.same(outcomeAfter("--json", { checks: [lost] }).failure, { code: "safety", message: "margin.conserved: 1 is missing" });
  t.same(namesOf(outcomeAfter("--validators 1 --load 0").verdict.checks, "held"), ["progress", "noCrash"], "only what applies is held");
  t.same(namesOf(outcomeAfter("--json", { excused: 2 }).verdict.checks, "unchecked"), ["everyTransactionAnswered"], "TN3: an excused loss");
  const { verdict } = outcomeAfter("--json", { failure: new CheckFailure("stateRoots", "safety", "") });
  t.same(
    [namesOf(verdict.checks, "violated"), namesOf(verdict.checks, "unchecked")],
    [["stateRoots"], ["progress", "everyTransactionAnswered"]],
  );
});

t.test("VD7: a load that is wholly refused, or a builder's file that never bids, is inconclusive", async (t) => {
  const refusing = (refused: number) => ({ sealedCounters: { submitted: 5, refused, refusals: new Map([["unknownSuite", refused]]) } });
  const codeOf = (more: object): number => outcomeAfter(`--builder ${import.meta.filename}`, { more }).exitCode;
  t.same([refusing(5), refusing(4), { builders: { bids: 0 } }, { builders: { bids: 1 } }].map(codeOf), [125, 0, 125, 0]);
});

t.test("TV8: a script's commands and counts are its faults, and its workload's checks are its own", async (t) => {
  const check = checkOf({ name: "margin.conserved", count: 1, unit: "traders" });
  const testnet = { perform: async () => undefined, concludeWorkload: async () => ({ margin: { others: { more: { checks: [check] } } } }) };
  const stage = stageOf(testnet as never, { say: () => undefined, event: () => undefined } as never, new AbortController().signal);
  await stage.act("only a note", []);
  await stage.act("kill and restart", [1], {}, {});
  stage.count("a missed moment", { count: 0, unit: "disputes" });
  await stage.concludeWorkload();
  const faults = await stage.countFaults();
  t.same(
    faults.map(({ fault, count }) => [fault, count]),
    [
      ["kill and restart", 2],
      ["a missed moment", 0],
    ],
  );
  t.same([stage.checks, verdictOf({ checks: stage.checks, faults }).outcome], [[check], "inconclusive"]);
});

t.test("TV1, TV8: a script's failure violates the check that it names, or the usual one of its kind", async (t) => {
  const cases: [Error, string][] = [
    [new CheckFailure("signedOnce", "safety", ""), "signedOnce"],
    [new CheckFailure("participation", "liveness", ""), "participation"],
    [new CommandFailure("safety", ""), "agreement"],
    [new CommandFailure("liveness", ""), "progress"],
    [new CommandFailure("usage", ""), "noCrash"],
    [new Error(""), "noCrash"],
  ];
  for (const [error, invariant] of cases) t.has(await describeScenario(() => Promise.reject(error), {} as never), [{ invariant }]);
});

t.test("TV3: a vote counts only where another validator has it, and a block only if its view is new", async (t) => {
  const [fakes, real] = [await Promise.all([startFakeValidator(), startFakeValidator()]), createRpcClient()];
  t.teardown(() => Promise.all([real.close(), ...fakes.map((fake) => fake.close())]));
  for (const fake of fakes) fake.blocks = chainOf(2).map((block) => ({ ...block, proposer: 2 - block.height }));
  // Validator 1 has its own vote, and sends it to nobody.
  const viewsAt = (base: string) => [{ votesMs: base === fakes[1].rpc ? { 0: 1, 1: 1 } : { 0: 1 }, commitVotesMs: {} }];
  const get: typeof real.get = async (base, path, deadlineMs) =>
    path.startsWith("/v1/views") ? { status: 200, text: JSON.stringify({ views: viewsAt(base) }) } : real.get(base, path, deadlineMs);
  const targets = () => fakes.map(({ rpc }, validator) => ({ validator, rpc }));
  t.same(await watchActivity({ ...real, get }, targets)(), { blocks: 2, leaders: new Set([0]), voters: new Set([0]), lagging: new Set() });
  t.same((await watchActivity(real, targets)()).voters, new Set([0, 1]), "a release without that route shows no votes");
});

/** Waits for validator 3 of four, on a clock of its own. */
function participationOf(activityAt: (seconds: number) => Partial<Activity> & Pick<Activity, "blocks">): Promise<string | undefined> {
  let nowMs = 0;
  const look = async () => ({ leaders: new Set([3]), voters: new Set([3]), lagging: new Set<number>(), ...activityAt(nowMs / 1_000) });
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
  };
  return awaitParticipation([3], { size: 4, look, sleep, nowMs: () => nowMs });
}

t.test("TV3: a validator that does not vote or lead is a violation, and one on a slow chain is waited for", async (t) => {
  const others = new Set([0, 1, 2]);
  await t.rejects(
    participationOf((seconds) => ({ blocks: 20 * seconds, voters: others })),
    { check: "participation", message: /no vote/ },
  );
  await t.rejects(
    participationOf((seconds) => ({ blocks: 20 * seconds, leaders: others })),
    { check: "participation", message: /led none/ },
  );
  await t.rejects(
    participationOf(() => ({ blocks: 1, leaders: others })),
    /nothing became final/,
  );
  t.match(await participationOf((seconds) => ({ blocks: 20 * seconds, voters: others, lagging: new Set([3]) })), /stays behind/);
  await t.resolves(participationOf((seconds) => ({ blocks: Math.floor(seconds / 10), ...(seconds < 2_000 && { leaders: others }) })));
});
