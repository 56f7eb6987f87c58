/** Sealed transactions through whole replicas: key generation, lists, lanes, shares, decryption results, deferred execution, restart. */

import t from "tap";
import { SEALING_SIZES } from "../../../../types/sealing/sealing.ts";
import { type ClusterNode, chainOf, disagreements } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const receiptsOf = (node: ClusterNode) =>
  new Map(node.finalized.flatMap(({ receipts }) => receipts.map((receipt) => [receipt.hash, receipt])));

function runUntilFinal(
  cluster: SealedCluster,
  hashes: readonly string[],
  nodes = cluster.nodes.filter(({ isUp }) => isUp),
  forMs = 20_000,
): boolean {
  const isFinal = (node: ClusterNode): boolean => {
    const receipts = receiptsOf(node);
    return hashes.every((hash) => receipts.has(hash as never));
  };
  return cluster.run({ forMs, until: () => nodes.every(isFinal) });
}

t.test("SL2: key generation, then a sealed transaction is ordered, opened and executed alike everywhere", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  const hash = cluster.submitSealed(0, 0);
  t.ok(runUntilFinal(cluster, [hash]), "executed");
  for (const node of cluster.nodes) {
    t.match(receiptsOf(node).get(hash), { code: 0, operationCodes: [0] });
    t.equal(cluster.balanceOf(node, 0), 1_000_000n - 11n);
    t.equal(cluster.balanceOf(node, 1), 1_000_001n);
  }
  t.same(disagreements(cluster.nodes), []);
});

t.test("SL5: many senders and lanes, every transaction once, equal roots", async (t) => {
  const cluster = createSealedCluster({ count: 7, seed: 2 });
  cluster.generateKey();
  const hashes: string[] = [];
  for (let round = 0; round < 20; round++) {
    for (let user = 0; user < 8; user++) hashes.push(cluster.submitSealed((round + user) % 7, user));
    cluster.run({ forMs: 20 });
  }
  t.ok(runUntilFinal(cluster, hashes), "all executed");
  for (const node of cluster.nodes) {
    const receipts = node.finalized.flatMap(({ receipts }) => receipts.filter(({ hash }) => hashes.includes(hash)));
    t.equal(receipts.length, hashes.length);
    t.ok(receipts.every(({ code }) => code === 0));
  }
  t.same(disagreements(cluster.nodes), []);
});

t.test("SL3: one validator down and one withholding shares among seven, everything opens", async (t) => {
  const cluster = createSealedCluster({ count: 7, seed: 3 });
  cluster.generateKey();
  cluster.crash(6);
  cluster.filter = ({ from, kind }) => from !== 5 || (kind !== "shares" && kind !== "seeds" && kind !== "proofs");
  const hashes = Array.from({ length: 16 }, (_, index) => cluster.submitSealed(index % 5, index % 8));
  t.ok(runUntilFinal(cluster, hashes), "all executed");
  t.same(disagreements(cluster.nodes), []);
});

t.test("SL4: all crash with a final block unopened, shares that are computed again open it after the restart", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 4 });
  cluster.generateKey();
  const opening = new Set(["shares", "seeds", "proofs", "openingRequest", "proofRequest"]);
  cluster.filter = ({ kind }) => !opening.has(kind);
  const hash = cluster.submitSealed(0, 0);
  t.notOk(runUntilFinal(cluster, [hash], undefined, 3_000), "nothing opens while shares are lost");
  t.ok(cluster.nodes.every(({ effects }) => effects.some(({ type }) => type === "ordered")));
  for (const { index } of cluster.nodes) cluster.crash(index);
  cluster.filter = undefined;
  for (const { index } of cluster.nodes) cluster.restart(index);
  t.ok(runUntilFinal(cluster, [hash]), "executed after the restart");
  t.same(disagreements(cluster.nodes), []);
});

t.test("SL5: a validator that was away catches up through sealed blocks, and one that restarts replays them", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 5 });
  cluster.generateKey();
  cluster.crash(3);
  const hashes: string[] = [];
  for (let round = 0; round < 30; round++) {
    hashes.push(cluster.submitSealed(round % 3, round % 8));
    cluster.run({ forMs: 60 });
  }
  t.ok(runUntilFinal(cluster, hashes));
  cluster.crash(0);
  cluster.restart(0);
  cluster.restart(3);
  const more = [cluster.submitSealed(1, 1), cluster.submitSealed(2, 2)];
  t.ok(runUntilFinal(cluster, more), "the new ones are executed by all");
  cluster.run({ forMs: 3_000 });
  t.same(disagreements(cluster.nodes), []);
  t.equal(new Set(cluster.nodes.map(({ replica }) => replica.status.stateRoot)).size, 1);
});

t.test("a content that is rubbish is ordered, pays, and fails with a reason", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 6 });
  cluster.generateKey();
  const hash = cluster.submitSealed(0, 0, { message: new Uint8Array(256).fill(7), fee: 20 });
  t.ok(runUntilFinal(cluster, [hash]));
  for (const node of cluster.nodes) {
    const receipt = receiptsOf(node).get(hash);
    t.not(receipt?.code, 0);
    t.equal(cluster.balanceOf(node, 0), 1_000_000n - 20n, "the fee is kept");
  }
});

t.test("SL3: no share leaves before its block is final", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 7 });
  cluster.generateKey();
  const hashes = Array.from({ length: 12 }, (_, index) => cluster.submitSealed(index % 4, index % 8));
  t.ok(runUntilFinal(cluster, hashes));
  let seen = 0;
  for (const node of cluster.nodes) {
    const irrevocable = new Set<string>();
    for (const effect of node.effects) {
      if (effect.type === "ordered") for (const { blockHash } of effect.blocks) irrevocable.add(blockHash);
      if (effect.type !== "sendDirect" || effect.message.type !== "shares") continue;
      seen++;
      t.ok(irrevocable.has(effect.message.blockHash));
      t.equal(effect.message.shares[0]?.share.length, SEALING_SIZES.point);
    }
  }
  t.ok(seen > 0);
  t.ok(chainOf(cluster.nodes[0] as ClusterNode).length > 0);
});
