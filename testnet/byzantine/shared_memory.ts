/** Replicates the memory that a run's Byzantine validators share across their processes. An entry that one of them adds reaches the
 *  others a moment later. */

import type { FifoMap } from "../../chaos/byzantine/memory.ts";

export interface SharedEntry {
  readonly shelf: string;
  readonly key: string;
  /** The value in its JSON form. */
  readonly value: unknown;
}

export interface SharedMemory {
  /** The map that the strategies use. */
  readonly memory: Map<string, unknown>;
  /** Applies an entry from another validator. */
  observe(entry: SharedEntry): void;
}

/** The limit on entries for shelves that no local strategy has created yet. The oldest are dropped. */
const EARLY_MAX = 256;

export function createSharedMemory(notify: (entry: SharedEntry) => void): SharedMemory {
  const own = new Map<string, FifoMap<string, unknown>["put"]>();
  const early: SharedEntry[] = [];

  function watch(name: string, shelf: FifoMap<string, unknown>): void {
    const { put } = shelf;
    own.set(name, put);
    shelf.put = (key, value) => {
      put(key, value);
      notify({ shelf: name, key, value });
    };
    for (const entry of early) if (entry.shelf === name) put(entry.key, entry.value);
  }

  class Memory extends Map<string, unknown> {
    override set(name: string, value: unknown): this {
      if (isShelf(value)) watch(name, value);
      return super.set(name, value);
    }
  }

  return {
    memory: new Memory(),
    observe(entry) {
      const put = own.get(entry.shelf);
      if (put !== undefined) return put(entry.key, entry.value);
      early.push(entry);
      if (early.length > EARLY_MAX) early.shift();
    },
  };
}

const isShelf = (value: unknown): value is FifoMap<string, unknown> =>
  typeof value === "object" && value !== null && "put" in value && "ensure" in value;
