/** R5: how fast an unfinished chain may grow. */

import t from "tap";
import { createPacemaker, PACED_HEARTBEAT_MS_MAX, UNFINAL_HEIGHTS_PACED } from "../../consensus/pacemaker.ts";
import { payloadOf } from "../support/chain.ts";
import { createCluster } from "../support/cluster.ts";
import { CONFIG } from "../support/consensus_fixture.ts";

t.test(
  "R5: the heartbeat doubles with every stretch of blocks that are not final, up to a bound, and is itself again with finality",
  async (t) => {
    const pacemaker = createPacemaker(CONFIG, [1]);
    pacemaker.enterView({ nowMs: 0, view: 1, leader: 0, by: "start" });
    const dueWith = (unfinalHeights: number) => {
      pacemaker.setUnfinal(unfinalHeights);
      return pacemaker.proposalDueMs;
    };
    const { heartbeatMs } = CONFIG;
    t.equal(dueWith(UNFINAL_HEIGHTS_PACED - 1), heartbeatMs);
    t.equal(dueWith(UNFINAL_HEIGHTS_PACED), 2 * heartbeatMs);
    t.equal(dueWith(3 * UNFINAL_HEIGHTS_PACED), 8 * heartbeatMs);
    t.equal(dueWith(1_000_000), PACED_HEARTBEAT_MS_MAX);
    t.equal(dueWith(0), heartbeatMs);
    const slow = createPacemaker({ ...CONFIG, heartbeatMs: 2 * PACED_HEARTBEAT_MS_MAX }, [1]);
    slow.enterView({ nowMs: 0, view: 1, leader: 0, by: "start" });
    slow.setUnfinal(1_000_000);
    t.equal(slow.proposalDueMs, 2 * PACED_HEARTBEAT_MS_MAX, "a heartbeat beyond the bound stays as it is");
  },
);

t.test(
  "R5: one withholds commit votes while another is away, an hour of transactions does not grow the chain much, and it ends with the return",
  async (t) => {
    const cluster = createCluster({ count: 4, seed: 7 });
    cluster.intercept = (node, effect) => node.index === 3 && effect.type === "signVote" && effect.ballot.kind === "commit";
    cluster.run({ forMs: 3_000 });
    cluster.crash(2);
    cluster.run({ forMs: 100 });
    const [first, second, returning] = cluster.nodes as [(typeof cluster.nodes)[0], (typeof cluster.nodes)[0], (typeof cluster.nodes)[0]];
    const { executedHeight } = first.replica.status;
    for (let minute = 0; minute < 60; minute++) {
      cluster.submit(0, payloadOf(`transaction ${minute}`));
      cluster.run({ forMs: 60_000 });
    }
    const tip = executedHeight + first.disk.store.sizes.pendingBlocks;
    t.equal(first.replica.status.executedHeight, executedHeight);
    t.ok(
      tip > executedHeight + UNFINAL_HEIGHTS_PACED && tip < executedHeight + 8 * UNFINAL_HEIGHTS_PACED,
      `the chain is ${tip - executedHeight} longer`,
    );
    cluster.restart(2);
    const isFinal = () => [first, second, returning].every(({ replica }) => replica.status.executedHeight >= tip);
    t.ok(cluster.run({ forMs: 30_000, until: isFinal }));
    const hash = cluster.submit(0, payloadOf("after"));
    const isOrdered = () => returning.finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));
    t.ok(cluster.run({ forMs: 5_000, until: isOrdered }));
  },
);
