/** Which of one builder's bids for a block the leader builds with. */

import t from "tap";
import type { ParsedTransaction } from "../../../../types/application.ts";
import { createBuiltCluster } from "../../../support/built_cluster.ts";
import type { ClusterNode } from "../../../support/cluster.ts";

const consensus = { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 10_000, proposeDelayMs: 0, resendMs: 300, commonHeightsApart: 4_096 };

function parsed({ replica }: ClusterNode, bytes: Uint8Array): ParsedTransaction {
  const result = replica.parse(bytes);
  if (!result.ok) throw new Error("a transfer parses");
  return result.transaction;
}

t.test("B11: a leader that cannot use a builder's last bid takes a replaced one, or counts why it built the block itself", async (t) => {
  const cluster = createBuiltCluster({ count: 4, seed: 85, delayMs: [2, 2], config: { consensus } });
  cluster.generateKey();
  cluster.registerBuilder();
  cluster.run({ forMs: 2_000 });
  type Tail = "held" | "empty" | "missing" | "twice";
  const cases: readonly (readonly [bids: readonly (readonly [bigint, Tail])[], outcome: bigint | string])[] = [
    [
      [
        [5n, "held"],
        [4n, "held"],
      ],
      4n,
    ],
    [
      [
        [5n, "held"],
        [6n, "missing"],
        [7n, "missing"],
      ],
      5n,
    ],
    [
      [
        [5n, "missing"],
        [6n, "empty"],
        [7n, "missing"],
        [8n, "missing"],
      ],
      6n,
    ],
    [
      [
        [5n, "held"],
        [6n, "missing"],
        [0n, "empty"],
      ],
      "noBid",
    ],
    [
      [
        [5n, "missing"],
        [6n, "missing"],
      ],
      "tailMissing",
    ],
    [[[5n, "twice"]], "unusable"],
  ];
  for (const [index, [bids, outcome]] of cases.entries()) {
    const { opportunity, material } = cluster.opportunityAt(cluster.nodes[0] as ClusterNode);
    const leader = cluster.nodes[opportunity.leader] as ClusterNode;
    // It reaches the leader after all bids, and makes it propose.
    const held = parsed(leader, cluster.transfer(1));
    const tails = { held: [held], empty: [], missing: [parsed(leader, cluster.transfer(2))], twice: [held, held] };
    for (const [value, tail] of bids) cluster.push(leader, cluster.bid({ opportunity, material, value, tail: tails[tail] }));
    const before = leader.replica.status.selfBuilt;
    cluster.hand(leader.index, held.bytes);
    cluster.run({ forMs: 100 });
    const { selfBuilt } = leader.replica.status;
    const reasons = Object.keys(before).filter((key) => selfBuilt[key as keyof typeof before] > before[key as keyof typeof before]);
    const proposed = leader.effects.findLast((effect) => effect.type === "signProposal");
    t.equal(proposed?.header.view, opportunity.view);
    t.strictSame(proposed?.bid === undefined ? reasons : [proposed.bid.value, ...reasons], [outcome], `case ${index}`);
  }
});
