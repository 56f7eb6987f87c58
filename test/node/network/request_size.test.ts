/** Requests shrink on a line that is too slow for them, and grow again. */

import t from "tap";
import { createRequestSize } from "../../../node/network/request_size.ts";
import { type BlockHash, Height, type TransactionHash } from "../../../types/ids.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";

const blocks = (count: number): SyncRequest => ({
  type: "blocks",
  fromHeight: Height.of(7),
  hashes: Array(count).fill("a"),
  openingsFrom: 0,
});
const range = blocks(256);
const bodies: SyncRequest = { type: "transactions", hashes: ["a", "b", "c"] as string[] as TransactionHash[] };

t.test("createRequestSize: each missed deadline halves what is asked for, down to one; each response doubles it", async (t) => {
  const size = createRequestSize();
  t.same(size.fit(range), range);
  size.onDeadline();
  t.same(size.fit(range), blocks(128));
  t.same(size.fit(bodies), { ...bodies, hashes: ["a", "b"] });
  for (let count = 0; count < 20; count++) size.onDeadline();
  t.same(size.fit(range), blocks(1));
  t.same(size.fit(bodies), { ...bodies, hashes: ["a"] });
  size.onResponse();
  t.same(size.fit(range), blocks(2));
  for (let count = 0; count < 20; count++) size.onResponse();
  t.same(size.fit(range), range);
});

t.test("createRequestSize: what names one thing, stays", async (t) => {
  const size = createRequestSize();
  size.onDeadline();
  const one: SyncRequest = { type: "block", hash: "a" as BlockHash };
  t.same(size.fit(one), one);
});
