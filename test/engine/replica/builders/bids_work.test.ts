/** Bids and pace: a bundle is work for the leader that has it and for nobody else, a certified one is driven on after a lost view, and what a bundle
 *  has ordered waits nowhere any more. */

import t from "tap";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import type { OfferedBid } from "../../../../types/blocks/bid.ts";
import { View } from "../../../../types/ids.ts";
import { type BidGiven, BUILDER, type BuiltCluster, createBuiltCluster } from "../../../support/built_cluster.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { userOf } from "../../../support/sealed_cluster.ts";

type Buildable = Extract<ReplicaEffect, { type: "buildable" }>;

const HEARTBEAT_MS = 10_000;

/** Idle, with a key and a builder, and far from the next heartbeat. */
function idleCluster(seed: number, observers = 0): BuiltCluster {
  const consensus = {
    deltaMsMin: 50,
    deltaMsMax: 2_000,
    heartbeatMs: HEARTBEAT_MS,
    proposeDelayMs: 0,
    resendMs: 300,
    commonHeightsApart: 4_096,
  };
  const cluster = createBuiltCluster({ count: 4, observers, seed, config: { consensus } });
  cluster.generateKey();
  cluster.registerBuilder();
  cluster.run({ forMs: 2_000 });
  return cluster;
}

const nodeAt = (cluster: BuiltCluster, index: number): ClusterNode => cluster.nodes[index] as ClusterNode;

function bidNow(
  cluster: BuiltCluster,
  given: Omit<BidGiven, "opportunity" | "material" | "value">,
): { readonly leader: ClusterNode; readonly offered: OfferedBid } {
  const { opportunity, material } = cluster.opportunityAt(nodeAt(cluster, 0));
  const change = { expiryView: opportunity.view, ...given.change };
  return {
    leader: nodeAt(cluster, opportunity.leader),
    offered: cluster.bid({ opportunity, material, value: 5n, tail: [], ...given, change }),
  };
}

const lostViews = (cluster: BuiltCluster): number =>
  cluster.nodes.flatMap(({ effects }) => effects).filter((effect) => effect.type === "enteredView" && effect.by === "TC").length;
const timeoutsIn = (cluster: BuiltCluster): number =>
  cluster.nodes.flatMap(({ effects }) => effects).filter((effect) => effect.type === "signVote" && effect.ballot.kind === "timeout").length;
const isBundleFinal = (cluster: BuiltCluster): boolean =>
  cluster.nodes.every(({ finalized }) => finalized.some(({ header }) => header.bundleCount > 0));

t.test("isBundleWaiting: the leader of an idle chain proposes a bundle at once", async (t) => {
  const cluster = idleCluster(100);
  const { leader, offered } = bidNow(cluster, { groups: [[cluster.transfer(1)]] });
  cluster.push(leader, offered);
  t.ok(cluster.run({ forMs: 300, until: () => isBundleFinal(cluster) }));
  t.equal(lostViews(cluster), 0);
});

t.test("isBundleWaiting: a bundle at leaders of later views only wakes nobody, and costs the next transaction no view", async (t) => {
  const cluster = idleCluster(101);
  const { leader, offered } = bidNow(cluster, { groups: [[cluster.transfer(1)]] });
  for (const node of cluster.nodes) if (node !== leader) cluster.push(node, offered);
  const before = nodeAt(cluster, 0).finalized.length;
  cluster.run({ forMs: 1_000 });
  t.equal(timeoutsIn(cluster), 0);
  t.equal(nodeAt(cluster, 0).finalized.length, before);
  cluster.submit(0, cluster.transfer(2));
  t.ok(cluster.run({ forMs: 100, until: () => cluster.nodes.every(({ finalized }) => finalized.length > before) }));
  t.equal(lostViews(cluster), 0);
});

t.test("isBundleWaiting: a bundle on a block that is not certified yet is work as soon as its leader leads", async (t) => {
  const cluster = idleCluster(602, 1);
  const group = [cluster.transfer(1)];
  let isSent = false;
  cluster.intercept = (node, effect) => {
    if (effect.type !== "buildable" || node.index !== 4 || isSent) return false;
    isSent = true;
    cluster.after(0, () => {
      const { opportunity } = effect;
      const material = node.replica.materialFor(userOf(BUILDER), opportunity);
      if (material === undefined) throw new Error("the parent is held");
      cluster.push(nodeAt(cluster, opportunity.leader), cluster.bid({ opportunity, material, value: 5n, tail: [], groups: [group] }));
    });
    return false;
  };
  cluster.submit(0, cluster.transfer(2));
  t.ok(cluster.run({ forMs: 300, until: () => isBundleFinal(cluster) }));
  t.equal(lostViews(cluster), 0);
});

const NO_WORK: Readonly<Record<string, (cluster: BuiltCluster) => Omit<BidGiven, "opportunity" | "material" | "value">>> = {
  "no bundle": () => ({}),
  "a bundle and a tail that nobody holds": (cluster) => {
    const stranger = nodeAt(cluster, 0).replica.parse(cluster.transfer(2));
    if (!stranger.ok) throw new Error("a transfer parses");
    return { groups: [[cluster.transfer(1)]], tail: [stranger.transaction] };
  },
};

for (const [index, [name, given]] of Object.entries(NO_WORK).entries()) {
  t.test(`isBundleWaiting: a bid with ${name} is no work`, async (t) => {
    const cluster = idleCluster(103 + index);
    const { leader, offered } = bidNow(cluster, given(cluster));
    const before = cluster.nodes.flatMap(({ effects }) => effects).filter(({ type }) => type === "signProposal").length;
    cluster.push(leader, offered);
    cluster.run({ forMs: 1_000 });
    t.equal(cluster.nodes.flatMap(({ effects }) => effects).filter(({ type }) => type === "signProposal").length, before);
  });
}

t.test("driving on: a certified block with nothing but a bundle becomes final soon after its view was lost", async (t) => {
  const cluster = idleCluster(110);
  const { leader, offered } = bidNow(cluster, { groups: [[cluster.transfer(1)]] });
  let isLost = false;
  cluster.intercept = (_, effect) => {
    if (effect.type === "enteredView" && effect.by === "TC") isLost = true;
    return false;
  };
  // Votes reach the leader alone, which tells nobody: it knows the QC, all others give the view up.
  cluster.filter = ({ from, to, kind }) => {
    if (isLost) return true;
    return kind === "vote" ? to === leader.index : kind !== "commit" && !(kind === "certificate" && from === leader.index);
  };
  cluster.push(leader, offered);
  t.ok(cluster.run({ forMs: 2_000, until: () => isBundleFinal(cluster) }));
  t.ok(lostViews(cluster) > 0);
});

t.test("driving on: a lost view with nothing in it, and a bid that brings nothing to order, leave an idle chain idle", async (t) => {
  const cluster = idleCluster(111);
  const { leader, offered } = bidNow(cluster, {});
  cluster.push(leader, offered);
  let proposals = 0;
  cluster.intercept = (_, effect) => {
    if (effect.type === "signProposal") proposals++;
    return false;
  };
  cluster.filter = ({ kind }) => kind !== "commit" && kind !== "vote";
  const isLost = (): boolean => lostViews(cluster) >= 4;
  t.ok(cluster.run({ forMs: 2 * HEARTBEAT_MS, until: isLost }), "the heartbeat's block is lost");
  cluster.filter = undefined;
  cluster.run({ forMs: 4_000 });
  const before = proposals;
  cluster.run({ forMs: HEARTBEAT_MS / 2 });
  t.ok(proposals - before <= 1);
});

t.test("notifyBuildable: a lost view is reported with its successor's leader, on the same parent", async (t) => {
  const cluster = idleCluster(112, 1);
  const observer = nodeAt(cluster, 4);
  const { opportunity } = cluster.opportunityAt(observer);
  cluster.crash(opportunity.leader);
  for (const node of cluster.nodes) if (node.isUp && node.index !== 4) cluster.hand(node.index, cluster.transfer(1, { nonce: 500 }));
  const reportedAt = (view: View): Buildable | undefined =>
    observer.effects.find((effect): effect is Buildable => effect.type === "buildable" && effect.opportunity.view === view);
  const next = View.next(opportunity.view);
  t.ok(cluster.run({ forMs: 3_000, until: () => reportedAt(next) !== undefined }));
  const { parentHash, height } = opportunity;
  t.same(reportedAt(next)?.opportunity, { parentHash, height, view: next, leader: (opportunity.leader + 1) % 4 });
});

t.test("final bundles: what they ordered is in no pool any more, and late gossip does not bring it back", async (t) => {
  const cluster = idleCluster(113);
  const bytes = cluster.transfer(1);
  const { leader, offered } = bidNow(cluster, { groups: [[bytes]], isPlain: true });
  cluster.push(leader, offered);
  cluster.run({ forMs: 1 });
  // Somebody hands it round in the open as well, after the bundle has its place.
  const hash = cluster.hand(leader.index, bytes);
  t.ok(leader.replica.isPending(hash));
  t.ok(cluster.run({ forMs: 1_000, until: () => isBundleFinal(cluster) }));
  t.notOk(leader.replica.isPending(hash));
  t.notOk(
    leader.effects.some((effect) => effect.type === "dropped" && effect.hash === hash),
    "it was ordered, not dropped",
  );
  cluster.hand(leader.index, bytes);
  cluster.run({ forMs: 50 });
  t.notOk(leader.replica.isPending(hash));
  t.equal(lostViews(cluster), 0);
});
