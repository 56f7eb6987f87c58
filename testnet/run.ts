/** One run of the testnet: starts the cluster, waits for the first final block, applies load and faults, compares the validators, stops,
 *  cleans up and prints the summary. However it ends, no process stays behind, and the directory stays only with --keep. A failed run's
 *  files are first copied elsewhere (TN7).
 *
 *  *Builders* are extra nodes that bid to fill blocks. *Sealed* transactions are encrypted. `activated` are the modules in genesis, and
 *  `modulePlans` the modules' workloads. `directory.kept` is a network that an earlier run kept, which this run resumes. */

import { CommandFailure, failureOf } from "../command/failure.ts";
import { beginBuilders } from "./builders/builders_run.ts";
import { labelled } from "./clusters/output.ts";
import { openDashboard } from "./dashboard/server.ts";
import type { SealedWorkloadContext } from "./load/sealed_workload.ts";
import { withPlannedWorkload } from "./modules/activation.ts";
import { clusterNeedsOf, startModules } from "./modules/module_testnet.ts";
import { createMonitor, describeWaiting, type Monitor } from "./monitor/monitor.ts";
import { createRpcClient } from "./monitor/rpc_client.ts";
import { prepareDirectory } from "./network/directory.ts";
import { keepMeasuredRun } from "./network/kept_files.ts";
import type { NetworkFiles } from "./network/network_files.ts";
import { accountRangesOf } from "./network/parameters.ts";
import { topologyOf } from "./options/regions.ts";
import { createCluster } from "./processes/cluster.ts";
import { ProcessEnded } from "./processes/processes.ts";
import { createConnections } from "./proxy/connections.ts";
import { conclude, finishAudit, stopWorkload } from "./run/conclusion.ts";
import { buildersContext, type Parts, type RunContext, type Watched } from "./run/parts.ts";
import { pause, RunEnded, untilEnded } from "./run/pauses.ts";
import { announceCluster, announceDashboard, announceEnd, announceStart } from "./run/report.ts";
import { followSchedule } from "./run/schedule.ts";
import { SETTLE_STALLED_MS } from "./run/settle.ts";
import { describeSummary, summaryOf } from "./run/summary.ts";
import { warmUpRun } from "./run/warm_up.ts";
import { type Watch, watchCluster } from "./run/watch.ts";
import { CheckFailure, violationsOf } from "./verdict/failures.ts";
import { createEvidence } from "./verdict/run_verdict.ts";

const FIRST_FINAL_DEADLINE_MS = 90_000;
/** Serving a status is slow while a validator's code is cold, so more frequent polls would delay the first block. */
const FIRST_POLL_INTERVAL_MS = 50;
const SEALED_AHEAD_INTERVAL_MS = 50;

type RunningNetwork = Watched & { readonly files: NetworkFiles };

export interface Run {
  /** Resolves with the exit code when everything is over and cleaned up. */
  readonly finished: Promise<number>;
  /** Ends all processes and removes the files at once; for exit handlers. Harmless when all is over. */
  abandon(): void;
}

/** Starts the run. `parts` collects what it creates, so that cleanup finds everything wherever the run stops. */
export function startRun(context: RunContext): Run {
  const parts: Parts = {
    directory: undefined,
    cluster: undefined,
    client: createRpcClient(),
    dashboard: undefined,
    idleAccounts: [],
    monitor: undefined,
    source: undefined,
    load: undefined,
    sealed: undefined,
    builders: undefined,
    moduleRuns: new Map(),
    moduleReports: new Map(),
    modulesEnding: new AbortController(),
    evidence: createEvidence(),
    keyReadyMs: undefined,
    killOne: undefined,
    lostMax: 0, // Accepted transactions that a killed validator may have taken with it.
    firstFinalMs: undefined,
    failure: undefined,
    measuredFrom: undefined,
    measured: { ms: 0, transactions: 0, sealed: 0 },
  };
  return {
    finished: runToEnd(context, parts),
    abandon() {
      parts.cluster?.killAllNow();
      if (!context.options.keep) parts.directory?.remove();
    },
  };
}

async function runToEnd(context: RunContext, parts: Parts): Promise<number> {
  const { options, output } = context;
  try {
    await perform(context, parts);
  } catch (error) {
    if (!(error instanceof RunEnded)) fail(context, parts, failureOf(error));
  }
  if (parts.firstFinalMs === undefined && parts.failure === undefined) output.say("ended before the first final block");
  parts.modulesEnding.abort();
  await stopWorkload(parts);
  await finishAudit(parts).catch((error: unknown) => fail(context, parts, failureOf(error)));
  parts.client.close();
  parts.dashboard?.close();
  await parts.cluster?.stop();
  parts.relay?.close();
  const builders = parts.builders === undefined ? undefined : { ...parts.builders, bundles: parts.builders.traffic.counters };
  const summary = summaryOf({
    ...parts,
    builders,
    options,
    counters: parts.load?.counters,
    sealedCounters: parts.sealed?.load.counters,
  });
  // Copies a failed run's files before they are removed, with the operations that violated a check (`counterexample`), if any.
  if (parts.directory !== undefined) await keepMeasuredRun(context, parts.directory, { ...summary, counterexample: parts.counterexample });
  if (!options.keep) parts.directory?.remove();
  announceEnd(context, { directory: parts.directory, validators: parts.cluster?.size ?? 0 });
  output.say(describeSummary(summary, parts.moduleReports));
  output.event({ ...summary });
  return summary.exitCode;
}

/** Records the failure and aborts all waits. Only the first failure counts as a violation, since later ones may be its consequences. */
function fail({ group, ending }: RunContext, parts: Parts, failure: CommandFailure): void {
  if (parts.failure === undefined) parts.evidence.violations.push(...violationsOf(failure));
  parts.failure ??= group === undefined ? failure : new CommandFailure(failure.code, labelled(group.index, failure.message));
  ending.abort(parts.failure);
  parts.modulesEnding.abort();
}

/** Creates dashboard, cluster and monitor. `onStarted` releases the requests that the dashboard holds back. */
async function prepare(context: RunContext, parts: Parts): Promise<Watched & { readonly onStarted: () => void }> {
  const { options, group } = context;
  const rpcOf = (validator: number) => parts.cluster?.serving().find((each) => each.validator === validator)?.rpc;
  // Scripts take the first printed URL as a sign that the chain runs, so their requests wait until it does.
  const { promise: started, resolve: onStarted } = Promise.withResolvers<void>();
  parts.dashboard = await openDashboard({ validators: options.validators, group, rpcOf, started, lend: () => parts.idleAccounts.pop() });
  announceDashboard(context.output, parts.dashboard.address);
  announceStart(context);
  parts.directory = prepareDirectory(options.dataDirectory);
  if (options.regions !== undefined) parts.relay = createConnections(context.nowMs, topologyOf(options.regions, options.validators));
  const cluster = createCluster({
    regions: options.regions,
    route: parts.relay?.route,
    directory: parts.directory,
    validators: options.validators,
    builders: options.builders,
    builderFile: options.builderFile,
    takesBids: !options.noBids,
    signatures: options.signatures,
    finality: options.finality,
    revision: options.revision,
    runtime: options.runtime,
    application: options.application,
    applicationFile: options.applicationFile,
    activated: withPlannedWorkload(options.activated ?? [], { modules: context.modules, modulePlans: options.modulePlans }),
    parameters: options.parameters,
    accounts: accountRangesOf(options).count,
    receipts: options.receipts,
    ...clusterNeedsOf(options.modulePlans, context.modules),
    onReady(name, ready, pid) {
      parts.evidence.starts++;
      context.output.event({ type: "ready", atMs: Math.round(context.nowMs()), ...ready, ...name, pid: pid ?? null });
    },
    onCrash: (exit) => fail(context, parts, new ProcessEnded(exit)),
  });
  parts.cluster = cluster;
  const monitor = createMonitor({
    client: parts.client,
    validators: options.validators,
    targets: () => cluster.serving(),
    nowMs: context.nowMs,
  });
  parts.monitor = monitor;
  return { cluster, monitor, onStarted };
}

/** The steps of a run, in order: start, workloads, warm-up, measurement with faults, and the final comparison. */
async function perform(context: RunContext, parts: Parts): Promise<void> {
  const { options, ending } = context;
  const onFailure = (failure: CommandFailure): void => fail(context, parts, failure);
  const { cluster, monitor, onStarted } = await prepare(context, parts);
  let watch: Watch | undefined;
  try {
    const { promise: linked, resolve: onLinked } = Promise.withResolvers<void>();
    const begin = beginWorkload(context, parts, { cluster, monitor, linked });
    const [files] = await Promise.all([untilEnded(context, begin), waitForFirstFinal(context, parts, { cluster, monitor, onLinked })]);
    announceCluster(context, { cluster, files, firstFinalMs: parts.firstFinalMs ?? 0 });
    onStarted();
    watch = watchCluster({ ...context, cluster, monitor, counters: () => parts.load?.counters, fail: onFailure });
    if ((options.applicationFile ?? options.activated) !== undefined) await beginAudit(context, parts, { cluster, monitor, files });
    if (options.builders > 0) parts.builders = await beginBuilders(buildersContext(context, parts, { cluster, monitor }), files);
    if (options.sealed > 0) await beginSealed(context, parts, { cluster, monitor, files });
    if (options.modulePlans.length > 0) await untilEnded(context, beginModules(context, parts, { cluster, monitor, files }));
    if (options.warmUpMsMax !== undefined) parts.warmUp = await warmUpRun(context, monitor, options.warmUpMsMax);
    await startMeasuring(context, parts, monitor);
    await followSchedule(context, parts, { cluster, monitor });
  } catch (error) {
    if (!(error instanceof RunEnded)) throw error;
    parts.evidence.isInterrupted = !(ending.signal.reason instanceof CommandFailure);
  } finally {
    watch?.stop();
    // A failed start must end the wait for the first block, and vice versa.
    if (parts.firstFinalMs === undefined) context.ending.abort();
    // Modules' workloads are aborted only if the measurement has not begun. Otherwise they finish, so that they can be checked (TV6).
    if (parts.measuredFrom === undefined) parts.modulesEnding.abort();
  }
  // When several clusters run together, a failure of one fails them all (TN33).
  if (ending.signal.reason instanceof CommandFailure) parts.failure ??= ending.signal.reason;
  if (parts.failure === undefined && parts.firstFinalMs !== undefined) await conclude(context, parts, { cluster, monitor });
}

/** Starts the audit, which re-executes the chain and checks the application's invariants. A violation ends the run at once (TV5). */
async function beginAudit(context: RunContext, parts: Parts, { cluster, files }: RunningNetwork): Promise<void> {
  const { options, modules } = context;
  const { startApplicationAudit } = await import("./verdict/application_audit.ts");
  // The audit's ledger needs the same planted bug as the validators, or its state roots would differ from theirs.
  for (const { name, plantedBug } of options.modulePlans)
    if (plantedBug !== undefined) await modules.findLast((module) => module.name === name)?.plantBug?.(plantedBug);
  parts.audit = await startApplicationAudit({
    files,
    modules,
    targets: () => cluster.serving(),
    applicationFile: options.applicationFile,
    moduleName: options.activated?.at(-1)?.name,
    heightBefore: cluster.heightBefore(),
    hasLoad: options.load + options.sealed > 0,
    onViolation: ({ invariant, kind, detail }) => fail(context, parts, new CheckFailure(invariant, kind, detail)),
  });
}

/** For how long the load remembers accepted transactions. With `--kill-one` it submits them again, since the killed validator may not have
 *  passed them on (TN3). */
const rememberMsOf = ({ options }: RunContext): number | undefined => (options.killOne ? SETTLE_STALLED_MS : undefined);

/** Starts all validators, and the load as soon as they are connected, so that the first final block holds a transfer. */
async function beginWorkload(
  context: RunContext,
  parts: Parts,
  network: Watched & { readonly linked: Promise<void> },
): Promise<NetworkFiles> {
  const { options } = context;
  const { cluster, monitor, linked } = network;
  const started = await cluster.start();
  const isResumed = parts.directory?.kept !== undefined;
  const files = isResumed
    ? await (await import("./network/kept_network.ts")).resumeNetwork(started, { ...context, ...parts, cluster, monitor })
    : started;
  if (isResumed) await (await import("./modules/kept_modules.ts")).requireActive(options, cluster.serving());
  if (options.load === 0 || context.ending.signal.aborted) return files;
  const { createWorkload } = await import("./run/workload.ts");
  const finalized = (): number => monitor.agreement.transactions;
  const { source, load } = await createWorkload({
    options,
    files,
    client: parts.client,
    targets: () => cluster.serving(),
    fail: (failure) => fail(context, parts, failure),
    finalized,
    rememberMs: rememberMsOf(context),
  });
  parts.source = source;
  parts.load = load;
  await linked;
  load.start();
  return files;
}

/** Waits for the sealing key, then submits sealed transactions as well. */
async function beginSealed(context: RunContext, parts: Parts, { cluster, monitor, files }: RunningNetwork): Promise<void> {
  const { options, output, nowMs } = context;
  const { createSealedWorkload, waitForSealingKey } = await import("./load/sealed_workload.ts");
  const workload = sealedContext(context, parts, { cluster, monitor, files });
  output.say("waiting for the validators to make their sealing key");
  const key = await waitForSealingKey(workload);
  parts.keyReadyMs = nowMs();
  output.say(`sealing key ready after ${Math.round(parts.keyReadyMs)} ms`);
  output.event({ type: "sealingKey", atMs: Math.round(parts.keyReadyMs), keyId: key.keyId, threshold: key.threshold });
  parts.sealed = await createSealedWorkload({ ...workload, fail: (failure) => fail(context, parts, failure) }, key);
  while (parts.sealed.source.readyCount < options.sealed) await pause(context, SEALED_AHEAD_INTERVAL_MS);
  parts.sealed.load.start();
}

/** Starts the workload of each planned module. */
async function beginModules(context: RunContext, parts: Parts, network: RunningNetwork): Promise<void> {
  const { options, modules, output, group } = context;
  const { accounts } = network.files;
  const { open, guests } = accountRangesOf(options, accounts.length);
  // Funded accounts that no workload uses. The dashboard lends them to its visitors, whose nonces then conflict with nobody's.
  parts.idleAccounts = [...(options.load === 0 ? [open] : []), guests].flatMap(({ from, count }) => accounts.slice(from, from + count));
  const { cluster } = network;
  // A validator that is still catching up would leave the workload without results.
  const isBehind = (validator: number): boolean => parts.killOne?.validator === validator && parts.killOne.caughtUpMs === undefined;
  const targets = () => cluster.serving().filter(({ validator }) => !isBehind(validator));
  const chain = {
    ...sealedContext(context, parts, network),
    pause: (ms: number) => pause({ ending: parts.modulesEnding }, ms),
    targets,
    say: output.say,
    isMeasured: true,
    isResumed: parts.directory?.kept !== undefined,
    group,
    cluster,
  };
  for await (const [name, run] of startModules(modules, options.modulePlans, chain)) {
    if (parts.modulesEnding.signal.aborted) return run.stop();
    parts.moduleRuns.set(name, run);
  }
}

function sealedContext(context: RunContext, { client }: Parts, { cluster, monitor, files }: RunningNetwork): SealedWorkloadContext {
  return {
    options: context.options,
    nowMs: context.nowMs,
    files,
    client,
    targets: () => cluster.serving(),
    finalized: () => monitor.sealed.executed,
    finalHeight: () => monitor.agreement.height,
    pause: (ms) => pause(context, ms),
    rememberMs: rememberMsOf(context),
  };
}

/** Calls `onLinked` once every validator has a link with every other one, or a block is final all the same. */
async function waitForFirstFinal(context: RunContext, parts: Parts, network: Watched & { readonly onLinked: () => void }): Promise<void> {
  const { cluster, monitor, onLinked } = network;
  const untilMs = context.nowMs() + FIRST_FINAL_DEADLINE_MS;
  for (;;) {
    const sample = await monitor.sample();
    const linked = [...sample.statuses.values()].filter(({ linkedValidators }) => linkedValidators >= cluster.size - 1);
    if (linked.length >= cluster.size) onLinked();
    // In a resumed network, a validator that is behind catches up first.
    const isBegun = parts.directory?.kept === undefined || cluster.serving().length === cluster.size;
    if (isBegun && sample.finalHeight > cluster.heightBefore()) {
      parts.firstFinalMs = context.nowMs();
      context.output.event({ type: "firstFinal", atMs: Math.round(parts.firstFinalMs), height: sample.finalHeight });
      return onLinked();
    }
    if (context.nowMs() > untilMs) {
      const head = `no final block within ${FIRST_FINAL_DEADLINE_MS / 1_000} s`;
      throw new CommandFailure("liveness", [head, ...describeWaiting(sample)].join("\n  "));
    }
    const up = cluster.serving().length;
    context.output.live(
      `${up} of ${cluster.size} validators up; waiting for ${up < cluster.size ? "the others and " : ""}the first final block`,
    );
    await pause(context, FIRST_POLL_INTERVAL_MS);
  }
}

/** Starts the measurement, which excludes start-up. */
async function startMeasuring(context: RunContext, parts: Parts, monitor: Monitor): Promise<void> {
  await monitor.sample();
  await monitor.takeBlocks();
  monitor.resetMeasures();
  parts.measuredFrom = { atMs: context.nowMs(), transactions: monitor.agreement.transactions, sealed: monitor.sealed.executed };
}
