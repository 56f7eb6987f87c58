/** Publishing again what still waits: gossip has no receipt. */

import t from "tap";
import { hashEach, hashTransaction } from "../../../../crypto/hashes.ts";
import { createRepublisher, REPUBLISH_TRANSACTIONS_MAX } from "../../../../engine/replica/blocks/republish.ts";
import type { ParsedTransaction } from "../../../../types/application.ts";
import { Height, MonotonicMs } from "../../../../types/ids.ts";
import { payloadOf } from "../../../support/chain.ts";
import { createCluster, finalityOf } from "../../../support/cluster.ts";

const at = (ms: number) => MonotonicMs.of(ms);
const parsed = (text: string): ParsedTransaction => {
  const bytes = payloadOf(text);
  return { hash: hashTransaction(bytes), bytes, sender: "", nonce: 0, expiryHeight: Height.of(9), operationCount: 1 };
};

t.test("createRepublisher: publishes again after the interval, again after the next, and never what has left the pool", async (t) => {
  const [a, b] = [parsed("a"), parsed("b")];
  const pool = new Map([a, b].map((transaction) => [transaction.hash, transaction]));
  const republisher = createRepublisher({ intervalMs: 100, countMax: 10, find: (hash) => pool.get(hash) });
  republisher.note(a.hash, at(0));
  republisher.note(b.hash, at(50));
  t.same(republisher.takeDue(at(99)), []);
  t.same(republisher.takeDue(at(100)), [a.bytes]);
  pool.delete(a.hash);
  t.same(republisher.takeDue(at(200)), [b.bytes], "a is final by now");
  pool.delete(b.hash);
  t.same(republisher.takeDue(at(1_000)), []);
  t.equal(republisher.isWaiting, false);
});

t.test("createRepublisher: one repetition is bounded, and so is what is remembered", async (t) => {
  const all = Array.from({ length: REPUBLISH_TRANSACTIONS_MAX + 50 }, (_, index) => parsed(`t ${index}`));
  const pool = new Map(all.map((transaction) => [transaction.hash, transaction]));
  const republisher = createRepublisher({ intervalMs: 100, countMax: REPUBLISH_TRANSACTIONS_MAX + 20, find: (hash) => pool.get(hash) });
  for (const { hash } of all) republisher.note(hash, at(0));
  t.equal(republisher.takeDue(at(100)).length, REPUBLISH_TRANSACTIONS_MAX);
  t.equal(republisher.takeDue(at(100)).length, 20, "the rest comes at the next turn, and no more than was remembered");
});

t.test("republish: a transaction whose gossip was lost to all reaches the leader before its own node leads", async (t) => {
  const lost = new Set([1, 2, 3]);
  const cluster = createCluster({ count: 4, seed: 11 });
  cluster.filter = ({ to, kind }) => kind !== "transactions" || !lost.delete(to);
  cluster.run({ forMs: 100 });
  const hash = cluster.submit(0, payloadOf("lost at first"));
  t.equal(lost.size, 0, "the first copies are dropped");
  const isFinal = () =>
    cluster.nodes.every(({ finalized }) => finalized.some(({ receipts }) => receipts.some((receipt) => receipt.hash === hash)));
  t.ok(cluster.run({ forMs: 10_000, until: isFinal }));
  t.equal(cluster.nodes[0]?.effects.filter(({ type }) => type === "gossipTransactions").length, 2);
});

t.test("M2, NA3: a late copy of a final payload does not wait again, even after a restart", async (t) => {
  const cluster = createCluster({ count: 4, seed: 12 });
  const transactions = [payloadOf("once")];
  const hash = cluster.submit(0, transactions[0]);
  t.ok(cluster.run({ forMs: 10_000, until: () => cluster.nodes[1].disk.store.locate(hash) !== undefined }));
  cluster.crash(1);
  cluster.restart(1);
  for (const [list, isPending] of [
    [transactions, false],
    [[payloadOf("new")], true],
  ]) {
    const hashes = hashEach(list);
    cluster.inject(cluster.nodes[1], {
      type: "batch",
      source: { type: "peer", sender: cluster.senderOf(cluster.nodes[0]) },
      transactions: list,
      hashes,
    });
    t.equal(cluster.nodes[1].replica.isPendingAt(hashes, 0), isPending);
  }
});

t.test("SP6: an author's batches reach one validator only: the others ask for whole proposals, whose blocks become final", async (t) => {
  const cluster = createCluster({ count: 4, seed: 13 });
  const seen = { views: new Set(), requests: 0 };
  cluster.filter = ({ from, to, kind, message }) => {
    if ("runs" in message) seen.views.add(message.proposal.header.view);
    if (kind === "bytes") seen.requests++;
    return kind !== "transactions" || from !== 0 || to === 1;
  };
  cluster.run({ forMs: 100 });
  for (let requestId = 0; requestId < 6; requestId++) {
    const transactions = Array.from({ length: 10 }, (_, index) => payloadOf(`${requestId} ${index}`));
    const hashes = hashEach(transactions);
    cluster.inject(cluster.nodes[0], { type: "batch", source: { type: "client", requestId }, transactions, hashes });
    const isFinal = () => cluster.nodes.every(({ disk }) => disk.store.locate(hashes.at(9)) !== undefined);
    t.ok(cluster.run({ forMs: 10_000, until: isFinal }));
  }
  t.ok(seen.views.size > 0 && seen.requests > 0);
  const finalViews = new Set(finalityOf(cluster.nodes[3]).map(({ view }) => view));
  t.same(
    [...seen.views].filter((view) => !finalViews.has(view)),
    [],
  );
});
