/** MessagePack of the values that actions hold, each in its shortest form. It only encodes, to get the bytes that a client has signed. */

import { Buffer } from "node:buffer";
import { assert } from "../../../types/assert.ts";

/** A type's first byte for small values, the end of those, and its first byte for a value of 1, 2, 4 and 8 bytes. */
type Heads = readonly [fixed: number, fixedEnd: number, ...sized: readonly (number | undefined)[]];

export type Edition = "current" | "first";

const INTEGER: Heads = [0x00, 128, 0xcc, 0xcd, 0xce, 0xcf];
/** The format's first edition has no string with a length of one byte. Hummingbot's package on PyPI brings a library that writes it. */
const STRINGS: Readonly<Record<Edition, Heads>> = { current: [0xa0, 32, 0xd9, 0xda, 0xdb], first: [0xa0, 32, undefined, 0xda, 0xdb] };
const ARRAY: Heads = [0x90, 16, undefined, 0xdc, 0xdd];
const MAP: Heads = [0x80, 16, undefined, 0xde, 0xdf];

/** Fields keep their order, and those that are null or undefined are left out. */
export function pack(value: unknown, edition: Edition): Uint8Array {
  const bytes: number[] = [];
  append(bytes, value, edition);
  return Uint8Array.from(bytes);
}

function append(bytes: number[], value: unknown, edition: Edition): void {
  if (typeof value === "boolean") bytes.push(value ? 0xc3 : 0xc2);
  else if (typeof value === "number") appendHead(bytes, INTEGER, value);
  else if (typeof value === "string") {
    const text = Buffer.from(value);
    appendHead(bytes, STRINGS[edition], text.length);
    bytes.push(...text);
  } else if (Array.isArray(value)) {
    appendHead(bytes, ARRAY, value.length);
    for (const item of value) append(bytes, item, edition);
  } else {
    const fields = Object.entries(value as object).filter(([, each]) => each !== undefined && each !== null);
    appendHead(bytes, MAP, fields.length);
    for (const item of fields.flat(1)) append(bytes, item, edition);
  }
}

function appendHead(bytes: number[], [fixed, fixedEnd, ...sized]: Heads, value: number): void {
  assert(Number.isSafeInteger(value) && value >= 0, "the schemas of actions allow only whole numbers");
  if (value < fixedEnd) return void bytes.push(fixed + value);
  const width = sized.findIndex((head, at) => head !== undefined && value < 256 ** (2 ** at));
  bytes.push(sized[width] as number);
  for (let at = 2 ** width - 1; at >= 0; at--) bytes.push(Math.floor(value / 256 ** at) % 256);
}
