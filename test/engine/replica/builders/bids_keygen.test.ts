/** B9 while a sealing key is made: no builder keeps the chain without one by what its unencrypted parts leave out. */

import t from "tap";
import { NO_BID } from "../../../../types/blocks/bid.ts";
import { Height } from "../../../../types/ids.ts";
import { FIRST_RULES } from "../../../../types/protocol_rules.ts";
import { BUILDER, type BuiltCluster, createBuiltCluster } from "../../../support/built_cluster.ts";
import { type ClusterNode, TEST_CONFIG } from "../../../support/cluster.ts";
import { userOf } from "../../../support/sealed_cluster.ts";

/** A chain of rules 1 with a key and a builder, which goes over to rules 2: the key is out of use until it was answered for again (KG8). */
function clusterGoingOver(seed: number): BuiltCluster {
  const consensus = { ...TEST_CONFIG.consensus, proposeDelayMs: 15 };
  const cluster = createBuiltCluster({ count: 4, observers: 1, seed, rules: FIRST_RULES, config: { consensus } });
  cluster.generateKey();
  cluster.registerBuilder();
  const { executedHeight } = (cluster.nodes[0] as ClusterNode).replica.status;
  cluster.configure({ consensus: { ...consensus, newRulesFromHeight: Height.of(executedHeight + 8) } });
  for (const { index } of cluster.nodes) {
    cluster.crash(index);
    cluster.restart(index);
  }
  return cluster;
}

/** Bids for every block; its unencrypted parts are without messages of the key generation if `isCensoring`. */
function buildAll(cluster: BuiltCluster, isCensoring: boolean): void {
  cluster.intercept = (node, effect) => {
    if (effect.type !== "buildable" || node.index !== 4) return false;
    const { opportunity } = effect;
    cluster.after(0, () => {
      const material = node.replica.materialFor(userOf(BUILDER), opportunity);
      if (material === undefined) return;
      const tail = material.transactions.filter(({ keygen }) => !isCensoring || keygen === undefined);
      cluster.push(cluster.nodes[opportunity.leader] as ClusterNode, cluster.bid({ opportunity, material, value: 5n, tail }));
    });
    return false;
  };
}

for (const isCensoring of [true, false]) {
  t.test(
    `B9, KG8: a builder that outbids all, ${isCensoring ? "without" : "with"} the messages of the key generation: there is a key`,
    async (t) => {
      const cluster = clusterGoingOver(90);
      buildAll(cluster, isCensoring);
      const isWhole = (): boolean => cluster.nodes.every(({ keygen }) => keygen?.live?.isWhole === true);
      for (let round = 0; round < 100 && !isWhole(); round++) {
        cluster.submit(round % 4, cluster.transfer(1 + (round % 5)));
        cluster.run({ forMs: 80 });
      }
      t.ok(isWhole(), "the key is back");
      for (let round = 0; round < 20; round++) {
        cluster.submit(round % 4, cluster.transfer(1 + (round % 5)));
        cluster.run({ forMs: 80 });
      }
      const built = (cluster.nodes[0] as ClusterNode).finalized.filter(({ header }) => header.bidHash !== NO_BID);
      t.ok(built.length > 10, `${built.length} blocks are the builder's`);
    },
  );
}
