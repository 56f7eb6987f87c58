/** Runs one scenario to its verdict (SIM5) in three phases: faults; then a core of validators with a quorum heals and must make progress;
 *  then all heal and must agree, with an outcome for every transaction. The same scenario always produces the same facts. */

import { createCheckers } from "./checks/all.ts";
import type { Checker, Violation } from "./checks/checker.ts";
import { createDispatcher } from "./checks/dispatcher.ts";
import { decisiveOf } from "./checks/expectation.ts";
import { isQuorumOf } from "./checks/quorum.ts";
import { type BuilderDesk, createBuilderDesk } from "./cluster/builder_desk.ts";
import type { ByzantineAct } from "./cluster/byzantine_nodes.ts";
import { createSimulatedCluster, type SimulatedCluster } from "./cluster/cluster.ts";
import { createFaultController, type FaultController } from "./cluster/faults.ts";
import { Livelock } from "./cluster/scheduler.ts";
import { createWorld, type SignatureTier, type World } from "./cluster/world.ts";
import type { SimulatedModule } from "./module_sim.ts";
import { findChoiceError } from "./modules/declared.ts";
import { probeApplications } from "./modules/probe.ts";
import type { Tally } from "./modules/tally.ts";
import { lastingHonest, nodeCountOf, sparedByEverySet } from "./scenario/check.ts";
import type { Scenario } from "./scenario/manifest.ts";
import { type Coverage, type CoveragePoint, createCoverage } from "./trace/coverage.ts";
import { type Fact, isOfBuilders, type Observer, type Phase } from "./trace/facts.ts";
import { createTraceHash } from "./trace/hash.ts";
import { createStream } from "./trace/streams.ts";
import { createAuditor } from "./workload/auditor.ts";
import { changeOf } from "./workload/key_change.ts";
import { createSealedTruths } from "./workload/sealed_truths.ts";
import { createSearchers, type Searchers } from "./workload/searchers.ts";
import { createWorkload, type Workload } from "./workload/workload.ts";

export interface RunOptions {
  readonly modules: readonly SimulatedModule[];
  readonly signatures?: SignatureTier;
  /** Counts the results of declared modules' operations. */
  readonly tally?: Tally | undefined;
  /** Observers that receive every fact before the checkers do. */
  readonly observers?: readonly Observer[];
  /** Called for each view in which a Byzantine validator acts. */
  readonly onActs?: (act: ByzantineAct) => void;
}

export interface RunResult {
  /** Does the run show what the scenario expects? */
  readonly verdict: "pass" | "violation";
  /** The violation that failed the run. */
  readonly violation: Violation | undefined;
  /** All violations, including the expected one in a scenario that expects `break`. */
  readonly violations: readonly Violation[];
  /** The fact that revealed the violation; undefined if it was found at the end of the run. */
  readonly violatingFact: Fact | undefined;
  readonly traceHash: string;
  readonly facts: number;
  readonly events: number;
  readonly simulatedMs: number;
  /** Highest final height of an honest validator. */
  readonly finalHeight: number;
  readonly coverage: ReadonlyMap<CoveragePoint, number>;
}

/** The scenario's expectation cannot be checked; the message says why. */
export class ScenarioError extends Error {
  override readonly name = "ScenarioError";
}

/** How often the run checks whether a phase is over. */
const POLL_US = 20_000;
/** Slack factor on the core's time per height, since crashed or Byzantine leaders cost views. */
const CORE_SLACK = 3;

export function runScenario(scenario: Scenario, options: RunOptions): RunResult {
  const error = findChoiceError(scenario, options.modules);
  if (error !== undefined) throw new ScenarioError(error);
  const violation = probeApplications(scenario, options.modules);
  return violation === undefined ? new Run(scenario, options).finish() : failureWithoutRun(violation);
}

/** The result of a run that failed before its cluster produced any fact. */
export function failureWithoutRun(violation: Violation): RunResult {
  const nothing = { facts: 0, events: 0, simulatedMs: 0, finalHeight: 0, coverage: new Map(), traceHash: "0".repeat(32) };
  return { verdict: "violation", violation, violations: [violation], violatingFact: undefined, ...nothing };
}

class Run {
  readonly #scenario: Scenario;
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #faults: FaultController;
  readonly #workload: Workload;
  readonly #searchers: Searchers;
  readonly #desks: readonly BuilderDesk[];
  readonly #checkers: readonly Checker[];
  readonly #violations: Violation[] = [];
  readonly #fired = new Set<Checker>();
  readonly #heights: number[];
  readonly #trace = createTraceHash();
  readonly #coverage: Coverage;
  #violatingFact: Fact | undefined;
  /** The fact that the checkers are processing; undefined at the end of the run. */
  #fact: Fact | undefined;
  #isOver = false;

  constructor(scenario: Scenario, options: RunOptions) {
    this.#scenario = scenario;
    this.#coverage = createCoverage(scenario.weights.length);
    const { modules } = options;
    this.#world = createWorld(scenario, { modules, tier: options.signatures ?? "fast" });
    const world = this.#world;
    const count = scenario.weights.length;
    this.#heights = new Array<number>(nodeCountOf(scenario)).fill(0);
    const { chainId, genesis, ed25519, checked } = world;
    const truths = createSealedTruths();
    const sealing = { suite: world.suite, liar: world.liar, truths };
    const keyChangeOf = changeOf.bind(undefined, world);
    this.#workload = createWorkload({
      scenario,
      chainId,
      stream: createStream(scenario.seed, "workload"),
      ed25519,
      modules,
      sealing,
      keyChangeOf,
    });
    this.#searchers = createSearchers({ scenario, chainId, ed25519, modules });
    const keygen = scenario.members && scenario.sealing && world.createKeygen(undefined);
    this.#checkers = [
      ...createCheckers({ cluster: checked, scenario }),
      ...createAuditor({ cluster: checked, scenario, genesis, chainId, modules, truths, keygen, tally: options.tally }),
    ];
    const dispatch = createDispatcher(this.#checkers, {
      validators: count,
      report: (checker, violation) => this.#note(checker, violation),
    });
    const check: Observer = (fact) => {
      this.#fact = fact;
      dispatch(fact);
    };
    const observers: Observer[] = [
      this.#trace.observe,
      ...(options.observers ?? []),
      (fact) => {
        if (isOfBuilders(fact, count)) return;
        this.#faults.observe(fact);
        this.#workload.observe(fact);
      },
      (fact) => this.#follow(fact),
      check,
      (fact) => {
        for (const desk of this.#desks) desk.observe(fact);
      },
      this.#coverage.observe,
    ];
    this.#cluster = createSimulatedCluster({
      world,
      observers,
      isShuffled: scenario.ties === "shuffle",
      onActs: options.onActs ?? (() => undefined),
      onBuildable: (node, opportunity) => this.#desks[node - count]?.onBuildable(opportunity),
    });
    this.#desks = (scenario.builders ?? []).map((plan, index) => {
      const secretKey = world.builderSecretKeys[index] as Uint8Array;
      return createBuilderDesk({ cluster: () => this.#cluster, world, index: count + index, plan, secretKey });
    });
    this.#faults = createFaultController(this.#cluster, scenario);
    this.#cluster.onSave = (validator, durable, edge) => this.#faults.onSave(validator, durable, edge);
  }

  finish(): RunResult {
    const { scheduler } = this.#cluster;
    const { expect } = this.#scenario;
    const core = expect === "pass" ? this.#chooseCore() : [];
    try {
      this.#runPhases(core);
    } catch (error) {
      if (!(error instanceof Livelock)) throw error;
      this.#violations.push({
        invariant: "progress",
        kind: "liveness",
        atUs: scheduler.nowUs,
        validators: [],
        detail: `Nothing but a circle: ${error.message}.`,
      });
      this.#isOver = true;
    }
    this.#enter("end", core);
    this.#fact = undefined;
    if (!this.#isOver || expect === "break") for (const checker of this.#checkers) this.#note(checker, checker.finish?.(scheduler.nowUs));
    const violation = decisiveOf(this.#violations, { expect, atUs: scheduler.nowUs });
    return {
      verdict: violation === undefined ? "pass" : "violation",
      violation,
      violations: this.#violations,
      violatingFact: this.#violatingFact,
      traceHash: this.#trace.digest,
      facts: this.#trace.count,
      events: scheduler.count,
      simulatedMs: Math.round(scheduler.nowUs / 1_000),
      finalHeight: Math.max(...this.#heights.slice(0, this.#scenario.weights.length)),
      coverage: this.#coverage.counts(),
    };
  }

  #runPhases(core: readonly number[]): void {
    const { phases, expect } = this.#scenario;
    this.#enter("faults", core);
    this.#faults.begin();
    this.#submitDue();
    this.#searchDue();
    this.#cluster.scheduler.run(phases.faultsMs * 1_000, () => this.#isOver);
    if (expect === "pass") this.#recoverCore(core);
    if (expect !== "break") this.#settle();
  }

  #follow(fact: Fact): void {
    if (fact.type === "finalized") this.#heights[fact.validator] = fact.blocks.at(-1)?.header.height ?? 0;
    else if (fact.type === "started") this.#heights[fact.validator] = fact.finalHeight;
    else if (fact.type === "saved")
      this.#heights[fact.validator] = fact.durable.finality.at(-1)?.height ?? (this.#heights[fact.validator] as number);
  }

  /** Records only the first violation of each checker. It ends the run, unless the scenario expects `break`. */
  #note(checker: Checker, violation: Violation | undefined): void {
    if (violation === undefined || this.#fired.has(checker)) return;
    this.#fired.add(checker);
    this.#violatingFact ??= this.#fact;
    this.#violations.push(violation);
    if (this.#scenario.expect !== "break") this.#isOver = true;
  }

  #enter(phase: Phase, core: readonly number[]): void {
    this.#cluster.emit({ type: "phase", atUs: this.#cluster.scheduler.nowUs, phase, core });
  }

  #submitDue(): void {
    const { scheduler, nodes } = this.#cluster;
    const { nowUs } = scheduler;
    const due = this.#workload.due(nowUs);
    let request: Uint8Array[] = [];
    for (const [index, { client, validator, bytes }] of due.entries()) {
      const parsed = this.#cluster.parse(bytes);
      this.#cluster.emit({
        type: "submitted",
        atUs: nowUs,
        validator,
        client,
        bytes,
        hash: parsed.ok ? parsed.transaction.hash : undefined,
      });
      request.push(bytes);
      const next = due[index + 1];
      if (request.length < (this.#scenario.workload.request?.count ?? 1) && next?.client === client && next.validator === validator)
        continue;
      if (nodes[validator]?.state === "up") nodes[validator]?.submit(request, client);
      request = [];
    }
    const next = this.#workload.nextDueUs;
    scheduler.after(next === undefined ? POLL_US : Math.max(1_000, next - nowUs), () => this.#submitDue());
  }

  #searchDue(): void {
    const { scheduler } = this.#cluster;
    const { nowUs } = scheduler;
    const finalHeight = Math.max(...this.#heights);
    for (const { builders, open, ...group } of this.#searchers.due(nowUs, finalHeight)) {
      if (open !== undefined) this.#workload.follow(open, nowUs);
      for (const builder of builders) this.#desks[builder]?.submit(group);
    }
    const next = this.#searchers.nextDueUs;
    if (next !== undefined) scheduler.after(Math.max(1, next - nowUs), () => this.#searchDue());
  }

  /** Picks honest validators that no fault removes permanently, in random order: either all of them, or enough for a quorum of any set. */
  #chooseCore(): readonly number[] {
    const { weights, seed, members } = this.#scenario;
    const lasting = lastingHonest(this.#scenario);
    const stream = createStream(seed, "core");
    const candidates = stream.shuffled([...this.#world.checked.honest].filter((validator) => lasting.includes(validator)));
    const isAll = stream.chance(0.5);
    const core: number[] = [];
    const isEnough = (): boolean =>
      members === undefined ? isQuorumOf(core, weights) : weights.length - core.length <= sparedByEverySet(members);
    for (const candidate of candidates) {
      if (!isAll && isEnough()) break;
      core.push(candidate);
    }
    if (!isEnough()) {
      throw new ScenarioError('no quorum of honest validators survives the faults, so progress cannot be expected: use expect: "stall"');
    }
    return core.sort((left, right) => left - right);
  }

  #recoverCore(core: readonly number[]): void {
    if (this.#isOver) return;
    const target = Math.max(...this.#heights) + this.#scenario.phases.coreHeights;
    this.#enter("core", core);
    this.#faults.healCore(core);
    this.#runUntil(this.#coreMsMax(), () => core.every((validator) => (this.#heights[validator] as number) >= target), {
      what: `The core ${core.join(", ")} did not reach height ${target}`,
      validators: core,
    });
  }

  /** Allows each height one failed view, one heartbeat and the resending of lost messages, each at its slowest. */
  #coreMsMax(): number {
    const { protocol, phases } = this.#scenario;
    return CORE_SLACK * (phases.coreHeights + 1) * (3 * protocol.deltaMsMax + protocol.heartbeatMs + 8 * protocol.resendMs);
  }

  #settle(): void {
    if (this.#isOver) return;
    this.#enter("heal", []);
    this.#faults.healAll();
    const target = Math.max(...this.#heights) + 1;
    const following = [...this.#world.checked.honest];
    this.#runUntil(
      this.#scenario.phases.settleMsMax,
      () => {
        const running = following.filter((validator) => this.#cluster.nodes[validator]?.state === "up");
        const heights = running.map((validator) => this.#heights[validator] as number);
        const isLevel = heights.every((height) => height >= target && height === heights[0]);
        const isFollowed = this.#heights.slice(this.#scenario.weights.length).every((height) => height >= target);
        const isServed = this.#workload.isSettled && this.#workload.outstanding.length === 0;
        return isLevel && isFollowed && isServed && running.every((validator) => this.#hasKey(validator));
      },
      {
        what: `After all faults were healed, not all honest validators came level above height ${target - 1} with every client answered`,
        validators: following,
      },
    );
  }

  /** A chain with an encrypted mempool must have a sealing key by the end of the run. */
  #hasKey(validator: number): boolean {
    return this.#scenario.sealing === undefined || this.#cluster.nodes[validator]?.replica?.sealingKey !== undefined;
  }

  #runUntil(forMs: number, isDone: () => boolean, failure: { readonly what: string; readonly validators: readonly number[] }): void {
    const { scheduler } = this.#cluster;
    const endUs = scheduler.nowUs + forMs * 1_000;
    let isReached = false;
    const poll = (): void => {
      isReached = isDone();
      if (!isReached && scheduler.nowUs < endUs) scheduler.after(POLL_US, poll);
    };
    poll();
    const isDoneInTime = scheduler.run(endUs, () => isReached || this.#isOver);
    if (isDoneInTime) return;
    const heights = this.#heights.map((height, validator) => `${validator}: ${height} (${this.#cluster.nodes[validator]?.state})`);
    const owed = this.#workload.outstanding.map((what) => ` Still due: ${what}.`);
    const detail = `${failure.what} within ${forMs} ms. Final heights by validator: ${heights.join(", ")}.${owed.join("")}`;
    this.#violations.push({ invariant: "progress", kind: "liveness", atUs: scheduler.nowUs, validators: failure.validators, detail });
    this.#isOver = true;
  }
}
