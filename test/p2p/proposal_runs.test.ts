/** SP6: proposals as runs of batches, between a proposer and a receiver whose frames and timers the test carries. */

import * as fc from "fast-check";
import t from "tap";
import { batchIdOf, hashEach, isHashed } from "../../crypto/hashes.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { BatchDirectory } from "../../p2p/links/batch_directory.ts";
import { createProposalRuns } from "../../p2p/links/proposal_runs.ts";
import { decodeRuns, encodeRuns } from "../../p2p/links/runs_frame.ts";
import { bytesEqual, toHex } from "../../types/bytes.ts";
import { columnOf } from "../../types/collections/hash_column.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { encodeMessage, type Message } from "../../types/message.ts";
import { proposal as sample } from "../conformance/samples.ts";
import { hashNamed } from "../support/named_hash.ts";
import { holds } from "../support/property.ts";
import { addressesOf, areLinked, startNode, stopAll, type TestNode, until, validatorsOf, voteMessage } from "./support.ts";

const range = (first: number, count: number) => Array.from({ length: count }, (_, index) => first + index);
const HASHES = range(0, 1_024).map((name) => hashNamed(`${name}`));
const column = (names: readonly number[]) => columnOf(names.map((name) => HASHES[name]));
const [A, B] = [column(range(0, 100)), column(range(100, 100))];

function node(limits = {}) {
  const seen = { asked: [], sent: [], whole: [], malformed: 0, timers: [] };
  const runs = createProposalRuns({
    limits: { ...NETWORK_LIMITS, ...limits },
    nowMs: () => 0,
    after: (_ms, act) => seen.timers.push(act),
    ask: (_to, frame) => seen.asked.push(frame),
    sendWhole: (_to, frame) => seen.sent.push(frame),
    onWhole: (_from, frame) => seen.whole.push(frame),
    onMalformed: () => seen.malformed++,
  });
  return { ...runs, seen };
}

function propose(proposer: ReturnType<typeof node>, names: readonly number[]) {
  const proposal = { ...sample, header: { ...sample.header, transactionCount: names.length }, transactionHashes: column(names) };
  const whole = encodeMessage({ type: "proposal", proposal });
  return { whole, short: proposer.shorten(proposal, () => whole) };
}

/** The proposer has both batches, the receiver those given. */
function pair(...held) {
  const [proposer, receiver] = [node(), node()];
  for (const batch of [A, B]) proposer.noteBatch(2, batch);
  for (const batch of held) receiver.noteBatch(2, batch);
  return { proposer, receiver };
}

t.test("D13, SP6: whatever parts of batches and other hashes a proposal has, its frame comes back byte for byte", async (t) => {
  const parts = fc.array(fc.tuple(fc.nat(250), fc.nat(60)), { maxLength: 8 });
  await holds(
    t,
    fc.property(parts, (list) => {
      const { proposer, receiver } = pair(A, B);
      const { whole, short } = propose(proposer, [...list.flatMap(([first, count]) => range(first, count)), ...range(3, 8)]);
      receiver.onFrame(0, short);
      return short.length < whole.length && receiver.seen.whole.length === 1 && bytesEqual(receiver.seen.whole[0], whole);
    }),
    60,
  );
});

t.test("SP6: a run may begin and end inside its batch; hashes of no batch travel as they are", async (t) => {
  const { proposer } = pair();
  const { runs } = decodeRuns(propose(proposer, [...range(51, 49), 300, ...range(100, 30)]).short);
  t.match(runs, [
    { batch: batchIdOf(A), first: 51, count: 49 },
    { gap: 32, batch: batchIdOf(B), first: 0, count: 30 },
  ]);
  t.equal(propose(proposer, range(300, 50)).short, undefined);
});

t.test("SP6: a proposal that overtook a batch waits for it, and nothing is asked", async (t) => {
  const { proposer, receiver } = pair(A);
  const { whole, short } = propose(proposer, range(0, 200));
  receiver.onFrame(0, short);
  t.same(receiver.seen.whole, []);
  receiver.noteBatch(2, B);
  receiver.seen.timers[0]();
  t.same([receiver.seen.whole, receiver.seen.asked], [[whole], []]);
});

t.test("W16: a batch that the admission thread has not hashed yet is hashed only for a proposal that lacks one", async (t) => {
  for (const isProposalFirst of [false, true]) {
    const { proposer, receiver } = pair(A);
    const batch = range(0, 20).map((byte) => Uint8Array.of(byte));
    const transactionHashes = hashEach([...batch]);
    const proposal = { ...sample, header: { ...sample.header, transactionCount: batch.length }, transactionHashes };
    const whole = encodeMessage({ type: "proposal", proposal });
    proposer.noteBatch(2, transactionHashes);
    if (!isProposalFirst) receiver.noteTransactions(2, batch);
    receiver.onFrame(0, propose(proposer, range(0, 100)).short);
    t.notOk(isHashed(batch));
    receiver.onFrame(
      0,
      proposer.shorten(proposal, () => whole),
    );
    if (isProposalFirst) receiver.noteTransactions(2, batch);
    t.same([receiver.seen.whole[1], receiver.seen.asked], [whole, []]);
  }
});

t.test("SP6: an author withholds a batch: after the wait the proposer sends the whole, once, and the next eight too", async (t) => {
  const { proposer, receiver } = pair(A);
  const { whole, short } = propose(proposer, range(0, 200));
  receiver.onFrame(0, short);
  t.same(receiver.seen.asked, []);
  receiver.seen.timers[0]();
  for (const _ of range(0, 3)) proposer.onFrame(1, receiver.seen.asked[0]);
  t.same(proposer.seen.sent, [whole]);
  const takes = range(0, 9).map(() => propose(proposer, range(0, 8)) && [proposer.takesRuns(1), proposer.takesRuns(3)]);
  t.same(takes, [...range(0, 8).map(() => [false, true]), [true, true]]);
  proposer.onFrame(3, receiver.seen.asked[0]);
  t.equal(proposer.seen.sent.length, 1, "an old proposal is not kept");
});

t.test("SP6: runs that lie are malformed, and give no proposal", async (t) => {
  const { whole, short } = propose(pair().proposer, range(0, 100));
  const changed = (at: number, ...bytes: number[]) => {
    const frame = short.slice();
    frame.set(bytes, at);
    return frame;
  };
  const huge = range(0, BLOCK_TRANSACTIONS_MAX / 64).map(() => ({ position: 0, batch: batchIdOf(A), first: 0, count: 100 }));
  const lies = {
    "beyond its batch": changed(43, 1, 0),
    "far beyond its batch": changed(43, 255, 255),
    "of no hashes": changed(45, 0, 0),
    "of more hashes than a block has": changed(45, 255, 255),
    "together more than a block has": encodeRuns({
      serial: 1,
      whole,
      columnAt: 100,
      runs: huge.map((run, index) => ({ ...run, position: 100 * index })),
    }),
    "beyond the frame": changed(7, 255, 255, 255, 255),
    "in place of the type": changed(7, 0, 0, 0, 0),
    "in a vote": changed(47, 2),
    "more than are there": changed(5, 255, 255),
    none: changed(5, 0, 0),
    "cut short": short.subarray(0, 20),
    "a short request": Uint8Array.of(133, 1),
  };
  for (const [name, frame] of Object.entries(lies)) {
    const { receiver } = pair(A);
    receiver.onFrame(0, frame);
    t.same(receiver.seen, { asked: [], sent: [], whole: [], malformed: 1, timers: [] }, name);
  }
});

t.test("SP6: any change of a frame of runs is survived", async (t) => {
  const { proposer, receiver } = pair(A, B);
  const { short } = propose(proposer, range(50, 100));
  await holds(
    t,
    fc.property(fc.nat(100), fc.nat(255), fc.nat(short.length), (at, byte, cut) => {
      receiver.onFrame(0, short.with(1 + at, byte).subarray(0, 1 + cut));
      return receiver.seen.whole.every(([type]) => type === 1) && receiver.seen.timers.length <= 1;
    }),
    300,
  );
});

t.test(
  "SP6: a flood of unknown ids keeps one proposal and one timer, and a flood of known ones is expanded at a bounded rate",
  async (t) => {
    const { proposer, receiver } = pair(A);
    for (const _ of range(0, 50)) receiver.onFrame(0, propose(proposer, range(100, 100)).short);
    t.same([receiver.seen.timers.length, receiver.seen.asked.length, receiver.seen.malformed], [1, 50, 0]);
    const { whole, short } = propose(
      proposer,
      range(0, 160).flatMap(() => range(0, 100)),
    );
    for (const _ of range(0, 20)) receiver.onFrame(0, short);
    t.equal(receiver.seen.whole.length, Math.floor((4 * 1024 * 1024) / whole.length));
  },
);

t.test("SP6, D5: the directory is bounded, an author's flood removes only its own batches, and an id binds the order", async (t) => {
  const directory = new BatchDirectory(1_000);
  const kept = directory.add("quiet", A);
  const flood = range(0, 100).map((index) => directory.add("loud", column(range(200 + 8 * index, 8))));
  t.same([directory.get(kept), directory.get(flood[0])], [A, undefined]);
  t.equal(flood.filter((id) => directory.get(id) !== undefined).length, Math.floor((1_000 - 132) / 40));
  t.same(directory.runsIn(column(range(200, 8))), []);
  t.equal(directory.add("quiet", column(range(0, 7))), undefined, "too short");
  t.not(batchIdOf(column(range(0, 100).reverse())), kept);
});

t.test("SP6: over real links a proposal travels as runs of a batch; a validator that has lost the batch asks for it whole", async (t) => {
  const validators = validatorsOf(3);
  const nodes: TestNode[] = [];
  t.teardown(() => stopAll(nodes));
  for (const limits of [NETWORK_LIMITS, NETWORK_LIMITS, { ...NETWORK_LIMITS, namedHashesMax: 0, batchWaitMs: 2 ** 30 }])
    nodes.push(await startNode({ validators, self: ValidatorIndex.of(nodes.length), limits, peers: nodes.map(addressesOf) }));
  const [proposer, holder, forgetful] = nodes as [TestNode, TestNode, TestNode];
  await until("all linked", () => areLinked(nodes));
  const proposalsOf = ({ messages }: TestNode) => messages.flatMap(({ message }) => (message.type === "proposal" ? [message] : []));
  const sent: Message[] = [];
  async function proposeNext(): Promise<void> {
    const mark = sent.length + 1;
    const transactions = Array.from({ length: 20 }, (_, index) => Uint8Array.of(mark, index));
    proposer.network.publishTransactions(transactions);
    await until("the batch", () =>
      [holder, forgetful].every(({ messages }) => messages.some(({ message }) => message.transactions?.[0][0] === mark)),
    );
    const header = { ...sample.header, transactionCount: 20 };
    sent.push({ type: "proposal", proposal: { ...sample, header, transactionHashes: hashEach(transactions) } });
    proposer.network.broadcast(sent.at(-1) as Message);
    proposer.network.broadcast(voteMessage(0, mark));
    await until("the vote behind it", () => forgetful.messages.some(({ message }) => message.vote?.ballot.view === mark));
  }
  // Proposals come whole until the stream of batches is open.
  while (proposalsOf(forgetful).length === sent.length && sent.length < 50) await proposeNext();
  t.equal(proposalsOf(forgetful).length, sent.length - 1, "the last one waits for its batch");
  await proposeNext();
  await until("all proposals", () => [holder, forgetful].every((each) => proposalsOf(each).length === sent.length));
  const framesOf = (messages: readonly Message[]) => messages.map((each) => toHex(encodeMessage(each))).sort();
  for (const each of [holder, forgetful]) t.same(framesOf(proposalsOf(each)), framesOf(sent));
});
