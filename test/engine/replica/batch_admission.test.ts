/** Batches in the replica: what goes to the open pool instead, and when a client gets its validation result. */

import t from "tap";
import { hashEach } from "../../../crypto/hashes.ts";
import { payloadOf } from "../../support/chain.ts";
import { type Cluster, createCluster } from "../../support/cluster.ts";

const payloads = (name: string, length: number): Uint8Array[] => Array.from({ length }, (_, index) => payloadOf(`${name} ${index}`));

/** Gives validator 1 a batch of an author, or of a client. */
function bring(cluster: Cluster, author: number | "client", transactions: readonly Uint8Array[]): void {
  const source = author === "client" ? { type: "client", requestId: 0 } : { type: "peer", sender: cluster.senderOf(cluster.nodes[author]) };
  cluster.inject(cluster.nodes[1], { type: "batch", source, transactions, hashes: hashEach(transactions) });
  cluster.run({ forMs: 1 });
}

t.test("D8: an author that sends its evicted transactions again stays within its quota", async (t) => {
  const cluster = createCluster({ count: 4, seed: 21, config: { pool: { countMax: 40, bytesMax: 1_000_000, senderCountMax: 40 } } });
  cluster.filter = () => false;
  cluster.run({ forMs: 10 });
  const { replica } = cluster.nodes[1];
  const batches = Array.from({ length: 8 }, (_, index) => payloads(`flood ${index}`, 5));
  for (const [index, batch] of batches.entries()) {
    bring(cluster, 0, batch);
    if (index >= 2) bring(cluster, 0, batches[index - 2]);
  }
  t.equal(replica.waiting.count, 10);
  t.ok(replica.isPendingAt(hashEach(batches[5]), 0), "what was sent again waits again");
  for (const author of [2, "client"]) bring(cluster, author, payloads(`honest ${author}`, 10));
  t.equal(replica.waiting.count, 30, "the others have their room");
});

t.test("W3: a client's batch that completes a final block is reported as admitted before it is reported as final", async (t) => {
  const cluster = createCluster({ count: 4, seed: 22 });
  const node = cluster.nodes[1];
  cluster.run({ forMs: 100 });
  cluster.filter = ({ to, kind }) => to !== 1 || ["proposal", "vote", "certificate"].includes(kind);
  const transactions = payloads("sent to two", 1);
  cluster.submit(0, transactions[0]);
  t.ok(cluster.run({ forMs: 10_000, until: () => node.replica.status.finalHeight > node.replica.status.executedHeight }));
  const before = node.effects.length;
  bring(cluster, "client", transactions);
  const types = node.effects.slice(before).map(({ type }) => type);
  t.same(
    types.filter((type) => type === "batchAdmitted" || type === "finalized"),
    ["batchAdmitted", "finalized"],
  );
});
