/** Y4: listings from memory against listings from the store. */

import t from "tap";
import { createRpcApp } from "../../../node/rpc/app.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { createRecentSummaries } from "../../../node/rpc/readers/block_summaries.ts";
import { assert } from "../../../types/assert.ts";
import { type BlockHash, Height } from "../../../types/ids.ts";
import { hostedWith } from "../../support/modules.ts";
import { fakeCore, hex } from "./fake_core.ts";

const stored = fakeCore().blockAt(Height.of(1));
assert(stored?.operation !== undefined, "the fake node has executed a block");
const { block, operation } = stored;

async function listing(change: Partial<NodeCore>): Promise<unknown> {
  const app = createRpcApp({ modules: hostedWith(), core: fakeCore(change), requestsMax: 1, onError: t.error });
  return (await app.request("/v1/blocks?from=1&count=5")).json();
}

t.test("Y4: of two blocks of one height the executed one is listed, as the store would, and not before", async (t) => {
  const summaries = createRecentSummaries(4);
  const conflicting = { blockHash: hex("77") as BlockHash, block: { ...block, header: { ...block.header, transactionCount: 9 } } };
  summaries.note({ blocks: [stored, conflicting], operations: [] });
  t.equal(summaries.at(operation.height), undefined);
  summaries.note({ blocks: [], operations: [operation] });
  const listed = await listing({ recentSummary: summaries.at, blockAt: () => undefined });
  t.match(listed, { blocks: [{ height: 1, transactionCount: 1 }] });
  t.strictSame(listed, await listing({}));
});

t.test("Y4: older heights, and blocks that were stored before the start, are left to the store", async (t) => {
  const summaries = createRecentSummaries(2);
  const heights = [1, 2, 3, 4].map((height) => Height.of(height));
  for (const height of heights) {
    const blockHash = hex(`0${height}`) as BlockHash;
    summaries.note({ blocks: height === 4 ? [] : [{ blockHash, block }], operations: [{ ...operation, height, blockHash }] });
  }
  t.strictSame(
    heights.filter((height) => summaries.at(height) !== undefined),
    [2, 3],
  );
});

t.test("Y4: a recent certificate, and a recent block of raw bytes, need no body, and are the same as from the store", async (t) => {
  const recentOutline = () => ({ ...stored, block: undefined, header: block.header, bid: block.bid });
  for (const path of ["/v1/certificates/1", "/v1/blocks/1"]) {
    const ask = (change) =>
      createRpcApp({ modules: hostedWith(), core: fakeCore({ contents: undefined, ...change }), requestsMax: 1, onError: t.error }).request(
        path,
      );
    const response = await ask({ recentOutline, blockAt: () => undefined });
    t.equal(response.status, 200, path);
    t.strictSame(await response.json(), await (await ask({})).json());
  }
});
