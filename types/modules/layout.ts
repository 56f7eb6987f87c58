/** The bytes of a group of fields: an operation, an event, a table's key or value, or a module's parameters.
 *  Fields follow in the order of declaration. A field of four bytes or more starts on a word boundary, and padding is zero. */

import { isTrailing, trailingEndOf } from "../schema/fields.ts";
import { type Field, type Infer, type ObjectSchema, t } from "../schema/index.ts";

export type Fields = Readonly<Record<string, Field<unknown>>>;

/** The object that holds a value for each field. */
export type Values<F extends Fields = Fields> = { readonly [K in keyof F]: Infer<F[K]> };

export interface Layout<F extends Fields = Fields> {
  readonly name: string;
  /** The position among the module's operations, events or tables, from 0. */
  readonly number: number;
  readonly fields: F;
  /** In bytes. Divided by 4, the offset of a 32-bit field is the index of its word. */
  readonly offsets: { readonly [K in keyof F]: number };
  /** Up to the end of the last field. */
  readonly bytes: number;
  /** `bytes`, rounded up to whole 32-bit words. */
  readonly words: number;
  /** MK26: the offset of the last field, if that is a trailing one. */
  readonly trailingAt: number | undefined;
  /** The JSON form of the object. */
  readonly schema: ObjectSchema<F>;
  /** Undefined if the value can be encoded, otherwise the field that is wrong and why. Unknown fields are ignored. */
  check(value: unknown): string | undefined;
  /** Writes all `bytes` bytes. Asserts that the value passes `check`. */
  encode(value: Values<F>, target: Uint8Array, at: number): void;
  /** Undefined if the source is too short, or if `encode` would never write these bytes. */
  decode(source: Uint8Array, at: number): Values<F> | undefined;
}

interface Placed {
  readonly name: string;
  readonly field: Field<unknown>;
  /** Where the previous field ends. */
  readonly paddingFrom: number;
  readonly offset: number;
}

export function createLayout<F extends Fields>(name: string, number: number, fields: F): Layout<F> {
  const { placed, bytes } = place(fields);
  const last = placed.at(-1);
  return {
    name,
    number,
    fields,
    offsets: Object.fromEntries(placed.map((each) => [each.name, each.offset])) as Layout<F>["offsets"],
    bytes,
    words: Math.ceil(bytes / 4),
    trailingAt: last !== undefined && isTrailing(last.field) ? last.offset : undefined,
    schema: t.object(fields),
    check(value) {
      if (typeof value !== "object" || value === null) return `expected an object { ${Object.keys(fields).join(", ")} }`;
      for (const each of placed) {
        const error = each.field.check((value as Values)[each.name]);
        if (error !== undefined) return `${each.name}: ${error}`;
      }
      return undefined;
    },
    encode(value, target, at) {
      for (const each of placed) {
        for (let index = each.paddingFrom; index < each.offset; index++) target[at + index] = 0;
        each.field.encode(value[each.name], target, at + each.offset);
      }
    },
    decode(source, at) {
      const value: Record<string, unknown> = {};
      for (const each of placed) {
        for (let index = each.paddingFrom; index < each.offset; index++) if (source[at + index] !== 0) return undefined;
        const decoded = each.field.decode(source, at + each.offset);
        if (decoded === undefined) return undefined;
        value[each.name] = decoded;
      }
      return value as Values<F>;
    },
  };
}

/** MK26: the length of the operation's payload that begins with these bytes. */
export const payloadBytesOf = ({ bytes, trailingAt }: Layout, source: Uint8Array): number =>
  trailingAt === undefined ? bytes : trailingEndOf(source, trailingAt);

/** The payload of an operation. Asserts that the value passes `check`. */
export function encodePayload(layout: Layout, value: Values): Uint8Array {
  const payload = new Uint8Array(layout.bytes);
  layout.encode(value, payload, 0);
  return payload.subarray(0, payloadBytesOf(layout, payload));
}

/** Undefined if `encodePayload` would never return these bytes. */
export const decodePayload = (layout: Layout, payload: Uint8Array): Values | undefined =>
  payload.length === payloadBytesOf(layout, payload) ? layout.decode(payload, 0) : undefined;

/** The size that a layout of these fields has. */
export const bytesOfFields = (fields: Fields): number => place(fields).bytes;

function place(fields: Fields): { readonly placed: readonly Placed[]; readonly bytes: number } {
  const placed: Placed[] = [];
  let end = 0;
  for (const [name, field] of Object.entries(fields)) {
    const offset = field.bytes >= 4 ? Math.ceil(end / 4) * 4 : end;
    placed.push({ name, field, paddingFrom: end, offset });
    end = offset + field.bytes;
  }
  return { placed, bytes: end };
}
