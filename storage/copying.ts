/** Copies a store while its node may be running. The journal is copied first: everything it references is already in the other logs and
 *  never changes, and whatever they gain meanwhile is truncated when the copy is opened. Logs are copied twice, the second time only
 *  their new data, with the snapshots in between. The counter and the indexes are not copied. Without a counter, a copy opens only if the
 *  operator accepts that it may be old, and then with signing stopped (R17), so no copy can make a validator double-sign. */

import { constants } from "node:fs";
import { copyFile, mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join, resolve, sep } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { checkContents, damagedDatabases, describeFile } from "./backup_contents.ts";
import { StoreError } from "./errors.ts";
import { openFileStore } from "./file_store.ts";
import { IDENTITY_FILE, readIdentity, writeIdentity } from "./files/identity_file.ts";
import { createRealFiles } from "./files/real_files.ts";
import { inspectStore, noStoreError } from "./inspection.ts";
import { BOUNDARY_FILE } from "./logs/boundary_log.ts";
import { segmentName, segmentsAmong } from "./logs/segment_header.ts";
import { isPartFile, MANIFEST_NAME } from "./snapshots/snapshots.ts";

const LOGS = ["evidence", "blocks", "finality", "operations"] as const;
const ATTEMPTS_MAX = 5;
const BUSY_MS = 5_000;
/** A new ext4 volume has this directory, and only root may read it. */
export const LOST_AND_FOUND = "lost+found";

export interface CopyOptions {
  readonly acceptsDamage?: boolean;
  /** NM4: SQLite files next to the store that cannot be rebuilt from its blocks. Those that exist are copied too. */
  readonly databases?: readonly string[];
}

/** `to` must be empty or not exist. On an error, nothing of the copy is left. */
export async function copyStore(from: string, to: string, { acceptsDamage = false, databases = [] }: CopyOptions = {}): Promise<void> {
  const files = createRealFiles({ isReadOnly: true });
  const identity = readIdentity(files, from);
  if (identity === undefined) throw noStoreError(from);
  // The copy gets a new file list, which would hide what an incomplete backup has lost.
  if (!acceptsDamage) checkContents(files, from, identity);
  const existing = await stat(to).catch(unlessMissing);
  if (existing?.isDirectory() === false) throw wrongPosition(`${to} is no directory`, "name a new directory");
  if (`${resolve(to)}${sep}`.startsWith(`${resolve(from)}${sep}`))
    throw wrongPosition(`${to} lies inside ${from}, and would be lost with it`, "name a directory elsewhere, best on another disk");
  if (existing !== undefined && (await namesIn(to)).length > 0) {
    const remains = `A copy that was interrupted has no file "${IDENTITY_FILE}", and is of no use`;
    throw wrongPosition(`${to} is not empty, and nothing is ever copied over a store`, `move it away, or name a new directory. ${remains}`);
  }
  await mkdir(to, { recursive: true, mode: 0o700 });
  try {
    await copyAll(from, to, databases);
  } catch (error) {
    const names = await namesIn(to);
    await Promise.all(names.map((name) => rm(join(to, name), { recursive: true })));
    if (existing === undefined) await rm(to, { recursive: true });
    throw error;
  }
}

/** Restores a store from a backup. It opens normally, and its validator follows the chain but does not sign until an operator allows it.
 *  Returns the names of the damaged databases, which it leaves out. */
export async function restoreStore(
  copy: string,
  directory: string,
  { acceptsDamage = false, databases = [] }: CopyOptions = {},
): Promise<readonly string[]> {
  // A start reads only the ends of the logs, so damage elsewhere would show much later, when other backups may be gone.
  inspectStore(copy, { checksAll: !acceptsDamage });
  const files = createRealFiles({ isReadOnly: true });
  const listed = readIdentity(files, copy);
  const leftOut = acceptsDamage && listed !== undefined ? damagedDatabases(files, copy, listed) : [];
  await copyStore(copy, directory, { acceptsDamage, databases: databases.filter((name) => !leftOut.includes(name)) });
  const identity = readIdentity(createRealFiles(), directory);
  if (identity === undefined) throw noStoreError(directory);
  const store = await openFileStore({ directory, identity, acceptOldCopy: true, hasRemoteSigner: identity.signerMark !== undefined });
  await store.close();
  return leftOut;
}

const wrongPosition = (what: string, advice: string): StoreError =>
  new StoreError({ code: "invalidCall", message: `${what}. It is the operator's move: ${advice}.` });

async function copyAll(from: string, to: string, databases: readonly string[]): Promise<void> {
  // This copies the bulk of the data, which may take longer than the node keeps any snapshot.
  await copyLogs(from, to);
  for (let attempt = 1; !(await copyRest(from, to)); attempt++) {
    if (attempt < ATTEMPTS_MAX) continue;
    const message = `The node in ${from} prunes its history faster than it can be copied. It is the operator's move: copy to a faster disk, or stop the node meanwhile.`;
    throw new StoreError({ code: "writeFailed", message });
  }
  // E7: boundary proofs are copied after the journal, since a proof is written before the finality that it belongs to.
  await copyOne(from, to, BOUNDARY_FILE).catch(unlessMissing);
  // Databases are copied after the snapshots: a start replays only the blocks after a snapshot, and a gap would reset the history of
  // events.
  for (const name of databases) await copyDatabase(from, to, name);
  await syncNow(to);
  // The identity file is written last, as at creation, so its presence proves that the copy is complete.
  await writeListedIdentity(from, to, databases);
}

/** E32: writes the store's identity with the list of copied files. */
async function writeListedIdentity(from: string, to: string, databases: readonly string[]): Promise<void> {
  const files = createRealFiles({ isReadOnly: true });
  const identity = readIdentity(files, from);
  if (identity === undefined) throw noStoreError(from);
  const snapshots = await readdir(join(to, "snapshots"), { recursive: true });
  const names = [...(await namesIn(to)), ...snapshots.map((name) => `snapshots/${name}`)];
  const contents = names
    .filter((name) => name !== "snapshots" && name !== "snapshots/chunks")
    .map((name) => describeFile(files, { directory: to, name, isDatabase: databases.includes(name) }));
  writeIdentity(files, to, { ...identity, contents }, identity.format);
}

async function namesIn(directory: string): Promise<readonly string[]> {
  return (await readdir(directory)).filter((name) => name !== LOST_AND_FOUND);
}

/** Copies the snapshots, then the logs' new data. A snapshot that the node still has after that lies within the copied history (E33).
 *  Returns false if there is no such snapshot. */
async function copyRest(from: string, to: string): Promise<boolean> {
  await copySnapshots(join(from, "snapshots"), join(to, "snapshots"));
  if (!(await copyLogs(from, to))) return false;
  const [copied, kept] = await Promise.all([manifestsIn(join(to, "snapshots")), manifestsIn(join(from, "snapshots"))]);
  return kept.length === 0 || kept.some((name) => copied.includes(name));
}

/** Returns false if a segment was pruned before it could be copied. The next copy of the journal records that pruning; files already
 *  copied stay. */
async function copyLogs(from: string, to: string): Promise<boolean> {
  const before = await readdir(from);
  await copyJournal(from, to);
  const names = [...new Set([...before, ...(await readdir(from))])];
  let isWhole = true;
  for (const log of LOGS) {
    const segments = segmentsAmong(names, log);
    for (const segment of segments) {
      const name = segmentName(log, segment);
      // Finished segments never change.
      if (segment !== segments.at(-1) && (await isSameSize(join(from, name), join(to, name)))) continue;
      isWhole = (await copyOne(from, to, name).then(() => true, unlessMissing)) === true && isWhole;
    }
  }
  return isWhole;
}

async function isSameSize(left: string, right: string): Promise<boolean> {
  const sizes = await Promise.all([left, right].map((path) => stat(path).then(({ size }) => size, unlessMissing)));
  return sizes[0] !== undefined && sizes[0] === sizes[1];
}

/** A running node may rotate its journal to the next name and remove the old file. */
async function copyJournal(from: string, to: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const newest = segmentsAmong(await readdir(from), "journal").at(-1);
    if (newest === undefined) throw noStoreError(from);
    try {
      await copyOne(from, to, segmentName("journal", newest));
      for (const old of segmentsAmong(await readdir(to), "journal").slice(0, -1)) await rm(join(to, segmentName("journal", old)));
      return;
    } catch (error) {
      if (!isMissing(error) || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

/** Copies parts before the manifests that name them. A snapshot that a newer one has replaced meanwhile is left out. */
async function copySnapshots(from: string, to: string): Promise<void> {
  await mkdir(join(to, "chunks"), { recursive: true, mode: 0o700 });
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const manifests = await manifestsIn(from);
    if (manifests.length > 0 && !(await copyParts(join(from, "chunks"), join(to, "chunks")))) continue;
    for (const name of manifests) await copyOne(from, to, name).catch(unlessMissing);
    break;
  }
  await syncNow(join(to, "chunks"));
  await syncNow(to);
}

/** Copies the part files that are not copied yet; they never change. Returns false if one was deleted first, since its needed parts may
 *  now be in a newer pack. */
async function copyParts(from: string, to: string): Promise<boolean> {
  // The directory is listed twice, because a slow listing may miss both a deleted pack and its replacement.
  const listed = new Set([...(await readdir(from)), ...(await readdir(from))].filter(isPartFile));
  for (const copied of await readdir(to)) listed.delete(copied);
  let isWhole = true;
  for (const name of listed) isWhole = (await copyOne(from, to, name).then(() => true, unlessMissing)) === true && isWhole;
  return isWhole;
}

async function manifestsIn(directory: string): Promise<readonly string[]> {
  return ((await readdir(directory).catch(unlessMissing)) ?? []).filter((name) => MANIFEST_NAME.test(name));
}

/** Copies a consistent state, whatever the node writes meanwhile. */
async function copyDatabase(from: string, to: string, name: string): Promise<void> {
  const [file, copy] = [join(from, name), join(to, name)];
  if ((await stat(file).catch(unlessMissing)) === undefined) return;
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(file, { readOnly: true });
    database.exec(`PRAGMA busy_timeout = ${BUSY_MS}`);
    database.prepare("VACUUM INTO ?").run(copy);
  } catch (cause) {
    const message =
      `${file} could not be copied (${cause instanceof Error ? cause.message : String(cause)}). It is the operator's move: make sure that ${to} has enough free space. ` +
      "If the file is damaged, stop the node and remove it: the history in it then begins anew.";
    throw new StoreError({ code: "writeFailed", message, cause });
  } finally {
    database?.close();
  }
  await syncNow(copy);
}

/** Uses a copy-on-write clone where the file system supports it. */
async function copyOne(from: string, to: string, name: string): Promise<void> {
  await copyFile(join(from, name), join(to, name), constants.COPYFILE_FICLONE);
  await syncNow(join(to, name));
}

async function syncNow(path: string): Promise<void> {
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

const isMissing = (error: unknown): boolean => error instanceof Error && "code" in error && error.code === "ENOENT";

function unlessMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}
