/** A lying node, as its clients see it: a `fetch` that passes all requests to real nodes, and changes the pages of entries from one of them. */

import type { Fetch } from "../../../client/http.ts";
import { dataHashOf, nextHeadOf } from "../crypto/namespace_log.ts";
import { type EntriesPage, entriesRoute, type ServedEntry } from "../wire/entries_route.ts";

/** Returns the changed page, or undefined if this page does not allow the lie. */
type Lie = (page: EntriesPage & { readonly previous: string }, first: ServedEntry) => EntriesPage | undefined;

const OTHER_DATA = Uint8Array.of(0xff, 0x00, 0xff);

export const LIES = {
  /** The rest of the page still hashes to the true head. */
  dropFirst: ({ previous, entries }, first) => ({ previous: nextHeadOf(previous, first), entries: entries.slice(1) }),
  swap: (page, first) => page.entries[1] && { ...page, entries: [page.entries[1], first, ...page.entries.slice(2)] },
  dropLast: (page) => ({ ...page, entries: page.entries.slice(0, -1) }),
  repeat: (page, first) => page.entries[1] && { ...page, entries: page.entries.with(1, first) },
  otherData: (page, first) => (first.data ? { ...page, entries: page.entries.with(0, { ...first, data: OTHER_DATA }) } : undefined),
  otherEntry: (page, first) => ({
    ...page,
    entries: page.entries.with(0, { ...first, data: OTHER_DATA, dataHash: dataHashOf(OTHER_DATA) }),
  }),
  otherTime: (page, first) => ({ ...page, entries: page.entries.with(0, { ...first, timeMs: first.timeMs + 1 }) }),
  withhold: (page, first) => (first.data ? { ...page, entries: page.entries.with(0, { ...first, data: null }) } : undefined),
} satisfies Readonly<Record<string, Lie>>;

export interface Liar {
  readonly fetch: Fetch;
  /** How many pages it has changed. */
  readonly told: number;
}

/** Tells the lies in turn. `isLying` gets the address of each request. */
export function createLiar(isLying: (url: string) => boolean, lies: readonly Lie[], honest: Fetch = (url, init) => fetch(url, init)): Liar {
  let [turn, told] = [0, 0];
  return {
    get told() {
      return told;
    },
    async fetch(url, init) {
      const response = await honest(url, init);
      if (!response.ok || !url.includes(entriesRoute.path) || !isLying(url)) return response;
      const page = entriesRoute.response.read(await response.json()) as EntriesPage;
      const [{ previous }, [first]] = [page, page.entries];
      const changed = previous === null || first === undefined ? undefined : lies[turn++ % lies.length]?.({ ...page, previous }, first);
      if (changed !== undefined) told++;
      return Response.json(entriesRoute.response.write(changed ?? page));
    },
  };
}
