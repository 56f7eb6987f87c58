/** A simulated disk under the shipped file store: its logs, journal and pruning run on in-memory files that lose and tear unsynced data.
 *  That store is asynchronous, so the caller of the scheduler awaits `settle` whenever `isBusy`, while simulated time stands still. */

import { messageOf } from "../../command/failure.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store, StoreIdentity } from "../../storage/interface.ts";
import type { StoreLimits } from "../../storage/limits.ts";
import { assert } from "../../types/assert.ts";
import type { StoreId } from "../../types/ids.ts";
import type { DiskOpening, SimulatedDisk } from "./disk.ts";
import { type CrashMode, FaultyDisk } from "./faulty_files.ts";

/** Supports only crashes: no state sync, corruption or rollback. */
export interface FileDisk extends SimulatedDisk {
  readonly isBusy: boolean;
  /** Waits for the store's pending work, and rejects with its error. */
  settle(): Promise<void>;
  /** Runs one pruning step. From the first change that matches `endsBefore` (for example "remove NAME"), nothing reaches the disk and the
   *  process must exit. Resolves to whether that happened. */
  prune(endsBefore: (change: string) => boolean): Promise<boolean>;
  /** Overrides what the next `crash` leaves of unsynced writes. */
  crashMode: CrashMode | undefined;
}

const DIRECTORY = "/data";

export async function createFileDisk(options: {
  readonly identity: StoreIdentity;
  readonly storeId: StoreId;
  readonly limits: Partial<StoreLimits>;
}): Promise<FileDisk> {
  const { identity, storeId, limits } = options;
  let device = new FaultyDisk();
  let endsBefore: ((change: string) => boolean) | undefined;
  let hasEnded = false;
  let writing: Durable | undefined;
  let refusal: string | undefined;
  let saves = 0;
  /** Pending work, which `settle` runs in order. */
  const work: (() => Promise<unknown>)[] = [];

  function onDurableWrite(_: number, label: string): void {
    hasEnded ||= label.startsWith("before ") && endsBefore?.(label.slice("before ".length)) === true;
    if (hasEnded) throw new Error("the process ends here");
  }

  const open = (): Promise<Store> => openFileStore({ directory: DIRECTORY, identity, limits, files: device.files(), onDurableWrite });
  let store = await open();

  async function reopen(): Promise<void> {
    // The old store's disk is gone, so closing only frees its index.
    await Promise.allSettled([store.close()]);
    hasEnded = false;
    try {
      store = await open();
    } catch (error) {
      refusal = messageOf(error);
    }
  }

  const unknown = (what: string) => (): never => {
    throw new Error(`a disk with files cannot be ${what}`);
  };

  const disk: FileDisk = {
    storeId,
    crashMode: undefined,
    adopt: unknown("begun anew"),
    pruneAllBut: unknown("pruned at once"),
    // The file store prunes by itself.
    forgetBelow: () => undefined,
    damage: unknown("damaged"),
    rollBack: unknown("rolled back"),
    rollbacks: 0,
    replaceOperations: unknown("corrected at once"),
    get store() {
      return store;
    },
    get saves() {
      return saves;
    },
    get isBusy() {
      return work.length > 0;
    },
    async settle() {
      for (let next = work.shift(); next !== undefined; next = work.shift()) await next();
    },
    begin(durable) {
      assert(writing === undefined, "writes go one after the other");
      writing = durable;
    },
    commit() {
      assert(writing !== undefined, "a write was begun");
      // Everything is written before `save` returns; its promise only reports the outcome.
      const saved = Promise.allSettled([store.save(writing)]);
      work.push(async () => {
        const [outcome] = await saved;
        if (outcome.status === "rejected") throw outcome.reason;
      });
      writing = undefined;
      saves++;
    },
    crash(unsynced) {
      const lostWrites = writing === undefined ? 0 : 1;
      writing = undefined;
      const modes = { kept: "kill", lost: "powerLost", torn: { torn: saves } } as const;
      device = device.crash(disk.crashMode ?? modes[unsynced]);
      disk.crashMode = undefined;
      work.push(reopen);
      return { lostWrites, kept: undefined };
    },
    saveSnapshot: (snapshot) => void work.push(() => store.saveSnapshot(snapshot)),
    async prune(isLast) {
      endsBefore = isLast;
      const [outcome] = await Promise.allSettled([store.prune(0)]);
      endsBefore = undefined;
      if (outcome.status === "rejected" && !hasEnded) throw outcome.reason;
      return hasEnded;
    },
    open: (): DiskOpening => (refusal === undefined ? { ok: true, store } : { ok: false, reason: refusal }),
  };
  return disk;
}
