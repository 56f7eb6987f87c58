/** What the replica calls deferred (M7, M8), and work that only some validators hold (M9). */

import t from "tap";
import { hashEach, hashTransaction } from "../../../crypto/hashes.ts";
import { ALERT_EXECUTIONS, Backlog, NEXT_BLOCKS } from "../../../engine/replica/backlog.ts";
import { BLOCK_GAS_MAX } from "../../../types/fees/prices.ts";
import { createBuiltCluster } from "../../support/built_cluster.ts";
import { TEST_CONFIG } from "../../support/cluster.ts";
import { useGasCounter } from "../../support/gas_counter.ts";
import { operationOf } from "../../support/sealed_cluster.ts";

const FUNDS = 1_000_000n;
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

function clusterOf(config = {}) {
  const cluster = createBuiltCluster({ count: 4, seed: 47, config });
  cluster.generateKey();
  cluster.run({ forMs: 100 });
  const [node] = cluster.nodes;
  const squat = (user, nonce) => cluster.sign(user, { nonce, operations: [operationOf({ account: "ab".repeat(32), amount: FUNDS })] });
  /** Gives transactions to one validator as a batch of validator 3. */
  const bring = (to, transactions) => {
    const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[3]) };
    cluster.inject(to, { type: "batch", source, transactions, hashes: hashEach(transactions) });
  };
  const submitAll = (transactions) => transactions.map((bytes) => cluster.submit(0, bytes));
  const receipts = () => node.finalized.flatMap((block) => [...block.receipts]);
  const isFinal = (hash) => receipts().some((receipt) => receipt.hash === hash);
  return { cluster, node, squat, bring, submitAll, receipts, isFinal };
}

/** The counts at validator 0 once it has taken these from a client, while nothing is ordered. */
function countsAfter({ cluster, node, submitAll }, transactions) {
  cluster.filter = () => false;
  submitAll(transactions);
  cluster.run({ forMs: 10 });
  const { count, deferred, ownDeferred } = node.replica.waiting;
  return { count, deferred: deferred.count, own: ownDeferred.count };
}

function hideSpending({ application }) {
  application.plain.hidesSpending = () => true;
}

t.test("M7: what a leader would pass over is deferred on arrival, and pipelined payments are not", async (t) => {
  const payments = ({ cluster }) => times(20, () => cluster.transfer(1));
  const cases = [
    ["payments", payments, 0],
    ["whole balances", ({ squat }) => times(20, (nonce) => squat(1, nonce)), 19],
    ["nonces with gaps", ({ cluster }) => times(20, (index) => cluster.transfer(1, { nonce: 10 * index })), 0],
    ["nonces that the first leaves behind", ({ cluster }) => times(20, (nonce) => cluster.transfer(1, { nonce: nonce || 400 })), 19],
    ["hidden spending", (bench) => hideSpending(bench.node) ?? payments(bench), 19],
    ["behind a sealed one", (bench) => [bench.cluster.seal(1), ...payments(bench)], 19],
    [
      "a block's gas each",
      (bench) => useGasCounter(bench.node.application, () => () => BLOCK_GAS_MAX) ?? afterSurvey(bench),
      20 - NEXT_BLOCKS,
    ],
  ];
  function afterSurvey(bench) {
    bench.cluster.run({ forMs: 4 * TEST_CONFIG.consensus.heartbeatMs + 100 });
    return payments(bench);
  }
  for (const [title, make, deferred] of cases) {
    const bench = clusterOf();
    t.same(countsAfter(bench, make(bench)), { count: 20, deferred, own: deferred }, title);
  }
});

t.test("M7: a validator's deferred rows do not count among its batches, and all is ordered in the end", async (t) => {
  const { cluster, node, squat, bring, isFinal } = clusterOf();
  const transactions = [...times(10, (nonce) => squat(1, nonce)), cluster.transfer(2), cluster.transfer(2)];
  for (const each of cluster.nodes) bring(each, transactions);
  cluster.run({ forMs: 0 });
  t.match(node.replica.waiting, { count: 12, deferred: { count: 9 }, ownDeferred: { count: 0 }, peers: [{ count: 3 }] });
  cluster.run({ forMs: 2_000, until: () => node.replica.waiting.count <= 5 });
  t.equal(node.replica.waiting.deferred.count, node.replica.waiting.count - 1, "after each execution one more is ready");
  t.ok(cluster.run({ forMs: 2_000, until: () => transactions.map(hashTransaction).every(isFinal) }));
});

t.test("SP5: while one validator floods the chain with heavy transactions, another's gets into the next block", async (t) => {
  const { cluster, node, bring, isFinal } = clusterOf();
  const counter = () => BLOCK_GAS_MAX / 8;
  for (const each of cluster.nodes) useGasCounter(each.application, () => counter);
  cluster.run({ forMs: 4 * TEST_CONFIG.consensus.heartbeatMs + 100 });
  const before = node.finalized.length;
  const flood = times(48, () => cluster.transfer(1));
  const lone = cluster.transfer(2);
  for (const each of cluster.nodes) {
    bring(each, flood);
    const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[each === cluster.nodes[2] ? 1 : 2]) };
    cluster.inject(each, { type: "batch", source, transactions: [lone], hashes: hashEach([lone]) });
  }
  t.ok(cluster.run({ forMs: 5_000, until: () => [...flood, lone].map(hashTransaction).every(isFinal) }));
  const blocks = node.finalized
    .slice(before)
    .map(({ receipts }) => [...receipts].map(({ hash }) => hash))
    .filter((hashes) => hashes.length > 0);
  const position = blocks.findIndex((hashes) => hashes.includes(hashTransaction(lone)));
  t.ok(position <= 1, `it is in block ${position + 1} of the flood; the first may have been built before it came`);
  t.same(
    blocks.map(({ length }) => length),
    [8, 8, 8, 8, 8, 8, 1],
    "no gas is left unused",
  );
});

t.test("M7: between two surveys, an execution classifies again only what it has changed", async (t) => {
  const { cluster, node, squat, bring } = clusterOf({ blockTransactionsMax: 2 });
  const transactions = [...times(60, (nonce) => squat(1, nonce)), ...times(100, () => cluster.transfer(2))];
  for (const each of cluster.nodes) bring(each, transactions);
  // Each transaction that is found ready is asked for its gas.
  let classifiedCount = 0;
  const { noteExecuted } = Backlog.prototype;
  const counts = [];
  const watched = new Set();
  useGasCounter(node.application, () => () => ++classifiedCount && 0);
  t.teardown(() => Object.assign(Backlog.prototype, { noteExecuted }));
  Backlog.prototype.noteExecuted = function () {
    classifiedCount = 0;
    noteExecuted.call(this);
    if (classifiedCount > 0) watched.add(this);
    if (watched.has(this)) counts.push(classifiedCount);
  };
  cluster.run({ forMs: 2_000, until: () => counts.length >= 12 });
  t.same(
    counts.slice(0, 12).map((count) => (count > 50 ? "all" : count <= 1)),
    times(12, (index) => (index % 4 === 0 ? "all" : true)),
  );
});

t.test("M7: on a calm chain a first burst is found within four executions, and the next one on arrival", async (t) => {
  const bench = clusterOf({ consensus: { ...TEST_CONFIG.consensus, heartbeatMs: 1 } });
  const { cluster, node, squat, submitAll } = bench;
  const runBlocks = (count) => {
    const height = node.replica.status.executedHeight + count;
    cluster.run({ forMs: 60_000, until: () => node.replica.status.executedHeight >= height });
  };
  runBlocks(ALERT_EXECUTIONS + 8);
  submitAll(times(40, (nonce) => squat(1, nonce)));
  cluster.run({ forMs: 0 });
  t.equal(node.replica.waiting.deferred.count, 0);
  runBlocks(5);
  t.equal(node.replica.waiting.deferred.count, node.replica.waiting.count - 1);
  const counts = countsAfter(
    bench,
    times(20, (nonce) => squat(2, nonce)),
  );
  t.equal(counts.deferred, counts.count - 2);
});

t.test("M7: a payment that spends what a pending one brings is admitted, and succeeds", async (t) => {
  const { cluster, node, submitAll, isFinal } = clusterOf();
  const before = cluster.balanceOf(node, 4);
  const hashes = submitAll([
    cluster.transfer(1, { to: 2, amount: FUNDS / 2n }),
    cluster.transfer(2, { to: 4, amount: FUNDS }),
    cluster.transfer(2, { to: 4, amount: FUNDS / 4n }),
  ]);
  t.ok(cluster.run({ forMs: 2_000, until: () => hashes.every(isFinal) }));
  t.equal(cluster.balanceOf(node, 4) - before, FUNDS + FUNDS / 4n);
});

t.test(
  "M7: deferred transactions keep nothing out of a small block or a builder's unencrypted part, and old nonces get no place",
  async (t) => {
    const { cluster, node, squat, submitAll, receipts, isFinal } = clusterOf({ blockTransactionsMax: 4 });
    cluster.registerBuilder();
    submitAll(times(60, (nonce) => squat(1, nonce)));
    const [, ...passed] = submitAll(times(4, (nonce) => cluster.transfer(3, { nonce: nonce || 400 })));
    const [honest] = submitAll([cluster.transfer(2)]);
    const { height } = node.finalized.at(-1).header;
    cluster.run({ forMs: 3 });
    t.ok(cluster.opportunityAt(node).material.transactions.length <= 3);
    cluster.run({ forMs: 2_000, until: () => isFinal(honest) });
    t.ok(node.finalized.at(-1).header.height <= height + 3);
    cluster.run({ forMs: 300 });
    t.same(
      receipts().filter(({ hash, code }) => passed.includes(hash) && code !== 0),
      [],
    );
  },
);

t.test("M8: beyond a sixteenth of the pool a sender keeps to its share of the deferred, and may send the same bytes later", async (t) => {
  const bench = clusterOf({ pool: { countMax: 16 * 24, bytesMax: 1_000_000, senderCountMax: 256 } });
  const { cluster, node, squat, submitAll, isFinal } = bench;
  const first = times(40, (nonce) => squat(1, nonce));
  t.match(countsAfter(bench, first), { count: 25, deferred: 24 });
  t.match(node.replica.refusalOf(node.replica.parse(first[39]).transaction), { code: "senderLimit", canRetry: true });
  t.match(
    countsAfter(
      bench,
      times(40, (nonce) => squat(2, nonce)),
    ),
    { count: 25 + 13, deferred: 24 + 12 },
  );
  t.match(
    countsAfter(
      bench,
      times(40, () => cluster.transfer(3)),
    ),
    { count: 25 + 13 + 40 },
  );
  cluster.filter = undefined;
  cluster.run({ forMs: 10_000, until: () => node.replica.waiting.count === 0 });
  const [again] = submitAll([first[39]]);
  t.ok(cluster.run({ forMs: 1_000, until: () => isFinal(again) }));
});

t.test("M9: work that all but the leader hold is ordered in that view, without a timeout", async (t) => {
  for (const kind of ["row", "gossip", "sealed"]) {
    const { cluster, node, bring, isFinal } = clusterOf();
    const { leader, view } = node.replica.status;
    const bytes = kind === "sealed" ? cluster.seal(1) : cluster.transfer(1);
    for (const each of cluster.nodes.filter(({ index }) => index !== leader)) {
      if (kind === "row") bring(each, [bytes]);
      else cluster.hand(each.index, bytes);
    }
    t.ok(cluster.run({ forMs: 500, until: () => isFinal(hashTransaction(bytes)) }), kind);
    t.match(node.finalized.find(({ header }) => header.view >= view).header, { view, proposer: leader });
    const timeouts = cluster.nodes.flatMap(({ effects }) =>
      effects.filter(({ ballot }) => ballot?.kind === "timeout" && ballot.view >= view),
    );
    t.same(timeouts, []);
  }
});

t.test("M9: one transaction leaves in a view, and no row whose signature is forged", async (t) => {
  for (const signer of [1, 2]) {
    const { cluster, node, bring } = clusterOf();
    const follower = cluster.nodes[(node.replica.status.leader + 1) % 4];
    const from = follower.effects.length;
    cluster.filter = () => false;
    bring(
      follower,
      times(3, (nonce) => cluster.sign(1, { nonce, signer, operations: [operationOf({})] })),
    );
    cluster.run({ forMs: 500 });
    const sent = follower.effects.slice(from).flatMap((effect) => (effect.type === "gossipTransactions" ? effect.transactions : []));
    t.equal(sent.length, signer === 1 ? 1 : 0);
  }
});
