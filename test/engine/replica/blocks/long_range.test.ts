/** One CC may make more heights final than a range holds: whoever lacks them all still catches up (R7, catch-up). */

import t, { type Test } from "tap";
import { RANGE_BLOCKS_MAX } from "../../../../types/limits.ts";
import { payloadOf } from "../../../support/chain.ts";
import { type Cluster, type ClusterNode, chainOf, createCluster, disagreements, finalityOf } from "../../../support/cluster.ts";
import { plantChain } from "../../../support/deep_chain.ts";

const HEIGHTS = 2 * RANGE_BLOCKS_MAX + 40;
/** Above every limit of release 35ac78c: 4,096 blocks in the tree, 4,352 heights in a range with its headers. */
const DEEP = 4_500;

/** Validators 0 to 2 have made HEIGHTS blocks final under one CC; validator 3 has nothing and is down. */
function grown(seed: number): { readonly cluster: Cluster; readonly holders: readonly ClusterNode[]; readonly fresh: ClusterNode } {
  const cluster = createCluster({ count: 4, seed, config: { syncDelayMs: 50 }, isDown: true });
  const holders = cluster.nodes.slice(0, 3);
  const [fresh] = cluster.nodes.slice(3) as [ClusterNode];
  plantChain(cluster, { holders: [0, 1, 2], heights: HEIGHTS, isFinal: true });
  return { cluster, holders, fresh };
}

/** Runs until the fresh validator has what validator 0 has. */
function catchesUp(cluster: Cluster, fresh: ClusterNode): boolean {
  return cluster.run({
    forMs: 60_000,
    until: () => fresh.replica.status.executedHeight >= HEIGHTS && fresh.replica.status.finalHeight >= HEIGHTS,
  });
}

function checkOneCertificate(t: Test, holder: ClusterNode, heights = HEIGHTS): void {
  const proofs = new Set(finalityOf(holder).map(({ certificate }) => certificate.ballot.height));
  t.ok(Math.min(...proofs) >= heights, `heights 1 to ${Math.min(...proofs)} are final under one CC`);
}

t.test("R7: hundreds of heights are final under one CC, a fresh validator catches up and takes part", async (t) => {
  const { cluster, holders, fresh } = grown(41);
  checkOneCertificate(t, holders[0] as ClusterNode);
  cluster.restart(fresh.index);
  t.ok(catchesUp(cluster, fresh), "it has all of them, and so has its consensus");
  t.same(disagreements(cluster.nodes), []);
  t.same(chainOf(fresh).slice(0, HEIGHTS), chainOf(holders[0] as ClusterNode).slice(0, HEIGHTS));
  const hash = cluster.submit(fresh.index, payloadOf("after"));
  const isFinal = () =>
    cluster.nodes.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some((entry) => entry.hash === hash)));
  t.ok(cluster.run({ forMs: 20_000, until: isFinal }), "what it submits becomes final everywhere");
  t.notOk(
    fresh.effects.some(({ type }) => type === "penalize"),
    "nobody was to blame",
  );
});

t.test("R9: a crash half-way through the blocks of one CC, recovery starts from blocks whose CC is of a later one", async (t) => {
  const { cluster, fresh } = grown(42);
  cluster.restart(fresh.index);
  t.ok(cluster.run({ forMs: 60_000, until: () => fresh.replica.status.executedHeight > 0 }));
  const { executedHeight, finalHeight } = fresh.replica.status;
  t.ok(executedHeight < HEIGHTS && finalHeight >= HEIGHTS, "consensus goes on above all that is final, whatever is executed of it");
  cluster.crash(fresh.index);
  cluster.restart(fresh.index);
  t.equal(fresh.replica.status.executedHeight, executedHeight);
  t.ok(catchesUp(cluster, fresh));
  t.same(disagreements(cluster.nodes), []);
  const heights = fresh.finalized.map(({ header }) => Number(header.height));
  t.same(
    heights,
    heights.map((_, index) => index + 1),
    "each height exactly once, in order, over both lives",
  );
});

t.test(
  "R7: more heights than any limit are certified and not final, who returns connects them, and its commit vote makes them final",
  async (t) => {
    const cluster = createCluster({ count: 4, seed: 43, config: { syncDelayMs: 50 }, isDown: true });
    // One of the holders keeps its commit votes back, so it takes the returning one.
    cluster.intercept = (node, effect) => node.index === 3 && effect.type === "signVote" && effect.ballot.kind === "commit";
    plantChain(cluster, { holders: [0, 1, 3], heights: DEEP, isFinal: false });
    cluster.run({ forMs: 1_000 });
    const honest = cluster.nodes.slice(0, 3);
    t.same(
      honest.filter(({ isUp }) => isUp).map(({ replica }) => replica.status.executedHeight),
      [0, 0],
    );
    cluster.restart(2);
    const isFinal = () => honest.every(({ replica }) => replica.status.executedHeight >= DEEP);
    t.ok(cluster.run({ forMs: 30_000, until: isFinal }), `${DEEP} heights`);
    t.same(disagreements(cluster.nodes), []);
    const hash = cluster.submit(2, payloadOf("after"));
    const isOrdered = () =>
      honest.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some((entry) => entry.hash === hash)));
    t.ok(cluster.run({ forMs: 20_000, until: isOrdered }));
    t.notOk(honest.some(({ effects }) => effects.some(({ type }) => type === "penalize")));
  },
);

t.test(
  "R7: more heights than any limit under one CC are served and taken, though answers get lost and each page comes from another peer",
  async (t) => {
    const cluster = createCluster({ count: 4, seed: 44, config: { syncDelayMs: 50 }, isDown: true });
    const [holder] = cluster.nodes as [ClusterNode];
    plantChain(cluster, { holders: [0, 1, 2], heights: DEEP, isFinal: true });
    checkOneCertificate(t, holder, DEEP);
    let responses = 0;
    cluster.filter = ({ kind }) => kind !== "response" || ++responses % 3 !== 0;
    cluster.restart(3);
    const fresh = cluster.nodes[3] as ClusterNode;
    t.ok(cluster.run({ forMs: 60_000, until: () => fresh.replica.status.executedHeight >= DEEP }));
    t.same(chainOf(fresh).slice(0, DEEP), chainOf(holder).slice(0, DEEP));
    t.notOk(fresh.effects.some(({ type }) => type === "penalize"));
  },
);
