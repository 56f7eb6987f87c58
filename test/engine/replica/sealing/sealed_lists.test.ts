/** SL2 lives on n − f lists whose entries the leader holds. Pools of honest validators differ, and some validators lie: leaders get enough
 *  lists all the same. */

import t from "tap";
import { sealedPayable } from "../../../../engine/replica/builders/promises.ts";
import { FAULT_CODES } from "../../../../node/ingress/refusals.ts";
import { View } from "../../../../types/ids.ts";
import { messageBytesOf } from "../../../../types/sealing/envelope.ts";
import type { PeerKey } from "../../../../types/sender.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { disagreements } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const codesOf = (node: ClusterNode): ReadonlyMap<string, number> =>
  new Map(node.finalized.flatMap(({ receipts }) => receipts.map(({ hash, code }) => [hash, code])));

/** Views that the first node left by a TC, by their leaders. */
function lostViewsOf(cluster: SealedCluster): readonly number[] {
  const lost: number[] = [];
  let leader: number | undefined;
  for (const effect of cluster.nodes[0]?.effects ?? []) {
    if (effect.type !== "enteredView") continue;
    if (effect.by === "TC" && leader !== undefined) lost.push(leader);
    leader = effect.leader;
  }
  return lost;
}

t.test(
  "SL2: a client gives two envelopes of one nonce to different validators, again and again: no view is lost, one of each pair counts",
  async (t) => {
    const cluster = createSealedCluster({ count: 4, seed: 1 });
    cluster.generateKey();
    const lostBefore = lostViewsOf(cluster);
    const pairs: [string, string][] = [];
    for (let index = 0; index < 60; index++) {
      const nonce = Math.floor(index / 8);
      const user = index % 8;
      const first = cluster.submitSealed(index % 4, user, { nonce });
      pairs.push([first, cluster.submitSealed((index + 2) % 4, user, { nonce, fee: 11 })]);
      if (index % 4 === 3) cluster.run({ forMs: 10 });
    }
    cluster.run({ forMs: 5_000 });
    t.same(lostViewsOf(cluster), lostBefore);
    for (const node of cluster.nodes) {
      const codes = codesOf(node);
      const counted = pairs.map((pair) => pair.filter((hash) => codes.get(hash) === 0).length);
      t.ok(counted.every((count) => count === 1));
      t.equal(node.replica.status.sealing?.waiting, 0);
    }
    t.same(disagreements(cluster.nodes), []);
  },
);

t.test("SL2: each validator alone holds something, and one lists what it never hands out: leaders fetch the rest", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 2 });
  cluster.generateKey();
  cluster.filter = ({ from, kind }) => from !== 3 || (kind !== "response" && kind !== "proposal");
  for (let index = 0; index < 5; index++) cluster.hand(3, cluster.seal(index));
  const lostBefore = lostViewsOf(cluster).length;
  const hashes: string[] = [];
  let hasWaitedForLists = false;
  const watch = (): boolean => {
    hasWaitedForLists ||= cluster.nodes.some(({ replica }) => replica?.status.waitingFor === "lists");
    return false;
  };
  for (let round = 0; round < 10; round++) {
    for (const node of [0, 1, 2]) hashes.push(cluster.hand(node, cluster.seal(5 + node)));
    cluster.run({ forMs: 100, until: watch });
  }
  t.ok(hasWaitedForLists, "a leader says that it lacks what lists name");
  const isOrdered = (node: ClusterNode): boolean => hashes.every((hash) => codesOf(node).has(hash));
  t.ok(cluster.run({ forMs: 3_000, until: () => cluster.nodes.slice(0, 3).every(isOrdered) }));
  t.same(
    lostViewsOf(cluster)
      .slice(lostBefore)
      .filter((leader) => leader !== 3),
    [],
  );
});

t.test("SL2: pools are full of different transactions: lists that name what others have no room for count", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 3, sealing: { poolTransactionsMax: 4 } });
  cluster.generateKey();
  const lostBefore = lostViewsOf(cluster);
  for (let round = 0; round < 20; round++) {
    for (let user = 0; user < 8; user++) cluster.submitSealed((user + round) % 4, user);
    cluster.run({ forMs: 10 });
  }
  cluster.run({ forMs: 3_000 });
  t.same(lostViewsOf(cluster), lostBefore);
  t.same(
    cluster.nodes.map(({ replica }) => replica.status.sealing?.waiting),
    [0, 0, 0, 0],
  );
  t.same(disagreements(cluster.nodes), []);
});

t.test("GW20: a ciphertext of a large size class is listed only with a gas limit that needs the class", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.generateKey();
  const hashes = [
    [6, 1],
    [7, 255],
    [7, 256],
    [8, 511],
    [8, 512],
  ].map(([sizeClass, gasLimit], user) => {
    const bytes = cluster.seal(user, { message: new Uint8Array(messageBytesOf(sizeClass)), gasLimit, fee: 1_000 });
    return cluster.nodes.map((_, node) => cluster.hand(node, bytes))[0];
  });
  cluster.run({ forMs: 3_000 });
  t.same(
    hashes.map((hash) => codesOf(cluster.nodes[0]).has(hash)),
    [true, false, true, false, true],
  );
  const { refusal } = sealedPayable({})({ sealed: { sizeClass: 8, gasLimit: 1 } }, 0n);
  t.same([refusal.code, FAULT_CODES.has(refusal.code)], ["oversize", false], "a node of an earlier release passes it on in good faith");
});

t.test("lists come from their makers alone: what others pass on is not looked at", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 4 });
  cluster.generateKey();
  const [maker, other, target] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode];
  cluster.crash(3);
  cluster.run({ forMs: 1_000 });
  const lists = maker.effects.flatMap((effect) =>
    effect.type === "sendDirect" && effect.message.type === "list" ? [effect.message.list] : [],
  );
  const latest = lists.at(-1);
  t.ok(latest);
  if (latest === undefined) return;
  const forged = { ...latest, view: View.plus(target.replica.status.view, 1), sequence: latest.sequence + 1 };
  const before = target.replica.status.sealing?.lists;
  const relay = { type: "relay", peer: "somebody" as PeerKey } as const;
  for (const from of [relay, cluster.senderOf(other)])
    cluster.inject(target, { type: "sealing", from, message: { type: "list", list: forged } });
  const blamed = () => target.effects.filter((effect) => effect.type === "penalize");
  t.same(blamed(), []);
  t.equal(target.replica.status.sealing?.lists, before);
  cluster.inject(target, { type: "sealing", from: cluster.senderOf(maker), message: { type: "list", list: forged } });
  t.match(blamed(), [{ reason: "invalidList" }]);
});
