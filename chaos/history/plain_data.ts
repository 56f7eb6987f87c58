/** HC1 Recognises and copies plain data, whichever JavaScript context made it. Jest runs a test in a context of its own, but `fetch` and
 *  `structuredClone` return objects of the outer one, so neither prototypes nor `instanceof` can be compared. */

import { nodeUtil } from "./node_util.ts";

/** An object of plain data, with its members. */
export type Container =
  | { readonly type: "bytes"; readonly bytes: Uint8Array }
  | { readonly type: "array" | "set"; readonly members: readonly unknown[] }
  | { readonly type: "map"; readonly entries: readonly (readonly [unknown, unknown])[] }
  | { readonly type: "object"; readonly entries: readonly (readonly [string, unknown])[] };

const DEPTH_MAX = 32;

/** Throws TypeError for anything else, and beyond the greatest `depth`. */
export function containerOf(value: unknown, depth: number): Container {
  if (typeof value !== "object") throw new TypeError(`it has a ${typeof value}, which is not plain data`);
  const { isUint8Array, isSet, isMap } = nodeUtil().types;
  if (isUint8Array(value)) return { type: "bytes", bytes: value };
  if (depth === DEPTH_MAX) throw new TypeError(`it contains itself, or is nested more than ${DEPTH_MAX} deep`);
  if (Array.isArray(value)) return { type: "array", members: Array.from(value) };
  if (isSet(value)) return { type: "set", members: [...value] };
  if (isMap(value)) return { type: "map", entries: [...(value as ReadonlyMap<unknown, unknown>)] };
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype !== null && !isObjectPrototype(prototype)) throw new TypeError("it has an instance of a class, which is not plain data");
  return { type: "object", entries: Object.entries(value as object) };
}

/** A copy whose objects all belong to this context, with 0 for -0. Throws TypeError unless the value is plain data. */
export function copyPlainData(value: unknown, depth = 0): unknown {
  if (Object(value) !== value && typeof value !== "symbol") return value === 0 ? 0 : value;
  const container = containerOf(value, depth);
  const copy = (each: unknown): unknown => copyPlainData(each, depth + 1);
  switch (container.type) {
    case "bytes":
      return new Uint8Array(container.bytes);
    case "array":
      return container.members.map(copy);
    case "set":
      return new Set(container.members.map(copy));
    case "map":
      return new Map(container.entries.map(([key, each]) => [copy(key), copy(each)]));
    case "object":
      return Object.fromEntries(container.entries.map(([key, each]) => [key, copy(each)]));
    default:
      return container satisfies never;
  }
}

const isObjectPrototype = (prototype: object): boolean =>
  Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, "isPrototypeOf");
