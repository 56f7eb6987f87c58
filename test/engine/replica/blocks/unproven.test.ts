/** SP14 with whole replicas: blocks that are executed before a checked CC lets them into the store. */

import t from "tap";
import { isCertificateValid } from "../../../../consensus/certificate_check.ts";
import { payloadOf } from "../../../support/chain.ts";
import { type Cluster, createCluster, disagreements, finalityOf, keepBusy, TEST_CONFIG } from "../../../support/cluster.ts";

const consensus = { ...TEST_CONFIG.consensus, proofDelayMs: 150 };
/** An input without effect, in place of one that is lost. */
const NOTHING = { type: "peerGone", peer: "none" };
const statusOf = (cluster: Cluster, node: number) => cluster.nodes[node].replica.status;
const isUnproven = (cluster: Cluster, node: number): boolean =>
  statusOf(cluster, node).executedHeight > statusOf(cluster, node).provenHeight;

/** An idle chain whose first block is final. While `faults.isWrong`, validator 3 sends wrong commit signatures and no CC, and the commit
 *  votes of validator 2 are lost, as are all that are sent to it. */
function startCluster() {
  const faults = { isWrong: false };
  const cluster = createCluster({
    count: 4,
    seed: 14,
    delayMs: [4, 4],
    config: { consensus },
    receive(node, input) {
      const payload = input.type === "vote" ? input.vote.ballot : input.type === "certificate" ? input.certificate.ballot : undefined;
      if (!faults.isWrong || payload?.kind !== "commit") return input;
      const sender = input.from.validator;
      if (sender === 2 || node.index === 2 || (sender === 3 && input.type === "certificate")) return NOTHING;
      const { signature } = cluster.signVote(cluster.nodes[3], { ...payload, kind: "vote" });
      return sender === 3 ? { ...input, vote: { ...input.vote, signature } } : input;
    },
  });
  cluster.run({ forMs: 200 });
  return { cluster, faults };
}

/** Orders one payload, and runs until validator 0 has executed it. Returns its height. */
function executeOne(cluster: Cluster): number {
  cluster.submit(0, payloadOf("one"));
  t.ok(cluster.run({ forMs: 100, until: () => isUnproven(cluster, 0) }), "it is executed before it is proven");
  return statusOf(cluster, 0).executedHeight;
}

t.test("SP14: a busy chain checks one CC in four, and its headers name only those heights", async (t) => {
  const { cluster } = startCluster();
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 300 });
  stop();
  cluster.run({ forMs: 250 });
  const [node] = cluster.nodes;
  const busy = node.finalized.slice(8, -4);
  t.ok(busy.length > 20);
  t.same(new Set(busy.map(({ certificate }) => certificate.ballot.height % 4)), new Set([0]));
  t.same(new Set(busy.map(({ header }) => header.executedHeight % 4)), new Set([0]));
  t.equal(node.disk.store.finalHeight, node.replica.status.executedHeight, "the pause has stored all");
  const ordered = node.effects.flatMap((effect) => (effect.type === "ordered" ? effect.blocks.map(({ height }) => height) : []));
  t.same(
    ordered,
    finalityOf(node).map(({ height }) => height),
    "each height is reported as ordered once",
  );
  t.same(disagreements(cluster.nodes), []);
});

t.test("SP14: all crash between finality and the check, and the same block becomes final again", async (t) => {
  const { cluster } = startCluster();
  const height = executeOne(cluster);
  const { executedHash, stateRoot } = statusOf(cluster, 0);
  for (const { index } of cluster.nodes) cluster.crash(index);
  t.same(new Set(cluster.nodes.map(({ disk }) => disk.store.finalHeight)), new Set([height - 1]));
  for (const { index } of cluster.nodes) cluster.restart(index);
  cluster.run({ forMs: 800 });
  for (const { disk } of cluster.nodes) t.match(disk.store.operation(height), { blockHash: executedHash, stateRoot });
});

t.test("SP14: a wrong signature leaves a final block of an idle chain without a CC, and the heartbeat's block proves it", async (t) => {
  const { cluster, faults } = startCluster();
  faults.isWrong = true;
  const height = executeOne(cluster);
  const { executedHash } = statusOf(cluster, 0);
  cluster.crash(3);
  cluster.run({ forMs: 500 });
  const honest = cluster.nodes.slice(0, 3);
  t.same(
    honest.map(({ disk }) => disk.store.finalHeight),
    [height - 1, height - 1, height - 1],
  );
  t.match(
    honest[0].effects.filter(({ type }) => type === "penalize"),
    [{ sender: { validator: 3 }, reason: "invalidSignature" }],
  );
  faults.isWrong = false;
  cluster.run({ forMs: 2_000 });
  for (const node of honest) {
    t.match(node.disk.store.finality(height), { blockHash: executedHash });
    for (const { certificate } of finalityOf(node)) t.ok(isCertificateValid(certificate, cluster.fixture));
  }
});

t.test("SP14: nobody votes for a block that names a height which it has executed and cannot prove", async (t) => {
  const { cluster, faults } = startCluster();
  faults.isWrong = true;
  const height = executeOne(cluster);
  // Validator 3 has valid commit votes, so as a leader it names the height.
  const stop = keepBusy(cluster);
  cluster.run({ forMs: 250 });
  stop();
  const proposed = cluster.nodes.map(({ effects }) =>
    effects.filter((effect) => effect.type === "signProposal").map(({ header }) => header),
  );
  const naming = proposed.map((headers) => headers.filter(({ executedHeight }) => executedHeight >= height).map(({ view }) => view));
  t.same(naming.slice(0, 3), [[], [], []]);
  t.ok(naming[3].length > 0);
  for (const { effects } of cluster.nodes.slice(0, 3)) {
    t.notOk(
      effects.some((effect) => effect.type === "signVote" && effect.ballot.kind === "vote" && naming[3].includes(effect.ballot.view)),
    );
  }
});
