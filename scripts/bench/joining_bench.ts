/** How long a newcomer takes until it is in step (E30): a validator with a large state and a full node, both in this process and linked over loopback.
 *  What a newcomer loads is the state and the last JOINING_BLOCKS blocks at any height, so the chain is only that long.
 *  Run: node scripts/bench/joining_bench.ts [accounts] */

import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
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
import { JOINING_BLOCKS } from "../../types/limits.ts";
import { createWorld, loadHasher } from "./ledger_bench.ts";

const APART = JOINING_BLOCKS;
const DEADLINE_MS = 300_000;

/** `accounts`: more than a genesis holds. */
export async function benchJoining({ accounts }: { readonly accounts: number }) {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), "sealstone-joining-bench-"));
  const running: RunningNode[] = [];
  const run = async (configFile: string, proposeDelayMs: number): Promise<RunningNode> => {
    const node = await start(configFile, proposeDelayMs);
    running.push(node);
    return node;
  };
  try {
    const { configFile, stateMB } = await writeChain(directory, accounts);
    const hurried = await run(configFile, 0);
    // From shortly before the snapshot on, at the pace of a real chain.
    await untilHeight(hurried, APART - 64);
    await hurried.stop();
    const validator = await run(configFile, 50);
    const snapshots = path.join(directory, "v0", "data", "snapshots");
    await until("a snapshot is written", async () => fs.readdirSync(snapshots).some((name) => name.endsWith(".manifest")));
    const guest = await writeGuestFiles({ directory, validators: 1, name: "g0", twinOf: undefined });
    const loading = await run(guest, 0);
    const [startMs, cpu] = [performance.now(), process.cpuUsage()];
    const end = await Promise.race([loading.ended, setTimeout(DEADLINE_MS, undefined, { ref: false })]);
    if (end?.startsAgain !== true) throw new Error(`no snapshot was loaded: ${end?.reason ?? "time is over"}`);
    const loadedMs = performance.now() - startMs;
    await untilHeight(await run(guest, 0), await heightOf(validator));
    const { user, system } = process.cpuUsage(cpu);
    return { stateMB, loadedMs, inStepMs: performance.now() - startMs, processorOfBothMs: (user + system) / 1_000 };
  } finally {
    await Promise.all(running.map((node) => node.stop()));
    fs.rmSync(directory, { recursive: true, force: true });
  }
}

/** The accounts come as the origin of its genesis (E16). A newcomer loads them from its peer all the same. */
async function writeChain(directory: string, accounts: number): Promise<{ readonly configFile: string; readonly stateMB: number }> {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsSuite(), loadSealingSuite()]);
  const plan = { directory, validators: 1, builders: 0, takesBids: false, application: "ledger", accounts: 2, bls, sealing } as const;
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
  return { configFile: files.validators[0]?.configPath ?? "", stateMB: state.chunks.reduce((sum, { length }) => sum + length, 0) / 1e6 };
}

async function start(configFile: string, proposeDelayMs: number): Promise<RunningNode> {
  const { log } = createLogger({ level: "error", name: configFile });
  const config = { ...(await readConfig(configFile)), proposeDelayMs, signatureWorkers: 0 };
  return startNode(config, {
    ...{ ...PRODUCTION_PARTS, passphrase: TESTNET_PASSPHRASE, log, acceptMissingCounter: false, resumeSigning: false },
    openStore: (options) => openFileStore({ ...options, limits: { commonHeightsApart: APART } }),
    distances: { snapshotBlocks: APART, commonHeightsApart: APART, joiningLeadMin: APART },
  });
}

async function heightOf({ rpcUrl }: RunningNode): Promise<number> {
  return ((await (await fetch(`${rpcUrl}/v1/status`)).json()) as { readonly executedHeight: number }).executedHeight;
}

const untilHeight = (node: RunningNode, height: number): Promise<void> =>
  until(`height ${height}`, async () => (await heightOf(node)) >= height);

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await isTrue()); await setTimeout(100)) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
  }
}

if (import.meta.main) {
  process.stdout.write(`${JSON.stringify(await benchJoining({ accounts: Number(process.argv[2] ?? 1_000_000) }), undefined, 2)}\n`);
}
