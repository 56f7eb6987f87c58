/** Opening through whole replicas when somebody withholds, is behind, or everything stands still for a while. */

import t from "tap";
import { UNOPENED_BLOCKS_MAX } from "../../../../types/limits.ts";
import { type ClusterNode, disagreements } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const DECRYPTION = new Set(["shares", "seeds", "proofs", "openingRequest", "proofRequest"]);

/** One transaction every 10 ms. */
function load(cluster: SealedCluster, rounds: number, nodes = 3): readonly string[] {
  return Array.from({ length: rounds }, (_, index) => {
    const hash = cluster.submitSealed(index % nodes, index % 8);
    cluster.run({ forMs: 10 });
    return hash;
  });
}

t.test("SL5: an opener that tells nothing delays every block by openMs, but not one after the other", async (t) => {
  const cluster = createSealedCluster({ count: 7, seed: 1, sealing: { fewSealed: 0, openMs: 100 } });
  cluster.generateKey();
  cluster.filter = ({ from, kind }) => from !== 6 || kind !== "seeds";
  const started = cluster.nowMs;
  const hashes: string[] = [];
  for (let index = 0; index < 240; index++) {
    hashes.push(cluster.submitSealed(index % 6, index % 8));
    if (index % 8 === 7) cluster.run({ forMs: 10 });
  }
  const isDone = ({ finalized }: ClusterNode): boolean =>
    finalized.reduce((sum, { receipts }) => sum + receipts.filter(({ hash }) => hashes.includes(hash)).length, 0) === hashes.length;
  t.ok(cluster.run({ forMs: 5_000, until: () => cluster.nodes.slice(0, 6).every(isDone) }));
  const tookMs = Math.round(cluster.nowMs - started);
  t.ok(tookMs < 500, `executed after ${tookMs} ms`);
});

t.test("who was behind in decryption serves and builds on what it executed since", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1, delayMs: [1, 10] });
  cluster.generateKey();
  cluster.filter = ({ to, kind }) => to !== 3 || (!DECRYPTION.has(kind) && kind !== "status");
  load(cluster, 40);
  cluster.filter = undefined;
  const [first, , , late] = cluster.nodes;
  const aim = first?.replica.status.executedHeight ?? 0;
  t.ok(cluster.run({ forMs: 5_000, until: () => (late?.replica.status.executedHeight ?? 0) >= aim }), "it catches up");
  const recent = late?.finalized.slice(-8) ?? [];
  t.equal(recent.length, 8);
  for (const { blockHash } of recent) t.ok(late?.replica.heldBlock(blockHash));
});

t.test("who claims heights and serves them unopened is asked by the timer, not as fast as he answers", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  cluster.filter = ({ to, kind }) => to !== 3 || !DECRYPTION.has(kind);
  const [late] = cluster.nodes.slice(3) as [ClusterNode];
  let asked = 0;
  cluster.intercept = (node, effect) => {
    if (node !== late || effect.type !== "request" || effect.request.type !== "blocks") return false;
    asked++;
    const [server] = cluster.nodes as [ClusterNode];
    const truth = cluster.answerOf(server, effect.request);
    if (truth.type !== "blocks") return false;
    const response = { ...truth, openings: truth.blocks.map(() => []) };
    cluster.after(1, () => cluster.inject(late, { type: "response", requestId: effect.requestId, from: server.peer, response }));
    return true;
  };
  load(cluster, 10);
  cluster.run({ forMs: 2_000 });
  t.ok(asked > 0);
  t.ok(asked < 30, `${asked} requests in 2 s`);
  cluster.intercept = undefined;
  const aim = cluster.nodes[0]?.replica.status.executedHeight ?? 0;
  t.ok(cluster.run({ forMs: 5_000, until: () => late.replica.status.executedHeight >= aim }), "and an honest answer is enough");
});

t.test("K: nothing opens for ten seconds: ordering goes on, then rests; afterwards all is executed", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1, delayMs: [1, 10] });
  cluster.generateKey();
  cluster.filter = ({ kind }) => !DECRYPTION.has(kind);
  const hashes = load(cluster, 100);
  cluster.run({ forMs: 10_000 });
  for (const { replica, effects } of cluster.nodes) {
    const { finalHeight, executedHeight, waitingFor } = replica.status;
    t.ok(finalHeight - executedHeight > UNOPENED_BLOCKS_MAX, "blocks are final beyond the cap");
    t.ok(finalHeight - executedHeight < UNOPENED_BLOCKS_MAX + 16, "work that no block may carry drives nothing");
    t.equal(waitingFor, "openings");
    const proposals = effects.filter((effect) => effect.type === "signProposal");
    const laneOver = proposals.filter(
      ({ header }) => header.height - header.executedHeight > UNOPENED_BLOCKS_MAX && header.sealedCount > 0,
    );
    t.same(laneOver, []);
  }
  cluster.filter = undefined;
  const isDone = ({ finalized }: ClusterNode): boolean =>
    finalized.reduce((sum, { receipts }) => sum + receipts.filter(({ hash, code }) => code === 0 && hashes.includes(hash)).length, 0) ===
    100;
  t.ok(cluster.run({ forMs: 3_000, until: () => cluster.nodes.every(isDone) }));
});

t.test("decryption results are answered for after a restart, to whoever is still at that block", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 3 });
  cluster.generateKey();
  cluster.filter = ({ to, kind }) => to !== 3 || (!DECRYPTION.has(kind) && kind !== "status");
  const hash = cluster.submitSealed(0, 0);
  const isDone = ({ finalized }: ClusterNode): boolean =>
    finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));
  t.ok(cluster.run({ forMs: 1_000, until: () => cluster.nodes.slice(0, 3).every(isDone) }));
  for (const node of [0, 1, 2]) {
    cluster.crash(node);
    cluster.restart(node);
  }
  cluster.filter = ({ to, kind }) => to !== 3 || kind !== "status";
  t.ok(cluster.run({ forMs: 5_000, until: () => cluster.nodes.every(isDone) }));
});

t.test("SL5: blocks are served by somebody who has not opened them, they are opened by shares and executed", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 4, config: { syncDelayMs: 50 } });
  cluster.generateKey();
  cluster.crash(3);
  const hashes = load(cluster, 4);
  cluster.run({ forMs: 300 });
  const [first, , , late] = cluster.nodes as readonly [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  let bare = 0;
  cluster.intercept = (node, effect) => {
    if (node !== late || effect.type !== "request" || effect.request.type !== "blocks") return false;
    const truth = cluster.answerOf(first, effect.request);
    if (truth.type !== "blocks") return false;
    bare += truth.openings.filter(({ length }) => length > 0).length;
    const response = { ...truth, openings: truth.openings.map(() => []) };
    cluster.after(1, () => cluster.inject(late, { type: "response", requestId: effect.requestId, from: first.peer, response }));
    return true;
  };
  cluster.restart(3);
  const isDone = ({ finalized }: ClusterNode): boolean =>
    hashes.every((hash) => finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash)));
  t.ok(cluster.run({ forMs: 5_000, until: () => cluster.nodes.every(isDone) }));
  t.ok(bare > 0);
  t.same(disagreements(cluster.nodes), []);
});

t.test("a validator that sends shares for a position that the block lacks is penalized, and the others decrypt", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  const honest = cluster.nodes.slice(0, 3);
  const { receive } = cluster.simulated.hooks;
  cluster.simulated.hooks.receive = (node, input) => {
    if (input.message?.type !== "shares" || input.from.validator !== 3) return receive(node, input);
    return {
      ...input,
      message: { ...input.message, shares: input.message.shares.map((share) => ({ ...share, position: share.position + 100 })) },
    };
  };
  const hashes = load(cluster, 5);
  const isDone = ({ finalized }: ClusterNode): boolean =>
    hashes.every((hash) => finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash)));
  t.ok(cluster.run({ forMs: 2_000, until: () => honest.every(isDone) }));
  const penalties = honest.flatMap(({ effects }) => effects.filter(({ type }) => type === "penalize"));
  t.ok(penalties.length > 0);
  for (const penalty of penalties)
    t.same(penalty, { type: "penalize", sender: cluster.senderOf(cluster.nodes[3]), reason: "invalidOpening" });
});
