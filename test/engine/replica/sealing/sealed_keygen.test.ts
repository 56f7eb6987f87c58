/** Key generation through whole replicas: who is late, and what becomes of messages that come too late. */

import t from "tap";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

t.test("a deal that came too late waits nowhere, and the chain comes to rest", async (t) => {
  const cluster = createSealedCluster({ count: 4, seed: 1 });
  cluster.filter = ({ from, kind }) => from !== 3 || (kind !== "transactions" && kind !== "proposal");
  cluster.generateKey();
  cluster.filter = undefined;
  cluster.run({ forMs: 5_000 });
  t.same(
    cluster.nodes.map(({ replica }) => replica.status.poolTransactions),
    [0, 0, 0, 0],
  );
  const { executedHeight } = cluster.nodes[0]?.replica.status ?? { executedHeight: 0 };
  cluster.run({ forMs: 5_000 });
  const heartbeats = (cluster.nodes[0]?.replica.status.executedHeight ?? 0) - executedHeight;
  t.ok(heartbeats <= 6, `${heartbeats} blocks in five heartbeats`);
});
