/** MK11: a prefix of a table's key, which is the values of its first fields. The rows that share one are adjacent in an ordered table. */

import type { TableApi, Values } from "./declaration.ts";
import { isRecord } from "./declaration_check.ts";

/** Why this is no prefix of the table's keys; undefined if it is one. */
export function findPrefixError({ name, key, ordered }: TableApi, prefix: unknown): string | undefined {
  if (!ordered) return `prefix: ${name} is not ordered`;
  const fields = Object.keys(key.fields);
  const given = isRecord(prefix) ? Object.keys(prefix) : undefined;
  if (given === undefined || !given.every((field) => fields.slice(0, given.length).includes(field)))
    return `prefix: expected an object with the first fields of the key of ${name}, which are ${fields.join(", ")} in that order`;
  const error = key.check(firstKeyOf({ key }, prefix as Values));
  return error === undefined ? undefined : `prefix: ${error}`;
}

/** The least key that has the prefix. */
export function firstKeyOf({ key }: Pick<TableApi, "key">, prefix: Values): Values {
  return { ...key.decode(new Uint8Array(key.bytes), 0), ...prefix };
}

export function encodedKeyOf({ key }: Pick<TableApi, "key">, values: Values): Uint8Array {
  const bytes = new Uint8Array(key.bytes);
  key.encode(values, bytes, 0);
  return bytes;
}

/** Returns a test of encoded keys. The prefix has been checked. */
export function prefixTestOf({ key }: Pick<TableApi, "key">, prefix: Values): (encodedKey: Uint8Array) => boolean {
  const first = encodedKeyOf({ key }, firstKeyOf({ key }, prefix));
  const ends = Object.entries(key.fields).flatMap(([name, { bytes }]) => (name in prefix ? (key.offsets[name] as number) + bytes : []));
  const start = first.subarray(0, Math.max(0, ...ends));
  return (encodedKey) => start.every((byte, at) => byte === encodedKey[at]);
}
