/** SQ5: the bytes of the parts of a `sequence`. A part is the length of a name (1), the name, the length of the data (2), the data, and
 *  zeros up to PART_BYTES_MIN. */

import { assert } from "../../../types/assert.ts";
import { asciiBytes } from "../../../types/bytes.ts";

export const NAME_BYTES_MAX = 32;
export const PARTS_MAX = 16;
/** Of all parts together. */
export const DATA_BYTES_MAX = 48 * 1024;
/** What fits one slot. Fees count slots, so each entry pays for about one. */
export const PART_BYTES_MIN = 48;
export const PARTS_BYTES_MAX = DATA_BYTES_MAX + PARTS_MAX * PART_BYTES_MIN;

export const NAME_PATTERN = /^[a-z0-9][a-z0-9._-]{0,31}$/;
export const NAME_RULE = `1 to ${NAME_BYTES_MAX} lower-case letters, digits, ".", "_" and "-", beginning with a letter or a digit`;

const LENGTHS_BYTES = 3;

export interface Part {
  readonly name: string;
  readonly data: Uint8Array;
}

export const isName = (name: unknown): name is string => typeof name === "string" && NAME_PATTERN.test(name);

export const dataBytesOf = (parts: readonly Part[]): number => parts.reduce((sum, { data }) => sum + data.length, 0);

const sizeOf = ({ name, data }: Part): number => Math.max(PART_BYTES_MIN, LENGTHS_BYTES + name.length + data.length);

/** Does not check the names or the limits of a `sequence`. */
export function encodeParts(parts: readonly Part[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + sizeOf(part), 0));
  let at = 0;
  for (const part of parts) {
    const { name, data } = part;
    assert(name.length < 2 ** 8 && data.length < 2 ** 16, "the lengths of a part fit their fields");
    bytes.set([name.length, ...asciiBytes(name), data.length & 0xff, data.length >>> 8], at);
    bytes.set(data, at + LENGTHS_BYTES + name.length);
    at += sizeOf(part);
  }
  return bytes;
}

/** Undefined unless the bytes are the encoding of valid parts within the limits. The data are views of `bytes`. */
export function decodeParts(bytes: Uint8Array): readonly Part[] | undefined {
  const parts: Part[] = [];
  for (let at = 0; at < bytes.length;) {
    const dataAt = at + LENGTHS_BYTES + (bytes[at] as number);
    if (parts.length === PARTS_MAX || dataAt > bytes.length) return undefined;
    const name = String.fromCharCode(...bytes.subarray(at + 1, dataAt - 2));
    const dataEnd = dataAt + (bytes[dataAt - 2] as number) + 256 * (bytes[dataAt - 1] as number);
    at = Math.max(dataEnd, at + PART_BYTES_MIN);
    if (!isName(name) || at > bytes.length || bytes.subarray(dataEnd, at).some((byte) => byte !== 0)) return undefined;
    parts.push({ name, data: bytes.subarray(dataAt, dataEnd) });
  }
  return parts.length > 0 && dataBytesOf(parts) <= DATA_BYTES_MAX ? parts : undefined;
}
