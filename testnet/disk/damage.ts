/** What can happen to the store of a validator that does not run: damage, and an old state. Each is made from the frames of its journal, so that the
 *  next start finds just what a scenario's fault means (`simulator/cluster/disk.ts`).
 *
 *  torn: half a frame after the last one, as a power cut leaves of a save under way. bitFlip: one bit of a frame that was acknowledged. truncate: the
 *  last acknowledged frame is cut in half. rollback: the last `saves` frames are gone, and with `hidesCounter` their count as well. */

import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../node/command/failure.ts";
import { ByteReader, ByteWriter } from "../../storage/files/byte_io.ts";
import { CHECKSUM_BYTES, FRAME_HEADER_BYTES, FRAME_TYPES, frameHead, frameHeader } from "../../storage/logs/frame.ts";
import { segmentName, segmentsAmong } from "../../storage/logs/segment_header.ts";

export type StoreDamage =
  | { readonly type: "torn" | "bitFlip" | "truncate" }
  | { readonly type: "rollback"; readonly saves: number; readonly hidesCounter: boolean };

/** Describes the store after each kind of damage. */
export const DAMAGE_WORDS: Readonly<Record<StoreDamage["type"], string>> = {
  torn: "torn in its last save",
  bitFlip: "damaged in one bit",
  truncate: "cut off before its end",
  rollback: "an old copy",
};

interface Journal {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Where each save ends; the first is the state with which the file begins. */
  readonly ends: readonly number[];
}

/** Throws CommandFailure "usage" if the store has too little data for this damage. */
export function damageStore(directory: string, damage: StoreDamage): void {
  const journal = readJournal(directory);
  const { path, bytes, ends } = journal;
  const [before = 0, last = 0] = ends.slice(-2);
  const middle = Math.floor((before + last) / 2);
  switch (damage.type) {
    case "torn":
      return writeFileSync(path, bytes.subarray(before, middle), { flag: "a" });
    case "bitFlip": {
      const changed = Uint8Array.from(bytes);
      changed[middle] = (changed[middle] ?? 0) ^ 1;
      return writeFileSync(path, changed);
    }
    case "truncate":
      return truncateSync(path, middle);
    case "rollback":
      return rollBack(directory, journal, damage);
    default:
      return damage satisfies never;
  }
}

function rollBack(
  directory: string,
  { path, ends }: Journal,
  { saves, hidesCounter }: Extract<StoreDamage, { readonly type: "rollback" }>,
): void {
  const kept = Math.max(0, ends.length - 1 - saves);
  truncateSync(path, ends[kept] ?? 0);
  if (hidesCounter) lowerCounter(join(directory, "counter"), ends.length - 1 - kept);
}

function readJournal(directory: string): Journal {
  const segment = existsSync(directory) ? segmentsAmong(readdirSync(directory), "journal").at(-1) : undefined;
  const path = join(directory, segmentName("journal", segment ?? 0));
  const bytes = segment === undefined ? new Uint8Array(0) : readFileSync(path);
  const ends: number[] = [];
  for (let offset = 0; ; ) {
    const head = frameHead(bytes.subarray(offset, offset + FRAME_HEADER_BYTES));
    const end = head === undefined ? Number.POSITIVE_INFINITY : offset + FRAME_HEADER_BYTES + head.payloadLength;
    if (end > bytes.length) break;
    // The first frame only identifies the file's owner.
    if (offset > 0) ends.push(end);
    offset = end;
  }
  if (ends.length >= 2) return { path, bytes, ends };
  throw new CommandFailure("usage", `the store in ${directory} holds no save that could be damaged: let the validator run first`);
}

const SLOT_BYTES = 512;

/** Lowers both slots of the counter file by this many saves. */
function lowerCounter(path: string, less: number): void {
  const bytes = Uint8Array.from(readFileSync(path));
  const payloadOf = (slot: number): Uint8Array => {
    const at = slot * SLOT_BYTES;
    const length = frameHead(bytes.subarray(at, at + FRAME_HEADER_BYTES))?.payloadLength ?? 0;
    return bytes.slice(at + FRAME_HEADER_BYTES, at + FRAME_HEADER_BYTES + length);
  };
  const [first, second] = [payloadOf(0), payloadOf(1)];
  const highest = Math.max(new ByteReader(first).u64(), new ByteReader(second).u64());
  const owner = first.subarray(8);
  const payload = new ByteWriter(first.length)
    .u64(highest - less)
    .bytes(owner)
    .finish();
  const header = frameHeader({ type: FRAME_TYPES.counter, previous: new Uint8Array(CHECKSUM_BYTES), parts: [payload] });
  for (const slot of [0, SLOT_BYTES]) {
    bytes.set(header, slot);
    bytes.set(payload, slot + header.length);
  }
  writeFileSync(path, bytes);
}
