/** What an encrypted order costs where commit votes are checked late (SP14), as on a node. */

import t from "tap";
import { disagreements, finalityOf, TEST_CONFIG } from "../../../support/cluster.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

const consensus = { ...TEST_CONFIG.consensus, proofDelayMs: 150 };
const DELAY_MS = 4;

/** An idle chain with a key, right after a heartbeat whose height + 1 is not checked at once. */
function startCluster(options = {}) {
  const sealing = { listIntervalMs: 100, openMs: 250, fewSealed: 4 };
  const cluster = createSealedCluster({ count: 4, seed: 1, delayMs: [DELAY_MS, DELAY_MS], config: { consensus }, sealing, ...options });
  cluster.generateKey();
  cluster.run({ forMs: 500 });
  const [{ finalized }] = cluster.nodes;
  const { length } = finalized;
  cluster.run({ forMs: 5_000, until: () => finalized.length > length && finalized.length % 4 !== 3 });
  cluster.run({ forMs: 20 });
  const marks = cluster.nodes.map(({ effects }) => effects.length);
  return { cluster, effectsOf: (node: number) => cluster.nodes[node].effects.slice(marks[node]), height: finalized.length };
}

const nameOf = (effect): string => (effect.type === "sendDirect" ? effect.message.type : effect.type);

t.test("SL3, CL32: a lone order is decrypted and executed before its commit votes are checked, and one empty block names it", async (t) => {
  for (const options of [{}, { ledgerMs: [1, 3] }]) {
    const { cluster, effectsOf, height } = startCluster(options);
    cluster.submitSealed(0, 0);
    cluster.run({ forMs: 140 });
    for (const { index, finalized } of cluster.nodes) {
      const steps = effectsOf(index).map(nameOf);
      t.same(steps.filter((name) => /^(ordered|shares|executed|finalized)$/.test(name)).slice(0, 4), [
        "ordered",
        "shares",
        "executed",
        "finalized",
      ]);
      t.match(
        finalized.slice(height).map(({ header }) => header),
        [{ sealedCount: 1 }, { transactionCount: 0, executedHeight: height + 1 }],
      );
      t.equal(finalized.length, height + 2);
    }
  }
});

t.test("SP14, N5, O7: a busy sealed chain checks one CC in four, and sends one list and no seed in a view", async (t) => {
  const { cluster, effectsOf, height } = startCluster();
  for (let count = 0; count < 200; count++) {
    cluster.submitSealed(count % 4, count % 8);
    cluster.run({ forMs: 1 });
  }
  cluster.run({ forMs: 140 });
  const [node] = cluster.nodes;
  const blocks = node.finalized.slice(height);
  t.equal(blocks.flatMap(({ receipts }) => [...receipts]).length, 200);
  const busy = blocks.filter(({ header }) => header.sealedCount > 0).slice(4, -4);
  t.ok(busy.length > 8 && busy.every(({ header }) => header.sealedCount >= 4));
  t.same(new Set(busy.map(({ certificate }) => certificate.ballot.height % 4)), new Set([0]));
  const sent = effectsOf(0).flatMap((effect) => (effect.type === "sendDirect" ? effect.message : []));
  const views = sent.flatMap((message) => message.list?.view ?? []);
  t.same(views, [...new Set(views)]);
  t.notOk(sent.some(({ type, blockHash }) => type === "seeds" && busy.some((block) => block.blockHash === blockHash)));
  t.same(
    node.effects.flatMap((effect) => (effect.type === "ordered" ? effect.blocks.map((block) => block.height) : [])),
    finalityOf(node).map((entry) => entry.height),
    "each height is reported as ordered once",
  );
  t.same(disagreements(cluster.nodes), []);
});

t.test("N5: a newer list follows only when no proposal has come for the interval", async (t) => {
  const { cluster, effectsOf } = startCluster({ config: { consensus: { ...consensus, deltaMsMin: 200 } } });
  const leader = cluster.nodes[0].effects.findLast(({ type }) => type === "enteredView").leader;
  const holder = (leader + 1) % 4;
  cluster.filter = ({ kind }) => kind !== "transactions";
  const id = cluster.hand(holder, cluster.seal(0));
  const lists = () => effectsOf(holder).flatMap((effect) => effect.message?.list ?? []);
  cluster.run({ forMs: 99 });
  t.same(lists(), []);
  cluster.run({ forMs: 2 });
  t.match(lists(), [{ entries: [{ id }] }]);
});

t.test("SL3: two validators release on a wrongly signed commit vote, and the order runs without waiting for the heartbeat", async (t) => {
  let isFaulty = (_vote): boolean => false;
  const receive = (_node, input) =>
    input.type === "vote" && isFaulty(input.vote) ? { ...input, vote: { ...input.vote, signature: otherSignature } } : input;
  const { cluster, effectsOf, height } = startCluster({ receive });
  const { leader } = cluster.nodes[0].replica.status;
  // The leaders of this view and the next get a quorum. The third never commits, as after a timeout.
  const [next, late, faulty] = [1, 2, 3].map((offset) => (leader + offset) % 4);
  const isCommit = (ballot): boolean => ballot.kind === "commit" && ballot.height === height + 1;
  const otherSignature = cluster.signVote(cluster.nodes[faulty], cluster.nodes[0].finalized[0].certificate.ballot).signature;
  isFaulty = ({ validator, ballot }) => validator === faulty && isCommit(ballot);
  cluster.intercept = ({ index }, effect) => index === late && effect.type === "signVote" && isCommit(effect.ballot);
  cluster.filter = ({ from, to, kind }) => from !== faulty || (to !== late && ["vote", "commit", "list"].includes(kind));
  const hash = cluster.submitSealed(leader, 0);
  cluster.run({ forMs: 10 * DELAY_MS });
  const hasReleased = (node: number): boolean => effectsOf(node).map(nameOf).includes("shares");
  t.same([leader, next, late].map(hasReleased), [true, true, false]);
  t.equal(cluster.nodes[0].replica.status.leader, next);
  cluster.run({ forMs: consensus.heartbeatMs / 2 });
  for (const node of [leader, next, late]) t.match(cluster.nodes[node].disk.store.operation(height + 1), { receipts: [{ hash, code: 0 }] });
});

t.test(
  "SL4: all crash after their shares have left and before any CC is checked, and the block is decrypted after the restart",
  async (t) => {
    const { cluster, effectsOf, height } = startCluster();
    cluster.filter = ({ kind }) => kind !== "shares";
    const hash = cluster.submitSealed(0, 0);
    cluster.run({ forMs: 10 * DELAY_MS });
    const released = cluster.nodes.map(({ index }) => effectsOf(index).find((effect) => nameOf(effect) === "shares").message);
    for (const { index } of cluster.nodes) cluster.crash(index);
    t.same(new Set(cluster.nodes.map(({ disk }) => disk.store.finalHeight)), new Set([height]));
    cluster.filter = undefined;
    for (const { index } of cluster.nodes) cluster.restart(index);
    cluster.run({ forMs: 2_000 });
    for (const { disk } of cluster.nodes)
      t.match(disk.store.operation(height + 1), { blockHash: released[0].blockHash, receipts: [{ hash, code: 0 }] });
  },
);
