/** E25 and R16: below its checkpoint a validator hears nobody, and one of release 35ac78c is announced only once, when its link comes up. */

import t from "tap";
import type { FinalityEntry } from "../../../../engine/replica/interface.ts";
import { type ClusterNode, createCluster, finalityOf } from "../../../support/cluster.ts";

t.test("R16: validators that cannot tell are linked below the checkpoint, they count as heard when it is reached", async (t) => {
  const cluster = createCluster({ count: 4, seed: 82, isDown: true });
  const [first, second, , late] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode, ClusterNode];
  for (const index of [0, 1, 2]) cluster.restart(index);
  t.ok(cluster.run({ forMs: 30_000, until: () => first.replica.status.executedHeight >= 3 }));
  const { height, blockHash: hash } = finalityOf(first)[1] as FinalityEntry;
  cluster.configure({ checkpoint: { height, hash } });
  cluster.intercept = (_, effect) => effect.type === "sendSignatures";
  const hasSigned = (): boolean => late.effects.some(({ type }) => type === "signVote");

  cluster.filter = ({ to }) => to !== late.index;
  cluster.restart(late.index);
  for (const older of [first, second]) cluster.inject(late, { type: "signatures", from: cluster.senderOf(older), held: undefined });
  cluster.run({ forMs: 10_000 });
  t.same([late.replica.status.obstacle, hasSigned()], ["checkpointAwaited", false]);

  cluster.filter = undefined;
  t.ok(cluster.run({ forMs: 60_000, until: () => late.replica.status.executedHeight >= height }), "it catches up");
  t.ok(cluster.run({ forMs: 10_000, until: hasSigned }), "and signs");
});
