/** One run of the testnet: starts the cluster, waits for the first final block, applies load and faults, compares the validators, stops,
 *  cleans up and prints the summary. TN7 However it ends, no process stays behind, and no file without --keep. */

import { CommandFailure, failureOf } from "../node/command/failure.ts";
import type { Output } from "../node/command/output.ts";
import { type BuildersContext, type BuildersRun, beginBuilders, killBuildersHalfway, withBids } from "./builders_run.ts";
import { type Cluster, createCluster } from "./cluster.ts";
import type { ClusterGroup } from "./clusters/group.ts";
import { labelled } from "./clusters/output.ts";
import { compareUpTo } from "./compare_heights.ts";
import { type Dashboard, openDashboard } from "./dashboard/server.ts";
import { prepareDirectory, type RunDirectory } from "./directory.ts";
import { type KillOneReport, killOne, restartKilled } from "./kill_one.ts";
import type { Load } from "./load.ts";
import { clusterNeedsOf, type ModuleReport, type ModuleRun, startModules, type TestnetModule } from "./module_testnet.ts";
import { withPlannedWorkload } from "./modules/activation.ts";
import { concludeModules, eachModule } from "./modules/shutdown.ts";
import { createMonitor, describeWaiting, type Monitor } from "./monitor.ts";
import type { NetworkFiles } from "./network_files.ts";
import { requireAgreement } from "./observed_agreement.ts";
import type { TestnetOptions } from "./options.ts";
import { accountRangesOf } from "./parameters.ts";
import { ProcessEnded } from "./processes.ts";
import { type Connections, createConnections } from "./proxy/connections.ts";
import { topologyOf } from "./regions.ts";
import { requireNoneRepeated } from "./repeated.ts";
import { announceCluster, announceDashboard, announceEnd, announceStart } from "./report.ts";
import { createRpcClient, type RpcClient } from "./rpc_client.ts";
import { pause, RunEnded, untilEnded } from "./run_pauses.ts";
import type { SealedWorkload, SealedWorkloadContext } from "./sealed_workload.ts";
import { settle } from "./settle.ts";
import { describeSummary, summaryOf } from "./summary.ts";
import type { FundedAccount, TransactionSource } from "./transactions.ts";
import { type Watch, watchCluster } from "./watch.ts";

const FIRST_FINAL_DEADLINE_MS = 90_000;
const FIRST_POLL_INTERVAL_MS = 20;
const SEALED_AHEAD_INTERVAL_MS = 50;

export interface RunContext {
  readonly options: TestnetOptions;
  readonly modules: readonly TestnetModule[];
  readonly output: Output;
  /** Aborted when the user asks the run to end, or when it fails. */
  readonly ending: AbortController;
  /** Milliseconds since this process started, excluding time in which it was suspended (TN15). */
  readonly nowMs: () => number;
  /** Set if other clusters run beside this one. They share `ending`. */
  readonly group?: ClusterGroup | undefined;
}

/** What the run has created so far. Shutdown and the exit handler clean up whatever exists. */
interface Parts {
  directory: RunDirectory | undefined;
  cluster: Cluster | undefined;
  relay?: Connections;
  client: RpcClient;
  dashboard: Dashboard | undefined;
  /** Accounts that the dashboard lends to its users. */
  idleAccounts: FundedAccount[];
  monitor: Monitor | undefined;
  source: TransactionSource | undefined;
  load: Load | undefined;
  sealed: SealedWorkload | undefined;
  builders: BuildersRun | undefined;
  /** By module name. */
  readonly moduleRuns: Map<string, ModuleRun>;
  readonly moduleReports: Map<string, ModuleReport>;
  keyReadyMs: number | undefined;
  killOne: KillOneReport | undefined;
  firstFinalMs: number | undefined;
  /** The first failure is the one that counts. */
  failure: CommandFailure | undefined;
  measuredFrom: { readonly atMs: number; readonly transactions: number; readonly sealed: number } | undefined;
  measured: { readonly ms: number; readonly transactions: number; readonly sealed: number };
}

interface RunningNetwork {
  readonly cluster: Cluster;
  readonly monitor: Monitor;
  readonly files: NetworkFiles;
}

export interface Run {
  /** Resolves with the exit code when everything is over and cleaned up. */
  readonly finished: Promise<number>;
  /** Ends all processes and removes the files at once; for exit handlers. Harmless when all is over. */
  abandon(): void;
}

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
    keyReadyMs: undefined,
    killOne: undefined,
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
  for (const failure of await stopWorkload(parts)) fail(context, parts, failure);
  parts.client.close();
  parts.dashboard?.close();
  await parts.cluster?.stop();
  parts.relay?.close();
  if (!options.keep) parts.directory?.remove();
  const builders = parts.builders === undefined ? undefined : { ...parts.builders, bundles: parts.builders.traffic.counters };
  const summary = summaryOf({
    ...parts,
    builders,
    options,
    counters: parts.load?.counters,
    sealedCounters: parts.sealed?.load.counters,
  });
  announceEnd(context, { directory: parts.directory, validators: parts.cluster?.size ?? 0 });
  output.say(describeSummary(summary, parts.moduleReports));
  output.event({ ...summary });
  return summary.exitCode;
}

/** Stops all traffic but the open load. Returns the failures of modules, so that one of them keeps no other running. */
async function stopWorkload({ sealed, builders, moduleRuns }: Parts): Promise<readonly CommandFailure[]> {
  sealed?.stop();
  builders?.traffic.stop();
  return eachModule(moduleRuns, (run) => run.stop());
}

/** Records the failure and ends whatever still waits. */
function fail({ group, ending }: RunContext, parts: Parts, failure: CommandFailure): void {
  parts.failure ??= group === undefined ? failure : new CommandFailure(failure.code, labelled(group.index, failure.message));
  ending.abort(parts.failure);
}

async function perform(context: RunContext, parts: Parts): Promise<void> {
  const { options, group, ending } = context;
  const onFailure = (failure: CommandFailure): void => fail(context, parts, failure);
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
    onReady: (name, ready, pid) =>
      context.output.event({ type: "ready", atMs: Math.round(context.nowMs()), ...ready, ...name, pid: pid ?? null }),
    onCrash: (exit) => onFailure(new ProcessEnded(exit)),
  });
  parts.cluster = cluster;
  const monitor = createMonitor({
    client: parts.client,
    validators: options.validators,
    targets: () => cluster.serving(),
    nowMs: context.nowMs,
  });
  parts.monitor = monitor;
  let watch: Watch | undefined;
  try {
    const begin = beginWorkload(context, parts, cluster, monitor);
    const [files] = await Promise.all([untilEnded(context, begin), waitForFirstFinal(context, parts, cluster, monitor)]);
    announceCluster(context, { cluster, files, firstFinalMs: parts.firstFinalMs ?? 0 });
    onStarted();
    watch = watchCluster({ ...context, cluster, monitor, counters: () => parts.load?.counters, fail: onFailure });
    if (options.builders > 0) parts.builders = await beginBuilders(buildersContext(context, parts, { cluster, monitor }), files);
    if (options.sealed > 0) await beginSealed(context, parts, { cluster, monitor, files });
    if (options.modulePlans.length > 0) await untilEnded(context, beginModules(context, parts, { cluster, monitor, files }));
    await startMeasuring(context, parts, monitor);
    await followSchedule(context, parts, cluster, monitor);
  } catch (error) {
    if (!(error instanceof RunEnded)) throw error;
  } finally {
    watch?.stop();
    // A failed start must end the wait for the first block, and vice versa.
    if (parts.firstFinalMs === undefined) context.ending.abort();
  }
  // TN33: another cluster's failure is this one's too.
  if (ending.signal.reason instanceof CommandFailure) parts.failure ??= ending.signal.reason;
  if (parts.failure === undefined && parts.firstFinalMs !== undefined) await conclude(context, parts, cluster, monitor);
}

/** Starts all validators, and the load as soon as they are connected, so that the first final block holds a transfer. */
async function beginWorkload(context: RunContext, parts: Parts, cluster: Cluster, monitor: Monitor): Promise<NetworkFiles> {
  const { options } = context;
  const started = await cluster.start();
  const isKept = parts.directory?.kept !== undefined;
  const files = isKept
    ? await (await import("./kept_network.ts")).resumeNetwork(started, { ...context, ...parts, cluster, monitor })
    : started;
  if (options.load === 0 || context.ending.signal.aborted) return files;
  const { createWorkload } = await import("./run_workload.ts");
  const finalized = (): number => monitor.agreement.transactions;
  const { source, load } = await createWorkload({ options, files, client: parts.client, targets: () => cluster.serving(), finalized });
  parts.source = source;
  parts.load = load;
  await untilLinked(context, parts, monitor);
  load.start();
  return files;
}

/** Waits for the sealing key, then submits sealed transactions as well. */
async function beginSealed(context: RunContext, parts: Parts, { cluster, monitor, files }: RunningNetwork): Promise<void> {
  const { options, output, nowMs } = context;
  const { createSealedWorkload, waitForSealingKey } = await import("./sealed_workload.ts");
  const workload = sealedContext(context, parts, { cluster, monitor, files });
  output.say("waiting for the validators to make their sealing key");
  const key = await waitForSealingKey(workload);
  parts.keyReadyMs = nowMs();
  output.say(`sealing key ready after ${Math.round(parts.keyReadyMs)} ms`);
  output.event({ type: "sealingKey", atMs: Math.round(parts.keyReadyMs), keyId: key.keyId, threshold: key.threshold });
  parts.sealed = await createSealedWorkload(workload, key);
  while (parts.sealed.source.readyCount < options.sealed) await pause(context, SEALED_AHEAD_INTERVAL_MS);
  parts.sealed.load.start();
}

async function beginModules(context: RunContext, parts: Parts, network: RunningNetwork): Promise<void> {
  const { options, modules, output, group } = context;
  const { accounts } = network.files;
  const { open, guests } = accountRangesOf(options, accounts.length);
  parts.idleAccounts = [...(options.load === 0 ? [open] : []), guests].flatMap(({ from, count }) => accounts.slice(from, from + count));
  const { cluster } = network;
  // A validator that is still catching up would leave the workload without results.
  const isBehind = (validator: number): boolean => parts.killOne?.validator === validator && parts.killOne.caughtUpMs === undefined;
  const targets = () => cluster.serving().filter(({ validator }) => !isBehind(validator));
  const chain = { ...sealedContext(context, parts, network), targets, say: output.say, isMeasured: true, group, cluster };
  for await (const [name, run] of startModules(modules, options.modulePlans, chain)) parts.moduleRuns.set(name, run);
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
  };
}

function buildersContext(
  context: RunContext,
  { client }: Parts,
  parts: { readonly cluster: Cluster; readonly monitor: Monitor },
): BuildersContext {
  return { ...context, ...parts, client, pause: (ms) => pause(context, ms) };
}

/** Waits until every validator has a link with every other one, or blocks become final all the same. */
async function untilLinked(context: RunContext, parts: Parts, monitor: Monitor): Promise<void> {
  const others = context.options.validators - 1;
  while (parts.firstFinalMs === undefined) {
    const { statuses } = await monitor.sample();
    const linked = [...statuses.values()].filter(({ linkedValidators }) => linkedValidators >= others);
    if (linked.length > others) return;
    await pause(context, FIRST_POLL_INTERVAL_MS);
  }
}

async function waitForFirstFinal(context: RunContext, parts: Parts, cluster: Cluster, monitor: Monitor): Promise<void> {
  const untilMs = context.nowMs() + FIRST_FINAL_DEADLINE_MS;
  for (;;) {
    const sample = await monitor.sample();
    // In a resumed network, a validator that is behind catches up first.
    const isBegun = parts.directory?.kept === undefined || cluster.serving().length === cluster.size;
    if (isBegun && sample.finalHeight > cluster.heightBefore()) {
      parts.firstFinalMs = context.nowMs();
      context.output.event({ type: "firstFinal", atMs: Math.round(parts.firstFinalMs), height: sample.finalHeight });
      return;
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

/** Waits until the run's end, and kills a validator or the builders if asked. Rejects with RunEnded when the user ends the run. */
async function followSchedule(context: RunContext, parts: Parts, cluster: Cluster, monitor: Monitor): Promise<void> {
  const { options, output } = context;
  if (options.durationMs === undefined) return pause(context, undefined);
  if (options.killBuilders && parts.builders !== undefined) {
    parts.builders = await killBuildersHalfway(buildersContext(context, parts, { cluster, monitor }), parts.builders, options.durationMs);
    return;
  }
  if (!options.killOne) return pause(context, options.durationMs);
  const third = options.durationMs / 3;
  const chaosRun = { cluster, monitor, nowMs: context.nowMs, sleep: (ms: number) => pause(context, ms) };
  await pause(context, third);
  const report = await killOne(chaosRun);
  parts.killOne = report;
  parts.load?.resubmit(report.validator);
  parts.sealed?.load.resubmit(report.validator);
  output.say(`killed validator ${report.validator} at height ${report.heightAtKill}`);
  output.event({ type: "killed", validator: report.validator, height: report.heightAtKill });
  await pause(context, third);
  const restartAtMs = context.nowMs();
  output.say(`restarting validator ${report.validator}`);
  await restartKilled(chaosRun, report);
  const { catchUp, ...rest } = report;
  output.say(`validator ${report.validator} caught up ${report.caughtUpMs} ms after its restart`);
  output.event({ type: "caughtUp", ...rest, catchUp });
  await pause(context, Math.max(0, third - (context.nowMs() - restartAtMs)));
}

/** Stops the load, waits for accepted transactions, and compares all validators at every height. */
async function conclude(context: RunContext, parts: Parts, cluster: Cluster, monitor: Monitor): Promise<void> {
  if (parts.measuredFrom !== undefined) {
    const { atMs, transactions, sealed } = parts.measuredFrom;
    const ms = context.nowMs() - atMs;
    await monitor.takeBlocks();
    parts.measured = { ms, transactions: monitor.agreement.transactions - transactions, sealed: monitor.sealed.executed - sealed };
  }
  const failures = [...(await stopWorkload(parts))];
  if (parts.builders !== undefined) parts.builders = await withBids({ cluster, client: parts.client }, parts.builders);
  await settle({
    loads: [parts.load, parts.sealed?.load].filter((load) => load !== undefined),
    monitor,
    executed: () => monitor.agreement.transactions - otherOpenOf(parts) + monitor.sealed.executed,
    heightSeen: () => monitor.agreement.height,
    mayLose: parts.killOne !== undefined,
    hasFailed: () => parts.failure !== undefined,
    nowMs: context.nowMs,
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  });
  failures.push(...(await concludeModules(parts.moduleRuns, parts.moduleReports)));
  const { finalHeight } = await monitor.sample();
  await compareUpTo(context, cluster, monitor, finalHeight);
  requireAgreement(monitor.agreement);
  const [witness] = cluster.serving();
  const taken = (load: Load | undefined): number => (load?.counters.submitted ?? 0) - (load?.counters.refused ?? 0);
  const isMoreFinal =
    monitor.agreement.transactions - otherOpenOf(parts) > taken(parts.load) || monitor.sealed.ordered > taken(parts.sealed?.load);
  if (witness !== undefined && isMoreFinal) await requireNoneRepeated(parts.client, witness.rpc, finalHeight);
  if (failures[0] !== undefined) throw failures[0];
}

/** Open transactions that do not belong to the load. */
const otherOpenOf = ({ builders, moduleRuns }: Parts): number =>
  [...moduleRuns.values()].reduce((sum, run) => sum + run.openTransactions(), builders?.registrations ?? 0);
