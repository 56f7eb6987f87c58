/** EL7: validator 0 has a ledger thread, and returns after an outage. Its replies show which blocks shared a request. */

import t from "tap";
import { LATER_BYTES_MAX } from "../../../engine/replica/blocks/later_blocks.ts";
import { payloadOf } from "../../support/chain.ts";
import { createCluster, disagreements, keepBusy } from "../../support/cluster.ts";
import { createSealedCluster } from "../../support/sealed_cluster.ts";

function start(create, options = {}) {
  /** The heights of each reply. */
  const requests = [];
  const cluster = create({
    count: 4,
    seed: 97,
    ledgerMs: [0, 2],
    receive({ index }, input) {
      if (index === 0 && input.type === "ledger" && input.reply.type === "executed")
        requests.push([input.reply, ...(input.reply.later ?? [])].map(({ update }) => update.summary.height));
      return input;
    },
    ...options,
  });
  const [late, other] = cluster.nodes;
  function runWithout(blocks: number): void {
    cluster.crash(0);
    const stop = keepBusy(cluster);
    cluster.run({ forMs: 60_000, until: () => other.replica.status.executedHeight >= blocks });
    stop();
  }
  function catchUp(): boolean {
    const { executedHeight } = other.replica.status;
    return cluster.run({ forMs: 2_000, until: () => late.replica.status.executedHeight >= executedHeight });
  }
  return { cluster, late, other, requests, runWithout, catchUp };
}

const effectsOf = ({ effects }, type) => effects.filter((effect) => effect.type === type);

t.test("EL7: downloaded blocks share requests, and a block with a snapshot begins one", async (t) => {
  const { cluster, late, requests, runWithout, catchUp } = start(createCluster);
  runWithout(110);
  cluster.restart(0);
  t.ok(catchUp());
  t.ok(requests.length < 25, `${requests.length} requests`);
  t.same(
    requests.flat(),
    requests.flat().map((_, index) => index + 1),
  );
  t.same(
    effectsOf(late, "snapshotDue").map(({ height, snapshot }) => [height, snapshot.height]),
    [50, 100].map((height) => [height, height]),
  );
  t.same(disagreements(cluster.nodes), []);
});

t.test("EL7: the later blocks of a request are bounded in bytes", async (t) => {
  const { cluster, other, requests, catchUp } = start(createCluster);
  cluster.crash(0);
  for (let block = 0; block < 24; block++) {
    for (let count = 0; count < 8; count++) cluster.submit(1, payloadOf(`${block} ${count} `.padEnd(10_000, "x")));
    cluster.run({ forMs: 60 });
  }
  cluster.restart(0);
  t.ok(catchUp());
  const bytesOf = (heights) => heights.reduce((sum, height) => sum + other.finalized[height - 1].header.bodyBytes, 0);
  const largest = Math.max(...requests.map((heights) => bytesOf(heights.slice(1))));
  t.ok(largest > LATER_BYTES_MAX / 2 && largest <= LATER_BYTES_MAX, `${largest} bytes`);
});

t.test("EL7: sealed blocks share requests too", async (t) => {
  const { cluster, late, other, requests, catchUp } = start(createSealedCluster);
  cluster.generateKey();
  cluster.crash(0);
  for (let count = 0; count < 12; count++) {
    cluster.submitSealed(1, count % 4);
    cluster.run({ forMs: 150 });
  }
  cluster.restart(0);
  t.ok(catchUp());
  const sealed = requests.flatMap((heights) => heights.slice(1)).filter((height) => other.finalized[height - 1].header.sealedCount > 0);
  t.ok(sealed.length > 3, `${sealed.length} sealed blocks followed another`);
  t.equal(cluster.balanceOf(late, 1), cluster.balanceOf(other, 1));
  t.same(disagreements(cluster.nodes), []);
});

t.test("EL7: a ledger whose result is wrong stops before the block that names it", async (t) => {
  const { cluster, late, other, requests, runWithout } = start(createCluster);
  runWithout(30);
  cluster.restart(0);
  const { execute } = late.application;
  Object.assign(late.application, {
    execute: (block) => ({ ...execute(block), ...(block.height >= 12 && { stateRoot: "f".repeat(64) }) }),
  });
  t.ok(cluster.run({ forMs: 2_000, until: () => late.replica.status.hasDiverged }));
  const last = other.finalized.find(({ header }) => header.executedHeight >= 12).header.height - 1;
  t.same([late.application.height, late.replica.status.executedHeight], [last, last]);
  t.ok(requests.at(-1).length > 1);
});

t.test("EL7, MK45: a later block that lacks a proof's validation result waits for it", async (t) => {
  const { cluster, late, runWithout, catchUp } = start(createCluster);
  runWithout(30);
  cluster.restart(0);
  const { query } = late.application;
  let awaitedHeight = 12;
  Object.assign(late.application, {
    query: (name, input) => (name === "isAwaitingProofs" ? input.height === awaitedHeight : query(name, input)),
  });
  t.same([catchUp(), late.application.height, late.replica.status.executedHeight], [false, 11, 11]);
  awaitedHeight = 0;
  cluster.inject(late, { type: "proofsVerified" });
  t.ok(catchUp());
  t.same(disagreements(cluster.nodes), []);
});
