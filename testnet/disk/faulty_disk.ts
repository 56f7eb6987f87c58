/** Makes a validator's disk slow, full or failing, by wrapping the files of its store.
 *
 *  A validator with a small disk of its own has that disk filled. Otherwise each write fails with ENOSPC. The node then waits until it
 *  can write beside the failed file, so the error names a directory that exists only while the disk is not full. */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import type { OpenStore } from "../../node/machine/recovery_start.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { fullDiskOf } from "../../storage/files/full_disk.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import type { Store } from "../../storage/interface.ts";
import { readEffectCount } from "../faults/effect_counts.ts";
import type { CountingFeed, FaultInForce, InsideFault } from "../faults/in_force.ts";
import { createFailingFiles, type FailureChoice } from "./failing_files.ts";
import { emptyDisk, fillDisk, isSmallDisk } from "./small_disk.ts";

type FaultOf<Type extends InsideFault["type"]> = Extract<InsideFault, { readonly type: Type }>;

/** A step that every save has. */
const SAVE = "before sync journal";
/** The steps that need free space. */
const GROWING = /^before (append|create|write|replace) /;
const ROOM = "room";
const INDEX_FILE = /\/index(-\d+)?\.sqlite$/;

/** `directory` is the validator's own, outside its store. */
export function createFaultyDisk(
  feed: CountingFeed,
  { self, directory }: { readonly self: number; readonly directory: string },
): OpenStore {
  const room = join(directory, ROOM);
  const store = join(directory, "data");
  /** The ids of the faults that fill the disk. */
  let filling: readonly number[] = [];
  /** The ids of those that only the index meets. */
  let fillingIndex: readonly number[] = [];
  let isWrapped = false;
  let isSmall = false;
  let slow: { readonly id: number; readonly syncMs: readonly [number, number]; readonly stream: Stream } | undefined;
  const errors = createDiskErrors(feed, directory);

  feed.follow((faults) => {
    const own = faults.filter(({ action }) => "validator" in action && action.validator === self);
    errors.set(own);
    const idsOf = (only: FaultOf<"diskFull">["only"]): readonly number[] =>
      own.filter(({ action }) => action.type === "diskFull" && action.only === only).map(({ id }) => id);
    [filling, fillingIndex] = [idsOf(undefined), idsOf("index")];
    if (fillingIndex.length > 0 && !isWrapped) beforeIndexCommits(refuseIndex);
    isWrapped ||= fillingIndex.length > 0;
    isSmall = isSmallDisk(store);
    setRoom(room, fillingIndex.length === 0 && (isSmall || filling.length === 0));
    if (isSmall) (filling.length > 0 ? fillDisk : emptyDisk)(store);
    const found = own.find(({ action }) => action.type === "slowDisk");
    slow = found && { id: found.id, syncMs: (found.action as FaultOf<"slowDisk">).syncMs, stream: createStream(found.id, "disk") };
  });

  function countRefusal(error: unknown): never {
    if (fullDiskOf(error) !== undefined) for (const id of filling) feed.countEffect(id);
    throw error;
  }

  function refuseIndex(): void {
    if (fillingIndex.length === 0) return;
    for (const id of fillingIndex) feed.countEffect(id);
    throw Object.assign(new Error("database or disk is full"), { code: "ERR_SQLITE_ERROR", errcode: 13, path: join(room, "index") });
  }

  function onDurableWrite(_: number, label: string): void {
    if (!isSmall && filling.length > 0 && GROWING.test(label))
      countRefusal(Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC", path: join(room, "journal") }));
    if (slow === undefined || !label.startsWith(SAVE)) return;
    const ms = slow.syncMs[0] + slow.stream.real() * (slow.syncMs[1] - slow.syncMs[0]);
    if (ms > 0) feed.countEffect(slow.id);
    standStill(ms);
  }

  return async (options) => {
    const files = createFailingFiles(options.files ?? createRealFiles(), { directory: options.directory, fails: errors.fails });
    const opening = openFileStore({ ...options, files, onDurableWrite });
    return isSmall ? withFailures(await opening.catch(countRefusal), countRefusal) : opening;
  };
}

function createDiskErrors(
  feed: CountingFeed,
  directory: string,
): { set(own: readonly FaultInForce[]): void; readonly fails: FailureChoice } {
  let errors: readonly (FaultOf<"diskError"> & { readonly id: number })[] = [];
  return {
    set(own) {
      const all = own.flatMap(({ id, action }) => (action.type === "diskError" ? { ...action, id } : []));
      // An earlier process may have had the one error.
      errors = all.filter(({ id, once }) => !once || readEffectCount(directory, id) === 0);
    },
    fails(operation) {
      const failing = errors.filter((error) => error.operation === operation);
      if (failing.length === 0) return undefined;
      for (const { id } of failing) feed.countEffect(id);
      errors = errors.filter((error) => !(error.once && failing.includes(error)));
      return { reboot: failing.some(({ reboot }) => reboot) };
    },
  };
}

/** SQLite writes by itself, and not through the store's files. */
function beforeIndexCommits(call: () => void): void {
  const { exec } = DatabaseSync.prototype;
  DatabaseSync.prototype.exec = function (this: DatabaseSync, sql) {
    if (sql === "COMMIT" && INDEX_FILE.test(this.location() ?? "")) call();
    exec.call(this, sql);
  };
}

/** Passes the failure of any call to `onFailure`, since any of them may be the first to find a real disk full. */
function withFailures(store: Store, onFailure: (error: unknown) => never): Store {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target);
      if (typeof value !== "function") return value;
      return (...args: readonly unknown[]): unknown => {
        try {
          const result: unknown = Reflect.apply(value, target, args);
          return result instanceof Promise ? result.catch(onFailure) : result;
        } catch (error) {
          return onFailure(error);
        }
      };
    },
  });
}

function setRoom(room: string, isThere: boolean): void {
  if (isThere === existsSync(room)) return;
  if (isThere) mkdirSync(room);
  else rmSync(room, { recursive: true });
}

const NOBODY = new Int32Array(new SharedArrayBuffer(4));

/** Blocks the whole process, as the store's sync does. */
function standStill(ms: number): void {
  Atomics.wait(NOBODY, 0, 0, ms);
}
