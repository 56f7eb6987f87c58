/** A bounded set of recently seen values: at least the last `countMax` distinct ones, and at most twice as many. It uses two generations,
 *  since transaction hashes pass through by the thousand and LRU order would cost several times as much. */

import { assert } from "../assert.ts";

export interface RecentSet<T> {
  add(value: T): void;
  has(value: T): boolean;
  clear(): void;
}

export function createRecentSet<T extends string | number>(countMax: number): RecentSet<T> {
  assert(countMax > 0, "a memory holds at least one value");
  let young = new Set<T>();
  let old = new Set<T>();
  return {
    add(value) {
      if (young.size >= countMax && !young.has(value)) {
        old = young;
        young = new Set();
      }
      young.add(value);
    },
    has: (value) => young.has(value) || old.has(value),
    clear() {
      young = new Set();
      old = new Set();
    },
  };
}
