/** An LRU map: at its limit it evicts the entry that was set or read longest ago. */

import { LRUCache } from "lru-cache";
import { assert } from "../assert.ts";

/** Only what the dashboard's replacement of the package has too (client/dashboard/proof/lru_cache.ts). */
export type BoundedMap<Key extends string | number, Value extends {}> = Pick<
  LRUCache<Key, Value>,
  | "size"
  | "get"
  | "set"
  | "peek"
  | "has"
  | "delete"
  | "clear"
  | "forEach"
  | "rkeys"
  | "keys"
  | "values"
  | "entries"
  | typeof Symbol.iterator
>;

export interface BoundedMapOptions<Value> {
  /** Called for every value that is removed, whatever the reason. */
  readonly onForget?: (value: Value) => void;
  /** An additional limit in bytes. A value that exceeds it alone is not stored. */
  readonly bytes?: { readonly max: number; readonly of: (value: Value) => number };
}

/** Without `bytes`, entries are still limited by size instead of by count. Otherwise memory for all of them would be preallocated: 15 ms
 *  for 65,536. */
export function createBoundedMap<Key extends string | number, Value extends {}>(
  countMax: number,
  { onForget, bytes }: BoundedMapOptions<Value> = {},
): BoundedMap<Key, Value> {
  assert(countMax > 0, "a bounded map holds at least one entry");
  const dispose = onForget === undefined ? {} : { dispose: onForget };
  if (bytes !== undefined) return new LRUCache<Key, Value>({ max: countMax, maxSize: bytes.max, sizeCalculation: bytes.of, ...dispose });
  return new LRUCache<Key, Value>({ maxSize: countMax, sizeCalculation: () => 1, ...dispose });
}

export interface BoundedCache<Key extends string | number, Value extends {}> {
  get(key: Key): Value | undefined;
  /** `bytes` measures the value. What is larger than the whole cache is not kept. */
  set(key: Key, value: Value, bytes: number): void;
}

/** Bounded by entries and by bytes. */
export function createBoundedCache<Key extends string | number, Value extends {}>(limits: {
  readonly cacheEntriesMax: number;
  readonly cacheBytesMax: number;
}): BoundedCache<Key, Value> {
  const cache = new LRUCache<Key, Value>({ max: limits.cacheEntriesMax, maxSize: limits.cacheBytesMax });
  return {
    get: (key) => cache.get(key),
    set: (key, value, bytes) => void cache.set(key, value, { size: Math.max(1, bytes) }),
  };
}
