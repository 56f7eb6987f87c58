/** Priority transactions in the replica. The test declares transfers of PRIORITY_AMOUNT urgent, in place of a module. */

import t from "tap";
import { hashEach, hashTransaction } from "../../../crypto/hashes.ts";
import { PRIORITY_BID_AGE_MS } from "../../../engine/replica/priority_flow.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { BUILDER, createBuiltCluster } from "../../support/built_cluster.ts";
import { TEST_CONFIG } from "../../support/cluster.ts";
import { userOf } from "../../support/sealed_cluster.ts";

const PRIORITY_AMOUNT = 77n;

function clusterOf(options) {
  const cluster = createBuiltCluster({ count: 4, ...options });
  for (const { application } of cluster.nodes) {
    application.plain.priorityClaims = (bytes, start, end) => {
      const { ok, value } = signedTransactionCodec.decode(bytes.slice(start, end));
      const isPriority = ok && value.payload.operations[0].amount === PRIORITY_AMOUNT;
      return isPriority ? [{ group: "test", key: `${value.payload.sender} ${value.payload.nonce}`, rank: 0 }] : undefined;
    };
  }
  cluster.generateKey();
  cluster.run({ forMs: 100 });
  return Object.assign(cluster, { urgent: (user) => cluster.transfer(user, { amount: PRIORITY_AMOUNT }) });
}

const finalBlockOf = ({ finalized }, hash) => finalized.find(({ receipts }) => receipts.some((receipt) => receipt.hash === hash));

/** Four validators and a full node. A builder wins every block, and includes only the senders in `included`. */
function censoredCluster() {
  const cluster = clusterOf({ seed: 31, observers: 1, config: { consensus: { ...TEST_CONFIG.consensus, proposeDelayMs: 20 } } });
  cluster.registerBuilder();
  const included = new Set([userOf(1)]);
  const published = [];
  cluster.intercept = (node, effect) => {
    if (effect.type === "gossipTransactions") published.push(...effect.transactions.map((bytes) => [node.index, hashTransaction(bytes)]));
    if (effect.type !== "buildable") return false;
    const { opportunity } = effect;
    cluster.after(0, () => {
      const material = node.replica.materialFor(userOf(BUILDER), opportunity);
      if (material === undefined) return;
      const tail = material.transactions.filter(({ sender }) => included.has(sender));
      cluster.push(cluster.nodes[opportunity.leader], cluster.bid({ opportunity, material, value: 1n, tail }));
    });
    return false;
  };
  const keepBusy = (ms) => {
    for (let spentMs = 0; spentMs < ms; spentMs += 10) {
      cluster.submit(1, cluster.transfer(1));
      cluster.run({ forMs: 10 });
    }
  };
  keepBusy(100);
  const publishersOf = (hash) => published.filter(([, each]) => each === hash).map(([index]) => index);
  return { cluster, included, keepBusy, publishersOf };
}

t.test("FE6: a builder that always wins keeps a priority transaction out for 200 ms, and an ordinary one for good", async (t) => {
  const { cluster, included, keepBusy } = censoredCluster();
  const [node] = cluster.nodes;
  const ordinary = cluster.submit(0, cluster.transfer(3));
  keepBusy(400);
  t.notOk(finalBlockOf(node, ordinary));
  const urgent = cluster.submit(0, cluster.urgent(2));
  keepBusy(PRIORITY_BID_AGE_MS);
  t.notOk(finalBlockOf(node, urgent), "a young one refuses no bid");
  keepBusy(300);
  t.match(finalBlockOf(node, urgent), { header: { proposer: 0 } }, "the validator of its client refuses first");
  t.equal(finalBlockOf(node, urgent)?.receipts.at(0).hash, urgent);
  included.add(userOf(4));
  const held = cluster.submit(0, cluster.urgent(4));
  keepBusy(200);
  t.ok(finalBlockOf(node, held)?.built, "a bid that holds it is taken");
});

t.test("FE6: a builder cannot keep out a priority transaction that was sent to a full node", async (t) => {
  const { cluster, included, keepBusy, publishersOf } = censoredCluster();
  const [node] = cluster.nodes;
  included.add(userOf(4));
  const [censored, held] = [2, 4].map((user) => cluster.submit(4, cluster.urgent(user)));
  keepBusy(900);
  t.match(finalBlockOf(node, censored), { header: { bidHash: ZERO_HASH } }, "a proposer has refused the bid");
  t.strictSame(publishersOf(censored).toSorted(), [0, 1, 2, 3, 4], "each validator has passed it on once");
  t.ok(finalBlockOf(node, held)?.built);
  t.strictSame(publishersOf(held), [4], "nobody passes on what a bid holds in time");
});

t.test("FE6: a priority transaction enters a full pool, outlasts its author's flood, and is sent apart", async (t) => {
  const cluster = clusterOf({ seed: 32, config: { pool: { countMax: 40, bytesMax: 1_000_000, senderCountMax: 40 } } });
  cluster.filter = () => false;
  const node = cluster.nodes[1];
  const bring = (transactions) => {
    const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[0]) };
    cluster.inject(node, { type: "batch", source, transactions, hashes: hashEach(transactions) });
    cluster.run({ forMs: 1 });
  };
  const ofPeer = cluster.urgent(1);
  bring([ofPeer]);
  for (let batch = 0; batch < 6; batch++) bring(Array.from({ length: 5 }, () => cluster.transfer(2)));
  const fill = (user, count) => Array.from({ length: count }, () => cluster.submit(1, cluster.transfer(user)));
  fill(3, 45);
  const own = Array.from({ length: 30 }, () => cluster.submit(1, cluster.urgent(4)));
  fill(5, 20);
  cluster.run({ forMs: 1 });
  t.equal(node.replica.waiting.count, 40);
  t.ok([hashTransaction(ofPeer), ...own].every((hash) => node.replica.isPending(hash)));
  const sent = node.effects.filter(({ type, isPriority }) => type === "gossipTransactions" && isPriority);
  t.same(
    sent.flatMap(({ transactions }) => transactions.map(hashTransaction)),
    own,
  );
});

t.test("FE7, M2: a priority transaction that was final lately is not admitted again", async (t) => {
  const cluster = clusterOf({ seed: 33 });
  const [node] = cluster.nodes;
  const bytes = cluster.urgent(1);
  const hash = cluster.submit(0, bytes);
  cluster.run({ forMs: 500 });
  t.ok(finalBlockOf(node, hash));
  const { transaction } = node.replica.parse(bytes);
  t.equal(node.replica.priorityCapacityFor(transaction), undefined);
  cluster.inject(node, { type: "transactions", source: { type: "client" }, transactions: [transaction] });
  cluster.run({ forMs: 1 });
  t.equal(node.effects.findLast(({ type }) => type === "admitted").refusal.code, "alreadyFinal");
  t.same(node.replica.status.urgent, { waiting: 0, admitted: 1, demoted: 0 });
});

t.test("FE7: no module is asked about a waiting transaction that a peer sends again", async (t) => {
  const cluster = clusterOf({ seed: 34 });
  cluster.filter = () => false;
  const node = cluster.nodes[1];
  const transactions = [cluster.urgent(1), cluster.transfer(2)];
  const source = { type: "peer", sender: cluster.senderOf(cluster.nodes[0]) };
  const bring = () => {
    cluster.inject(node, { type: "batch", source, transactions, hashes: hashEach(transactions) });
    cluster.run({ forMs: 1 });
  };
  bring();
  let askedCount = 0;
  node.application.plain.priorityClaims = () => void askedCount++;
  bring();
  t.same([askedCount, node.replica.waiting.count, node.replica.status.urgent.waiting], [0, 2, 1]);
});

t.test("W7: there is no room for a transaction that the pool would refuse, unless that is merely full", async (t) => {
  const cluster = clusterOf({ seed: 35, config: { pool: { countMax: 4, bytesMax: 1_000_000, senderCountMax: 2 } } });
  cluster.filter = () => false;
  const { replica } = cluster.nodes[1];
  for (const user of [1, 1, 2, 3]) cluster.submit(1, cluster.transfer(user));
  cluster.run({ forMs: 1 });
  const hasRoom = (user) => replica.priorityCapacityFor(replica.parse(cluster.urgent(user)).transaction) !== undefined;
  t.same([1, 2].map(hasRoom), [false, true]);
});
