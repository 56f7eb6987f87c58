/** Runs one scenario on the chosen driver, and returns its JSON result and its record for the report. */

import type { Anomaly } from "../../chaos/history/checker.ts";
import type { History } from "../../chaos/history/history.ts";
import type { LoadedChoice } from "../../chaos/modules/choice.ts";
import { createTally, type Tally, type TallySummary } from "../../chaos/modules/tally.ts";
import { describeTraceEvent } from "../../chaos/report/describe_event.ts";
import { type MemoryUse, memoryOf } from "../../chaos/report/summary/memory.ts";
import type { RunRecord } from "../../chaos/report/summary/record.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { DEFAULT_NAME } from "../../chaos/scenario/defaults.ts";
import { applicationsOf } from "../../chaos/verdict/operations.ts";
import { isAccepted, mergeChecks, type Verdict } from "../../chaos/verdict/verdict.ts";
import { CommandFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { runScenario, ScenarioError } from "../../simulator/run.ts";
import { createSimulatedRecorder } from "../../simulator/simulated_recorder.ts";
import { createClusterGroups } from "../../testnet/clusters/group.ts";
import { labelled, splitOutput } from "../../testnet/clusters/output.ts";
import { gravestFirst } from "../../testnet/control/conclusion.ts";
import { randomNameOf } from "../../testnet/control/directories.ts";
import type { LiveStatus } from "../../testnet/control/status.ts";
import { runOnHosts } from "../../testnet/kernel/run.ts";
import { IPV6_VARIABLE, usesIpv6 } from "../../testnet/network/loopback.ts";
import { chaosEnvironments, describeThreads, type ValidatorEnvironment } from "../../testnet/processes/environments.ts";
import { createProcessRecorder } from "../../testnet/scenarios/process_recorder.ts";
import { type ProcessRunOptions, runProcesses } from "../../testnet/scenarios/process_run.ts";
import { runBesideBaseline } from "../../testnet/scenarios/speed.ts";
import { assert } from "../../types/assert.ts";
import { type CaseViolation, caseVerdictOf, type DriverResult } from "./case_verdict.ts";
import type { Case, ScenarioCase } from "./cases.ts";
import { renderLiveView } from "./live_view.ts";
import type { ChaosRunOptions } from "./options.ts";
import { runScripted } from "./run_process_scenario.ts";

export interface ScenarioResult {
  readonly name: string;
  /** The verdict is held, or inconclusive where that is allowed. */
  readonly ok: boolean;
  /** The longest time from the end of the last active fault to the next final block. Null if there was none. */
  readonly recoveryMs: number | null;
  readonly violations: readonly CaseViolation[];
  readonly verdict: Verdict;
  /** Covers the validators that ran long enough. Absent if the driver does not measure memory. */
  readonly memory?: readonly MemoryUse[];
  /** On real processes, each validator's threads, time zone and locale. */
  readonly environments?: readonly ValidatorEnvironment[];
  /** Left out: no declared module ran. */
  readonly operations?: TallySummary;
  /** On real processes, the result of each cluster if there are several. */
  readonly clusters?: readonly ScenarioResult[];
}

export interface Endings {
  /** Ends at once, without a verdict. */
  readonly signal: AbortSignal;
  /** Ends the faults and checks the run. */
  readonly healNow: AbortSignal;
}

interface CaseContext extends Endings, Pick<ProcessRunOptions, "onEnded"> {
  readonly output: Output;
}

export interface CaseRun {
  readonly result: ScenarioResult;
  /** One for each cluster. */
  readonly records: readonly RunRecord[];
  /** With recorded clients: their history in Jepsen's format (CF14), and its calls. */
  readonly history?: string | undefined;
  readonly calls?: History | undefined;
}

export async function runCase(each: Case, options: ChaosRunOptions, given: CaseContext): Promise<CaseRun> {
  const context = { ...given, testnetName: randomNameOf("chaos") };
  const tally = createTally();
  if (each.type === "story") return runCluster(each, options, { ...context, tally });
  if (options.driver === "simulated" || !each.plan.ok) return simulate(each, options, tally);
  const { plan, others } = each.plan;
  if (others === undefined) return runCluster(each, options, { ...context, tally });
  const cases = [plan, ...others].map((own): ScenarioCase => ({ ...each, scenario: own.scenario, plan: { ok: true, plan: own } }));
  const runs = await runClusters(cases, options, { ...context, tally });
  const results = runs.map(({ result }) => result);
  const findings = gravestFirst(
    results.flatMap((result, cluster) => result.violations.map((found) => ({ ...found, detail: labelled(cluster, found.detail) }))),
  );
  const recoveries = results.flatMap(({ recoveryMs }) => recoveryMs ?? []);
  const recoveryMs = recoveries.length === 0 ? null : Math.max(...recoveries);
  const checks = mergeChecks(results.flatMap(({ verdict }) => verdict.checks));
  const found = { findings, checks, faults: results.flatMap(({ verdict }) => verdict.faults) };
  const result = { ...resultOf({ name: each.name, recoveryMs }, found, { options, tally }), clusters: results };
  const records = runs.flatMap((run) => run.records);
  // The operations are counted for all clusters together, so the first page has the verdict of all.
  const named = records.map((record, cluster) => ({ ...record, name: `${record.name}, cluster ${cluster}` }));
  return { ...runs[0], result, records: named.with(0, { ...(named[0] as RunRecord), verdict: result.verdict }) };
}

interface ClusterContext extends CaseContext, Pick<ProcessRunOptions, "across"> {
  readonly tally: Tally;
  readonly testnetName: string;
}

/** TN37: a cluster that fails to run ends the others. This settles only when all have ended. */
async function runClusters(cases: readonly ScenarioCase[], options: ChaosRunOptions, context: ClusterContext): Promise<readonly CaseRun[]> {
  const modules = (await options.loadTestnetModules?.()) ?? [];
  const failed = new AbortController();
  const signal = AbortSignal.any([context.signal, failed.signal]);
  const outputs = splitOutput(context.output, cases.length);
  const runs = createClusterGroups(cases.length).map((group, cluster) => {
    const own = { ...context, signal, output: outputs[cluster] as Output, across: group && { group, modules } };
    return runCluster(cases[cluster] as ScenarioCase, options, own);
  });
  await Promise.all(runs.map((run) => run.catch((error: unknown) => failed.abort(error))));
  failed.signal.throwIfAborted();
  return Promise.all(runs);
}

async function runCluster(each: Case, options: ChaosRunOptions, context: ClusterContext): Promise<CaseRun> {
  const { runtime, modules, chosen, suite } = options;
  const { output, tally } = context;
  const { name, purpose, replayCommand } = each;
  const about =
    each.type === "story"
      ? { name, purpose, replayCommand, validators: each.scripted.validators }
      : { name: titleOf(each), purpose, replayCommand, validators: each.scenario.weights.length, expect: each.scenario.expect };
  const plan = each.type === "scenario" && each.plan.ok ? each.plan.plan : undefined;
  const recorder = createProcessRecorder({
    validators: about.validators,
    faults: plan?.scenario.faults ?? [],
    nowMs: () => performance.now(),
    timeMs: () => Date.now(),
  });
  const environments = chaosEnvironments(about.validators);
  output.say(describeThreads(environments));
  if (usesIpv6()) output.say(`addresses: IPv6 (set by ${IPV6_VARIABLE})`);
  let [isUp, isHealed] = [false, false];
  const event: Output["event"] = (reported) => {
    isUp ||= reported.type === "started";
    isHealed ||= reported.type === "healed";
    recorder.onEvent(reported);
    output.event(reported);
  };
  const onLook = (status: LiveStatus, lateMs = 0): void => {
    recorder.onLook(status);
    const { elapsedMs, faultsInForce } = recorder;
    if (isUp) output.live(renderLiveView({ elapsedMs, wholeMs: plan && plan.healMs + lateMs, isHealed, status, faults: faultsInForce }));
  };
  const run = { ...context, name: context.testnetName, runtime, modules, chosen, suite, output: { ...output, event }, onLook };
  const found = await runReal(each, run, options);
  const recorded = recorder.finish();
  const recoveryMs = each.type === "story" ? null : (recorded.recoveryMs ?? null);
  const result = {
    ...resultOf({ name, recoveryMs }, found, { options, tally: context.across === undefined ? tally : undefined }),
    memory: memoryOf(recorded.looks),
    environments,
  };
  const anomalies = found.history?.anomalies ?? [];
  const violations = result.violations.map((finding) => ({
    ...finding,
    // The report names the equivocating validators only once.
    detail: finding.detail.replace(recorded.guilty ?? "", "").trim(),
    atMs: finding.timeMs === undefined ? momentOfAnomaly(anomalies, finding.invariant) : recorder.momentOf(finding.timeMs),
  }));
  return {
    result,
    history: found.history?.text,
    calls: found.history?.calls,
    records: [{ ...about, ...recorded, driver: "real processes", verdict: result.verdict, violations, anomalies }],
  };
}

/** The end of its last call. */
function momentOfAnomaly(anomalies: readonly Anomaly[], check: string): number | undefined {
  const calls = anomalies.find((each) => each.check === check)?.calls;
  return calls && Math.round(Math.max(...calls.map(({ endedMs }) => endedMs)));
}

/** `tally` is undefined for one of several clusters. */
function resultOf(
  { name, recoveryMs }: Pick<ScenarioResult, "name" | "recoveryMs">,
  found: DriverResult,
  { options, tally }: { readonly options: ChaosRunOptions; readonly tally: Tally | undefined },
): ScenarioResult {
  const summary = tally?.summary();
  const operations = summary !== undefined && Object.keys(summary.results).length > 0 ? summary : undefined;
  const { verdict, violations } = caseVerdictOf(found, { operations, applications: applicationsOf(options) });
  return { name, ok: isAccepted(verdict, options), recoveryMs, violations, verdict, ...(operations && { operations }) };
}

async function runReal(each: Case, run: Omit<ProcessRunOptions, "plan"> & LoadedChoice, options: ChaosRunOptions): Promise<DriverResult> {
  if (each.type === "story") return runScripted(each, run, options);
  assert(each.plan.ok, "what has no plan was refused before");
  const planned = { ...run, plan: each.plan.plan };
  const runPlan = options.isKernel === true ? runOnHosts : runProcesses;
  return each.scenario.expectSpeed === undefined ? runPlan(planned) : runBesideBaseline(planned, runPlan);
}

/** A scenario without a name goes by its file. */
const titleOf = ({ name, scenario }: ScenarioCase): string => (scenario.name === DEFAULT_NAME ? name : scenario.name);

function simulate(each: ScenarioCase, options: ChaosRunOptions, tally: Tally): CaseRun {
  const { modules } = options;
  const { name, purpose, scenario, replayCommand } = each;
  const clusters = clustersOf(scenario).map((own) => ({ own, recorder: createSimulatedRecorder(own.weights.length) }));
  const observersOf = (cluster: number) => clusters.slice(cluster, cluster + 1).map(({ recorder }) => recorder.observe);
  try {
    const { violation, violatingEvent, checks, faults } = runScenario(scenario, { modules, tally, observersOf, awaitsSuspended: true });
    const findings = violation === undefined ? [] : [violation];
    const result = resultOf({ name, recoveryMs: null }, { findings, checks, faults }, { options, tally });
    const event = violatingEvent === undefined ? undefined : describeTraceEvent(violatingEvent);
    const records = clusters.map(
      ({ own: { weights, expect }, recorder }, cluster): RunRecord => ({
        name: clusters.length === 1 ? titleOf(each) : `${titleOf(each)}, cluster ${cluster}`,
        purpose,
        replayCommand,
        validators: weights.length,
        expect,
        ...recorder.finish(),
        driver: "simulated",
        verdict: result.verdict,
        violations:
          (violation?.cluster ?? 0) === cluster
            ? result.violations.map((found) => ({ ...found, atMs: violation && violation.atUs / 1_000, event }))
            : [],
      }),
    );
    const recoveries = records.flatMap(({ recoveryMs }) => recoveryMs ?? []);
    const recoveryMs = recoveries.length === 0 ? null : Math.max(...recoveries);
    return { result: { ...result, recoveryMs }, records };
  } catch (error) {
    throw error instanceof ScenarioError ? new CommandFailure("usage", error.message, { cause: error }) : error;
  }
}
