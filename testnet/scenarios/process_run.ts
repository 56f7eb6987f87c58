/** Runs one scenario on real processes. The clock starts at the first final block. After the fault phase everything is healed, and the
 *  run checks that finality resumes soon, that all validators agree, and that every transaction has an outcome. */

import { faultOf } from "../../chaos/faults/index.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { runProbe } from "../../chaos/modules/probe.ts";
import type { Tally } from "../../chaos/modules/tally.ts";
import { wordsOfAction } from "../../chaos/report/summary/faults.ts";
import { createRecovery } from "../../chaos/report/summary/recovery.ts";
import type { Speed } from "../../chaos/speed/meter.ts";
import type { Check, FaultEffects } from "../../chaos/verdict/verdict.ts";
import { formatDuration } from "../../command/duration.ts";
import { CommandFailure, EXIT_CODES, usageFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import type { RuntimeChoice } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { sayBuilderFailures } from "../builders/builder_failures.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import { type Finding, gravestFirst } from "../control/conclusion.ts";
import { claimCluster } from "../control/directories.ts";
import { type KeeperOptions, keepTestnet } from "../control/keeper.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import type { LiveStatus } from "../control/status.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { describeExit } from "../processes/processes.ts";
import { nowUs } from "../trace/now.ts";
import { type Across, prepareAcross, resultOfFailure } from "./across.ts";
import { type Announcer, createAnnouncer } from "./announcer.ts";
import { type Attached, attachClients } from "./attach.ts";
import { type AttachedHistory, attachHistory } from "./attach_history.ts";
import { describeGuilty } from "./audit.ts";
import { awaitParticipation, type ParticipationParts } from "./await_participation.ts";
import { checkUntested } from "./clients.ts";
import { awaitsStrategy } from "./counts.ts";
import { type CustomFaultRunner, createCustomFaultRunner } from "./custom_faults.ts";
import { createFaultSchedule, type FaultSchedule, type ScheduleParts } from "./fault_schedule.ts";
import { fileRolesOf, findHungStrategies } from "./hung_strategies.ts";
import { createInjector } from "./injector.ts";
import type { ProcessPlan } from "./plan.ts";
import type { Stage } from "./process_scenarios/scenario.ts";
import { describeScenario, stageOf } from "./process_scenarios/stage.ts";
import type { CheckedHistory } from "./recorded/clients.ts";
import type { ClientSuite } from "./recorded/suite.ts";
import { checkUnjudged, type Settling, type SettlingParts, settle } from "./settling.ts";
import { prolongForStateSync } from "./state_sync_outage.ts";
import { untilAborted } from "./waiting.ts";
import { findMisread, seenNow, watch } from "./watcher.ts";

export interface ProcessRunOptions {
  /** Other terminals find the testnet under this name. */
  readonly name: string;
  readonly plan: ProcessPlan;
  readonly modules: readonly SimulatedModule[];
  /** Counts the results of declared modules' operations. */
  readonly tally?: Tally;
  /** CF20: a user's clients and checkers. */
  readonly suite?: ClientSuite | undefined;
  /** A script that runs in place of the plan's faults. */
  readonly tell?: ((stage: Stage) => Promise<void>) | undefined;
  readonly runtime: RuntimeChoice;
  readonly output: Output;
  /** CF3: `lateMs` is how much later than planned the heal comes, as far as that is known. */
  readonly onLook?: ((status: LiveStatus, lateMs?: number) => void) | undefined;
  readonly onEnded?: KeeperOptions["onEnded"];
  /** Aborted when the user asks the run to end. */
  readonly signal: AbortSignal;
  /** Aborted to end the faults now and check the run. */
  readonly healNow?: AbortSignal | undefined;
  /** Set if other clusters run beside this one. */
  readonly across?: { readonly group: ClusterGroup; readonly modules: readonly TestnetModule[] } | undefined;
}

export interface ProcessRunResult {
  readonly findings: readonly Finding[];
  /** A finding may still violate one of them. */
  readonly checks: readonly Check[];
  readonly finalHeight: number;
  readonly transactionsFinal: number;
  /** CF1: the effects of the scenario's faults and strategies. */
  readonly faults: readonly FaultEffects[];
  /** With `suite` or `workload.consistency`. */
  readonly history?: CheckedHistory | undefined;
  /** With `expectSpeed`. */
  readonly speed?: Speed | undefined;
}

/** CF4: validators that have just started are slow, however short the fault phase is. */
const OVERTIME_MS_MIN = 20_000;
/** The minimum time that validators get to report their last blocks, even if the clients used up the settling time. */
const SHOWN_MS = 10_000;

/** Throws if the testnet cannot start, or with the signal's reason. */
export async function runProcesses(options: ProcessRunOptions): Promise<ProcessRunResult> {
  const { name, plan, runtime, output, signal, across } = options;
  const { scenario, validators, application, applicationFile } = plan;
  const { violation: impure, checks: probed } = runProbe(scenario, options.modules, options.tally);
  // Other clusters would wait for this one.
  if (impure !== undefined && across !== undefined) throw new CommandFailure("safety", impure.detail);
  if (impure !== undefined) return { findings: [impure], checks: probed, finalHeight: 0, transactionsFinal: 0, faults: [] };
  let attached: Attached | undefined;
  let history: AttachedHistory | undefined;
  const chaos = { ...plan.chaos, presentWeights: () => attached?.present.weights };
  const down = new AbortController();
  let schedule: FaultSchedule | undefined;
  const lateMs = (): number => schedule?.lateMs ?? 0;
  const announcer = createAnnouncer(output);
  await claimCluster(name, across?.group.index ?? 0);
  const kept = await keepTestnet({
    name,
    validators,
    application,
    applicationFile,
    load: 0,
    runtime,
    chaos,
    group: across?.group,
    onProgress: (text) => output.live(text),
    onLook: (status) => options.onLook?.(status, lateMs()),
    onEnded: options.onEnded,
    onDown: () => down.abort(new CommandFailure("usage", `${name} was stopped before the verdict`)),
    onReached: (fault) => schedule?.reached(fault) ?? false,
  });
  const ended = AbortSignal.any([signal, down.signal]);
  const { testnet } = kept;
  const custom = createCustomFaultRunner(plan.customFaults ?? {}, scenario.seed);
  try {
    const status = await untilAborted(testnet.start(), ended);
    attached = await attachClients(testnet, { ...options, lateMs, onFinding: announcer.onFinding, fail: (error) => down.abort(error) });
    const { audit, alerts, clients } = attached;
    const shared = { output, announcer, signal: ended, healNow: options.healNow };
    const prepared = across && (await untilAborted(prepareAcross(across, { cluster: { scenario, testnet }, runtime, ...shared }), ended));
    await untilAborted(Promise.resolve(clients.recorded?.setUp()), ended);
    output.event({ type: "started", name, validators, height: status.finalHeight });
    const chaosRun = createChaosRun(testnet, { plan, custom, tell: options.tell, ...attached, ...shared, across: prepared });
    schedule = chaosRun.schedule;
    history = attachHistory(testnet, plan);
    const { checkedUntilUs, unjudged, mistakes, ...result } = await untilAborted(chaosRun.run(), ended);
    sayBuilderFailures(testnet.files, output.say);
    output.live("checking the invariants");
    const { findings, checks, ...judged } = audit.conclude(checkedUntilUs, unjudged);
    const served = (await untilAborted(Promise.all([history.checks(), alerts.checks()]), ended)).flat();
    const recorded = await untilAborted(Promise.resolve(clients.recorded?.check()), ended);
    output.event({ type: "judged", ...judged, transactions: result.transactionsFinal });
    const misread = result.findings.some(({ detail }) => detail === clients.violation) ? [] : findMisread(clients);
    if (judged.guilty.length > 0) output.say(describeGuilty(judged.guilty));
    const allChecks = [...checks, ...served, ...probed, ...result.checks, ...checkUntested(clients), ...(recorded?.checks ?? [])];
    // CF41: a fault that lasts forever ends only now.
    const unended = await untilAborted(custom.close(), ended);
    const allFindings = gravestFirst([...findings, ...result.findings, ...misread]);
    reportMistakes([...mistakes, ...unended], allFindings, output);
    return { ...result, checks: allChecks, history: recorded, speed: clients.readSpeed(), findings: allFindings };
  } catch (error) {
    // The checks beside the faults run until this signal ends them.
    down.abort(error);
    throw error;
  } finally {
    for (const part of [attached?.clients, attached?.alerts, history]) part?.stop();
    attached?.audit.close();
    for (const failure of await custom.close()) output.say(failure);
    await kept.end();
  }
}

/** CF41, EF5: a mistake in the user's fault or strategy leaves the run without a verdict, unless safety was violated, which nothing
 *  excuses. Throws CommandFailure "usage". */
function reportMistakes(mistakes: readonly string[], findings: readonly Finding[], output: Output): void {
  if (mistakes.length > 0 && !findings.some(({ kind }) => kind === "safety")) throw usageFailure(mistakes.join("\n"));
  for (const mistake of mistakes) output.say(mistake);
}

/** A validator ends with the exit code of wrong usage when its strategy's file is at fault. */
const findFailedStrategies = ({ ends }: LiveTestnet, { scenario }: ProcessPlan): readonly string[] =>
  [...ends.values()]
    .filter(({ index, exitCode }) => exitCode === EXIT_CODES.usage && fileRolesOf(scenario, index).length > 0)
    .map(describeExit);

interface ChaosRunContext extends Attached {
  readonly tell: ProcessRunOptions["tell"];
  readonly custom: CustomFaultRunner;
  readonly plan: ProcessPlan;
  readonly output: Output;
  readonly announcer: Announcer;
  readonly signal: AbortSignal;
  readonly healNow: AbortSignal | undefined;
  readonly across: Across | undefined;
}

interface ChaosRun {
  readonly schedule: FaultSchedule;
  run(): Promise<ProcessRunResult & Pick<Settling, "unjudged"> & { readonly checkedUntilUs: number; readonly mistakes: readonly string[] }>;
}

function createChaosRun(testnet: LiveTestnet, context: ChaosRunContext): ChaosRun {
  const { plan, tell, audit, clients, output, signal } = context;
  const { expect } = plan.scenario;
  const startMs = performance.now();
  context.announcer.start();
  const atMs = (): number => Math.round(performance.now() - startMs);
  const recovery = createRecovery();
  const storesLost = new Set<number>();
  const findHung = (roles: ProcessPlan["scenario"]["byzantine"]) => findHungStrategies(roles, { look: testnet.look, signal });
  const injector = createInjector(testnet, plan, { custom: context.custom, findHung });
  /** Once agreement is broken, honest validators rightly blame each other as soon as they reconnect. */
  let checkedUntilUs = Number.POSITIVE_INFINITY;
  const stopChecking = (): void => {
    if (expect === "break") checkedUntilUs = Math.min(checkedUntilUs, nowUs());
  };
  const onEdge: ScheduleParts["onEdge"] = (planned, edge) => {
    const { action } = planned.fault;
    if (edge === "begin") recovery.begin(performance.now());
    if (edge === "begin") clients.recorded?.faults.begin();
    if (edge === "ending") clients.recorded?.faults.end();
    if (edge === "begin" && faultOf(action).store !== undefined && "validator" in action) storesLost.add(action.validator);
    if (edge === "over" || edge === "stays") recovery.end(performance.now());
    if (edge === "begin" || edge === "ending") audit.reportFault(planned, edge === "begin" ? "begin" : "end");
    if (edge === "ending") return schedule.isHealing ? stopChecking() : undefined;
    const { label, validators } = wordsOfAction(action, plan.validators);
    output.say(`${(atMs() / 1_000).toFixed(1)} s: ${label} ${EDGE_WORDS[edge]}`);
    if (edge !== "stays")
      output.event({ type: "fault", edge: edge === "over" ? "end" : edge, fault: planned.label, validators, atMs: atMs() });
  };
  /** Aborted when agreement breaks in a scenario that expects it, which completes the run. */
  const broken = new AbortController();
  const healNow = AbortSignal.any([broken.signal, ...(context.healNow === undefined ? [] : [context.healNow])]);
  const schedule = createFaultSchedule({
    faults: plan.faults,
    healMs: plan.healMs,
    clock: context.across?.clock,
    overtimeMs: Math.min(Math.max(plan.healMs, OVERTIME_MS_MIN), plan.settleMsMax),
    signal,
    healNow,
    onEdge,
    aim(fault) {
      const { leader } = context.leaders;
      assert(leader !== undefined, "the first final block had a leader");
      return plan.aim(fault, leader);
    },
    // Broken agreement heals at once, so until then the strategies have not had the expected effect (CF4).
    awaitsStrategy: () => expect === "break" || awaitsStrategy(testnet, plan),
    awaitsEffect: injector.awaitsEffect,
    inject: (fault) => injector.inject(fault).then(() => audit.reportFault(fault, "injected")),
    lift: injector.lift,
    prolong: prolongForStateSync(plan, { look: () => statusOf(testnet), onTooShort: audit.excuseStateSync, signal, healNow }),
  });

  async function run(): ReturnType<ChaosRun["run"]> {
    const onBroken = (): void => {
      if (expect !== "break" || broken.signal.aborted) return;
      stopChecking();
      output.say(`${(atMs() / 1_000).toFixed(1)} s: agreement is broken`);
      broken.abort();
    };
    clients.start();
    // Byzantine validators have no edges, so the whole phase counts where they are the only fault.
    if (plan.faults.length === 0 && plan.scenario.byzantine.length > 0) clients.recorded?.faults.begin();
    const watcher = watch(testnet, { recovery, storesLost, onBroken, ...context, ...context.announcer });
    const across = context.across?.run().catch((error: unknown) => [resultOfFailure(error)]);
    const stage = stageOf(testnet, output, signal);
    const reported = tell === undefined ? [] : await describeScenario(tell, stage);
    if (tell === undefined) await schedule.run();
    stopChecking();
    audit.reportHeal();
    clients.noteHeal();
    output.event({ type: "healed", atMs: atMs() });
    recovery.require(performance.now());
    const isSettled = (): boolean => recovery.isOver && clients.isSettled && findOwed(context).length === 0;
    const waits = { isSettled, look: () => statusOf(testnet), audit, clients, signal };
    const { untilMs, unjudged } = expect === "break" ? { untilMs: 0, unjudged: [] } : await settleFully(plan, waits);
    const isJudged = ({ invariant }: Finding): boolean => !unjudged.some((each) => each === invariant);
    const waiting = findOwed(context).filter(isJudged).map(seenNow);
    const dueMs = Date.now();
    const ofAcross = (await across) ?? [];
    const ofClients = (await clients.recorded?.end()) ?? [];
    const watched = await watcher.end();
    const hung = await findHung(plan.scenario.byzantine);
    const last = (await testnet.perform({ type: "status" })) as LiveStatus & { readonly ended: readonly string[] };
    const failed = findFailedStrategies(testnet, plan).filter((text) => last.ended.includes(text));
    const crashes = [...last.ended.filter((text) => !failed.includes(text)), ...injector.failures].map(crashOf);
    const mistakes = [...new Set([...failed, ...hung, ...injector.mistakes])];
    const figures = {
      mistakes,
      checkedUntilUs,
      unjudged,
      finalHeight: last.finalHeight,
      transactionsFinal: last.transactionsFinal,
      faults: [...(await injector.count(schedule.missed)), ...(await stage.countFaults()), ...ofClients],
      checks: [...stage.checks, ...ofAcross.flatMap(({ checks }) => checks), ...checkUnjudged(unjudged)],
    };
    // After agreement is broken, the validators never converge.
    if (expect === "break") return { findings: crashes, ...figures };
    const stands = recovery.isOver ? [] : [{ ...noRecovery(plan.settleMsMax, last.why), timeMs: dueMs }];
    // A validator that has crashed never catches up.
    const concluded = (
      await testnet.conclude(Math.max(crashes.length + mistakes.length > 0 ? 0 : untilMs, performance.now() + SHOWN_MS))
    ).filter(isJudged);
    const { finalHeight, transactionsFinal } = (await testnet.perform({ type: "status" })) as LiveStatus;
    return {
      findings: [...reported, ...ofAcross.flatMap(({ findings }) => findings), ...watched, ...crashes, ...stands, ...waiting, ...concluded],
      ...figures,
      finalHeight,
      transactionsFinal,
    };
  }

  return { schedule, run };
}

/** The wait for every validator's vote and block sends new transfers, so the run settles again after it. */
async function settleFully(plan: ProcessPlan, waits: SettlingParts & ParticipationParts): Promise<Settling> {
  const first = await settle(plan, waits);
  if (first.unjudged.length > 0 || performance.now() >= first.untilMs) return first;
  await awaitParticipation(plan, waits);
  return settle(plan, waits);
}

/** `why` is the validators' explanation, which they give only after a longer stall. */
export function noRecovery(settleMsMax: number, why: string | null): Finding {
  const detail = `No block became final within ${formatDuration(settleMsMax)} (phases.settleMsMax) after the faults ended.`;
  return { invariant: "progress", kind: "liveness", validators: [], detail: why === null ? detail : `${detail} Reason: ${why}` };
}

const statusOf = (testnet: LiveTestnet): Promise<LiveStatus> => testnet.perform({ type: "status" }) as Promise<LiveStatus>;

const crashOf = (detail: string): Finding => ({ invariant: "noCrash", kind: "crash", validators: [], detail });

/** What clients and owners still wait for. */
function findOwed({ clients, present, plan }: ChaosRunContext): readonly Finding[] {
  const late = `${formatDuration(plan.settleMsMax)} after the faults ended`;
  const finding = (invariant: Finding["invariant"], detail: string): Finding => ({ invariant, kind: "liveness", validators: [], detail });
  return [
    ...clients.outstanding.map((what) => finding("progress", `The ${what} is still due ${late}.`)),
    ...(present.hasFinalized ? [] : [finding("progress", `The newest validator set has made no block final ${late}.`)]),
    ...(clients.openCount === 0 ? [] : [finding("everyTransactionAnswered", `${clients.openCount} transactions have no outcome ${late}.`)]),
  ];
}

const EDGE_WORDS = { begin: "begins", over: "is over", stays: "goes on after the heal", missed: "never began" } as const;
