/** A simulated disk under the store that ships: its logs, journal and pruning run on files in memory, which lose and tear what was not synced. That store
 *  answers with promises. So whoever runs the scheduler awaits `settle` whenever `isBusy`, and no simulated time passes meanwhile. */

import type { Durable } from "../../engine/replica/interface.ts";
import { messageOf } from "../../node/command/failure.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store, StoreIdentity } from "../../storage/interface.ts";
import type { StoreLimits } from "../../storage/limits.ts";
import { assert } from "../../types/assert.ts";
import type { StoreId } from "../../types/ids.ts";
import type { DiskOpening, SimulatedDisk } from "./disk.ts";
import { type CrashMode, FaultyDisk } from "./faulty_files.ts";

/** It knows crashes only: nothing is adopted from others, damaged or rolled back. */
export interface FileDisk extends SimulatedDisk {
  readonly isBusy: boolean;
  /** Rejects with what the store has refused. */
  settle(): Promise<void>;
  /** One step of pruning. From the first change on for which `endsBefore` holds ("remove NAME", for example) nothing reaches the disk, and the process has to
   *  end. Resolves to whether that was so. */
  prune(endsBefore: (change: string) => boolean): Promise<boolean>;
  /** What the next `crash` leaves of unsynced writes, in the place of what its caller says. */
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
  /** Begun one after the other, by `settle`. */
  const work: (() => Promise<unknown>)[] = [];

  function onDurableWrite(_: number, label: string): void {
    hasEnded ||= label.startsWith("before ") && endsBefore?.(label.slice("before ".length)) === true;
    if (hasEnded) throw new Error("the process ends here");
  }

  const open = (): Promise<Store> => openFileStore({ directory: DIRECTORY, identity, limits, files: device.files(), onDurableWrite });
  let store = await open();

  async function reopen(): Promise<void> {
    // Its disk is gone, so this only frees its index.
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
    ...{ storeId, crashMode: undefined, adopt: unknown("begun anew"), damage: unknown("damaged"), rollBack: unknown("rolled back") },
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
      // All is written before `save` returns; its promise only tells how that went.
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
