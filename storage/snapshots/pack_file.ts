/** A pack: parts of snapshots in one file that never changes. First a frame with their table, then their bytes, with nothing in between.
 *
 *    table: version 1 | count 4 | for each part: name 32, length 4, CRC-32 4
 *
 *  The CRC detects damage. Forgery is detected when a page is loaded or restored, by verifying it against its root. */

import { crc32 } from "node:zlib";
import { toHex } from "../../types/bytes.ts";
import { corruptError, versionError } from "../errors.ts";
import { ByteReader, ByteWriter } from "../files/byte_io.ts";
import type { Files } from "../files/files.ts";
import type { NamedPart } from "../interface.ts";
import { CHECKSUM_BYTES, checksumIn, decodeFrame, FRAME_HEADER_BYTES, FRAME_TYPES, frameHead, frameHeader } from "../logs/frame.ts";

export interface PackEntry {
  readonly name: string;
  readonly position: number;
  readonly length: number;
  readonly crc: number;
}

/** The fixed overhead of a pack, and the overhead of each part in it. */
export const PACK_HEAD_BYTES = FRAME_HEADER_BYTES + 5;
export const PACK_ENTRY_BYTES = 40;

/** Packs are numbered in the order of writing. The rest of the name is derived from the table, so one name never has two contents. */
export const PACK_NAME = /^\d{16}-[0-9a-f]{8}\.(pack|damaged)$/;
export const numberOfPack = (file: string): number => Number(file.slice(0, 16));
export const isMarkedDamaged = (file: string): boolean => file.endsWith(".damaged");
export const markedDamaged = (file: string): string => file.replace(/\.pack$/, ".damaged");

/** `pieces` are the content of the file. Nothing is copied. */
export function encodePack(
  number: number,
  parts: readonly NamedPart[],
): { readonly file: string; readonly entries: readonly PackEntry[]; readonly pieces: readonly Uint8Array[] } {
  const writer = new ByteWriter(PACK_HEAD_BYTES + parts.length * PACK_ENTRY_BYTES).u8(PACK_VERSION).u32(parts.length);
  for (const { name, bytes } of parts) writer.hash(name).u32(bytes.length).u32(crc32(bytes));
  const table = writer.finish();
  const header = frameHeader({ type: FRAME_TYPES.pack, previous: new Uint8Array(CHECKSUM_BYTES), parts: [table] });
  const file = `${String(number).padStart(16, "0")}-${toHex(checksumIn(header).subarray(0, 4))}.pack`;
  return { file, entries: decodeTable(table), pieces: [header, table, ...parts.map(({ bytes }) => bytes)] };
}

/** Reads only the table. The result is empty if the table is damaged or the file is gone. Throws StoreError "unknownVersion" for another
 *  release's pack. */
export function readEntries(files: Files, path: string): readonly PackEntry[] {
  const head = frameHead(files.readRange(path, { position: 0, length: FRAME_HEADER_BYTES }));
  if (head?.type !== FRAME_TYPES.pack) return [];
  const frame = decodeFrame(files.readRange(path, { position: 0, length: FRAME_HEADER_BYTES + head.payloadLength }));
  if (frame === "unknownVersion") throw versionError("A pack of a snapshot");
  return frame === "damaged" ? [] : decodeTable(frame.payload);
}

/** Returns the part as a view of `read`, which holds the file from `readFrom` on. Undefined if the part is damaged or truncated. */
export function partIn(read: Uint8Array, readFrom: number, { position, length, crc }: PackEntry): Uint8Array | undefined {
  const bytes = read.subarray(position - readFrom, position - readFrom + length);
  return bytes.length === length && crc32(bytes) === crc ? bytes : undefined;
}

const PACK_VERSION = 1;

function decodeTable(table: Uint8Array): readonly PackEntry[] {
  const reader = new ByteReader(table);
  if (reader.u8() !== PACK_VERSION) throw versionError("A pack of a snapshot");
  const entries: PackEntry[] = [];
  let position = FRAME_HEADER_BYTES + table.length;
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) {
    const entry = { name: reader.hash(), position, length: reader.u32(), crc: reader.u32() };
    entries.push(entry);
    position += entry.length;
  }
  if (!reader.isExhausted) throw corruptError("The table of a pack passes its checksum and cannot be decoded.");
  return entries;
}
