/** M6 in the machine: what a sender promised once it pays once, whether it waits in the open pool or the sealed one, in our own block or in a
 *  builder's unencrypted part. Users have 1,000,000; a transfer costs 3, and one unit more for each further operation. */

import t from "tap";
import type { ReplicaEffect } from "../../../../engine/replica/interface.ts";
import type { ParsedTransaction } from "../../../../types/application.ts";
import { NO_BID } from "../../../../types/blocks/bid.ts";
import { type BuiltCluster, createBuiltCluster } from "../../../support/built_cluster.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { operationOf } from "../../../support/sealed_cluster.ts";

const FUNDS = 1_000_000n;
const consensus = { deltaMsMin: 50, deltaMsMax: 2_000, heartbeatMs: 10_000, proposeDelayMs: 0, resendMs: 300, commonHeightsApart: 4_096 };

function idleCluster(seed: number, config: { readonly blockTransactionsMax?: number } = {}): BuiltCluster {
  const cluster = createBuiltCluster({ count: 4, seed, delayMs: [2, 2], config: { consensus, ...config } });
  cluster.generateKey();
  cluster.registerBuilder();
  cluster.run({ forMs: 2_000 });
  return cluster;
}

const nodeAt = (cluster: BuiltCluster, index: number): ClusterNode => cluster.nodes[index] as ClusterNode;
const timeoutsOf = ({ effects }: ClusterNode): number =>
  effects.filter((effect) => effect.type === "signVote" && effect.ballot.kind === "timeout").length;

/** Result codes of what became final at `node`, by name. */
function codesOf({ finalized, application }: ClusterNode, from = 0): Readonly<Record<string, number>> {
  const codes: Record<string, number> = {};
  for (const { receipts } of finalized.slice(from)) {
    for (const { code } of receipts) codes[application.describeCode(code)] = (codes[application.describeCode(code)] ?? 0) + 1;
  }
  return codes;
}

const refusalsOf = ({ effects }: ClusterNode): readonly (string | undefined)[] =>
  effects.flatMap((effect) => (effect.type === "admitted" ? [effect.refusal?.code] : []));

t.test(
  "M6: a sender pays its balance away before twenty others of its own: no block carries one that cannot pay, and nobody waits for it",
  async (t) => {
    const cluster = idleCluster(1);
    const before = cluster.nodes.map(timeoutsOf);
    const from = nodeAt(cluster, 0).finalized.length;
    cluster.submit(0, cluster.transfer(1, { to: 2, amount: FUNDS - 3n - 8n }));
    for (let count = 0; count < 20; count++) cluster.submit(0, cluster.transfer(1));
    cluster.run({ forMs: 10_000 });
    t.same(codesOf(nodeAt(cluster, 0), from), { ok: 3 }, "8 were left: two fees of 3, with a transfer of 1 each");
    t.same(
      cluster.nodes.map(({ replica }) => replica.status.poolTransactions),
      [0, 0, 0, 0],
    );
    t.same(cluster.nodes.map(timeoutsOf), before, "no view is given up");
    for (const { effects } of cluster.nodes) {
      const dropped = effects.flatMap((effect) => (effect.type === "dropped" ? [effect.refusal.code] : []));
      t.equal(dropped.filter((code) => code === "insufficientForFee").length, 18, "each is told of at every validator");
    }
  },
);

t.test("M6: what has to wait for its turn keeps nobody out of a small block", async (t) => {
  const cluster = idleCluster(4, { blockTransactionsMax: 4 });
  const batch = [
    cluster.transfer(1, { to: 2, amount: FUNDS - 3n - 3n }),
    ...Array.from({ length: 12 }, () => cluster.transfer(1)),
    cluster.transfer(3),
  ];
  const transactions = batch.map((bytes) => parsed(cluster, bytes));
  const from = nodeAt(cluster, 0).finalized.length;
  for (const node of cluster.nodes) cluster.inject(node, { type: "transactions", source: { type: "client" }, transactions });
  cluster.run({ forMs: 5_000 });
  const [first] = nodeAt(cluster, 0).finalized.slice(from);
  const places = first?.receipts.map(({ hash }) => transactions.findIndex((each) => each.hash === hash));
  t.same(places, [0, 1, 13], "the first two pay, and the next sender's turn comes at once");
});

t.test("M6: open and sealed promises of a sender count together, whichever came first", async (t) => {
  const cluster = idleCluster(2);
  cluster.submit(0, cluster.transfer(1, { to: 2, amount: FUNDS - 3n - 25n }));
  cluster.run({ forMs: 2_000 });
  const node = nodeAt(cluster, 0);
  t.equal(cluster.balanceOf(node, 1), 25n);
  cluster.filter = () => false;
  const since = refusalsOf(node).length;
  cluster.submitSealed(0, 1, { fee: 10 });
  cluster.submitSealed(0, 1, { fee: 10 });
  cluster.submit(0, cluster.transfer(1));
  cluster.submit(0, cluster.transfer(1));
  cluster.submitSealed(0, 1, { fee: 10 });
  const short = "insufficientForFee";
  t.same(refusalsOf(node).slice(since), [undefined, undefined, undefined, short, short], "23 of 25 are promised");
  const refused = node.effects.findLast((effect) => effect.type === "admitted");
  t.match(refused, { refusal: { canRetry: true } }, "the same bytes may come again when the others are final");
});

/** 256 transfers of 1 in one transaction: 16 KiB for 258. */
function large(cluster: BuiltCluster, { user, nonce }: { readonly user: number; readonly nonce: number }): ParsedTransaction {
  const operations = Array.from({ length: 256 }, () => operationOf({}));
  const bytes = cluster.sign(user, { nonce, operations, feeMax: 1_000n });
  return parsed(cluster, bytes);
}

function parsed(cluster: BuiltCluster, bytes: Uint8Array): ParsedTransaction {
  const result = nodeAt(cluster, 0).replica.parse(bytes);
  if (!result.ok) throw new Error("it parses");
  return result.transaction;
}

t.test("M6: what a sealed transaction pays away takes one place of its sender with it, not a block full", async (t) => {
  const cluster = idleCluster(5);
  const from = nodeAt(cluster, 0).finalized.length;
  cluster.submitSealed(0, 1, { fee: 10, operations: [operationOf({ amount: FUNDS - 10n })] });
  for (let count = 0; count < 20; count++) cluster.submit(0, cluster.transfer(1));
  cluster.run({ forMs: 10_000 });
  const { ok, insufficientForFee = 0 } = codesOf(nodeAt(cluster, 0), from);
  t.ok(insufficientForFee <= 1, `${insufficientForFee} could not pay`);
  t.equal(ok, 1, "the sealed one");
  t.equal(cluster.balanceOf(nodeAt(cluster, 0), 1), 0n);
});

t.test("M6: a builder's unencrypted part is built with only if most of it pays, in its order", async (t) => {
  for (const isPaidAway of [true, false]) {
    const cluster = idleCluster(3);
    const { opportunity, material } = cluster.opportunityAt(nodeAt(cluster, 0));
    const leader = nodeAt(cluster, opportunity.leader);
    const first = parsed(cluster, cluster.transfer(1, { to: 2, amount: isPaidAway ? FUNDS - 3n : 1n }));
    const tail = [first, ...[0, 1, 2, 3].map((nonce) => large(cluster, { user: 1, nonce }))];
    cluster.push(leader, cluster.bid({ opportunity, material, value: 5n, tail }));
    const seen: Extract<ReplicaEffect, { type: "signProposal" }>[] = [];
    cluster.intercept = (_, effect) => {
      if (effect.type === "signProposal") seen.push(effect);
      return false;
    };
    cluster.inject(leader, { type: "transactions", source: { type: "client" }, transactions: tail });
    cluster.run({ forMs: 200 });
    const proposal = seen.find(({ header }) => header.view === opportunity.view);
    t.equal(proposal?.header.bidHash === NO_BID, isPaidAway);
    t.equal(proposal?.header.transactionCount, isPaidAway ? 1 : 5, "what cannot pay yet is not in our own block either");
  }
});
