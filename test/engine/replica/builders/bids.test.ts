/** Built blocks through whole replicas: bids pushed to leaders, checked by voters, paid when final, with bundles that open and run. */

import t from "tap";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import { NO_BID, type OfferedBid } from "../../../../types/blocks/bid.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import type { BuildingMaterial, Opportunity } from "../../../../types/blocks/building.ts";
import { type BidGiven, BOND, BUILDER, type BuiltCluster, createBuiltCluster } from "../../../support/built_cluster.ts";
import { type ClusterNode, chainOf, disagreements } from "../../../support/cluster.ts";
import { userOf } from "../../../support/sealed_cluster.ts";

type Buildable = Extract<ReplicaEffect, { type: "buildable" }>;
type Answer = (at: { readonly opportunity: Opportunity; readonly material: BuildingMaterial }) => OfferedBid | undefined;

/** Four validators and an observer that bids as `answer` says, whenever its machine tells it of a block that may be built. */
function clusterWithBuilder(seed: number, answer: (cluster: BuiltCluster) => Answer): BuiltCluster {
  const cluster = createBuiltCluster({
    count: 4,
    observers: 1,
    seed,
    config: {
      consensus: { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 1_000, proposeDelayMs: 15, resendMs: 300, commonHeightsApart: 4_096 },
    },
  });
  cluster.generateKey();
  cluster.registerBuilder();
  const bidFor = answer(cluster);
  cluster.intercept = (node, effect) => {
    if (effect.type === "buildable" && node.index === 4) bidAt(cluster, node, effect, bidFor);
    return false;
  };
  return cluster;
}

function bidAt(cluster: BuiltCluster, node: ClusterNode, { opportunity }: Buildable, answer: Answer): void {
  cluster.after(0, () => {
    const material = node.replica.materialFor(userOf(BUILDER), opportunity);
    const offered = material === undefined ? undefined : answer({ opportunity, material });
    if (offered !== undefined) cluster.push(cluster.nodes[opportunity.leader] as ClusterNode, offered);
  });
}

const builtBlocks = (node: ClusterNode) => node.finalized.filter(({ header }) => header.bidHash !== NO_BID);
const headerOf = ({ header }: { readonly header: BlockHeader }): BlockHeader => header;

t.test("B7: a builder's bid is taken, its block is final, its value is paid once to whoever proposed", async (t) => {
  const cluster = clusterWithBuilder(1, (built) => ({ opportunity, material }) => {
    return material.transactions.length === 0 ? undefined : built.bid({ opportunity, material, value: 5n });
  });
  for (let round = 0; round < 20; round++) {
    for (let user = 1; user < 5; user++) cluster.submit(user % 4, cluster.transfer(user));
    cluster.run({ forMs: 60 });
  }
  cluster.run({ forMs: 2_000 });
  const [node] = cluster.nodes as [ClusterNode];
  const built = builtBlocks(node);
  t.ok(built.length >= 5, `${built.length} blocks were built by the builder`);
  t.ok(built.every((block) => block.built?.builder === userOf(BUILDER) && block.built.value === 5n && !block.built.failed));
  for (const each of cluster.nodes) t.equal(cluster.bondAt(each), BOND - 5n * BigInt(built.length), "the bond pays each of them once");
  t.same(disagreements(cluster.nodes), []);
  t.equal(new Set(cluster.nodes.map((each) => chainOf(each).join())).size, 1);
});

t.test("B3, L21: a bundle opens with its block and runs before the unencrypted part; a group that fails leaves nothing", async (t) => {
  let groups: BidGiven["groups"];
  const cluster = clusterWithBuilder(2, (built) => ({ opportunity, material }) => {
    const given = groups;
    groups = undefined;
    return given === undefined ? undefined : built.bid({ opportunity, material, value: 1n, groups: given });
  });
  const good = cluster.transfer(1, { to: 2, amount: 50n });
  const alsoGood = cluster.transfer(2, { to: 3, amount: 1_000_020n });
  const failing = cluster.transfer(3, { to: 4, amount: 9_000_000n });
  const innocent = cluster.transfer(5, { to: 6, amount: 7n });
  groups = [
    [good, alsoGood],
    [innocent, failing],
  ];
  cluster.run({ forMs: 5_000 });
  for (const node of cluster.nodes) {
    const [block] = builtBlocks(node);
    t.equal(block?.header.bundleCount, 1);
    t.match(
      block?.bundle?.map(({ result }) => (result === "unfit" ? result : result.isIncluded)),
      [true, false],
    );
    t.equal(cluster.balanceOf(node, 5), 1_000_000n, "the innocent member of a failing group pays no fee");
    t.equal(cluster.balanceOf(node, 2), 1_000_000n + 50n - 1_000_020n - 3n, "the second transaction spends what the first brought");
  }
  t.same(disagreements(cluster.nodes), []);
});

t.test("B3: a restarted validator replays a block with a bundle from its store to the same root", async (t) => {
  let groups: BidGiven["groups"];
  const cluster = clusterWithBuilder(3, (built) => ({ opportunity, material }) => {
    const given = groups;
    groups = undefined;
    return given === undefined ? undefined : built.bid({ opportunity, material, value: 1n, groups: given });
  });
  groups = [[cluster.transfer(1, { to: 2, amount: 50n })]];
  cluster.run({ forMs: 3_000 });
  const [node] = cluster.nodes as [ClusterNode];
  t.equal(builtBlocks(node).length, 1);
  const before = node.replica.status;
  cluster.crash(0);
  cluster.restart(0);
  t.equal(node.replica.status.stateRoot, before.stateRoot);
  t.equal(cluster.bondAt(node), BOND - 1n);
});

t.test("B8: a bundle that opens to rubbish is paid for, runs nothing, and the third one boxes the builder", async (t) => {
  let tries = 0;
  const cluster = clusterWithBuilder(4, (built) => ({ opportunity, material }) => {
    if (tries >= 12) return undefined;
    tries++;
    return built.bid({ opportunity, material, value: 2n, isRubbish: true });
  });
  for (let round = 0; round < 30; round++) {
    cluster.submit(round % 4, cluster.transfer(1 + (round % 5)));
    cluster.run({ forMs: 80 });
  }
  const [node] = cluster.nodes as [ClusterNode];
  const built = builtBlocks(node);
  t.ok(built.length >= 3 && built.every((block) => block.built?.failed === true));
  t.equal(cluster.bondAt(node), BOND - 2n * BigInt(built.length));
  const third = built[2] as { readonly header: BlockHeader };
  const beyond = built.filter(({ header }) => header.height > third.header.height + 16);
  t.same(beyond.map(headerOf), [], "nothing of it is built once the box is known");
  t.same(disagreements(cluster.nodes), []);
});

t.test("B9: a bid whose unencrypted part the leader does not hold costs no time: the leader builds itself", async (t) => {
  const cluster = clusterWithBuilder(5, (built) => ({ opportunity, material }) => {
    const stranger = built.nodes[4]?.replica.parse(built.transfer(6));
    if (stranger?.ok !== true) return undefined;
    return built.bid({ opportunity, material, value: 9n, tail: [stranger.transaction] });
  });
  for (let round = 0; round < 10; round++) {
    cluster.submit(round % 4, cluster.transfer(1 + (round % 5)));
    cluster.run({ forMs: 60 });
  }
  cluster.run({ forMs: 500 });
  const [node] = cluster.nodes as [ClusterNode];
  t.same(builtBlocks(node).map(headerOf), []);
  t.ok(node.finalized.length >= 8);
  t.ok(
    node.effects.every((effect) => effect.type !== "enteredView" || effect.by !== "TC"),
    "no view is lost",
  );
});

t.test("catch-up: a validator that was down fetches built blocks with their decryption results and agrees", async (t) => {
  const cluster = clusterWithBuilder(6, (built) => ({ opportunity, material }) => {
    return built.bid({ opportunity, material, value: 1n, groups: [[built.transfer(1, { to: 2 })]] });
  });
  cluster.crash(3);
  for (let round = 0; round < 15; round++) {
    cluster.submit(round % 3, cluster.transfer(5));
    cluster.run({ forMs: 100 });
  }
  cluster.restart(3);
  cluster.submit(0, cluster.transfer(5));
  const [node, , , late] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  t.ok(cluster.run({ forMs: 20_000, until: () => late.replica.status.executedHeight >= node.replica.status.executedHeight }));
  t.ok(builtBlocks(node).length >= 3);
  t.same(disagreements(cluster.nodes), []);
});

t.test("materialFor: an opportunity that finality has passed by is none", async (t) => {
  const reported: Opportunity[] = [];
  const cluster = clusterWithBuilder(7, () => ({ opportunity }) => {
    reported.push(opportunity);
    return undefined;
  });
  for (let round = 0; round < 6; round++) {
    cluster.submit(round % 4, cluster.transfer(5));
    cluster.run({ forMs: 100 });
  }
  const observer = cluster.nodes[4] as ClusterNode;
  const { executedHeight } = observer.replica.status;
  const passed = reported.filter(({ height }) => height <= executedHeight);
  t.ok(passed.length >= 3);
  for (const opportunity of passed) t.equal(observer.replica.materialFor(userOf(BUILDER), opportunity), undefined);
});
