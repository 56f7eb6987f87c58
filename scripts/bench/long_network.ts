/** The files of four validators on the chain of `long_chain.ts`. What takes minutes is made once, in `prepared/`; each run works on copies in `run/`.
 *  A preparation that was interrupted goes on where it was. */

import fs from "node:fs";
import path from "node:path";
import { writeGenesis } from "../../node/config/genesis_file.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { readIdentity, writeIdentity } from "../../storage/files/identity_file.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { CounterFile, readCounter } from "../../storage/logs/counter_file.ts";
import { segmentName, segmentsAmong } from "../../storage/logs/segment_header.ts";
import { isPartFile, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { validatorFilesOf, writeConfigurations, writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, TESTNET_PARAMETERS } from "../../testnet/network/parameters.ts";
import type { ChunkName } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { TimestampMs } from "../../types/ids.ts";
import { CHUNK_BYTES } from "../../types/sync/chunks.ts";
import { isCommon } from "../../types/sync/common_heights.ts";
import { BLOCK_MS, type ChainSize, endOf, growChain, SENDERS, VALIDATORS } from "./long_chain.ts";

/** The last height of each stage's store. `few` and `many` have the same small state, and the same distance from their newest snapshots. */
export function stagesOf(size: ChainSize): Readonly<Record<"few" | "many" | "whole", number>> {
  const { snapshotBlocks } = HEIGHT_DISTANCES;
  return { few: Math.min(size.heights, 9 * snapshotBlocks + (size.heights % snapshotBlocks)), many: size.heights, whole: endOf(size) };
}

export type Stage = keyof ReturnType<typeof stagesOf>;

const validatorsIn = (directory: string) => Array.from({ length: VALIDATORS }, (_, index) => validatorFilesOf(directory, index));
const preparedIn = (directory: string, { heights, accounts }: ChainSize): string => path.join(directory, `prepared-${heights}-${accounts}`);

export async function prepareNetwork(directory: string, size: ChainSize): Promise<void> {
  const prepared = preparedIn(directory, size);
  if (!fs.existsSync(prepared)) await atOnce(prepared, (unfinished) => writeFiles(unfinished, size));
  const configFiles = validatorsIn(prepared).map(({ configPath }) => configPath);
  for (const [stage, height] of Object.entries(stagesOf(size))) {
    if (fs.existsSync(path.join(prepared, stage))) continue;
    await growChain(configFiles, size, height);
    await atOnce(path.join(prepared, stage), async (unfinished) => copyStore(path.join(prepared, "v0", "data"), unfinished));
  }
}

/** Creates a network in `run/NAME`, on free ports, whose first `stores` validators are at the end of `stage`. Returns its directory and
 *  configurations. */
export async function copyNetwork(options: {
  readonly directory: string;
  readonly size: ChainSize;
  readonly stage: Stage;
  readonly stores: number;
}): Promise<{ readonly directory: string; readonly configFiles: readonly string[] }> {
  const [prepared, directory] = [preparedIn(options.directory, options.size), path.join(options.directory, "run", options.stage)];
  fs.rmSync(directory, { recursive: true, force: true });
  const validators = validatorsIn(directory);
  const copy = (...names: string[]): void => fs.cpSync(path.join(prepared, ...names), path.join(directory, ...names));
  copy("genesis.json");
  for (const { index } of validators) for (const name of ["keys.json", "config.json"]) copy(`v${index}`, name);
  await writeConfigurations({ directory, validators, builders: [], takesBids: false });
  const genesis = JSON.parse(fs.readFileSync(path.join(directory, "genesis.json"), "utf8")) as {
    readonly validators: readonly { readonly ed25519PublicKey: string }[];
  };
  for (const [index, { ed25519PublicKey }] of genesis.validators.slice(0, options.stores).entries()) {
    const store = path.join(directory, `v${index}`, "data");
    copyStore(path.join(prepared, options.stage), store);
    giveStore(store, ed25519PublicKey);
  }
  return { directory, configFiles: validators.slice(0, options.stores).map(({ configPath }) => configPath) };
}

/** The pages of the newest snapshot that this node offers. */
export function offeredNamesOf(configFile: string): readonly ChunkName[] {
  const snapshots = new Snapshots(createRealFiles(), { directory: path.join(path.dirname(configFile), "data"), limits: STORE_LIMITS });
  const height = snapshots.heights.findLast((each) => isCommon(each, STORE_LIMITS.commonHeightsApart));
  return (height && snapshots.at(height)?.names) || [];
}

export const stateMBOf = (configFile: string): number => (offeredNamesOf(configFile).length * CHUNK_BYTES) / 1e6;

async function atOnce(directory: string, fill: (unfinished: string) => Promise<void>): Promise<void> {
  const unfinished = `${directory}.unfinished`;
  fs.rmSync(unfinished, { recursive: true, force: true });
  fs.mkdirSync(unfinished, { recursive: true });
  await fill(unfinished);
  fs.renameSync(unfinished, directory);
}

async function writeFiles(directory: string, size: ChainSize): Promise<void> {
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const plan = { directory, validators: VALIDATORS, builders: 0, takesBids: false, application: "ledger", accounts: 1 } as const;
  const { genesis } = await writeNetworkFiles({ ...plan, parameters: TESTNET_PARAMETERS, bls, sealing });
  const balances = SENDERS.map(({ account }) => ({ account, asset: FEE_ASSET, amount: PREFUNDED_AMOUNT }));
  const file = path.join(directory, "genesis.json");
  fs.rmSync(file);
  await writeGenesis(file, { ...genesis, balances, timeMs: TimestampMs.of(genesis.timeMs - endOf(size) * BLOCK_MS) });
}

/** Copies a closed store with its counter and indexes. Immutable files are linked. Copies are synced, so that no measurement waits for
 *  them. */
function copyStore(from: string, to: string): void {
  const names = fs.readdirSync(from, { recursive: true, encoding: "utf8" });
  const finished = (["blocks", "finality", "operations"] as const).flatMap((log) =>
    segmentsAmong(names.toSorted(), log)
      .slice(0, -1)
      .map((segment) => segmentName(log, segment)),
  );
  fs.mkdirSync(path.join(to, "snapshots", "chunks"), { recursive: true, mode: 0o700 });
  for (const name of names.filter((each) => fs.statSync(path.join(from, each)).isFile())) {
    const [source, target] = [path.join(from, name), path.join(to, name)];
    if (finished.includes(name) || isPartFile(path.basename(name))) {
      fs.linkSync(source, target);
      continue;
    }
    fs.copyFileSync(source, target);
    const copy = createRealFiles().open(target);
    copy.sync();
    copy.close();
  }
}

/** The store records no signature of any key, so any validator can use it. */
function giveStore(directory: string, validatorKey: string): void {
  const [files, counterFile] = [createRealFiles(), path.join(directory, "counter")];
  const [found, reading] = [readIdentity(files, directory), readCounter(files, counterFile)];
  assert(found !== undefined && reading !== undefined, "the store is whole");
  const identity = { ...found, validatorKey };
  CounterFile.create(files, counterFile, { identity, counter: reading.counter }).close();
  writeIdentity(files, directory, identity);
}
