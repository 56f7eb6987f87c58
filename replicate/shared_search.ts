/** SM5: the tickets of one frame share one search, and its verdict, which is final. */

import { createBoundedMap } from "../types/collections/bounded_map.ts";

interface Search {
  readonly verdict: Promise<boolean>;
  readonly running: AbortController;
  waiters: number;
  isDecided: boolean;
}

/** Rejects with the signal's reason. `find` is called unless a search with that key runs or has decided, and is aborted with its last
 *  waiter. */
export type SharedSearch = (key: string, find: (signal: AbortSignal) => Promise<boolean>, signal: AbortSignal) => Promise<boolean>;

export function createSharedSearch(searchesMax: number): SharedSearch {
  const searches = createBoundedMap<string, Search>(searchesMax);

  function start(key: string, find: (signal: AbortSignal) => Promise<boolean>): Search {
    const running = new AbortController();
    const search = { verdict: find(running.signal), running, waiters: 0, isDecided: false };
    searches.set(key, search);
    return search;
  }

  return async (key, find, signal) => {
    signal.throwIfAborted();
    const search = searches.get(key) ?? start(key, find);
    const leaving = Promise.withResolvers<never>();
    const leave = (): void => leaving.reject(signal.reason);
    signal.addEventListener("abort", leave, { once: true });
    search.waiters++;
    try {
      const verdict = await Promise.race([search.verdict, leaving.promise]);
      search.isDecided = true;
      return verdict;
    } finally {
      signal.removeEventListener("abort", leave);
      if (--search.waiters === 0 && !search.isDecided) {
        search.running.abort();
        if (searches.peek(key) === search) searches.delete(key);
      }
    }
  };
}
