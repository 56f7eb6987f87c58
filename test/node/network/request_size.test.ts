/** Requests shrink on a line that is too slow for them, and grow again. */

import t from "tap";
import { createRequestSize } from "../../../node/network/request_size.ts";
import { type BlockHash, Height, type TransactionHash } from "../../../types/ids.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";

const range: SyncRequest = { type: "finalBlocks", fromHeight: Height.of(7), count: 256 };
const bodies: SyncRequest = { type: "transactions", hashes: ["a", "b", "c"] as string[] as TransactionHash[] };

t.test("createRequestSize: each missed deadline halves what is asked for, down to one; each response doubles it", async (t) => {
  const size = createRequestSize();
  t.same(size.fit(range), range);
  size.onDeadline();
  t.same(size.fit(range), { ...range, count: 128 });
  t.same(size.fit(bodies), { ...bodies, hashes: ["a", "b"] });
  for (let count = 0; count < 20; count++) size.onDeadline();
  t.same(size.fit(range), { ...range, count: 1 });
  t.same(size.fit(bodies), { ...bodies, hashes: ["a"] });
  size.onResponse();
  t.same(size.fit(range), { ...range, count: 2 });
  for (let count = 0; count < 20; count++) size.onResponse();
  t.same(size.fit(range), range);
});

t.test("createRequestSize: what names one thing, stays", async (t) => {
  const size = createRequestSize();
  size.onDeadline();
  const one: SyncRequest = { type: "block", hash: "a" as BlockHash };
  t.same(size.fit(one), one);
});
