/** Readers of single JSON values, for JSON that has no declared schema. Each gives a value of its type or undefined, and never throws. */

import { t } from "../types/schema/index.ts";

export type JsonObject = Readonly<Record<string, unknown>>;

export function objectOf(value: unknown): JsonObject | undefined {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as JsonObject) : undefined;
}

/** A safe integer from 0. */
export const integerOf = t.u64.read;
export const textOf = t.string.read;

/** Undefined unless every item can be read. */
export function listOf<T>(value: unknown, read: (item: unknown) => T | undefined, countMax: number): readonly T[] | undefined {
  if (!Array.isArray(value) || value.length > countMax) return undefined;
  const items = value.map((each) => read(each));
  return items.includes(undefined) ? undefined : (items as T[]);
}
