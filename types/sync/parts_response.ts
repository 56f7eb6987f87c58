/** Zero-copy encoding and decoding of the response that carries snapshot pages. Copying a hundred megabytes costs a syncing node more in
 *  garbage collection than verifying the pages does. The bytes are those of `syncResponseCodec`: an SSZ container of a type and six
 *  lists, of which only the last is non-empty. */

import { plainBytes } from "../bytes.ts";
import { TRANSACTION_BYTES_MAX } from "../limits.ts";
import { PARTS_ASKED_MAX, REQUEST_TYPES } from "./sync_request.ts";

const OFFSET_BYTES = 4;
const LISTS = 6;
/** The container's type and offsets. */
const FIXED_BYTES = 1 + LISTS * OFFSET_BYTES;
const LIST_START = 1 + FIXED_BYTES;

/** The bytes that precede these parts in the response. */
export function headOfParts(parts: readonly Uint8Array[], version: number): Uint8Array {
  const head = new Uint8Array(LIST_START + parts.length * OFFSET_BYTES);
  const view = new DataView(head.buffer);
  head.set([version, REQUEST_TYPES.indexOf("parts")]);
  for (let at = 2; at < LIST_START; at += OFFSET_BYTES) view.setUint32(at, FIXED_BYTES, true);
  let offset = parts.length * OFFSET_BYTES;
  for (const [index, { length }] of parts.entries()) {
    view.setUint32(LIST_START + index * OFFSET_BYTES, offset, true);
    offset += length;
  }
  return head;
}

/** Returns views of `given`. Undefined unless it is a canonical response of this version with 1 to PARTS_ASKED_MAX parts; the caller then
 *  uses the codec. */
export function partsIn(given: Uint8Array, version: number): readonly Uint8Array[] | undefined {
  if (given.length < LIST_START + OFFSET_BYTES || given[0] !== version || REQUEST_TYPES[given[1] as number] !== "parts") return undefined;
  const view = new DataView(given.buffer, given.byteOffset, given.length);
  for (let at = 2; at < LIST_START; at += OFFSET_BYTES) if (view.getUint32(at, true) !== FIXED_BYTES) return undefined;
  const list = plainBytes(given).subarray(LIST_START);
  const offsetOf = (index: number): number => view.getUint32(LIST_START + index * OFFSET_BYTES, true);
  const count = offsetOf(0) / OFFSET_BYTES;
  if (!Number.isInteger(count) || count < 1 || count > PARTS_ASKED_MAX || offsetOf(0) > list.length) return undefined;
  const parts: Uint8Array[] = [];
  for (let index = 0; index < count; index++) {
    const [start, end] = [offsetOf(index), index + 1 < count ? offsetOf(index + 1) : list.length];
    if (end <= start || end > list.length || end - start > TRANSACTION_BYTES_MAX) return undefined;
    parts.push(list.subarray(start, end));
  }
  return parts;
}
