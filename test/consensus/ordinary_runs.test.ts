/** FF1, FF14: the runs of ordinary blocks, on whole clusters. */

import t from "tap";
import { hashHeader } from "../../crypto/hashes.ts";
import { createCluster, keepBusy } from "../support/cluster.ts";

const BLOCKS = 60;

/** The certificates of a busy chain's blocks. `starved`: so many blocks from each multiple of 16 on get no commit votes, as if Byzantine
 *  validators led them. */
function run({ starved = 0, ...options }) {
  const cluster = createCluster({ count: 4, seed: 1, finality: "fast", ...options });
  const blocks = new Map();
  cluster.intercept = (_node, effect) => {
    if (effect.type === "signProposal") {
      const interval = Math.floor(effect.header.executedHeight / 16);
      const parent = blocks.get(effect.header.parentHash) ?? { interval, position: starved };
      blocks.set(hashHeader(effect.header), { interval, position: interval > parent.interval ? 0 : parent.position + 1 });
    }
    return effect.type === "signVote" && effect.ballot.kind === "commit" && blocks.get(effect.ballot.blockHash).position < starved;
  };
  const { finalized } = cluster.nodes[0];
  keepBusy(cluster);
  cluster.run({ forMs: 20_000, until: () => finalized.length >= BLOCKS });
  return finalized.slice(0, BLOCKS).map(({ certificate }) => certificate.ballot);
}

function longestWithoutCommit(payloads) {
  const heights = [0, ...payloads.filter(({ kind }) => kind === "commit").map(({ height }) => height), BLOCKS];
  return Math.max(...heights.slice(1).map((height, index) => height - heights[index]));
}

t.test("FF1, FF14: blocks that reach a multiple of 16 get no CC, and one of their descendants does", async (t) => {
  for (const [weights, starved] of [
    [[1, 1, 1, 1], 1],
    [[5, 5, 5, 1, 1, 1, 1], 4],
  ]) {
    const payloads = run({ count: weights.length, weights, starved });
    t.equal(payloads.length, BLOCKS);
    t.ok(longestWithoutCommit(payloads) <= 16 + starved + 2, `${weights}: ${longestWithoutCommit(payloads)}`);
  }
});

t.test("FF1: without an attack a run has at most two blocks, however many validators there are", async (t) => {
  for (const count of [4, 7]) {
    const payloads = run({ count, delayMs: [4, 4] }).slice(10, 58);
    const ordinary = payloads.filter(({ kind }) => kind === "commit").length;
    t.ok(ordinary >= 3 && ordinary <= 6, `${count} validators: ${ordinary} of 48`);
  }
});
