/** The memory that Byzantine validators of one run share, where each is a process of its own: what one puts on a shelf, the others put on theirs a moment
 *  later. */

import type { Shelf } from "../../simulator/byzantine/memory.ts";

export interface SharedEntry {
  readonly shelf: string;
  readonly key: string;
  /** As JSON can say it. */
  readonly value: unknown;
}

export interface SharedMemory {
  /** For the strategies. */
  readonly memory: Map<string, unknown>;
  /** Another one has put this there. */
  hear(entry: SharedEntry): void;
}

/** Entries for shelves that no strategy here has made yet; the oldest are forgotten. */
const EARLY_MAX = 256;

export function createSharedMemory(notify: (entry: SharedEntry) => void): SharedMemory {
  const own = new Map<string, Shelf<string, unknown>["put"]>();
  const early: SharedEntry[] = [];

  function watch(name: string, shelf: Shelf<string, unknown>): void {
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
    hear(entry) {
      const put = own.get(entry.shelf);
      if (put !== undefined) return put(entry.key, entry.value);
      early.push(entry);
      if (early.length > EARLY_MAX) early.shift();
    },
  };
}

const isShelf = (value: unknown): value is Shelf<string, unknown> =>
  typeof value === "object" && value !== null && "put" in value && "ensure" in value;
