/** CL32 with whole replicas: the empty blocks that follow a sealed one on an idle chain. */

import t from "tap";
import { QUIET_MS, REQUEST_AHEAD_MAX } from "../../../../engine/replica/blocks/awaited_header.ts";
import { LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { createBuiltCluster } from "../../../support/built_cluster.ts";
import { TEST_CONFIG } from "../../../support/cluster.ts";
import { createSealedCluster } from "../../../support/sealed_cluster.ts";

/** By revision: the height that each following header names, relative to the sealed block. */
const NAMED = [[], [0, 0, 1], [0, 0, 1], [0]];

t.test(
  "CL32: a lone sealed transaction whose proof is wanted is followed by the headers of its revision, and no view is lost",
  async (t) => {
    for (const revision of REVISIONS) {
      const cluster = createSealedCluster({ count: 4, seed: 1, revision, delayMs: [4, 4] });
      cluster.generateKey();
      const [{ finalized }] = cluster.nodes;
      const { length } = finalized;
      // Right after a heartbeat, the next one is far enough away.
      cluster.run({ forMs: 2_000, until: () => finalized.length > length });
      cluster.run({ forMs: 20 });
      cluster.submitSealed(0, 0);
      cluster.run({ forMs: 200 });
      const [sealed, ...after] = finalized.slice(finalized.findIndex(({ header }) => header.sealedCount > 0)).map(({ header }) => header);
      t.same(
        after.map(({ executedHeight, view }) => [executedHeight - sealed.height, view - sealed.view]),
        (NAMED[revision] ?? NAMED.at(-1)).map((named, at) => [named, at + 1]),
        `revision ${revision}`,
      );
    }
  },
);

/** An idle chain right after a heartbeat, with an observer as node 4. */
function startCluster(heartbeatMs = 3_000, revision = LATEST_REVISION) {
  const config = { consensus: { ...TEST_CONFIG.consensus, heartbeatMs, proofDelayMs: 150 } };
  const cluster = createBuiltCluster({ count: 4, observers: 1, seed: 1, revision, delayMs: [4, 4], config });
  cluster.generateKey();
  const [{ finalized }] = cluster.nodes;
  const { length } = finalized;
  cluster.run({ forMs: 5_000, until: () => finalized.length > length });
  cluster.run({ forMs: 20 });
  const marks = cluster.nodes.map(({ effects }) => effects.length);
  const effects = () => cluster.nodes.flatMap((node) => node.effects.slice(marks[node.index]));
  return {
    cluster,
    /** Client 1 wants no proof. Returns the height of its block. */
    order(forMs = 250): number {
      cluster.simulated.nodes[0].submit(cluster.seal(0), 1);
      cluster.run({ forMs });
      return finalized.findLast(({ header }) => header.sealedCount > 0).header.height;
    },
    ask(node: number, height: number, from = { type: "self" }): void {
      cluster.inject(cluster.nodes[node], { type: "headerRequest", from, height });
      cluster.run({ forMs: 60 });
    },
    /** Returns the height of an open transaction's block. */
    sendOpen(): number {
      cluster.submit(0, cluster.transfer(0));
      cluster.run({ forMs: 250 });
      return finalized.findLast(({ header }) => header.transactionCount > 0).header.height;
    },
    wait(node: number, height: number): void {
      cluster.inject(cluster.nodes[node], { type: "headerRequest", from: { type: "self" }, height, isAwaited: true });
      cluster.run({ forMs: 60 });
    },
    namedAfter: (height: number) => finalized.slice(height).map(({ header }) => header.executedHeight),
    requestCount: () => effects().filter(({ message }) => message?.type === "headerRequest").length,
    hasTimedOut: () => effects().some(({ ballot }) => ballot?.kind === "timeout"),
  };
}

t.test("CL32: no block follows a sealed one until a validator or an observer asks, and then one, however often they ask", async (t) => {
  const { order, ask, namedAfter, requestCount, hasTimedOut } = startCluster();
  for (const node of [0, 1, 2, 3, 4]) {
    const height = order();
    t.same(namedAfter(height), [], `before node ${node} asks`);
    ask(node, height);
    t.same(namedAfter(height), [height]);
    const count = requestCount();
    for (const other of [node, (node + 1) % 5]) ask(other, height + 1);
    t.same([namedAfter(height), requestCount()], [[height], count]);
  }
  t.notOk(hasTimedOut());
});

t.test("CL32: a full node's request reaches the leader through any validator", async (t) => {
  const { cluster, order, ask, namedAfter } = startCluster();
  const height = order();
  ask((cluster.nodes[0].replica.status.leader + 1) % 4, height, cluster.senderOf(cluster.nodes[4]));
  t.same(namedAfter(height), [height]);
});

t.test(
  "CL32: a leader lacks a request, the others wait for it only once the chain is quiet, and the next leader makes the header",
  async (t) => {
    const { cluster, ask, namedAfter, hasTimedOut } = startCluster();
    const [{ replica }] = cluster.nodes;
    const height = replica.status.executedHeight + 1;
    cluster.simulated.nodes[0].submit(cluster.seal(0), 1);
    cluster.run({ forMs: 250, until: () => replica.status.executedHeight === height });
    const { leader } = replica.status;
    const follower = (leader + 1) % 4;
    cluster.filter = ({ to, kind }) => to !== leader || kind !== "headerRequest";
    ask(follower, height);
    t.equal(cluster.nodes[follower].replica.status.waitingFor, "idle");
    cluster.run({ forMs: QUIET_MS - 40 });
    t.equal(cluster.nodes[follower].replica.status.waitingFor, "proposal");
    cluster.run({ forMs: 600 });
    t.same([namedAfter(height), hasTimedOut()], [[height], true]);
  },
);

t.test("CL32: any one validator is down, a proof does not wait for the heartbeat", async (t) => {
  for (const down of [1, 2, 3]) {
    const { cluster, order, ask, namedAfter } = startCluster(60_000);
    cluster.crash(down);
    for (let count = 0; count < 4; count++) {
      const height = order(1_000);
      ask(0, height);
      cluster.run({ forMs: 1_000 });
      t.same(namedAfter(height).at(-1), height, `validator ${down} is down`);
    }
  }
});

t.test("CL32: all validators restart before the header of a sealed block, they make it without a request", async (t) => {
  const { cluster, order, namedAfter } = startCluster(60_000);
  const height = order();
  for (const node of [0, 1, 2, 3]) cluster.crash(node);
  for (const node of [0, 1, 2, 3]) cluster.restart(node);
  cluster.run({ forMs: 3_000 });
  t.same(namedAfter(height), [height]);
});

t.test("CL32: a request for a height far ahead makes no block by itself, and soon ends", async (t) => {
  const { cluster, order, ask, namedAfter } = startCluster();
  const { length } = cluster.nodes[0].finalized;
  ask(4, Number.MAX_SAFE_INTEGER);
  t.same(namedAfter(length), []);
  let height = order();
  t.same(namedAfter(height), [height]);
  while (height <= length + REQUEST_AHEAD_MAX + 1) height = order();
  t.same(namedAfter(height), []);
});

t.test("CL32: an open block gets one header for a reader that waits at any node, and none for other reads", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const { sendOpen, ask, wait, namedAfter, hasTimedOut } = startCluster(3_000, revision);
    for (const node of [0, 1, 2, 3, 4]) {
      const height = sendOpen();
      ask(node, height);
      t.same(namedAfter(height), []);
      wait(node, height);
      t.same(namedAfter(height), [height]);
      wait(node, height + 1);
      t.same(namedAfter(height), [height]);
    }
    t.notOk(hasTimedOut());
  }
});

t.test("CL32: a faulty validator tells one follower of a wait, that follower tells the leader, and nobody times out", async (t) => {
  const { cluster, sendOpen, ask, namedAfter, hasTimedOut } = startCluster();
  const height = sendOpen();
  const { leader } = cluster.nodes[0].replica.status;
  ask((leader + 1) % 4, height, cluster.senderOf(cluster.nodes[(leader + 2) % 4]));
  cluster.run({ forMs: 1_000 });
  t.same([namedAfter(height), hasTimedOut()], [[height], false]);
});

t.test("CL32: the leader ignores a wait for an open block, the others time out only from revision 5 on", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const { cluster, sendOpen, wait, namedAfter, hasTimedOut } = startCluster(3_000, revision);
    const height = sendOpen();
    const { leader } = cluster.nodes[0].replica.status;
    cluster.filter = ({ to, kind }) => to !== leader || kind !== "headerRequest";
    wait((leader + 1) % 4, height);
    cluster.run({ forMs: 1_000 });
    t.same([namedAfter(height), hasTimedOut()], revision === 4 ? [[], false] : [[height], true]);
  }
});
