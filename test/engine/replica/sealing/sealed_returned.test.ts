/** SL6: lanes that can never be opened, because too few validators have a share that they give away, are given back when all operators say so, and the
 *  chain goes on. Shares of three are kept back here, so that nobody has as many as it takes. */

import t from "tap";
import type { Fixture } from "../../../../chaos/workload/fixture.ts";
import { Height } from "../../../../types/ids.ts";
import { FIRST_RULES } from "../../../../types/protocol_rules.ts";
import type { SealingBackend } from "../../../../types/sealing/sealing.ts";
import { TRANSACTION_CODES } from "../../../../types/transactions/result_codes.ts";
import { type ClusterNode, TEST_CONFIG } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const HELP = ["shares", "seeds", "proofs"];

/** A lane of one is final and stays closed; what came after it waits. */
function standingStill(): { readonly cluster: SealedCluster; readonly hash: string; readonly height: number } {
  const cluster = createSealedCluster({ count: 4, observers: 1, seed: 5 });
  cluster.generateKey();
  cluster.filter = ({ from, kind }) => from < 1 || !HELP.includes(kind);
  const hash = cluster.submitSealed(0, 0);
  cluster.run({ forMs: 8_000 });
  const { executedHeight } = (cluster.nodes[0] as ClusterNode).replica.status;
  return { cluster, hash, height: executedHeight + 1 };
}

function restartAll(cluster: SealedCluster): void {
  for (const { index } of cluster.nodes) cluster.crash(index);
  for (const { index } of cluster.nodes) cluster.restart(index);
}

const heightsOf = ({ nodes }: SealedCluster): readonly number[] => nodes.map(({ replica }) => replica.status.executedHeight);

t.test(
  "SL6: a lane that never opens, execution waits, also after a restart; returned by all, the chain goes on and sealing with it",
  async (t) => {
    const { cluster, hash, height } = standingStill();
    t.same(new Set(heightsOf(cluster)), new Set([height - 1]), "all stand before the lane");
    restartAll(cluster);
    cluster.run({ forMs: 5_000 });
    t.same(new Set(heightsOf(cluster)), new Set([height - 1]), "a restart alone changes nothing");
    const before = cluster.balanceOf(cluster.nodes[0] as ClusterNode, 0);

    cluster.configure({ returnedLanes: { fromHeight: Height.of(height), toHeight: Height.of(height) } });
    restartAll(cluster);
    t.ok(cluster.run({ forMs: 20_000, until: () => heightsOf(cluster).every((at) => at > height + 5) }), "all go on, the observer too");
    for (const node of cluster.nodes) {
      const receipt = node.finalized.flatMap(({ receipts }) => receipts.slice()).find((each) => each.hash === hash);
      t.equal(receipt?.code, TRANSACTION_CODES.returned);
      t.equal(cluster.balanceOf(node, 0), before - 10n, "the fee is paid, nothing else was done");
    }
    t.equal(new Set(cluster.nodes.map(({ replica }) => replica.status.hasDiverged)).has(true), false);

    cluster.filter = undefined;
    cluster.configure({ returnedLanes: undefined });
    restartAll(cluster);
    const next = cluster.submitSealed(1, 1);
    const isDone = (): boolean =>
      cluster.nodes.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some((each) => each.hash === next)));
    t.ok(
      cluster.run({ forMs: 20_000, until: isDone }),
      "a later lane opens; what was returned replays from the store without being configured",
    );
  },
);

t.test("SL6: who is behind takes returned lanes from others only where it is configured as they are", async (t) => {
  const { cluster, height } = standingStill();
  cluster.configure({ returnedLanes: { fromHeight: Height.of(height), toHeight: Height.of(height) } });
  for (const { index } of cluster.nodes) cluster.crash(index);
  for (const index of [0, 1, 2]) cluster.restart(index);
  cluster.configure({ returnedLanes: undefined });
  cluster.restart(4);
  t.ok(
    cluster.run({
      forMs: 120_000,
      until: () =>
        heightsOf(cluster)
          .slice(0, 3)
          .every((at) => at > height + 5),
    }),
  );
  t.equal(heightsOf(cluster)[4], height - 1, "nobody is believed who says that a lane cannot be opened");
  cluster.crash(4);
  cluster.configure({ returnedLanes: { fromHeight: Height.of(height), toHeight: Height.of(height) } });
  cluster.restart(4);
  t.ok(cluster.run({ forMs: 120_000, until: () => (heightsOf(cluster)[4] as number) > height + 5 }));
});

t.test(
  "SL6, KG8: a chain of rules 1 that a dealer and its victim have stopped, given back, and sealing without either from then on",
  async (t) => {
    const cheated = (suite: SealingBackend): SealingBackend => ({
      ...suite,
      deal: (given) => suite.deal({ ...given, recipients: given.recipients.with(3, given.recipients[0] as Uint8Array) }),
    });
    const withCheat = (fixture: Fixture): Fixture => ({
      ...fixture,
      createKeygen: (self) => fixture.createKeygen(self, self === 0 ? { suite: cheated(fixture.suite), isSilent: () => false } : undefined),
    });
    const cluster = createSealedCluster({ count: 4, seed: 6, rules: FIRST_RULES, fixture: withCheat, isDown: true });
    for (const node of [0, 1, 2]) cluster.restart(node);
    cluster.generateKey();
    cluster.restart(3);
    // What it learns from others it could tell them: it gets nothing either.
    cluster.filter = ({ from, to, kind }) => (from !== 0 && to !== 0) || !HELP.includes(kind);
    const isDone = (hash: string) => () =>
      cluster.nodes.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some((each) => each.hash === hash)));
    t.notOk(cluster.run({ forMs: 60_000, until: isDone(cluster.submitSealed(1, 0)) }), "the dealer keeps its shares, the victim has none");
    t.equal(cluster.nodes[3]?.keygen?.status.ownShare, "lost");

    const executed = Math.max(...heightsOf(cluster));
    const consensus = { ...TEST_CONFIG.consensus, newRulesFromHeight: Height.of(executed + 1) };
    cluster.configure({ returnedLanes: { fromHeight: Height.of(executed + 1), toHeight: Height.of(executed + 16) }, consensus });
    restartAll(cluster);
    const isWhole = (): boolean => cluster.nodes.every(({ keygen }) => keygen?.live?.isWhole === true);
    t.ok(cluster.run({ forMs: 60_000, until: isWhole }), "a new key");
    t.same(cluster.nodes[1]?.keygen?.status.barred, [0]);
    for (const node of [1, 2, 3])
      t.ok(cluster.run({ forMs: 60_000, until: isDone(cluster.submitSealed(node, node)) }), `sealed to validator ${node}`);
  },
);
