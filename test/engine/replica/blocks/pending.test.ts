/** A transaction that a client is told is accepted must wait in the pool. Being in the body of an unfinished block is not enough, because
 *  that block may be abandoned. */

import t from "tap";
import { payloadOf } from "../../../support/chain.ts";
import { createCluster, TEST_CONFIG } from "../../../support/cluster.ts";

t.test("isPending: a transaction that only an unfinished block carries is not pending, and is served to peers all the same", async (t) => {
  const pool = { ...TEST_CONFIG.pool, countMax: 1 };
  const cluster = createCluster({ count: 4, seed: 1, config: { pool } });
  cluster.run({ forMs: 2_000 });
  cluster.filter = ({ kind }) => kind !== "commit";
  const full = cluster.nodes[3];
  const own = cluster.submit(3, payloadOf("fills the pool"));
  const other = cluster.submit(0, payloadOf("finds no room at validator 3"));
  const holds = (): boolean => {
    const answer = full?.replica.answer({ type: "transactions", hashes: [other] });
    return answer?.type === "transactions" && answer.transactions.length === 1;
  };
  t.ok(cluster.run({ forMs: 5_000, until: holds }), "a proposal's body brought it");
  t.equal(full?.replica.isPending(own), true);
  t.equal(full?.replica.isPending(other), false);
});

for (const finality of ["standard", "fast"]) {
  t.test(`pending work, ${finality}: a block with a QC that can get no CC, is final long before the heartbeat`, async (t) => {
    const consensus = { ...TEST_CONFIG.consensus, heartbeatMs: 60_000 };
    const cluster = createCluster({ count: 4, seed: 1, finality, config: { consensus } });
    cluster.run({ forMs: 3_000 });
    const { view, leader, finalHeight } = cluster.nodes[0].replica.status;
    const late = cluster.nodes[(leader + 2) % 4];
    cluster.crash((leader + 3) % 4);
    const held = [];
    cluster.filter = (passing) => {
      const isHeld = passing.to === late.index && passing.message.type !== "transactions" && passing.message.proposal?.header.view !== view;
      if (isHeld) held.push(passing);
      return !isHeld;
    };
    cluster.submit(leader, payloadOf("one payment"));
    const hasTimedOut = () =>
      late.effects.some(({ type, ballot }) => type === "signVote" && ballot.kind === "timeout" && ballot.view === view);
    t.ok(cluster.run({ forMs: 5_000, until: hasTimedOut }));
    cluster.filter = undefined;
    for (const { from, to, message } of held) cluster.simulated.transmit(from, to, message);
    t.ok(cluster.run({ forMs: 1_000, until: () => late.disk.store.finalHeight > finalHeight }));
    cluster.run({ forMs: 10_000 });
    t.equal(late.disk.store.finalHeight, finalHeight + 2, "one more block, and the chain is idle again");
  });
}
