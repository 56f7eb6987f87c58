/** Fields: the values of operations, tables and events. Each has a fixed size and exactly one encoding. Integers are little-endian.
 *  Text and bytes are a length (one byte up to a bound of 255, otherwise two), the content, and zeros up to the bound. */

import { assert } from "../assert.ts";
import { toHex, writeHex } from "../bytes.ts";
import type { AccountId } from "../ids.ts";
import { amount, boolean, hex, id, integer, literal } from "./scalars.ts";
import { createScalar, type Scalar } from "./schema.ts";
import { decodeUtf8, encodeUtf8, utf8Length } from "./utf8.ts";

/** A field as plain data. `fieldOfKind` is the inverse. */
export type FieldKind = { readonly isIndexed?: true } & (
  | { readonly type: "bool" | "u8" | "u16" | "u32" | "u64" | "u128" | "account" | "hash" }
  | { readonly type: "text" | "bytes"; readonly bytesMax: number; readonly isTrailing?: true }
  | { readonly type: "enum"; readonly values: readonly string[] }
);

export interface Field<T> extends Scalar<T> {
  readonly kind: FieldKind;
  /** The size of the encoding. */
  readonly bytes: number;
  /** Writes all `bytes` bytes, padding included. Asserts that the value passes `check`. */
  encode(value: T, target: Uint8Array, at: number): void;
  /** Undefined if the source is too short, or if `encode` would never write these bytes. */
  decode(source: Uint8Array, at: number): T | undefined;
}

export const FIELD_BYTES_MAX = 65_535;
export const ENUM_VALUES_MAX = 256;
const ENUM_NAME_BYTES_MAX = 64;

type Encode<T> = Field<T>["encode"];
type Decode<T> = Field<T>["decode"];

function createField<T>(scalar: Scalar<T>, kind: FieldKind, bytes: number, encode: Encode<T>, decode: Decode<T>): Field<T> {
  return {
    ...scalar,
    kind,
    bytes,
    encode(value, target, at) {
      assert(scalar.check(value) === undefined, "a value is checked before it is encoded");
      assert(at + bytes <= target.length, "the target has space for the field");
      encode(value, target, at);
    },
    decode: (source, at) => (at + bytes <= source.length ? decode(source, at) : undefined),
  } as Field<T>;
}

function writeInteger(value: number, target: Uint8Array, at: number, bytes: number): void {
  for (let index = 0, rest = value; index < bytes; index++, rest = Math.floor(rest / 256)) target[at + index] = rest % 256;
}

function readInteger(source: Uint8Array, at: number, bytes: number): number {
  let value = 0;
  for (let index = bytes - 1; index >= 0; index--) value = value * 256 + (source[at + index] as number);
  return value;
}

function unsigned(type: "u8" | "u16" | "u32" | "u64", bytes: number): Field<number> {
  const maximum = Math.min(2 ** (8 * bytes) - 1, Number.MAX_SAFE_INTEGER);
  const decode: Decode<number> = (source, at) => {
    const value = readInteger(source, at, bytes);
    return value <= maximum ? value : undefined;
  };
  return createField(integer(0, maximum), { type }, bytes, (value, target, at) => writeInteger(value, target, at, bytes), decode);
}

/** One byte: the index of the value. */
function oneOf<T>(scalar: Scalar<T>, kind: FieldKind, values: readonly T[]): Field<T> {
  const encode: Encode<T> = (value, target, at) => writeInteger(values.indexOf(value), target, at, 1);
  return createField(scalar, kind, 1, encode, (source, at) => values[source[at] as number]);
}

const thirtyTwoBytes = <T extends string>(type: "account" | "hash"): Field<T> =>
  createField<T>(id<T>(), { type }, 32, writeHex, (source, at) => toHex<T>(source.subarray(at, at + 32)));

export const bool: Field<boolean> = oneOf(boolean, { type: "bool" }, [false, true]);
export const u8: Field<number> = unsigned("u8", 1);
export const u16: Field<number> = unsigned("u16", 2);
export const u32: Field<number> = unsigned("u32", 4);
/** Eight bytes that hold a safe integer, so at most 2^53 - 1. */
export const u64: Field<number> = unsigned("u64", 8);
export const account: Field<AccountId> = thirtyTwoBytes("account");
export const hash: Field<string> = thirtyTwoBytes("hash");

export const u128: Field<bigint> = createField(
  amount,
  { type: "u128" },
  16,
  (value, target, at) => {
    for (let word = 0; word < 4; word++) writeInteger(Number(BigInt.asUintN(32, value >> BigInt(32 * word))), target, at + 4 * word, 4);
  },
  (source, at) => {
    let value = 0n;
    for (let word = 3; word >= 0; word--) value = (value << 32n) | BigInt(readInteger(source, at + 4 * word, 4));
    return value;
  },
);

const isBound = (bytesMax: unknown): bytesMax is number => integer(1, FIELD_BYTES_MAX).check(bytesMax) === undefined;

function padded<T>(
  scalar: Scalar<T>,
  kind: Extract<FieldKind, { bytesMax: number }>,
  toBytes: (value: T) => Uint8Array,
  fromBytes: (content: Uint8Array) => T | undefined,
): Field<T> {
  const { type, bytesMax } = kind;
  if (!isBound(bytesMax)) throw new RangeError(`t.${type}(${bytesMax}): give the most bytes it may hold, from 1 to ${FIELD_BYTES_MAX}`);
  const prefix = bytesMax < 256 ? 1 : 2;
  const size = prefix + bytesMax;
  const encode: Encode<T> = (value, target, at) => {
    const content = toBytes(value);
    target.set(content, at + prefix);
    target.fill(0, at + prefix + content.length, at + size);
    writeInteger(content.length, target, at, prefix);
  };
  return createField(scalar, kind, size, encode, (source, at) => {
    const end = at + prefix + readInteger(source, at, prefix);
    if (end > at + size) return undefined;
    for (let index = end; index < at + size; index++) if (source[index] !== 0) return undefined;
    return fromBytes(source.subarray(at + prefix, end));
  });
}

/** Well-formed Unicode of at most `bytesMax` bytes in UTF-8. The text is kept as it is: never trimmed, normalised or cut. */
export function text(bytesMax: number): Field<string> {
  const scalar = createScalar<string>({
    jsonSchema: { type: "string", maxLength: bytesMax },
    expected: `well-formed text of at most ${bytesMax} bytes in UTF-8`,
    isValid: (value) => typeof value === "string" && value.length <= bytesMax && value.isWellFormed() && utf8Length(value) <= bytesMax,
  });
  return padded(scalar, { type: "text", bytesMax }, encodeUtf8, decodeUtf8);
}

/** At most `bytesMax` bytes. A decoded value is a copy. */
export function bytes(bytesMax: number): Field<Uint8Array> {
  const copy = (content: Uint8Array): Uint8Array => new Uint8Array(content);
  return padded(hex(bytesMax), { type: "bytes", bytesMax }, (value) => value, copy);
}

const TRAILING_PREFIX_BYTES = 2;

/** MK26: at most `bytesMax` bytes, as the last field of an operation. The operation ends with them, so it pays only for those it has. */
export function trailingBytes(bytesMax: number): Field<Uint8Array> {
  if (!isBound(bytesMax))
    throw new RangeError(`t.trailingBytes(${bytesMax}): give the most bytes it may hold, from 1 to ${FIELD_BYTES_MAX}`);
  const size = TRAILING_PREFIX_BYTES + bytesMax;
  const encode: Encode<Uint8Array> = (value, target, at) => {
    writeInteger(value.length, target, at, TRAILING_PREFIX_BYTES);
    target.set(value, at + TRAILING_PREFIX_BYTES);
    target.fill(0, at + TRAILING_PREFIX_BYTES + value.length, at + size);
  };
  const decode: Decode<Uint8Array> = (source, at) => {
    const end = trailingEndOf(source, at);
    return end <= Math.min(source.length, at + size) ? new Uint8Array(source.subarray(at + TRAILING_PREFIX_BYTES, end)) : undefined;
  };
  return { ...createField(hex(bytesMax), { type: "bytes", bytesMax, isTrailing: true }, size, encode, decode), decode };
}

/** Where the content of the trailing field at `at` ends. Bytes behind the source count as zero. */
export const trailingEndOf = (source: Uint8Array, at: number): number =>
  at + TRAILING_PREFIX_BYTES + (source[at] ?? 0) + 256 * (source[at + 1] ?? 0);

export const isTrailing = ({ kind }: Pick<Field<unknown>, "kind">): boolean => "isTrailing" in kind && kind.isTrailing === true;

function areEnumValues(values: unknown): values is readonly string[] {
  if (!Array.isArray(values) || values.length === 0 || values.length > ENUM_VALUES_MAX) return false;
  const name = text(ENUM_NAME_BYTES_MAX);
  return new Set(values).size === values.length && values.every((value) => value !== "" && name.check(value) === undefined);
}

/** One of the given names. The encoding is its index, so new names go at the end. */
export function enumeration<const T extends string>(...values: readonly T[]): Field<T> {
  if (!areEnumValues(values)) {
    throw new RangeError(`t.enum(...): give 1 to ${ENUM_VALUES_MAX} different names of 1 to ${ENUM_NAME_BYTES_MAX} bytes each`);
  }
  return oneOf(literal(...values), { type: "enum", values }, values);
}

/** Marks a field of an event as one by which events can be looked up. */
export function indexed<T>(field: Field<T>): Field<T> {
  return { ...field, kind: { ...field.kind, isIndexed: true } };
}

/** The field that a `kind` describes, or undefined if the JSON is no valid kind. Never throws. */
export function fieldOfKind(json: unknown): Field<unknown> | undefined {
  const { type, bytesMax, values, isIndexed, isTrailing: isLast } = Object(json) as Readonly<Record<string, unknown>>;
  let field: Field<unknown> | undefined = [bool, u8, u16, u32, u64, u128, account, hash].find(({ kind }) => kind.type === type);
  if (type === "text" && isBound(bytesMax)) field = text(bytesMax);
  if (type === "bytes" && isBound(bytesMax)) field = isLast === true ? trailingBytes(bytesMax) : bytes(bytesMax);
  if (type === "enum" && areEnumValues(values)) field = enumeration(...values);
  return field !== undefined && isIndexed === true ? indexed(field) : field;
}
