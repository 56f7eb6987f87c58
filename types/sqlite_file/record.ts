/** SQLite's records, and the order of their values. Reading beyond the end of the bytes throws a RangeError. */

import { assert } from "../assert.ts";

/** Text stays in UTF-8, since keys are ordered by those bytes. An integer is a bigint, and a number is a REAL. */
export type Stored = null | bigint | number | Uint8Array | { readonly utf8: Uint8Array };

/** How one column of a key is ordered. */
export interface Order {
  /** In upper case. */
  readonly collation: string;
  readonly isDescending: boolean;
}

/** The sizes of the serial types 1 to 6. */
const INTEGER_BYTES = [1, 2, 3, 4, 6, 8];
const [REAL, ZERO, ONE, FIRST_SIZED] = [7, 8, 9, 12];
const SPACE = 0x20;

export class Cursor {
  readonly #view: DataView;
  at: number;

  constructor({ buffer, byteOffset, byteLength }: Uint8Array, at = 0) {
    this.#view = new DataView(buffer, byteOffset, byteLength);
    this.at = at;
  }

  /** Big-endian. */
  unsigned(byteCount: number): number {
    let value = 0;
    for (let count = 0; count < byteCount; count++) value = 256 * value + this.#view.getUint8(this.at++);
    return value;
  }

  signed(byteCount: number): bigint {
    let value = 0n;
    for (let count = 0; count < byteCount; count++) value = (value << 8n) | BigInt(this.unsigned(1));
    return BigInt.asIntN(8 * byteCount, value);
  }

  varint(): bigint {
    let value = 0n;
    for (let count = 0; count < 8; count++) {
      const byte = this.unsigned(1);
      value = (value << 7n) | BigInt(byte & 0x7f);
      if (byte < 0x80) return value;
    }
    return BigInt.asIntN(64, (value << 8n) | BigInt(this.unsigned(1)));
  }

  real(): number {
    this.at += 8;
    return this.#view.getFloat64(this.at - 8);
  }

  bytes(count: number): Uint8Array {
    const { buffer, byteOffset, byteLength } = this.#view;
    if (!(count >= 0 && this.at + count <= byteLength)) throw new RangeError("a value reaches beyond its record");
    this.at += count;
    return new Uint8Array(buffer, byteOffset + this.at - count, count);
  }
}

export function readRecord(payload: Uint8Array): readonly Stored[] {
  const header = new Cursor(payload);
  const end = Number(header.varint());
  const body = new Cursor(payload, end);
  const values: Stored[] = [];
  while (header.at < end) values.push(readValue(body, Number(header.varint())));
  return values;
}

function readValue(body: Cursor, type: number): Stored {
  if (type >= FIRST_SIZED) {
    const bytes = body.bytes(Math.floor((type - FIRST_SIZED) / 2));
    return type % 2 === 0 ? bytes : { utf8: bytes };
  }
  if (type === REAL) return body.real();
  if (type === ZERO || type === ONE) return BigInt(type - ZERO);
  const byteCount = INTEGER_BYTES[type - 1];
  return byteCount === undefined ? null : body.signed(byteCount);
}

/** Compares the first `orders.length` values of two keys. */
export function compareKeys(left: readonly Stored[], right: readonly Stored[], orders: readonly Order[]): number {
  for (const [at, { collation, isDescending }] of orders.entries()) {
    const order = compareValues(left[at] ?? null, right[at] ?? null, collation);
    if (order !== 0) return isDescending ? -order : order;
  }
  return 0;
}

/** NULL comes first, then numbers, text and blobs. */
const rankOf = (value: Stored): number => (value === null ? 0 : typeof value !== "object" ? 1 : value instanceof Uint8Array ? 3 : 2);

function compareValues(left: Stored, right: Stored, collation: string): number {
  if (left === null || right === null || rankOf(left) !== rankOf(right)) return rankOf(left) - rankOf(right);
  if (typeof left !== "object") return left < (right as number) ? -1 : Number(left > (right as number));
  assert(typeof right === "object", "both have the same rank");
  const [first, second] = [collated(left, collation), collated(right, collation)];
  const at = first.findIndex((byte, index) => byte !== second[index]);
  return at < 0 || at >= second.length ? first.length - second.length : (first[at] as number) - (second[at] as number);
}

function collated(value: Extract<Stored, object>, collation: string): Uint8Array {
  if (value instanceof Uint8Array) return value;
  const { utf8 } = value;
  if (collation === "RTRIM") return utf8.subarray(0, utf8.findLastIndex((byte) => byte !== SPACE) + 1);
  if (collation !== "NOCASE") return utf8;
  // SQLite folds only ASCII, and behind a zero byte it compares only the lengths.
  const end = utf8.indexOf(0);
  return utf8.map((byte, at) => (end >= 0 && at > end ? 0 : byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte));
}
