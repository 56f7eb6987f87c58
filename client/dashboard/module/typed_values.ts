/** Reads the values of declared fields from what a user has typed. Pure. */

import { toHex } from "../../../types/bytes.ts";
import type { Fields, Values } from "../../../types/modules/declaration.ts";
import type { Field } from "../../../types/schema/index.ts";
import { encodeUtf8 } from "../../../types/schema/utf8.ts";

/** Gives the text of the form's control of this name. */
export type Typed = (name: string) => string;

/** A form's controls are also its properties, so a field called "reset" would hide a method. */
export const controlOf = (field: string): string => `$${field}`;
/** The control that says whether the bytes of a field are typed as "text" or "hex". */
export const encodingControlOf = (field: string): string => `$$${field}`;

/** `error` names the first field that is wrong, and what it takes. */
export function valuesOf(fields: Fields, typed: Typed): { readonly values: Values } | { readonly error: string } {
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(fields)) {
    values[name] = field.parse(canonicalTextOf(field, typed(controlOf(name)), typed(encodingControlOf(name))));
    if (values[name] === undefined) return { error: `${name} takes ${hintOf(field)}.` };
  }
  return { values };
}

/** Text is never changed. Numbers may be typed as the pages print them, and hex digits as other tools do. */
function canonicalTextOf({ kind: { type } }: Field<unknown>, text: string, encoding: string): string {
  if (type === "text" || type === "enum" || type === "bool") return text;
  if (type === "bytes" && encoding === "text") return toHex(encodeUtf8(text.toWellFormed()));
  const trimmed = text.trim();
  if (type === "bytes" || type === "account" || type === "hash") return trimmed.toLowerCase().replace(/^0x/, "");
  return /^\d{1,3}(,\d{3})+$/.test(trimmed) ? trimmed.replaceAll(",", "") : trimmed;
}

export function hintOf({ kind, expected }: Field<unknown>): string {
  if (kind.type === "text" || kind.type === "bytes") return `at most ${kind.bytesMax} bytes`;
  if (kind.type === "account" || kind.type === "hash") return "64 hex digits";
  if (kind.type === "u128") return "a whole number below 2^128";
  return kind.type === "u64" ? "a whole number below 2^53" : expected;
}

/** The query string that gives a route these values. */
export const queryOf = (fields: Fields, values: Values, prefix = ""): string =>
  Object.entries(values)
    .map(([name, value]) => `${prefix}${name}=${encodeURIComponent(fields[name]?.format(value) ?? "")}`)
    .join("&");
