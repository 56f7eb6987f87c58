/** What can happen to the store of a validator that does not run: damage, and an old state. Each is made from the frames of its journal, so that the
 *  next start finds just what a scenario's fault means (`simulator/cluster/disk.ts`).
 *
 *  torn: half a frame after the last one, as a power cut leaves of a save under way. bitFlip: one bit of a frame that was acknowledged. truncate: the
 *  last acknowledged frame is cut in half. rollback: the last `saves` acknowledged frames are gone, and with `hidesCounter` their count as well.
 *  A frame is acknowledged once the counter has it. Those after it hold unsynced finality (V4), whose loss is no damage. */

import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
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

interface Save {
  readonly start: number;
  readonly end: number;
  readonly sequence: number;
}

interface Journal {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The first is the state with which the file begins. */
  readonly saves: readonly Save[];
}

/** Throws CommandFailure "usage" if the store has too little data for this damage. */
export function damageStore(directory: string, damage: StoreDamage): void {
  const { path, bytes, saves } = readJournal(directory);
  const counterPath = join(directory, "counter");
  const counter = saves.length < 2 ? 0 : counterIn(readFileSync(counterPath));
  const damageable = damage.type === "torn" ? saves : saves.filter(({ sequence }) => sequence <= counter);
  const last = damageable.at(-1);
  // A torn save only appends, so the state with which the file begins is enough to copy from.
  if (last === undefined || (damage.type !== "torn" && damageable.length < 2))
    throw new CommandFailure("usage", `the store in ${directory} holds no save that could be damaged: let the validator run first`);
  const middle = Math.floor((last.start + last.end) / 2);
  switch (damage.type) {
    case "torn":
      return writeFileSync(path, bytes.subarray(last.start, middle), { flag: "a" });
    case "bitFlip": {
      const changed = Uint8Array.from(bytes);
      changed[middle] = (changed[middle] ?? 0) ^ 1;
      return writeFileSync(path, changed);
    }
    case "truncate":
      return truncateSync(path, middle);
    case "rollback": {
      const kept = damageable[Math.max(0, damageable.length - 1 - damage.saves)] as Save;
      truncateSync(path, kept.end);
      return damage.hidesCounter ? setCounter(counterPath, kept.sequence) : undefined;
    }
    default:
      return damage satisfies never;
  }
}

function readJournal(directory: string): Journal {
  const segment = existsSync(directory) ? segmentsAmong(readdirSync(directory), "journal").at(-1) : undefined;
  const path = join(directory, segmentName("journal", segment ?? 0));
  const bytes = segment === undefined ? new Uint8Array(0) : readFileSync(path);
  const saves: Save[] = [];
  for (let offset = 0; ;) {
    const head = frameHead(bytes.subarray(offset, offset + FRAME_HEADER_BYTES));
    const end = head === undefined ? Number.POSITIVE_INFINITY : offset + FRAME_HEADER_BYTES + head.payloadLength;
    if (end > bytes.length) break;
    // The first frame only identifies the file's owner. In the others the sequence follows the version byte.
    if (offset > 0)
      saves.push({ start: offset, end, sequence: new ByteReader(bytes.subarray(offset + FRAME_HEADER_BYTES + 1, end)).u64() });
    offset = end;
  }
  return { path, bytes, saves };
}

const SLOT_BYTES = 512;

function payloadIn(counterFile: Uint8Array, slot: number): Uint8Array {
  const at = slot * SLOT_BYTES;
  const length = frameHead(counterFile.subarray(at, at + FRAME_HEADER_BYTES))?.payloadLength ?? 0;
  return counterFile.subarray(at + FRAME_HEADER_BYTES, at + FRAME_HEADER_BYTES + length);
}

const counterIn = (counterFile: Uint8Array): number =>
  Math.max(...[0, 1].map((slot) => new ByteReader(payloadIn(counterFile, slot)).u64()));

/** Writes both slots of the counter file. */
function setCounter(path: string, sequence: number): void {
  const bytes = Uint8Array.from(readFileSync(path));
  const before = payloadIn(bytes, 0);
  const payload = new ByteWriter(before.length).u64(sequence).bytes(before.subarray(8)).finish();
  const header = frameHeader({ type: FRAME_TYPES.counter, previous: new Uint8Array(CHECKSUM_BYTES), parts: [payload] });
  for (const slot of [0, SLOT_BYTES]) {
    bytes.set(header, slot);
    bytes.set(payload, slot + header.length);
  }
  writeFileSync(path, bytes);
}
