/** What a peer says of its height costs it nothing, and who comes again under a new link has no past. It must not keep a validator from what finality
 *  waits for, nor make anybody believe that he is behind. */

import t from "tap";
import { Epoch, Height, View, ZERO_HASH } from "../../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../../types/limits.ts";
import { type Cluster, type ClusterNode, createCluster } from "../../support/cluster.ts";
import { plantChain } from "../../support/deep_chain.ts";

/** More than are fetched one by one. */
const HEIGHTS = 100;
const RECONNECT_MS = 100;
const CLAIM = {
  epoch: Epoch.ZERO,
  view: View.of(10 ** 6),
  finalHeight: Height.of(10 ** 6),
  finalHash: ZERO_HASH,
  oldestHeight: Height.ZERO,
};

/** `liar` tells `victim` of heights that nobody has, answers nothing about them, and links anew before that is held against it. */
function claimAgainAndAgain(cluster: Cluster, { liar, victim }: { readonly liar: ClusterNode; readonly victim: ClusterNode }): void {
  const { intercept } = cluster;
  cluster.intercept = (node, effect) => {
    const isToLiar = node === victim && effect.type === "request" && effect.candidates.length === 1 && effect.candidates[0] === liar.peer;
    if (!isToLiar) return intercept?.(node, effect) ?? false;
    const { requestId } = effect;
    cluster.after(RECONNECT_MS - 1, () => cluster.inject(victim, { type: "requestFailed", requestId, unhelpful: [liar.peer] }));
    return true;
  };
  const claim = (): void => {
    cluster.inject(victim, { type: "peerGone", peer: liar.peer });
    cluster.inject(victim, { type: "peerStatus", peer: liar.peer, status: CLAIM });
    cluster.after(RECONNECT_MS, claim);
  };
  claim();
}

t.test(
  "R7: a liar claims heights under one link after the other, certified blocks are fetched all the same and become final",
  async (t) => {
    const cluster = createCluster({ count: 4, seed: 43, config: { syncDelayMs: 50 }, isDown: true });
    const [, , returning, liar] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
    // It keeps its commit votes back as well, so that finality takes the returning one.
    cluster.intercept = (node, effect) => node === liar && effect.type === "signVote" && effect.ballot.kind === "commit";
    plantChain(cluster, { holders: [0, 1, 3], heights: HEIGHTS, isFinal: false });
    cluster.run({ forMs: 1_000 });
    cluster.restart(returning.index);
    claimAgainAndAgain(cluster, { liar, victim: returning });
    const honest = cluster.nodes.slice(0, 3);
    t.ok(cluster.run({ forMs: 10_000, until: () => honest.every(({ replica }) => replica.status.executedHeight >= HEIGHTS) }));
  },
);

t.test("a liar claims heights that nobody has, and nobody calls himself behind for it", async (t) => {
  const cluster = createCluster({ count: 4, seed: 44, config: { syncDelayMs: 50 } });
  cluster.run({ forMs: 3_000 });
  const [victim, , , liar] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  claimAgainAndAgain(cluster, { liar, victim });
  t.notOk(cluster.run({ forMs: 3_000, until: () => victim.replica.status.isCatchingUp }));
});

t.test("liars prove the next heights by the newest CC of all, and the chain is not climbed down as a whole for it", async (t) => {
  const pagesMax = 4;
  const cluster = createCluster({ count: 4, seed: 45, config: { syncDelayMs: 50 }, isDown: true });
  const holders = cluster.nodes.slice(0, 3);
  const [liar, , , fresh] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  const heights = pagesMax * PAGE_HEADERS_MAX;
  const { headers, proof } = plantChain(cluster, { holders: [0, 1, 2], heights, isFinal: true, provenHeights: PAGE_HEADERS_MAX });
  let [proofs, pages] = [0, 0];
  cluster.intercept = (node, effect) => {
    if (node !== fresh || effect.type !== "request" || effect.request.type !== "headers") return false;
    if (effect.request.last !== undefined) pages++;
    if (effect.request.last !== undefined || ++proofs > 3) return false;
    const { requestId } = effect;
    const response = { type: "headers", headers: headers.slice(-PAGE_HEADERS_MAX), certificate: proof } as const;
    cluster.after(1, () => cluster.inject(fresh, { type: "response", requestId, from: liar.peer, response }));
    return true;
  };
  cluster.restart(fresh.index);
  const status = { ...CLAIM, finalHeight: proof.ballot.height, finalHash: proof.ballot.blockHash };
  for (const { peer } of holders) cluster.inject(fresh, { type: "peerStatus", peer, status });
  t.ok(cluster.run({ forMs: 10_000, until: () => fresh.replica.status.executedHeight > 0 }));
  t.ok(pages <= pagesMax / 2, `${pages} pages`);
});
