/** Record framing of every file of the store: 44 bytes of header, then the payload.
 *
 *    magic 0..4 | format 4 | type 5 | zero 6..8 | length 8..12 | previous 12..28 | checksum 28..44 | payload
 *
 *  `checksum` is the first 16 bytes of SHA-256 over header bytes 0..28 and the payload; `previous` is the checksum of the
 *  frame before, so that a log is a hash chain. The checksum verifies a frame, and a scan verifies the order. */

import { createHash, hash } from "node:crypto";
import { bytesEqual } from "../../types/bytes.ts";

export const FRAME_HEADER_BYTES = 44;
export const CHECKSUM_BYTES = 16;
/** Larger than any block or batch of records. A length beyond it is damage. */
export const FRAME_PAYLOAD_BYTES_MAX = 64 * 1024 * 1024;
/** The version of the whole store: its set of files and their contents. */
export const STORE_FORMAT = 5;
/** E39: the version of a store that holds vote payloads or certificates of fast finality. */
export const FAST_STORE_FORMAT = 6;
/** The version of the framing, unchanged since store format 3. */
const FRAME_FORMAT = 3;

export const FRAME_TYPES = {
  segment: 1,
  save: 2,
  checkpoint: 3,
  block: 4,
  finality: 5,
  operation: 6,
  evidence: 7,
  snapshot: 8,
  counter: 9,
  boundary: 10,
  pack: 11,
} as const;
export type FrameType = (typeof FRAME_TYPES)[keyof typeof FRAME_TYPES];

export interface Frame {
  readonly type: number;
  readonly previous: Uint8Array;
  readonly checksum: Uint8Array;
  readonly payload: Uint8Array;
  /** Header and payload, as stored in the file. */
  readonly bytes: Uint8Array;
}

export interface FrameHead {
  readonly type: number;
  readonly payloadLength: number;
}

export type FrameFailure = "damaged" | "unknownVersion";

/** Header and checksum for a payload given in parts, so that large payloads are never copied. */
export function frameHeader(options: {
  readonly type: FrameType;
  readonly previous: Uint8Array;
  readonly parts: readonly Uint8Array[];
}): Uint8Array {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  const view = new DataView(header.buffer);
  header.set(MAGIC);
  view.setUint8(4, FRAME_FORMAT);
  view.setUint8(5, options.type);
  view.setUint32(8, lengthOf(options.parts), true);
  header.set(options.previous, 12);
  header.set(checksumOf(header, options.parts), CHECKSUM_OFFSET);
  return header;
}

export function checksumIn(header: Uint8Array): Uint8Array {
  return header.subarray(CHECKSUM_OFFSET, FRAME_HEADER_BYTES);
}

/** Reads what the header claims; undefined when these bytes are no frame header. */
export function frameHead(header: Uint8Array): FrameHead | undefined {
  if (header.length < FRAME_HEADER_BYTES || !bytesEqual(header.subarray(0, 4), MAGIC)) return undefined;
  const payloadLength = new DataView(header.buffer, header.byteOffset).getUint32(8, true);
  return payloadLength > FRAME_PAYLOAD_BYTES_MAX ? undefined : { type: header[5] as number, payloadLength };
}

/** Checks a whole frame (header and payload, nothing more). */
export function decodeFrame(bytes: Uint8Array): Frame | FrameFailure {
  const head = frameHead(bytes);
  if (head === undefined || bytes.length !== FRAME_HEADER_BYTES + head.payloadLength) return "damaged";
  const payload = bytes.subarray(FRAME_HEADER_BYTES);
  if (!bytesEqual(checksumOf(bytes, [payload]), checksumIn(bytes))) return "damaged";
  if (bytes[4] !== FRAME_FORMAT || bytes[6] !== 0 || bytes[7] !== 0) return "unknownVersion";
  return { type: head.type, previous: bytes.subarray(12, 28), checksum: bytes.subarray(28, 44), payload, bytes };
}

/** Whether `bytes` contains a complete, valid frame anywhere, of those that `counts`. That distinguishes a torn tail from damage in the
 *  middle. */
export function containsFrame(bytes: Uint8Array, counts: (frame: Frame, end: number) => boolean = () => true): boolean {
  for (let offset = bytes.indexOf(MAGIC[0] as number); offset >= 0; offset = bytes.indexOf(MAGIC[0] as number, offset + 1)) {
    const head = frameHead(bytes.subarray(offset, offset + FRAME_HEADER_BYTES));
    if (head === undefined) continue;
    const end = offset + FRAME_HEADER_BYTES + head.payloadLength;
    const frame = end <= bytes.length ? decodeFrame(bytes.subarray(offset, end)) : "damaged";
    if (frame !== "damaged" && (typeof frame === "string" || counts(frame, end))) return true;
  }
  return false;
}

const MAGIC = Uint8Array.of(0xf5, 0x53, 0x4c, 0x53);
const CHECKSUM_OFFSET = 28;
/** A frame that fits is copied here and hashed in one call, because a hash object costs more than hashing a vote's record. */
const smallFrame = new Uint8Array(8 * 1024);

function checksumOf(header: Uint8Array, parts: readonly Uint8Array[]): Uint8Array {
  const head = header.subarray(0, CHECKSUM_OFFSET);
  if (CHECKSUM_OFFSET + lengthOf(parts) > smallFrame.length) {
    const state = createHash("sha256").update(head);
    for (const part of parts) state.update(part);
    return state.digest().subarray(0, CHECKSUM_BYTES);
  }
  smallFrame.set(head);
  let end = CHECKSUM_OFFSET;
  for (const part of parts) {
    smallFrame.set(part, end);
    end += part.length;
  }
  // A result as text needs no buffer outside the heap.
  const text = hash("sha256", smallFrame.subarray(0, end), "binary");
  const checksum = new Uint8Array(CHECKSUM_BYTES);
  for (let at = 0; at < CHECKSUM_BYTES; at++) checksum[at] = text.charCodeAt(at);
  return checksum;
}

const lengthOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0);
