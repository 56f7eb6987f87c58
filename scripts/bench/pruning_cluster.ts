/** Four real validators that prune under more load than they accept: transfers, and makers and takers on two markets. Waiting on the
 *  cluster fails if a validator exits, two disagree, the disk is nearly full, or on Ctrl-C. It leaves no process or file behind. */

import { readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { CommandFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { END_SIGNALS } from "../../command/run.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { MODULES } from "../../modules/index.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { extraAssetsOf, loadTestnetModules, type ModuleRun, startModules } from "../../testnet/modules/module_testnet.ts";
import { createMonitor, type Monitor, type MonitorTarget } from "../../testnet/monitor/monitor.ts";
import { createRpcClient } from "../../testnet/monitor/rpc_client.ts";
import { prepareDirectory } from "../../testnet/network/directory.ts";
import { type NetworkFiles, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { accountRangesOf, parametersFor, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { parseOptions, type TestnetOptions } from "../../testnet/options/options.ts";
import { createSupervisor, ProcessEnded, type ProcessPlan } from "../../testnet/processes/processes.ts";
import { createWorkload } from "../../testnet/run/workload.ts";
import { requireAgreement } from "../../testnet/verdict/observed_agreement.ts";
import type { PruningValidatorPlan } from "./pruning_validator.ts";

export interface PruningPlan {
  readonly historyGb: number;
  readonly commonHeightsApart: number;
  /** Transactions offered in a second. */
  readonly load: number;
  readonly operationsPerTransaction: number;
  /** The validators prune all they can, except between `rest(true)` and `rest(false)`. */
  readonly isCompared: boolean;
  readonly output: Output;
}

export interface PruningCluster {
  readonly monitor: Monitor;
  /** By validator. */
  readonly dataDirectories: readonly string[];
  /** Resolves at this time of `performance.now()`, and watches the cluster until then. */
  watchUntil(endMs: number): Promise<void>;
  rest(isResting: boolean): void;
}

export const VALIDATORS = 4;
const modules = await loadTestnetModules(MODULES);
/** The disk space that is left free for others. */
const SPARED_BYTES = 2e9;
const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 5_000;
const LOOK_INTERVAL_MS = 1_000;

export async function withPruningCluster<Result>(plan: PruningPlan, work: (cluster: PruningCluster) => Promise<Result>): Promise<Result> {
  const directory = prepareDirectory(undefined);
  const ending = new AbortController();
  const interrupt = (): void => ending.abort(new CommandFailure("environment", "interrupted before the end"));
  for (const signal of END_SIGNALS) process.on(signal, interrupt);
  try {
    requireFreeSpace(directory.path, VALIDATORS * plan.historyGb * 1e9);
    return await runIn(directory.path, { plan, ending }, work);
  } finally {
    directory.remove();
    for (const signal of END_SIGNALS) process.off(signal, interrupt);
  }
}

async function runIn<Result>(
  directory: string,
  { plan, ending }: { readonly plan: PruningPlan; readonly ending: AbortController },
  work: (cluster: PruningCluster) => Promise<Result>,
): Promise<Result> {
  const options = testnetOptionsOf(plan);
  const files = await writeFiles(directory, options, plan);
  const restFile = join(directory, "rest");
  const supervisor = createSupervisor({
    plans: files.validators.map(({ index, configPath }) =>
      processOf(index, { configPath, commonHeightsApart: plan.commonHeightsApart, restFile: plan.isCompared ? restFile : undefined }),
    ),
    cwd: PROJECT_ROOT,
    env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    onCrash: (exit) => ending.abort(new ProcessEnded(exit)),
  });
  const client = createRpcClient();
  let serving: readonly MonitorTarget[] = [];
  const shared = { options, files, client, targets: () => serving, nowMs: () => performance.now() };
  const monitor = createMonitor({ ...shared, validators: VALIDATORS });

  async function watchUntil(endMs: number): Promise<void> {
    do {
      await setTimeout(Math.max(0, Math.min(LOOK_INTERVAL_MS, endMs - performance.now())));
      ending.signal.throwIfAborted();
      requireFreeSpace(directory, 0);
      await Promise.all([monitor.sample(), monitor.takeBlocks()]);
      requireAgreement(monitor.agreement);
    } while (performance.now() < endMs);
  }

  const stops: (() => Promise<void>)[] = [() => supervisor.stopAll(STOP_DEADLINE_MS), async () => client.close()];
  try {
    const start = async (validator: number) => ({ validator, rpc: (await supervisor.start(validator, READY_DEADLINE_MS)).rpc });
    serving = await Promise.all(files.validators.map(({ index }) => start(index)));
    const chain = {
      ...shared,
      say: plan.output.say,
      isMeasured: true,
      finalHeight: () => monitor.agreement.height,
      pause: (ms: number) => watchUntil(performance.now() + ms),
    };
    const runs: ModuleRun[] = [];
    for await (const [, run] of startModules(modules, options.modulePlans, chain)) {
      runs.push(run);
      stops.push(() => run.stop());
    }
    const ofModules = (): number => runs.reduce((sum, run) => sum + run.openTransactions(), 0);
    const { load } = await createWorkload({ ...shared, finalized: () => monitor.agreement.transactions - ofModules() });
    stops.push(() => load.stop(AbortSignal.abort()));
    load.start();
    return await work({
      monitor,
      watchUntil,
      dataDirectories: files.validators.map(({ configPath }) => join(dirname(configPath), "data")),
      rest: (isResting) => (isResting ? writeFileSync(restFile, "") : rmSync(restFile, { force: true })),
    });
  } finally {
    for (const stop of stops.toReversed()) await stop();
  }
}

function testnetOptionsOf({ load, operationsPerTransaction }: PruningPlan): TestnetOptions {
  const args = ["--validators", VALIDATORS, "--load", load, "--operations-per-transaction", operationsPerTransaction];
  const parsed = parseOptions([...args, "--workload", "markets:count=2,makers=4,takers=4"].map(String), OWN_RUNTIME, modules);
  if (parsed.type !== "run") throw new Error("no help was asked for");
  return parsed.options;
}

async function writeFiles(directory: string, options: TestnetOptions, { historyGb }: PruningPlan): Promise<NetworkFiles> {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const files = await writeNetworkFiles({
    directory,
    validators: VALIDATORS,
    builders: 0,
    takesBids: false,
    application: "ledger",
    bls,
    sealing,
    accounts: accountRangesOf(options).count,
    receipts: options.receipts,
    extraAssets: extraAssetsOf(options.modulePlans),
    parameters: parametersFor("ledger", 0),
  });
  for (const { configPath } of files.validators)
    writeFileSync(configPath, JSON.stringify({ ...(JSON.parse(readFileSync(configPath, "utf8")) as object), history: historyGb }));
  return files;
}

function processOf(index: number, plan: PruningValidatorPlan): ProcessPlan {
  return {
    index,
    name: `validator ${index}`,
    runtime: OWN_RUNTIME,
    input: JSON.stringify(plan),
    commandLine: commandLineOf(OWN_RUNTIME, "scripts/bench/pruning_validator.ts", []),
    logPath: join(dirname(plan.configPath), "log"),
  };
}

function requireFreeSpace(directory: string, bytes: number): void {
  const { bavail, bsize } = statfsSync(directory);
  if (bavail * bsize >= bytes + SPARED_BYTES) return;
  const [free, needed] = [bavail * bsize, bytes + SPARED_BYTES].map((each) => (each / 1e9).toFixed(1));
  throw new CommandFailure("environment", `the disk of ${directory} has ${free} GB free, and ${needed} are needed; set TMPDIR to another`);
}
