/** The directory of one run, created at its start and emptied at its end. Only files that the run wrote are removed, so a network kept
 *  by an earlier run stays. TN17 A directory that is in use is refused before anything in it changes. */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { readJson } from "../../node/config/json_text.ts";
import { decodeText, readBytesSync, readTextFileSync } from "../../node/config/text_file.ts";
import { LOST_AND_FOUND } from "../../storage/copying.ts";
import type { FileLock } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { hashedPlanOf } from "../../types/modules/hashed_plan.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { FEE_ASSET } from "./parameters.ts";

export interface RunDirectory {
  readonly path: string;
  /** The network that an earlier run kept here, which this run resumes. */
  readonly kept: KeptNetwork | undefined;
  /** Removes what the run wrote; the directory too if the run made it. Synchronous, so that an exit handler can call it. */
  remove(): void;
}

/** The fixed properties of an existing network. */
export interface KeptNetwork {
  readonly validators: number;
  readonly builders: number;
  /** Assets after the fee asset. */
  readonly extraAssets: number;
  /** How many accounts own those assets. They are the last ones of accounts.json. */
  readonly extraAssetOwners: number;
  readonly hasReceipts: boolean;
  readonly hasMarkets: boolean;
  readonly application: "ledger" | "null";
  /** What `--application FILE` named in the last run that started. */
  readonly applicationFile?: string | undefined;
}

const TRIES_WHILE_BUSY = 5;
/** Holds the path of the application, not a copy: the file may import others. */
const APPLICATION_FILE = "application.path";
const LOCK = "testnet.lock";
/** By directory, until it is removed or the process ends. A lock that nothing refers to would be collected, and so released. */
const locks = new Map<string, FileLock>();

/** The network that a run with --keep left in this directory; undefined when there is none. */
export function keptNetworkIn(path: string): KeptNetwork | undefined {
  const has = (name: string): boolean => existsSync(join(path, name));
  const count = (letter: "v" | "b"): number => {
    let index = 0;
    while (has(`${letter}${index}/config.json`) && has(`${letter}${index}/keys.json`)) index++;
    return index;
  };
  const validators = count("v");
  if (validators === 0 || !has("genesis.json") || !has("accounts.json")) return undefined;
  const genesis = decodeText(readBytesSync(join(path, "genesis.json"), "genesis", FILE_BYTES_MAX));
  const json = readJson(genesis.ok ? genesis.text : "");
  // The validators report any other error in the file.
  const { application, assets, balances, markets, plan } = ((json.ok ? json.value : undefined) ?? {}) as Readonly<Record<string, unknown>>;
  return {
    validators,
    builders: count("b"),
    application: application === "null" ? "null" : "ledger",
    ...(has(APPLICATION_FILE) ? { applicationFile: readTextFileSync(join(path, APPLICATION_FILE), "the file").trim() } : {}),
    hasReceipts: markets !== undefined || (application !== "null" && activatesModules(plan)),
    hasMarkets: markets !== undefined,
    extraAssets: Array.isArray(assets) ? Math.max(0, assets.length - 1) : 0,
    extraAssetOwners: Array.isArray(balances)
      ? balances.filter((balance: { asset?: unknown } | null) => balance?.asset === FEE_ASSET + 1).length
      : 0,
  };
}

/** X59: any module but fast finality alone brings a root over results. */
function activatesModules(plan: unknown): boolean {
  const isPlan = isRecord(plan) && Array.isArray(plan.modules) && plan.modules.every((each) => typeof each?.parameters === "string");
  return isPlan && hashedPlanOf(plan as unknown as UpgradePlan) !== undefined;
}

/** Lets a later run with `--data` find the application without the option. */
export function writeApplicationFile(path: string, file: string): void {
  attempt(path, () => writeFileSync(join(path, APPLICATION_FILE), `${file}\n`));
}

/** A fresh temporary directory, or `wanted`, which is new, empty, or holds a network that was kept. Throws CommandFailure. */
export function prepareDirectory(wanted: string | undefined): RunDirectory {
  if (wanted === undefined) {
    const path = attempt(tmpdir(), () => mkdtempSync(join(tmpdir(), "sealstone-testnet-")));
    return locked({ path, kept: undefined, remove: () => removeTree(path) });
  }
  const path = resolve(wanted);
  const created = attempt(path, () => mkdirSync(path, { recursive: true, mode: 0o700 }));
  const found = attempt(path, () => readdirSync(path).filter((name) => name !== LOCK && name !== LOST_AND_FOUND));
  const kept = keptNetworkIn(path);
  if (kept !== undefined) {
    for (const name of found.filter(isNodeFolder)) requireStopped(path, name);
    return locked({ path, kept, remove: () => undefined });
  }
  if (found.length > 0) {
    throw new CommandFailure(
      "usage",
      `--data ${path} is not empty (it holds ${found[0]}) and holds no network that was kept; name a new or empty directory`,
    );
  }
  return locked({ path, kept, remove: () => removeOwn(path, created) });
}

/** Locks the directory, because the nodes' own locks do not cover the time before they start. */
function locked(directory: RunDirectory): RunDirectory {
  const { path } = directory;
  locks.set(path, takeLock(path, LOCK, "another testnet"));
  return {
    ...directory,
    remove() {
      locks.get(path)?.release();
      locks.delete(path);
      directory.remove();
    },
  };
}

/** A node may have been started by hand, or by a testnet of an earlier release. */
function requireStopped(path: string, name: string): void {
  const file = join(name, "data", "lock");
  if (existsSync(join(path, file))) takeLock(path, file, `a running node (${name})`).release();
}

function takeLock(path: string, file: string, holder: string): FileLock {
  const lock = attempt(path, () => createRealFiles().lock(join(path, file)));
  if (lock !== undefined) return lock;
  throw new CommandFailure("environment", `--data ${path} is in use by ${holder}; stop that first, or name another directory`);
}

const isNodeFolder = (name: string): boolean => /^[vb]\d+$/.test(name);

/** `created` is the topmost directory that the run created on the way to `path`. */
function removeOwn(path: string, created: string | undefined): void {
  if (!existsSync(path)) return;
  removeTree(join(path, "genesis.json"));
  removeTree(join(path, "accounts.json"));
  removeTree(join(path, APPLICATION_FILE));
  for (const name of readdirSync(path)) if (isNodeFolder(name) || name === LOCK) removeTree(join(path, name));
  removeCreated(path, created);
}

/** Removes the empty directories from `path` up to `created`. */
export function removeCreated(path: string, created: string | undefined): void {
  if (created === undefined || !existsSync(path)) return;
  for (let made = path; readdirSync(made).length === 0; made = dirname(made)) {
    rmdirSync(made);
    if (made === resolve(created)) return;
  }
}

function removeTree(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: TRIES_WHILE_BUSY });
}

/** Reports an error of the file system as a CommandFailure. */
export function attempt<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (cause) {
    const text = messageOf(cause);
    throw new CommandFailure("environment", `directory ${path} cannot be used (${text}); choose another with --data`, { cause });
  }
}
