/** What the counters behind `fastShare` count. */

import t from "tap";
import { FastCounts } from "../../../../engine/replica/blocks/fast_counts.ts";

const block = (height: number, transactionCount = 1) => ({ blockHash: `${height}`, header: { height, transactionCount, bundleCount: 0 } });
const by = (kind: string, height: number) => ({ ballot: { kind, blockHash: `${height}` } });

t.test("FastCounts: a block with transactions counts once, and is fast only if its own FC came first", async (t) => {
  let fromHeight: number | undefined;
  const counts = new FastCounts(() => fromHeight);
  counts.note([block(1)], by("commit", 1));
  t.equal(counts.totals, undefined);
  fromHeight = 1;
  const rows = [
    ["its own FC", [block(2)], by("fastVote", 2), 1, 1],
    ["a CC", [block(3)], by("commit", 3), 2, 1],
    ["an empty block", [block(4, 0)], by("commit", 4), 2, 1],
    ["the FC of a child", [block(5), block(6)], by("fastVote", 6), 4, 2],
    ["unchecked commit votes", [block(7)], undefined, 5, 2],
    ["its FC after those", [block(7)], by("fastVote", 7), 5, 2],
  ] as const;
  for (const [name, final, certificate, blocks, fastBlocks] of rows) {
    counts.note(final, certificate);
    t.same(counts.totals, { blocks, fastBlocks }, name);
  }
});
