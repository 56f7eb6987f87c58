/** Bodies of proposals: gathering by hash, the validation result, and what counts as pending work. Pure data in, validation result out. */

import t from "tap";
import { bodyRootOf, hashTransaction } from "../../../../crypto/hashes.ts";
import { blockOf, createBodies } from "../../../../engine/replica/blocks/bodies.ts";
import { createPendingWork } from "../../../../engine/replica/blocks/pending_work.ts";
import type { ParsedTransaction } from "../../../../types/application.ts";
import { PLAIN_BLOCK, type Proposal } from "../../../../types/blocks/block.ts";
import { columnOf } from "../../../../types/collections/hash_column.ts";
import {
  type BlockHash,
  Epoch,
  Height,
  type StateRoot,
  TimestampMs,
  type TransactionHash,
  ValidatorIndex,
  View,
  ZERO_HASH,
} from "../../../../types/ids.ts";
import { EXECUTION_LAG_MAX, UNOPENED_BLOCKS_MAX } from "../../../../types/limits.ts";
import { payloadOf } from "../../../support/chain.ts";
import { createBatches, plain } from "../../mempool/batches.ts";

const transaction = (text: string, expiryHeight = 100): ParsedTransaction => {
  const bytes = payloadOf(text);
  return { hash: hashTransaction(bytes), bytes, sender: "", nonce: 0, expiryHeight: Height.of(expiryHeight), operationCount: 1 };
};

const proposalOf = (transactions: readonly ParsedTransaction[], change: Partial<Proposal["header"]> = {}): Proposal => ({
  header: {
    epoch: Epoch.ZERO,
    height: Height.of(1),
    view: View.of(1),
    proposer: ValidatorIndex.of(0),
    parentHash: ZERO_HASH,
    parentView: View.ZERO,
    timeMs: TimestampMs.of(1),
    bodyRoot: bodyRootOf(transactions.map(({ hash }) => hash)),
    transactionCount: transactions.length,
    bodyBytes: transactions.reduce((sum, { bytes }) => sum + bytes.length, 0),
    executedHeight: Height.ZERO,
    executedRoot: ZERO_HASH as string as StateRoot,
    ...PLAIN_BLOCK,
    ...change,
  },
  parentCertificate: undefined,
  timeoutCertificates: [],
  transactionHashes: transactions.map(({ hash }) => hash),
  lists: [],
  signature: new Uint8Array(64),
});

const [a, b, c] = ["a", "bb", "ccc"].map((text) => transaction(text)) as [ParsedTransaction, ParsedTransaction, ParsedTransaction];
const hashOf = (text: string) => text.padStart(64, "0") as BlockHash;
const from = { type: "self" } as const;
const findNone = () => undefined;
const emptyBatches = () => createBatches().batches;

t.test("createBodies: a body completes as its transactions arrive, in any order and once", async (t) => {
  const bodies = createBodies(emptyBatches());
  const body = bodies.open({
    blockHash: hashOf("1"),
    proposal: proposalOf([a, b, c]),
    from,
    find: (hash) => (hash === b.hash ? b : undefined),
  });
  t.equal(body.state, "incomplete");
  t.same([body.transactions.missing(9), body.transactions.missing(1)], [[a.hash, c.hash], [a.hash]]);
  t.same(bodies.offer(c), []);
  t.same(bodies.offer(c), [], "a second copy changes nothing");
  t.same(bodies.offer(a), [body]);
  t.equal(body.state, "valid");
  t.same(blockOf(body, "copied").transactions, [a.bytes, b.bytes, c.bytes]);
  t.equal(bodies.find(b.hash), b);
});

t.test("createBodies: one transaction completes every body that waits for it", async (t) => {
  const bodies = createBodies(emptyBatches());
  const first = bodies.open({ blockHash: hashOf("1"), proposal: proposalOf([a]), from, find: findNone });
  const second = bodies.open({ blockHash: hashOf("2"), proposal: proposalOf([a]), from, find: findNone });
  t.same(bodies.offer(a), [first, second]);
});

t.test("R2: a body that contradicts its header is invalid", async (t) => {
  const open = (proposal: Proposal) =>
    createBodies(emptyBatches()).open({
      blockHash: hashOf("1"),
      proposal,
      from,
      find: (hash) => [a, b, c].find((held) => held.hash === hash),
    }).state;
  t.equal(open(proposalOf([a, b])), "valid");
  t.equal(open(proposalOf([a, b], { bodyRoot: bodyRootOf([a.hash]) })), "invalid", "root over other hashes");
  t.equal(open(proposalOf([a, a])), "invalid", "one transaction twice");
  t.equal(open(proposalOf([a, b], { bodyBytes: 4 })), "invalid", "wrong size");
  t.equal(open(proposalOf([a, b], { height: Height.of(101) })), "invalid", "an expired transaction");
});

t.test("createBodies: a deleted body no longer waits", async (t) => {
  const bodies = createBodies(emptyBatches());
  bodies.open({ blockHash: hashOf("1"), proposal: proposalOf([a]), from, find: findNone });
  bodies.delete(hashOf("1"));
  t.same(bodies.offer(a), []);
  t.equal(bodies.count, 0);
});

/** A body of two transactions from author 1's batch, and a flood that goes round that author's ring. */
function batchedBody() {
  const { batches, bring } = createBatches({ bytesMax: 400_000 });
  const bodies = createBodies(batches);
  bring(1, [a]);
  const body = bodies.open({ blockHash: hashOf("1"), proposal: proposalOf([a, b]), from, find: findNone });
  bring(1, [b]);
  bodies.offerRows(columnOf([c.hash, b.hash, a.hash]));
  const flood = (): void => {
    for (let name = 0; name < 40; name++) bring(1, [plain(name, { bytes: 20_000 })]);
  };
  return { batches, bodies, body, flood };
}

t.test("SP2, SP3: a body names rows, and copies them out before their author's flood overwrites them", async (t) => {
  const { batches, bodies, body, flood } = batchedBody();
  t.same([body.state, body.transactions.objects], ["valid", []]);
  flood();
  t.equal(batches.find(a.hash), undefined);
  t.strictSame(body.transactions.slice(), [a, b]);
  t.same(bodies.find(b.hash), b, "peers are still served");
  bodies.delete(hashOf("1"));
  t.equal(bodies.find(b.hash), undefined);
});

t.test("SP3: the bytes of a block that is not saved yet outlast its body and a flood", async (t) => {
  const { bodies, body, flood } = batchedBody();
  const { transactions } = blockOf(body, "lent");
  bodies.delete(hashOf("1"));
  flood();
  t.same(transactions, [a.bytes, b.bytes]);
});

t.test("SP3: an executed body serves peers until its room is needed, and copies nothing", async (t) => {
  const { batches, body, flood } = batchedBody();
  batches.remove(body.transactions.hashes);
  body.transactions.noteExecuted();
  batches.collect();
  t.same(batches.find(a.hash), a);
  flood();
  t.same([body.transactions.isWhole, body.transactions.objects], [false, []]);
});

const open = (count: number) => ({ open: count, sealed: 0 });

t.test("createPendingWork: what the tip carries is no work, what a lost view leaves unfinished is", async (t) => {
  const bodies = createBodies(emptyBatches());
  const pooled = new Set<TransactionHash>([a.hash, b.hash]);
  const work = createPendingWork({ bodies, rows: emptyBatches().rows, isPooled: (hash, pool) => pool === "open" && pooled.has(hash) });
  t.equal(work.isAvailable(open(2)), true, "two in the pool, none carried");
  bodies.open({
    blockHash: hashOf("1"),
    proposal: proposalOf([a, b], { parentHash: hashOf("0") }),
    from,
    find: (hash) => (hash === a.hash ? a : b),
  });
  work.setTip(hashOf("1"));
  work.recount({ executedHeight: Height.ZERO, finalHeight: Height.ZERO });
  t.equal(work.isAvailable(open(2)), false, "both are carried by the tip");
  t.equal(work.isAvailable(open(3)), true, "a third came in");
  work.noteViewLost(View.of(1));
  t.equal(work.isAvailable(open(2)), true, "carried but without a CC after a lost view: drive on");
  work.recount({ executedHeight: Height.of(1), finalHeight: Height.of(1) });
  t.equal(work.isAvailable(open(0)), false, "final: nothing left");
});

t.test("M10: a carried transaction whose precheck comes late is counted once, and no other is counted again", async (t) => {
  const bodies = createBodies(emptyBatches());
  const pooled = new Set([a.hash]);
  const asked = new Set();
  const work = createPendingWork({ bodies, rows: emptyBatches().rows, isPooled: (hash) => asked.add(hash) && pooled.has(hash) });
  const proposal = proposalOf([a, b], { parentHash: hashOf("0") });
  bodies.open({ blockHash: hashOf("1"), proposal, from, find: (hash) => (hash === a.hash ? a : b) });
  work.setTip(hashOf("1"));
  t.equal(work.isAvailable(open(1)), false);
  const other = { ...a, hash: hashOf("f") };
  pooled.add(other.hash);
  work.noteWaiting([a, other]);
  t.equal(work.isAvailable(open(2)), true, "no block carries the other");
  pooled.delete(other.hash);
  pooled.add(b.hash);
  asked.clear();
  work.noteWaiting([b]);
  t.equal(work.isAvailable(open(2)), false);
  t.same([...asked], [b.hash]);
});

t.test("createPendingWork: beyond the execution lag nothing is work, whatever waits; a sealed lane ends earlier", async (t) => {
  const bodies = createBodies(emptyBatches());
  const work = createPendingWork({ bodies, rows: emptyBatches().rows, isPooled: () => false });
  const heads = (executedHeight: number) => ({ executedHeight: Height.of(executedHeight), finalHeight: Height.of(executedHeight) });
  const tipAt = (height: number): void => {
    const blockHash = hashOf(`${height}`);
    bodies.open({ blockHash, proposal: proposalOf([], { height: Height.of(height), bodyRoot: bodyRootOf([]) }), from, find: findNone });
    work.setTip(blockHash);
  };
  work.recount(heads(0));
  const isWork = (height: number) => {
    tipAt(height);
    return { open: work.isAvailable(open(1)), sealed: work.isAvailable({ open: 0, sealed: 1 }) };
  };
  t.same(isWork(UNOPENED_BLOCKS_MAX - 1), { open: true, sealed: true });
  t.same(isWork(UNOPENED_BLOCKS_MAX), { open: true, sealed: false });
  t.same(isWork(EXECUTION_LAG_MAX - 1), { open: true, sealed: false });
  t.same(isWork(EXECUTION_LAG_MAX), { open: false, sealed: false });
  work.noteViewLost(View.of(1_000));
  t.same(isWork(EXECUTION_LAG_MAX), { open: false, sealed: false }, "nor is what a lost view left behind");
  work.recount(heads(1));
  t.equal(work.isAvailable(open(1)), true);
});

t.test("createPendingWork: content above the last lost view waits for its CC in peace", async (t) => {
  const bodies = createBodies(emptyBatches());
  const work = createPendingWork({ bodies, rows: emptyBatches().rows, isPooled: () => true });
  const proposal = proposalOf([a], { view: View.of(5) });
  bodies.open({ blockHash: hashOf("1"), proposal, from, find: () => a });
  work.noteViewLost(View.of(4));
  work.setTip(hashOf("1"));
  t.equal(work.isAvailable(open(1)), false);
  work.noteViewLost(View.of(5));
  t.equal(work.isAvailable(open(1)), true);
});
