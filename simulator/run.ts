/** Runs one scenario to its verdict (SIM5) in three phases: faults; then a core of validators with a quorum heals and must make progress;
 *  then all heal and must agree, with an outcome for every transaction. The same scenario always produces the same trace events (SIM1,
 *  SIM2). The modules are an argument (SIM8). Several clusters share one clock and go through the phases together (SIM9). */

import { StrategyError } from "../chaos/byzantine/strategy_files.ts";
import type { Violation } from "../chaos/checks/checker.ts";
import { decisiveOf } from "../chaos/checks/expectation.ts";
import type { ParticipationOptions } from "../chaos/checks/participation.ts";
import type { SimulatedModule } from "../chaos/module_sim.ts";
import { WorkloadError } from "../chaos/modules/application/source.ts";
import { runProbe } from "../chaos/modules/probe.ts";
import { createTally, type Tally } from "../chaos/modules/tally.ts";
import { Hang, Stall, WATCHDOG } from "../chaos/modules/watchdog.ts";
import { nodeCountOf } from "../chaos/scenario/check.ts";
import { clustersOf } from "../chaos/scenario/clusters.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import {
  baselineOf,
  compareSpeed,
  distantBaselineOf,
  findSpeedViolation,
  SPEED_CHECK,
  type SpeedComparison,
} from "../chaos/speed/comparison.ts";
import { createLeaderCounter, leastShareOf } from "../chaos/speed/leader_shares.ts";
import { createSpeedMeter, type Speed } from "../chaos/speed/meter.ts";
import { mergeCoverage } from "../chaos/trace/coverage.ts";
import type { Observer, TraceEvent } from "../chaos/trace/events.ts";
import { createStream } from "../chaos/trace/streams.ts";
import { type Check, mergeChecks, withViolations } from "../chaos/verdict/verdict.ts";
import type { Fixture, SignatureTier } from "../chaos/workload/fixture.ts";
import { createScheduler, Livelock, type Scheduler } from "../chaos/workload/scheduler.ts";
import { sha256 } from "../crypto/hashes.ts";
import { asciiBytes, toHex } from "../types/bytes.ts";
import { createBoundedMap } from "../types/collections/bounded_map.ts";
import type { ByzantineAct } from "./cluster/byzantine_nodes.ts";
import { createFixture } from "./cluster/fixture.ts";
import { type ClusterResult, ClusterRun, type ClusterRunOptions, type Goal, POLL_US, ScenarioError } from "./cluster_run.ts";
import { DirectRun } from "./combined/direct_run.ts";
import { findRefusal } from "./unsimulated.ts";

export { ScenarioError };

export interface RunOptions extends ParticipationOptions, Pick<ClusterRunOptions, "windowHeights"> {
  readonly modules: readonly SimulatedModule[];
  readonly signatures?: SignatureTier;
  /** CM2: if false, each chain runs on one ledger, and observers get no trace event. */
  readonly hasConsensus?: boolean;
  /** The run goes on after a violation until these checks are violated too. */
  readonly goesOnUntil?: readonly string[];
  /** Counts the results of declared modules' operations. */
  readonly tally?: Tally | undefined;
  /** Observers that receive every trace event of cluster 0 before the checkers do. */
  readonly observers?: readonly Observer[];
  /** The same for any cluster. */
  readonly observersOf?: (cluster: number) => readonly Observer[];
  /** Called for each view in which a Byzantine validator of cluster 0 acts. */
  readonly onActs?: (act: ByzantineAct) => void;
  /** Gets cluster 0 before it starts, to intervene in it, and returns one more observer. */
  readonly script?: ClusterRunOptions["script"];
}

/** Of several clusters, `finalHeight` is that of cluster 0, and the other fields cover all. */
export interface RunResult extends ClusterResult {
  /** Does the run show what the scenario expects? */
  readonly verdict: "pass" | "violation";
  /** The violation that failed the run. */
  readonly violation: Violation | undefined;
  /** All violations, including the expected one in a scenario that expects `break`. */
  readonly violations: readonly Violation[];
  /** The trace event that revealed the violation; undefined if it was found at the end of the run. */
  readonly violatingEvent: TraceEvent | undefined;
  readonly events: number;
  readonly simulatedMs: number;
  /** By cluster; absent if the scenario has only one. */
  readonly finalHeights?: readonly number[];
  /** With `expectSpeed`, unless another invariant was violated. */
  readonly speed?: SpeedComparison;
}

export function runScenario(scenario: Scenario, options: RunOptions): RunResult {
  try {
    return probeAndRun(scenario, options);
  } catch (error) {
    if (error instanceof Hang)
      return failureWithoutRun({ invariant: "application", kind: "safety", atUs: 0, validators: [], detail: error.message });
    if (!(error instanceof WorkloadError || error instanceof StrategyError || error instanceof Stall)) throw error;
    throw new ScenarioError(`with seed ${scenario.seed}, ${error.message}`, { cause: error });
  }
}

function probeAndRun(scenario: Scenario, options: RunOptions): RunResult {
  const refusal = findRefusal(scenario, options.modules);
  if (refusal !== undefined) throw new ScenarioError(refusal);
  const probed: Check[] = [];
  for (const each of clustersOf(scenario)) {
    const { violation, checks } = runProbe(each, options.modules, options.tally);
    if (violation !== undefined) return { ...failureWithoutRun(violation), checks };
    probed.push(...checks);
  }
  const run = (own: RunOptions): RunResult =>
    scenario.expectSpeed === undefined ? new Run(scenario, own).finish() : runBesideBaseline(scenario, own);
  const result = probed.length === 0 ? run(options) : repeatAfterStall(run, options);
  return { ...result, checks: mergeChecks([...result.checks, ...probed]) };
}

/** DM13: a run begins anew if the watchdog has interrupted it for nothing, unless somebody has observed it. */
function repeatAfterStall(run: (options: RunOptions) => RunResult, options: RunOptions): RunResult {
  if ((options.observers ?? options.observersOf ?? options.onActs ?? options.script) !== undefined) return run(options);
  return WATCHDOG.repeating(() => {
    const tally = options.tally && createTally();
    const result = run({ ...options, tally });
    if (tally !== undefined) options.tally?.add(tally.summary());
    return result;
  });
}

interface Measured {
  readonly result: RunResult;
  readonly speed: Speed;
  readonly blocksByLeader: readonly number[];
}

const BASELINES_MAX = 256;
/** A search or a shrinker needs the same few baselines for run after run. */
const baselines = createBoundedMap<string, Measured & Pick<RunOptions, "modules">>(BASELINES_MAX);

/** UA1, UA10. Observers and scripts see only the run under attack. */
function runBesideBaseline(scenario: Scenario, options: RunOptions): RunResult {
  const { result, speed: attacked, blocksByLeader } = measure(scenario, options);
  if (result.violation !== undefined) return result;
  const calm = measureBaseline(baselineOf(scenario), options);
  const distant = measureBaseline(distantBaselineOf(scenario) ?? baselineOf(scenario), options);
  const checks = [...result.checks, SPEED_CHECK];
  const failed = (violation: Violation): RunResult => {
    return { ...result, verdict: "violation", violation, violations: [violation], checks: withViolations(checks, [violation]) };
  };
  const ofBaseline = calm.result.violation ?? distant.result.violation;
  if (ofBaseline !== undefined) return failed({ ...ofBaseline, detail: `In the run without the attack: ${ofBaseline.detail}` });
  const leader = leastShareOf(scenario, { attacked: blocksByLeader, calm: calm.blocksByLeader });
  const speed = { ...compareSpeed({ attacked, baseline: distant.speed, leader }), ...(distant !== calm && { calm: calm.speed }) };
  const violation = findSpeedViolation(speed, scenario.phases.faultsMs * 1_000);
  return { ...(violation === undefined ? { ...result, checks } : failed(violation)), speed };
}

function measureBaseline(scenario: Scenario, { modules, signatures = "fast" }: RunOptions): Measured {
  const key = `${signatures} ${JSON.stringify(scenario)}`;
  const known = baselines.get(key);
  if (known?.modules === modules) return known;
  const measured = { modules, ...measure(scenario, { modules, signatures }) };
  baselines.set(key, measured);
  return measured;
}

function measure(scenario: Scenario, options: RunOptions): Measured {
  const meter = createSpeedMeter(scenario);
  const leaders = createLeaderCounter(scenario);
  const result = new Run(scenario, { ...options, observers: [meter.observe, leaders.observe, ...(options.observers ?? [])] }).finish();
  return { result, speed: meter.read(), blocksByLeader: leaders.blocks };
}

/** The result of a run that failed before its cluster produced any trace event. */
export function failureWithoutRun(violation: Violation): RunResult {
  const nothing = { facts: 0, events: 0, simulatedMs: 0, finalHeight: 0, coverage: new Map(), faults: [], traceHash: "0".repeat(32) };
  const checks = withViolations([], [violation]);
  return { verdict: "violation", violation, violations: [violation], violatingEvent: undefined, checks, ...nothing };
}

class Run {
  readonly #scenario: Scenario;
  readonly #scheduler: Scheduler;
  readonly #awaited: Set<string>;
  readonly #clusters: readonly (ClusterRun | DirectRun)[];
  readonly #violations: Violation[] = [];
  #violatingEvent: TraceEvent | undefined;
  #isOver = false;

  constructor(scenario: Scenario, options: RunOptions) {
    const { modules, signatures: tier = "fast", hasConsensus = true, tally, observers = [], observersOf, onActs, script } = options;
    const nodes = clustersOf(scenario).reduce((sum, each) => sum + nodeCountOf(each), 0);
    const scheduler = createScheduler(scenario.ties === "shuffle" ? createStream(scenario.seed, "ties") : undefined, nodes);
    this.#scenario = scenario;
    this.#scheduler = scheduler;
    this.#awaited = new Set(options.goesOnUntil);
    const fixtures: Fixture[] = [];
    for (const each of clustersOf(scenario)) fixtures.push(createFixture(each, { modules, tier, bls: fixtures[0]?.bls }));
    const connected = modules.map((module) => module.connectClusters?.({ fixtures, scheduler }));
    this.#clusters = fixtures.map(
      (fixture, cluster) =>
        new (hasConsensus ? ClusterRun : DirectRun)(fixture, {
          modules: modules.map((module, at) => ({ ...module, ...connected[at]?.[cluster] })),
          scheduler,
          tally,
          awaitsSuspended: options.awaitsSuspended,
          windowHeights: options.windowHeights,
          observers: [...(cluster === 0 ? observers : []), ...(observersOf?.(cluster) ?? [])],
          onActs: cluster === 0 ? onActs : undefined,
          script: cluster === 0 ? script : undefined,
          report: (violation, event) => this.#note(fixtures.length === 1 ? violation : inCluster(violation, cluster), event),
        }),
    );
  }

  finish(): RunResult {
    const scheduler = this.#scheduler;
    try {
      this.#runPhases();
    } catch (error) {
      if (!(error instanceof Livelock)) throw error;
      const detail = `Nothing but a circle: ${error.message}.`;
      this.#note({ invariant: "progress", kind: "liveness", atUs: scheduler.nowUs, validators: [], detail }, undefined);
    }
    const results = this.#clusters.map((cluster) => cluster.finish({ isCutShort: () => this.#isOver }));
    const violation = decisiveOf(this.#violations, { expect: this.#scenario.expect, atUs: scheduler.nowUs });
    const joined = results.reduce(joinResults);
    return {
      ...joined,
      checks: withViolations(joined.checks, this.#scenario.expect === "break" ? [] : this.#violations),
      verdict: violation === undefined ? "pass" : "violation",
      violation,
      violations: this.#violations,
      violatingEvent: this.#violatingEvent,
      events: scheduler.count,
      simulatedMs: Math.round(scheduler.nowUs / 1_000),
      ...(results.length > 1 && { finalHeights: results.map(({ finalHeight }) => finalHeight) }),
    };
  }

  #runPhases(): void {
    // A validator that starts enters a view at once, and so calls a user's strategy.
    for (const cluster of this.#clusters) WATCHDOG.watch(() => cluster.begin());
    this.#runUntil(this.#scenario.phases.faultsMs * 1_000, () => this.#isOver);
    if (!this.#isOver) this.#reach(this.#clusters.flatMap((cluster) => WATCHDOG.watch(() => cluster.healCore()) ?? []));
    if (this.#isOver || this.#scenario.expect === "break") return;
    const settled = this.#clusters.map((cluster) => WATCHDOG.watch(() => cluster.healAll()));
    this.#reach(settled);
    if (!this.#isOver) this.#reach(this.#clusters.map((cluster, index) => cluster.awaitParticipation(settled[index] as Goal)));
  }

  /** Runs until all goals hold at once, since a cluster that has settled can get new work from another. */
  #reach(goals: readonly Goal[]): void {
    if (goals.length === 0) return;
    const scheduler = this.#scheduler;
    const forMs = Math.max(...goals.map((goal) => goal.forMs));
    const endUs = scheduler.nowUs + forMs * 1_000;
    let missed: Goal | undefined;
    const poll = (): void => {
      missed = goals.find((goal) => !goal.isReached());
      if (missed !== undefined && scheduler.nowUs < endUs) scheduler.after(POLL_US, poll);
    };
    poll();
    if (!this.#runUntil(endUs, () => missed === undefined || this.#isOver)) missed?.fail(forMs);
  }

  /** `run` of the scheduler, in the slices of the watchdog (DM13). */
  #runUntil(untilUs: number, isDone: () => boolean): boolean {
    WATCHDOG.watchSlices((isTimeUp) => !this.#scheduler.run(untilUs, () => isDone() || isTimeUp()) || isDone());
    return isDone();
  }

  /** A violation ends the run, unless the scenario expects `break`. */
  #note(violation: Violation, event: TraceEvent | undefined): void {
    this.#violatingEvent ??= event;
    this.#violations.push(violation);
    this.#awaited.delete(violation.invariant);
    if (this.#scenario.expect !== "break" && this.#awaited.size === 0) this.#isOver = true;
  }
}

const inCluster = (violation: Violation, cluster: number): Violation => ({
  ...violation,
  cluster,
  detail: `Cluster ${cluster}: ${violation.detail}`,
});

const joinResults = (left: ClusterResult, right: ClusterResult): ClusterResult => ({
  traceHash: toHex(sha256(asciiBytes(`${left.traceHash}${right.traceHash}`))).slice(0, 32),
  facts: left.facts + right.facts,
  finalHeight: left.finalHeight,
  checks: mergeChecks([...left.checks, ...right.checks]),
  coverage: mergeCoverage(left.coverage, right.coverage),
  faults: [...left.faults, ...right.faults],
});
