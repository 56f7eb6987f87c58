/** How long a newcomer takes until it is in step (E30). Validators with a large state run in this process, the newcomer in another, linked over loopback.
 *  What it loads is the state and the last JOINING_BLOCKS blocks at any height, and then it executes what came after the snapshot. So the chain is only that long.
 *  Run: node scripts/bench/joining_bench.ts [accounts] [validators] [blocks after the snapshot] */

import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { loadBlsSuite } from "../../node/machine/bls_suite.ts";
import { loadSealingSuite } from "../../node/machine/sealing_suite.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../node/node.ts";
import { readConfig } from "../../node/operator/config.ts";
import { DEFAULT_PARAMETERS, writeGenesis } from "../../node/operator/genesis_file.ts";
import { createLogger } from "../../node/operator/logger.ts";
import { stateFileOf, writeStateFile } from "../../node/operator/state_file.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { writeNetworkFiles } from "../../testnet/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/parameters.ts";
import { COMMON_HEIGHTS_APART, JOINING_BLOCKS } from "../../types/limits.ts";
import { createWorld, loadHasher } from "./ledger_bench.ts";

const DEADLINE_MS = 300_000;
const NEWCOMER = "newcomer";
/** The pace of a real chain. */
const PROPOSE_DELAY_MS = 50;

interface Newcomer {
  readonly configFile: string;
  readonly apart: number;
  /** Of a validator. */
  readonly rpcUrl: string;
}

/** `accounts`: more than a genesis holds. `blocksAfter`: less than 4,096. */
export async function benchJoining(options: { readonly accounts: number; readonly validators: number; readonly blocksAfter: number }) {
  const { validators, blocksAfter } = options;
  const apart = blocksAfter === 0 ? JOINING_BLOCKS : COMMON_HEIGHTS_APART;
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-joining-bench-"));
  let running: RunningNode[] = [];
  const runTo = async (height: number, files: readonly string[], proposeDelayMs: number): Promise<string> => {
    await Promise.all(running.map((node) => node.stop()));
    running = [];
    for (const configFile of files) running.push(await start({ configFile, apart, proposeDelayMs }));
    const rpcUrl = running[0]?.rpcUrl ?? "";
    await untilHeight(rpcUrl, height);
    return rpcUrl;
  };
  try {
    const { configFiles, stateMB } = await writeChain(directory, options);
    await runTo(apart + blocksAfter - 32, configFiles, 0);
    const rpcUrl = await runTo(apart + blocksAfter, configFiles, PROPOSE_DELAY_MS);
    const hasSnapshot = (file: string): boolean =>
      fs.readdirSync(path.join(path.dirname(file), "data", "snapshots")).some((name) => name.endsWith(".manifest"));
    await until("snapshots are written", async () => configFiles.every(hasSnapshot));
    const newcomer: Newcomer = {
      configFile: await writeGuestFiles({ directory, validators, name: "g0", twinOf: undefined }),
      apart,
      rpcUrl,
    };
    const words = [...("Deno" in globalThis ? ["run", "-A"] : process.execArgv), import.meta.filename, NEWCOMER, JSON.stringify(newcomer)];
    const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: 2 * DEADLINE_MS });
    const figures = JSON.parse(stdout) as Awaited<ReturnType<typeof join>>;
    return { stateMB, loadedMBPerSecond: (stateMB * 1_000) / figures.loadingMs, ...figures };
  } finally {
    await Promise.all(running.map((node) => node.stop()));
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

/** `loadingMs`: from when it has chosen a snapshot until state and blocks are in its store. `inStepMs`: from the start of its process. */
async function join({ configFile, apart, rpcUrl }: Newcomer) {
  let began = { ms: 0, cpu: process.cpuUsage() };
  const onLoading = (): void => {
    began = { ms: performance.now(), cpu: process.cpuUsage() };
  };
  const loading = await start({ configFile, apart, proposeDelayMs: 0, onLoading });
  const startedMs = performance.now();
  const end = await Promise.race([loading.ended, setTimeout(DEADLINE_MS, undefined, { ref: false })]);
  if (end?.startsAgain !== true || began.ms === 0) throw new Error(`no snapshot was loaded: ${end?.reason ?? "time is over"}`);
  const [loadedMs, { user, system }] = [performance.now(), process.cpuUsage(began.cpu)];
  const following = await start({ configFile, apart, proposeDelayMs: 0 });
  const restoredMs = performance.now();
  await until("it is in step", async () => (await heightOf(rpcUrl)) - 2 <= (await heightOf(following.rpcUrl)));
  const inStepMs = performance.now();
  await following.stop();
  return {
    ...{ startMs: startedMs, seekingMs: began.ms - startedMs, loadingMs: loadedMs - began.ms, loadingProcessorMs: (user + system) / 1_000 },
    ...{ restartMs: restoredMs - loadedMs, catchingUpMs: inStepMs - restoredMs, inStepMs },
  };
}

/** The accounts come as the origin of its genesis (E16). A newcomer reads them there at each start, and loads them from its peers all the same. */
async function writeChain(directory: string, { accounts, validators }: { readonly accounts: number; readonly validators: number }) {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsSuite(), loadSealingSuite()]);
  const plan = { directory, validators, builders: 0, takesBids: false, application: "ledger", accounts: 2, bls, sealing } as const;
  const files = await writeNetworkFiles({ ...plan, parameters: { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET } });
  const { ledger, genesis, chainId } = createWorld(accounts, await loadHasher());
  const state = ledger.snapshot();
  const genesisFile = path.join(directory, "genesis.json");
  await writeStateFile(stateFileOf(genesisFile), state);
  await writeGenesis(genesisFile, {
    ...{ ...genesis, validators: files.genesis.validators, balances: [] },
    parameters: { ...genesis.parameters, deltaMsMin: 1_000, deltaMsMax: 10_000, heartbeatMs: 10, builderBondMin: 0n },
    origin: { chainId, height: state.height, stateRoot: state.root },
  });
  const stateMB = state.chunks.reduce((sum, { length }) => sum + length, 0) / 1e6;
  return { configFiles: files.validators.map(({ configPath }) => configPath), stateMB };
}

async function start(options: {
  readonly configFile: string;
  readonly apart: number;
  readonly proposeDelayMs: number;
  readonly onLoading?: () => void;
}): Promise<RunningNode> {
  const { configFile, apart, proposeDelayMs, onLoading } = options;
  const { log } = createLogger({ level: "error", name: configFile });
  log.info = (...words: readonly unknown[]): void => {
    if (String(words[1]).startsWith("loading a snapshot")) onLoading?.();
  };
  const config = { ...(await readConfig(configFile)), proposeDelayMs, signatureWorkers: 0 };
  return startNode(config, {
    ...{ ...PRODUCTION_PARTS, passphrase: TESTNET_PASSPHRASE, log, acceptMissingCounter: false, resumeSigning: false },
    openStore: (store) => openFileStore({ ...store, limits: { commonHeightsApart: apart } }),
    distances: { snapshotBlocks: apart, commonHeightsApart: apart, joiningLeadMin: onLoading === undefined ? 4 * apart : apart },
  });
}

async function heightOf(rpcUrl: string): Promise<number> {
  return ((await (await fetch(`${rpcUrl}/v1/status`)).json()) as { readonly executedHeight: number }).executedHeight;
}

const untilHeight = (rpcUrl: string, height: number): Promise<void> =>
  until(`height ${height}`, async () => (await heightOf(rpcUrl)) >= height);

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await isTrue()); await setTimeout(100)) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
  }
}

if (import.meta.main) {
  const [first = "1000000", second = "4", third = "0"] = process.argv.slice(2);
  const figures = await (first === NEWCOMER
    ? join(JSON.parse(second) as Newcomer)
    : benchJoining({ accounts: Number(first), validators: Number(second), blocksAfter: Number(third) }));
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
