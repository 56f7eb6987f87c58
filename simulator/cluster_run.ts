/** One cluster of a run, with its faults, clients and checkers. run.ts owns the clock and takes it through the phases (SIM5). */

import { createCheckers } from "../chaos/checks/all.ts";
import type { Checker, Violation } from "../chaos/checks/checker.ts";
import { createDispatcher } from "../chaos/checks/dispatcher.ts";
import {
  createParticipationChecker,
  type ParticipationChecker,
  type ParticipationOptions,
  ROTATIONS_MAX,
} from "../chaos/checks/participation.ts";
import { createPremisesChecker } from "../chaos/checks/premises.ts";
import { isQuorumOf } from "../chaos/checks/quorum.ts";
import { checksOf } from "../chaos/checks/results.ts";
import { withSecondNodes } from "../chaos/checks/signers.ts";
import { createSubjectCounter, type SubjectCounter } from "../chaos/checks/subjects.ts";
import { WINDOW_HEIGHTS } from "../chaos/checks/window.ts";
import { exceptWrongResults } from "../chaos/checks/wrong_results.ts";
import type { SimulatedModule } from "../chaos/module_sim.ts";
import { canShrinkToThree } from "../chaos/modules/consortium_run.ts";
import type { Tally } from "../chaos/modules/tally.ts";
import { lastingHonest, nodeCountOf, sparedByEverySet } from "../chaos/scenario/check.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { nodesOfValidator } from "../chaos/scenario/signer_plan.ts";
import { type Coverage, type CoveragePoint, createCoverage } from "../chaos/trace/coverage.ts";
import { isOfBuilders, type Observer, type Phase, type TraceEvent } from "../chaos/trace/events.ts";
import { createTraceHash } from "../chaos/trace/hash.ts";
import { createStream } from "../chaos/trace/streams.ts";
import { effectsOf } from "../chaos/verdict/effects.ts";
import type { Check, FaultEffects } from "../chaos/verdict/verdict.ts";
import { createAuditor } from "../chaos/workload/auditor.ts";
import { followsKeygen } from "../chaos/workload/auditor_options.ts";
import type { Fixture } from "../chaos/workload/fixture.ts";
import { isConsortiumRun } from "../chaos/workload/genesis.ts";
import { changeOf } from "../chaos/workload/key_change.ts";
import type { Scheduler } from "../chaos/workload/scheduler.ts";
import { createSealedTruths } from "../chaos/workload/sealed_truths.ts";
import { createSearchers, type Searchers } from "../chaos/workload/searchers.ts";
import { simulatedNodesOf } from "../chaos/workload/simulated_nodes.ts";
import { createWorkload, type Workload } from "../chaos/workload/workload.ts";
import { type BuilderDesk, createBuilderDesk } from "./cluster/builder_desk.ts";
import type { ByzantineAct } from "./cluster/byzantine_nodes.ts";
import { createSimulatedCluster, type SimulatedCluster } from "./cluster/cluster.ts";
import { createFaultController, type FaultController } from "./cluster/faults.ts";
import { createForgetting } from "./cluster/forgetting.ts";
import { beginSignerFaults, type SignerFaults } from "./signers/faults.ts";

export interface ClusterRunOptions extends ParticipationOptions {
  readonly modules: readonly SimulatedModule[];
  readonly scheduler: Scheduler;
  readonly tally: Tally | undefined;
  readonly observers: readonly Observer[];
  readonly onActs: ((act: ByzantineAct) => void) | undefined;
  readonly script: ((cluster: SimulatedCluster) => Observer) | undefined;
  /** SIM16: defaults to WINDOW_HEIGHTS. */
  readonly windowHeights?: number | undefined;
  /** `fact` revealed the violation; undefined if no single one did. */
  report(violation: Violation, event: TraceEvent | undefined): void;
}

/** What a cluster must reach in a phase. */
export interface Goal {
  readonly forMs: number;
  isReached(): boolean;
  /** Reports that so much time was not enough. */
  fail(forMs: number): void;
}

export interface ClusterResult {
  readonly traceHash: string;
  readonly facts: number;
  /** Highest final height of an honest validator. */
  readonly finalHeight: number;
  readonly coverage: ReadonlyMap<CoveragePoint, number>;
  readonly checks: readonly Check[];
  /** EF1: the effects of each written fault and strategy. */
  readonly faults: readonly FaultEffects[];
}

/** The scenario's expectation cannot be checked; the message says why. */
export class ScenarioError extends Error {
  override readonly name = "ScenarioError";
}

/** How often the run checks whether a phase is over. */
export const POLL_US = 20_000;
/** Slack factor on the core's time per height, since crashed or Byzantine leaders cost views. */
const CORE_SLACK = 3;

export class ClusterRun {
  readonly #options: ClusterRunOptions;
  readonly #scenario: Scenario;
  readonly #fixture: Fixture;
  readonly #cluster: SimulatedCluster;
  readonly #faults: FaultController;
  readonly #workload: Workload;
  readonly #searchers: Searchers;
  readonly #desks: readonly BuilderDesk[];
  readonly #checkers: readonly Checker[];
  readonly #participation: ParticipationChecker;
  readonly #counter: SubjectCounter;
  /** The first violation of each checker. */
  readonly #fired = new Map<Checker, Violation>();
  readonly #heights: number[];
  readonly #trace = createTraceHash();
  readonly #coverage: Coverage;
  /** The trace event that the checkers are processing; undefined at the end of the run. */
  #event: TraceEvent | undefined;
  #core: readonly number[] = [];
  #signerFaults: SignerFaults | undefined;

  constructor(fixture: Fixture, options: ClusterRunOptions) {
    const { scenario } = fixture;
    this.#options = options;
    this.#scenario = scenario;
    this.#coverage = createCoverage(scenario.weights.length);
    const { modules } = options;
    this.#fixture = fixture;
    const count = scenario.weights.length;
    this.#heights = new Array<number>(nodeCountOf(scenario)).fill(0);
    const { chainId, genesis, ed25519 } = fixture;
    const nodes = () => this.#cluster.nodes.filter(({ index }) => !this.#faults.taken.has(index));
    const forgetting = createForgetting(scenario, { heights: options.windowHeights ?? WINDOW_HEIGHTS, nodes });
    const checked = { ...fixture.checked, window: forgetting.window };
    const truths = createSealedTruths();
    const sealing = { suite: fixture.suite, liar: fixture.liar, truths };
    const keyChangeOf = changeOf.bind(undefined, fixture);
    this.#workload = createWorkload({
      scenario,
      chainId,
      stream: createStream(scenario.seed, "workload"),
      ed25519,
      modules,
      sealing,
      keyChangeOf,
      nodes: simulatedNodesOf(fixture, (node) => this.#cluster.nodes[node]?.application),
    });
    this.#searchers = createSearchers({ scenario, chainId, ed25519, modules });
    const keygen = followsKeygen(scenario, modules) ? fixture.createKeygen(undefined) : undefined;
    this.#participation = createParticipationChecker(checked, scenario, options);
    this.#counter = createSubjectCounter((node) => checked.honest.has(node));
    this.#checkers = [
      withSecondNodes(createPremisesChecker(checked, scenario), scenario),
      ...createCheckers({ cluster: checked, scenario }),
      ...createAuditor({ cluster: checked, scenario, genesis, chainId, modules, truths, keygen, tally: options.tally }).map((checker) =>
        exceptWrongResults(checker, scenario),
      ),
      ...(scenario.expect === "break" ? [] : [withSecondNodes(this.#participation, scenario)]),
    ];
    const dispatch = createDispatcher(this.#checkers, {
      validators: count,
      report: (checker, violation) => this.#note(checker, violation),
    });
    const check: Observer = (event) => {
      this.#event = event;
      this.#counter.observe(event);
      dispatch(event);
    };
    const observers: Observer[] = [
      this.#trace.observe,
      ...options.observers,
      (event) => {
        if (isOfBuilders(event, count)) return;
        this.#faults.observe(event);
        this.#workload.observe(event);
      },
      (event) => this.#follow(event),
      check,
      (event) => {
        for (const desk of this.#desks) desk.observe(event);
      },
      this.#coverage.observe,
      forgetting.observe,
    ];
    this.#cluster = createSimulatedCluster({
      fixture,
      observers,
      isShuffled: scenario.ties === "shuffle",
      scheduler: options.scheduler,
      onActs: options.onActs ?? (() => undefined),
      onBuildable: (node, opportunity) => this.#desks[node - count]?.onBuildable(opportunity),
    });
    this.#desks = (scenario.builders ?? []).map((plan, index) => {
      const secretKey = fixture.builderSecretKeys[index] as Uint8Array;
      return createBuilderDesk({ cluster: () => this.#cluster, fixture, index: count + index, plan, secretKey });
    });
    if (options.script !== undefined) observers.push(options.script(this.#cluster));
    this.#faults = createFaultController(this.#cluster, scenario);
    this.#cluster.onSave = (validator, durable, edge) => this.#faults.onSave(validator, durable, edge);
  }

  /** Starts the validators, the faults and the clients. */
  begin(): void {
    if (this.#scenario.expect === "pass") this.#core = this.#chooseCore();
    this.#enter("faults", this.#core);
    this.#faults.begin();
    this.#signerFaults = beginSignerFaults(this.#cluster);
    this.#submitDue();
    this.#searchDue();
    this.#beginBarriers();
  }

  /** Undefined unless the cluster must make progress under faults. */
  healCore(): Goal | undefined {
    if (this.#scenario.expect !== "pass") return undefined;
    // SC18: a fault may have taken the leader of its time forever.
    if (this.#faults.taken.size > 0) this.#core = this.#chooseCore();
    const core = this.#core;
    const target = Math.max(...this.#heights) + this.#scenario.phases.coreHeights;
    this.#enter("core", core);
    this.#signerFaults?.end();
    this.#faults.healCore(core.flatMap((validator) => nodesOfValidator(this.#scenario, validator)));
    return {
      forMs: this.#coreMsMax(),
      isReached: () => core.every((validator) => this.#heightOf(validator) >= target),
      fail: (forMs) => this.#failProgress(`The core ${core.join(", ")} did not reach height ${target} within ${forMs} ms.`, core),
    };
  }

  healAll(): Goal {
    this.#enter("heal", []);
    this.#signerFaults?.replaceLost();
    this.#faults.healAll();
    const target = Math.max(...this.#heights) + 1;
    const { taken } = this.#faults;
    this.#participation.exempt(taken);
    const following = [...this.#fixture.checked.honest].filter((validator) => !taken.has(validator));
    const what = `After all faults were healed, not all honest validators came level above height ${target - 1} with every client answered`;
    return {
      forMs: this.#scenario.phases.settleMsMax,
      isReached: () => {
        const running = following.filter((validator) => this.#cluster.nodes[validator]?.state === "up");
        const heights = running.map((validator) => this.#heights[validator] as number);
        const isLevel = heights.every((height) => height >= target && height === heights[0]);
        const isFollowed = this.#heights.every(
          (height, node) => node < this.#scenario.weights.length || taken.has(node) || height >= target,
        );
        const isServed = this.#workload.isSettled && this.#workload.outstanding.length === 0;
        return isLevel && isFollowed && isServed && running.every((validator) => this.#hasKey(validator));
      },
      fail: (forMs) => this.#failProgress(`${what} within ${forMs} ms.`, following),
    };
  }

  /** VD5: a suspended leader's turn can be many views away. `settled` is the goal of `healAll`, which must hold again at the end. */
  awaitParticipation(settled: Goal): Goal {
    const { weights, protocol } = this.#scenario;
    return {
      forMs: settled.forMs + ROTATIONS_MAX * weights.length * (protocol.heartbeatMs + 3 * protocol.deltaMsMax),
      isReached: () => !this.#participation.isAwaiting() && settled.isReached(),
      fail: settled.fail,
    };
  }

  /** `isCutShort`: a violation has ended the run, so what can be checked only at its end is not. */
  finish({ isCutShort }: { readonly isCutShort: () => boolean }): ClusterResult {
    const { nowUs } = this.#cluster.scheduler;
    this.#enter("end", this.#core);
    for (const desk of this.#desks) desk.close();
    this.#event = undefined;
    const cutShort = isCutShort() && this.#scenario.expect !== "break" ? "the run ended at the first violation" : undefined;
    if (cutShort === undefined) for (const checker of this.#checkers) this.#note(checker, checker.finish?.(nowUs));
    const checked = { scenario: this.#scenario, checkers: this.#checkers, counter: this.#counter, cutShort };
    return {
      checks: checksOf({ ...checked, violations: [...this.#fired.values()] }),
      traceHash: this.#trace.digest,
      facts: this.#trace.count,
      finalHeight: Math.max(...this.#heights.slice(0, this.#scenario.weights.length)),
      coverage: this.#coverage.counts(),
      faults: effectsOf(this.#fixture.written, {
        faults: this.#faults.effects(),
        origins: this.#fixture.unfolded.origins,
        byzantine: this.#cluster.counts.byzantine.map((count) => ({ count })),
        signerFaults: this.#signerFaults?.effects() ?? [],
        builders: this.#desks.map((desk) => desk.counts()),
      }),
    };
  }

  /** That of its first node, unless that is lost. */
  #heightOf(validator: number): number {
    const node = nodesOfValidator(this.#scenario, validator).find((each) => this.#cluster.pairs?.isLost(each) !== true);
    return this.#heights[node ?? validator] as number;
  }

  #follow(event: TraceEvent): void {
    if (event.type === "finalized") this.#heights[event.validator] = event.blocks.at(-1)?.header.height ?? 0;
    else if (event.type === "started") this.#heights[event.validator] = event.finalHeight;
    else if (event.type === "saved")
      this.#heights[event.validator] = event.durable.finality.at(-1)?.height ?? (this.#heights[event.validator] as number);
  }

  /** Reports only the first violation of each checker. */
  #note(checker: Checker, violation: Violation | undefined): void {
    if (violation === undefined || this.#fired.has(checker)) return;
    this.#fired.set(checker, violation);
    this.#options.report(violation, this.#event);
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
    const waitUs = next === undefined ? POLL_US : Math.max(1_000, next - nowUs);
    // A bridge's clients also act on what happens in the other cluster, which this one's plans do not foresee.
    scheduler.after(this.#scenario.bridge === undefined ? waitUs : Math.min(waitUs, POLL_US), () => this.#submitDue());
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

  /** CL75: a barrier's id is the time at which it began. */
  #beginBarriers(): void {
    const { barrierMs } = this.#scenario.protocol;
    if (barrierMs === undefined) return;
    const { scheduler, nodes } = this.#cluster;
    for (const { index } of nodes) this.#cluster.inject(index, { type: "barrier", id: scheduler.nowUs });
    scheduler.after(barrierMs * 1_000, () => this.#beginBarriers());
  }

  /** Picks honest validators that no fault removes permanently, in random order: either all of them, or enough for a quorum of any set. */
  #chooseCore(): readonly number[] {
    const { weights, seed, members } = this.#scenario;
    const lasting = lastingHonest(this.#scenario).filter((validator) => !this.#faults.taken.has(validator));
    const stream = createStream(seed, "core");
    const candidates = stream.shuffled([...this.#fixture.checked.honest].filter((validator) => lasting.includes(validator)));
    const isAll = stream.chance(0.5) || (isConsortiumRun(this.#scenario) && canShrinkToThree(this.#scenario));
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

  /** Allows each height one failed view, one heartbeat and the resending of lost messages, each at its slowest. */
  #coreMsMax(): number {
    const { protocol, phases } = this.#scenario;
    return CORE_SLACK * (phases.coreHeights + 1) * (3 * protocol.deltaMsMax + protocol.heartbeatMs + 8 * protocol.resendMs);
  }

  /** A chain with an encrypted mempool must have a sealing key by the end of the run. */
  #hasKey(validator: number): boolean {
    return this.#scenario.sealing === undefined || this.#cluster.nodes[validator]?.replica?.sealingKey !== undefined;
  }

  #failProgress(what: string, validators: readonly number[]): void {
    const heights = this.#heights.map((height, validator) => `${validator}: ${height} (${this.#cluster.nodes[validator]?.state})`);
    const owed = this.#workload.outstanding.map((each) => ` Still due: ${each}.`);
    const keyless = validators.filter((validator) => this.#cluster.nodes[validator]?.state === "up" && !this.#hasKey(validator));
    if (keyless.length > 0) owed.push(` Without a sealing key: ${keyless.join(", ")}.`);
    const detail = `${what} Final heights by validator: ${heights.join(", ")}.${owed.join("")}`;
    this.#options.report({ invariant: "progress", kind: "liveness", atUs: this.#cluster.scheduler.nowUs, validators, detail }, undefined);
  }
}
