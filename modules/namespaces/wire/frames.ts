/** SM1: the frames that replicas append to their namespace. A frame is one entry of the namespace: a tag (4), and then either an id (16)
 *  and entries, each with its length (2), or the index of a checkpoint's frame (8) and a digest (32). Integers are little-endian. */

import { asciiBytes, bytesEqual, concatBytes, fromHex, toHex } from "../../../types/bytes.ts";
import { DATA_BYTES_MAX } from "./parts.ts";

export type Frame =
  | { readonly type: "entries"; readonly id: string; readonly entries: readonly Uint8Array[] }
  | { readonly type: "digest"; readonly checkpoint: number; readonly digest: string };

const TAGS = { entries: asciiBytes("SME1"), digest: asciiBytes("SMD1") };
const TAG_BYTES = 4;
const DIGEST_FRAME_BYTES = TAG_BYTES + 8 + 32;
const LENGTH_BYTES = 2;

export const FRAME_ID_BYTES = 16;
/** For the entries of one frame, with their lengths. */
export const FRAME_SPACE_BYTES = DATA_BYTES_MAX - TAG_BYTES - FRAME_ID_BYTES;
export const ENTRY_BYTES_MAX = FRAME_SPACE_BYTES - LENGTH_BYTES;

export const spaceOf = (entry: Uint8Array): number => LENGTH_BYTES + entry.length;

export function encodeFrame(frame: Frame): Uint8Array {
  if (frame.type === "entries") {
    const entries = frame.entries.flatMap((entry) => [Uint8Array.of(entry.length & 0xff, entry.length >>> 8), entry]);
    return concatBytes([TAGS.entries, fromHex(frame.id), ...entries]);
  }
  const checkpoint = new Uint8Array(8);
  new DataView(checkpoint.buffer).setBigUint64(0, BigInt(frame.checkpoint), true);
  return concatBytes([TAGS.digest, checkpoint, fromHex(frame.digest)]);
}

/** Undefined unless the bytes are exactly one frame. The entries are views of `bytes`. */
export function decodeFrame(bytes: Uint8Array): Frame | undefined {
  const tag = bytes.subarray(0, TAG_BYTES);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (bytesEqual(tag, TAGS.digest) && bytes.length === DIGEST_FRAME_BYTES)
    return { type: "digest", checkpoint: Number(view.getBigUint64(TAG_BYTES, true)), digest: toHex(bytes.subarray(TAG_BYTES + 8)) };
  if (!bytesEqual(tag, TAGS.entries)) return undefined;
  const entries: Uint8Array[] = [];
  let at = TAG_BYTES + FRAME_ID_BYTES;
  while (at + LENGTH_BYTES <= bytes.length) {
    const start = at + LENGTH_BYTES;
    at = start + view.getUint16(at, true);
    entries.push(bytes.subarray(start, at));
  }
  if (at !== bytes.length || entries.length === 0) return undefined;
  return { type: "entries", id: toHex(bytes.subarray(TAG_BYTES, TAG_BYTES + FRAME_ID_BYTES)), entries };
}
