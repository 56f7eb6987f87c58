/** SQ6: the route by which nodes serve the entries of a namespace. */

import { defineRoute, parameter } from "../../../types/rpc/route.ts";
import { pageSize } from "../../../types/rpc/values.ts";
import { type Infer, t } from "../../../types/schema/index.ts";
import { DATA_BYTES_MAX, NAME_PATTERN, NAME_RULE } from "./parts.ts";

export const PAGE_ENTRIES_MAX = 1_000;
export const PAGE_DATA_BYTES_MAX = 1024 * 1024;

const entry = t.object({
  height: t.u64,
  timeMs: t.u64,
  sender: t.account,
  dataHash: t.hash,
  bundleHash: t.hash.describe("over the namespaces and data hashes of all parts of its operation"),
  data: t.nullable(t.hex(DATA_BYTES_MAX)).describe("null: not asked for, or the page has 1 MiB already; ask again from this entry"),
});

export const entriesRoute = defineRoute({
  method: "GET",
  path: "/v1/modules/namespaces/entries",
  summary: "Consecutive entries of a namespace. Hashing them from `previous` must give a head that the reader has proven",
  parameters: {
    name: parameter(t.matching(NAME_PATTERN).describe("the namespace"), { error: `name must be ${NAME_RULE}` }),
    from: parameter(t.integer().describe("the index of the first entry"), { default: 0 }),
    count: pageSize(PAGE_ENTRIES_MAX, 100),
    data: parameter(t.bool.describe("false leaves the data out"), { default: true }),
  },
  response: t.object({
    previous: t.nullable(t.hash).describe("the head before the first entry; null if the page is empty"),
    entries: t.list(entry, PAGE_ENTRIES_MAX).describe("fewer than `count` only at the end of the namespace"),
  }),
  errors: {
    notFound: "the namespace does not exist, or the node keeps no history",
    pruned: "the node no longer has one of the entries, or joined after it",
  },
});

export type ServedEntry = Infer<typeof entry>;
export type EntriesPage = Infer<typeof entriesRoute.response>;
