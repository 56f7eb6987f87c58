/** Whole replicas whose ledgers reply later. A test holds a node's replies back, as if a block took long. */

import t from "tap";
import { seekBlocks } from "../../../engine/replica/blocks/block_flow.ts";
import { LedgerJob } from "../../../engine/replica/ledger/job.ts";
import { createBuiltCluster } from "../../support/built_cluster.ts";
import { createCluster, disagreements, finalityOf, keepBusy, TEST_CONFIG } from "../../support/cluster.ts";
import { userOf } from "../../support/sealed_cluster.ts";

const NOTHING = { type: "peerGone", peer: "none" };

function start(create, options = {}) {
  const held = new Map();
  const cluster = create({
    count: 4,
    seed: 67,
    ledgerMs: [0, 2],
    receive: ({ index }, input) => (input.type === "ledger" && held.get(index)?.push(input) !== undefined ? NOTHING : input),
    ...options,
  });
  const hold = ({ index }) => held.set(index, []);
  function release(node) {
    const inputs = held.get(node.index);
    held.delete(node.index);
    for (const input of inputs) cluster.inject(node, input);
  }
  return { cluster, hold, release };
}

const effectsOf = ({ effects }, type) => effects.filter((effect) => effect.type === type);
const votedViewsOf = (node) => effectsOf(node, "signVote").flatMap(({ ballot }) => (ballot.kind === "vote" ? [ballot.view] : []));

t.test(
  "EL2: while its ledger is silent, a validator votes for new transactions, until a header names a height that it lacks",
  async (t) => {
    const { cluster, hold, release } = start(createBuiltCluster);
    cluster.generateKey();
    cluster.run({ forMs: 200 });
    const { leader, view, executedHeight } = cluster.nodes[0].replica.status;
    const slow = cluster.nodes[(leader + 2) % 4];
    hold(slow);
    for (const user of [1, 2]) {
      cluster.submit(leader, cluster.transfer(user));
      cluster.run({ forMs: 60 });
    }
    const headers = cluster.nodes[leader].finalized.slice(executedHeight).map(({ header }) => header);
    t.match(headers, [
      { view, transactionCount: 1, executedHeight },
      { transactionCount: 1, executedHeight: executedHeight + 1 },
    ]);
    t.same(
      votedViewsOf(slow).filter((each) => each >= view),
      [view],
    );
    t.equal(slow.replica.status.executedHeight, executedHeight);
    release(slow);
    t.ok(cluster.run({ forMs: 100, until: () => slow.replica.status.executedHeight === executedHeight + 2 }));
    t.same(disagreements(cluster.nodes), []);
  },
);

t.test("EL2: a bidder that registers is in every view, also after a restart", async (t) => {
  const { cluster } = start(createBuiltCluster, { config: { snapshotBlocks: 1 } });
  cluster.generateKey();
  cluster.registerBuilder();
  cluster.run({ forMs: 100 });
  cluster.crash(0);
  cluster.restart(0);
  for (const node of cluster.nodes) {
    const { opportunity, material } = cluster.opportunityAt(node);
    t.equal(material.spendable, cluster.bondAt(node));
    t.equal(node.replica.materialFor(userOf(1), opportunity), undefined);
  }
});

t.test("EL1, EL3, EL5, SP14: whether its result or its CC comes first, each block is ordered, executed and stored once", async (t) => {
  const config = { consensus: { ...TEST_CONFIG.consensus, proofDelayMs: 150 } };
  const { cluster } = start(createCluster, { ledgerMs: [0, 14], config });
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 500 });
  stop();
  cluster.run({ forMs: 500 });
  for (const node of cluster.nodes) {
    const heights = finalityOf(node).map(({ height }) => height);
    t.same(
      effectsOf(node, "ordered").flatMap(({ blocks }) => blocks.map(({ height }) => height)),
      heights,
    );
    t.equal(heights.at(-1), node.application.height);
    const unproven = effectsOf(node, "executed").length;
    t.ok(unproven > 0 && unproven < heights.length, `${unproven} of ${heights.length} results came before their CC`);
  }
  t.same(disagreements(cluster.nodes), []);
});

t.test("EL3: a downloaded block that is with the ledger is not downloaded again", async (t) => {
  const { cluster, hold, release } = start(createCluster);
  const [late, other] = cluster.nodes;
  cluster.crash(0);
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 5_000, until: () => other.replica.status.executedHeight > 20 });
  stop();
  hold(late);
  cluster.restart(0);
  t.ok(cluster.run({ forMs: 3_000, until: () => late.application.height === 1 }));
  cluster.run({ forMs: 1_000 });
  t.equal(effectsOf(late, "request").filter(({ request }) => request.type === "blocks" && request.fromHeight === 1).length, 1);
  release(late);
  t.ok(cluster.run({ forMs: 1_000, until: () => late.replica.status.executedHeight > 20 }));
});

t.test("EL6: a node is catching up until it has executed the downloaded blocks", async (t) => {
  const { cluster, hold, release } = start(createCluster);
  const [late, other] = cluster.nodes;
  cluster.crash(0);
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 5_000, until: () => other.replica.status.executedHeight > 30 });
  stop();
  hold(late);
  cluster.restart(0);
  t.ok(cluster.run({ forMs: 3_000, until: () => late.application.height === 1 }));
  t.notOk(cluster.run({ forMs: 1_000, until: () => !late.replica.status.isCatchingUp }));
  release(late);
  t.ok(cluster.run({ forMs: 1_000, until: () => !late.replica.status.isCatchingUp }));
  t.ok(late.replica.status.executedHeight > 20);
});

t.test("EL6: beyond the look-ahead, blocks are requested in whole batches", async (t) => {
  const finalQueue = Array.from({ length: 400 }, (_, index) => ({ blockHash: `${index}`, header: { height: index + 1, bodyBytes: 1 } }));
  function requestedWith(free: number) {
    const bodies = new Map(finalQueue.slice(0, 256 - free).map(({ blockHash }) => [blockHash, { state: "valid" }]));
    const catchUp = { served: new Map(), ancestry: [] };
    const blocks = { finalQueue, bodies, catchUp, execution: { running: finalQueue[0] }, syncPeers: { candidates: () => [] } };
    const outbox = { effects: [] };
    seekBlocks({ blocks, outbox, requests: new Map(), config: TEST_CONFIG });
    return effectsOf(outbox, "request").map(({ request }) => request.hashes.length);
  }
  t.same([1, 63, 65].map(requestedWith), [[], [], [64]]);
});

t.test("EL3, MK45: a validation result that crosses the reply `awaiting` is not lost", async (t) => {
  const asked = [];
  const job = new LedgerJob({ ask: ({ type }, onReply) => asked.push({ type, onReply }) }, { type: "execute" });
  job.noteProofsVerified();
  asked[0].onReply({ type: "awaiting" });
  t.match(asked, [{ type: "execute" }, { type: "retry" }]);
  asked[1].onReply({ type: "awaiting" });
  t.same([asked.length, job.isAwaitingProofs], [2, true]);
});
