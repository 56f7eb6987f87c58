/** Makes a validator's disk slow or full, by wrapping the writes of its store.
 *
 *  A validator with a small disk of its own has that disk filled. Otherwise each write fails with ENOSPC. The node then waits until it
 *  can write beside the failed file, so the error names a directory that exists only while the disk is not full. */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { OpenStore } from "../../node/machine/recovery_start.ts";
import { createStream } from "../../simulator/trace/streams.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { FaultFeed, InsideFault } from "../faults/in_force.ts";
import { emptyDisk, fillDisk, isSmallDisk } from "./small_disk.ts";

type FaultOf<Type extends InsideFault["type"]> = Extract<InsideFault, { readonly type: Type }>;

/** A step that every save has. */
const SAVE = "before sync journal";
/** The steps that need free space. */
const GROWING = /^before (append|create|write|replace) /;
const ROOM = "room";

/** `directory` is the validator's own, outside its store. */
export function createFaultyDisk(feed: FaultFeed, { self, directory }: { readonly self: number; readonly directory: string }): OpenStore {
  const room = join(directory, ROOM);
  const store = join(directory, "data");
  let isFull = false;
  let slow: { readonly syncMs: readonly [number, number]; readonly stream: ReturnType<typeof createStream> } | undefined;

  feed.follow((faults) => {
    const own = faults.filter(({ action }) => "validator" in action && action.validator === self);
    const wantsFull = own.some(({ action }) => action.type === "diskFull");
    if (isSmallDisk(store)) {
      if (wantsFull) fillDisk(store);
      else emptyDisk(store);
    } else {
      isFull = wantsFull;
      setRoom(room, !isFull);
    }
    const found = own.find(({ action }) => action.type === "slowDisk");
    slow =
      found === undefined ? undefined : { syncMs: (found.action as FaultOf<"slowDisk">).syncMs, stream: createStream(found.id, "disk") };
  });

  function onDurableWrite(_: number, label: string): void {
    if (isFull && GROWING.test(label))
      throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC", path: join(room, "journal") });
    if (slow !== undefined && label.startsWith(SAVE)) standStill(slow.syncMs[0] + slow.stream.real() * (slow.syncMs[1] - slow.syncMs[0]));
  }

  return (options) => openFileStore({ ...options, onDurableWrite });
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
