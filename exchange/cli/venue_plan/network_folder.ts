/** The directory that `network init --venue` or `testnet up --venue` has written: the ids of the venue's accounts, and where their keys are. */

import { existsSync, readdirSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { usageFailure } from "../../../command/failure.ts";
import { registryPath } from "../../../command/testnet_registry.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import type { AccountId } from "../../../types/ids.ts";
import { isModuleAccountId } from "../../../types/modules/table_layout.ts";
import type { RunningChain } from "../../command/sdk/venue_changes.ts";
import { ACCOUNT_NAMES_FILE, readAccountNames } from "../../venue_file/account_names.ts";
import type { Venue } from "../../venue_file/venue.ts";

export interface NetworkFolder {
  readonly path: string;
  /** The accounts that the venue was founded with. */
  readonly names: ReadonlyMap<string, AccountId>;
  /** A testnet replaces the file's ids and sources by its own. */
  readonly isTestnet: boolean;
}

/** `given`, or else the directory of this chain beside the venue file, below the working directory, or of a testnet. Throws
 *  CommandFailure. */
export async function findNetworkFolder(
  { given, file }: { readonly given: string | undefined; readonly file: string },
  chain: RunningChain,
): Promise<NetworkFolder | undefined> {
  if (given !== undefined) {
    const folder = await readFolder(given);
    if (await isOfChain(folder, chain)) return folder;
    throw usageFailure(`${given} is the directory of another chain than ${chain.list.chainId}, which the node runs`);
  }
  const testnets = foldersIn(registryPath()).map((path) => join(path, "network"));
  const near = [dirname(file), "."].flatMap((path) => [path, ...foldersIn(path)]);
  for (const path of [...near, ...testnets].filter((each) => existsSync(join(each, ACCOUNT_NAMES_FILE)))) {
    const folder = await readFolder(path);
    if (await isOfChain(folder, chain)) return folder;
  }
  return undefined;
}

/** VF34: the id of an account. `given` is the one in the venue file. */
export function presentIdOf(name: string, given: AccountId | undefined, folder: NetworkFolder | undefined): AccountId | undefined {
  const founded = folder?.names.get(name);
  return folder?.isTestnet === true ? (founded ?? given) : (given ?? founded);
}

/** Throws CommandFailure. */
export async function readFolder(path: string): Promise<NetworkFolder> {
  return { path, names: await readAccountNames(path), isTestnet: resolve(path).startsWith(`${registryPath()}${sep}`) };
}

/** A real network's issuers have keys of their own. Those of testnets are all the same, and there the genesis lies at the top. */
async function isOfChain({ path, names }: NetworkFolder, { genesis, list }: RunningChain): Promise<boolean> {
  const file = join(path, "genesis.json");
  if (existsSync(file)) return chainIdOf(await readGenesis(file, () => undefined)) === list.chainId;
  const ids = new Set(names.values());
  return [...genesis.assets.map(({ issuer }) => issuer), genesis.markets?.venue].every(
    (id) => id === undefined || ids.has(id) || isModuleAccountId(id),
  );
}

function foldersIn(path: string): readonly string[] {
  try {
    const entries = readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isDirectory() && entry.name !== "node_modules");
    return entries.map(({ name }) => join(path, name)).sort();
  } catch {
    // A directory that is absent or not ours has no network in it.
    return [];
  }
}

/** Where the key of an account is, or where its holder is to put it. */
export function seedFileOf(
  id: AccountId,
  { folder, venue }: { readonly folder: NetworkFolder | undefined; readonly venue: Venue },
): string {
  const own = venue.accounts.find((each) => each.id === id);
  const [name = own?.name ?? id] = [...(folder?.names ?? [])].find(([, each]) => each === id) ?? [];
  // The directory still has the key that the name had at the founding.
  if (folder === undefined || (folder.names.get(name) ?? id) !== id) return `${name}.seed`;
  const inFolder = join(folder.path, own?.name === name ? own.seedFile : `accounts/${name}.seed`);
  // A separate operator keeps the keys of its accounts out of its host's folder.
  return [inFolder, join(folder.path, "..", "keys", `${name}.seed`)].find((path) => existsSync(path)) ?? inFolder;
}

/** The folders that `network init` has written for its hosts. */
export const hostFoldersOf = ({ path }: NetworkFolder): readonly string[] =>
  foldersIn(path).filter((each) => existsSync(join(each, "genesis.json")));

/** The folders with a validator's key file, at the top or in a folder for each host. */
export function validatorFoldersOf(folder: NetworkFolder | undefined): readonly string[] {
  const below = folder === undefined ? [] : foldersIn(folder.path).flatMap((path) => [path, ...foldersIn(path)]);
  return below.filter((path) => /(^|[\\/])v\d+$/.test(path) && existsSync(join(path, "keys.json")));
}
