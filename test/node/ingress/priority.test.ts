/** Priority transactions on their way into a node and out to its peers. A transaction is [number, sender]. Numbers from 100 have priority,
 *  and those from 200 are forged. For those from 50 to 99 a hook checks two signatures in vain. The workers respond only when the test
 *  says so, but to urgent checks at once, unless `heldUrgent` is set. */

import t from "tap";
import { createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { createBatchIngress } from "../../../node/ingress/batch_ingress.ts";
import { PriorityAdmission } from "../../../node/ingress/priority_admission.ts";
import { PriorityChecks } from "../../../node/ingress/priority_checks.ts";
import { BUSY } from "../../../node/ingress/refusals.ts";
import { URGENT } from "../../../node/ingress/source_windows.ts";
import { ADMISSION_LIMITS } from "../../../node/limits.ts";
import { createTransactionBatcher } from "../../../p2p/gossip/transaction_batcher.ts";
import { NETWORK_LIMITS } from "../../../p2p/limits.ts";
import { createBatchQueue } from "../../../p2p/links/batch_queue.ts";
import { createTurnEnd } from "../../../p2p/links/turn_end.ts";
import { bench, hashOf, peer, settle } from "./ingress_bench.ts";

const bytesOf = (number, sender = number) => Uint8Array.of(number, sender);
const signatureOf = (bytes) => ({ publicKey: Uint8Array.of(bytes[1], 0, 0), message: bytes, signature: bytes });
const parse = (bytes) => ({
  ok: true,
  transaction: { hash: hashOf(bytes[0]), bytes, sender: `${bytes[1]}`, nonce: bytes[0], expiryHeight: 9, operationCount: 1 },
  signature: signatureOf(bytes),
});
const FLOOD = Array.from({ length: 20 }, (_, index) => bytesOf(index + 1));

function node({ validatorCount = 4, ...change } = {}) {
  const state = { isClosed: false, checkedFirst: 0, jobs: [], arrived: [], penalties: 0, checkedByHooks: 0 };
  const isPriority = ([number]) => {
    if (number >= 50 && number < 100) state.checkedByHooks += 2;
    return number >= 100;
  };
  const checks = new PriorityChecks({
    verify: (...given) => verify(...given),
    isPriorityBatch: (transactions) => transactions.some(isPriority),
    hookSignatureCount: () => state.checkedByHooks,
    validatorCount: () => validatorCount,
    nowMs: () => 0,
  });
  const urgent = new PriorityAdmission(checks, ({ bytes }) => (isPriority(bytes) ? { group: "all", ofGroup: 3, ofSender: 2 } : undefined));
  const verify = (all, done, source) => {
    const respond = () => done(all.map(({ message }) => ({ isValid: message[0] < 200 })));
    if (source === URGENT) state.checkedFirst += all.length;
    const held = source === URGENT ? state.heldUrgent : state.jobs;
    if (all.length === 0 || held === undefined) respond();
    else held.push(respond);
    return true;
  };
  function submit({ type, transactions }) {
    state.arrived.push(...transactions.map((each) => (each.bytes ?? each)[0]));
    if (type === "transactions") for (const { hash } of transactions) queueMicrotask(() => ingress.onAdmitted(hash, undefined));
  }
  const admissionControl = { admissionRequest: () => ({ enter: () => (state.isClosed ? BUSY : undefined) }), leave: () => undefined };
  const { ingress } = bench({ parse, urgent, workers: { verify }, submit, admissionControl, ...change });
  const plain = { read: () => true, signatureOf };
  const penalize = () => state.penalties++;
  const fromBatch = createBatchIngress({ parse, plain, urgent: checks, isPending: () => false, verify, submit, penalize, ...change });
  return {
    state,
    urgent,
    ingress,
    codesOf: async (...transactions) => (await ingress.fromClient(transactions)).map(({ refusal }) => refusal?.code ?? "accepted"),
    batch: (...transactions) => fromBatch({ type: "validator", validator: 2, peer: "author" }, transactions, () => undefined),
    respond: () => state.jobs.splice(0).map((respond) => respond()),
  };
}

t.test("W7: admission control is closed, priority transactions pass within the room of their sender and group", async (t) => {
  const { state, codesOf, urgent } = node();
  state.isClosed = true;
  const codes = await codesOf(bytesOf(1), bytesOf(100, 7), bytesOf(101, 7), bytesOf(102, 7), bytesOf(103), bytesOf(104));
  t.same(codes, ["busy", "accepted", "accepted", "busy", "accepted", "busy"]);
  t.same(await codesOf(bytesOf(102, 7)), ["accepted"], "the verdict frees the room");
  t.same([state.arrived, state.jobs, urgent.pastLimitCount], [[100, 101, 103, 102], [], 4]);
});

t.test("W7: a forger gets one check for each request, and takes no room", async (t) => {
  const { state, codesOf } = node();
  state.isClosed = true;
  t.same(await codesOf(bytesOf(200, 7), bytesOf(201, 7), bytesOf(202, 7)), ["badSignature", "busy", "busy"]);
  t.equal(state.checkedFirst, 1);
  t.same(await codesOf(bytesOf(100, 7), bytesOf(101, 7)), ["accepted", "accepted"]);
});

t.test("W7: signatures that hooks check in vain end a request's checks, and use up a peer's budget", async (t) => {
  const { state, codesOf, urgent } = node();
  state.isClosed = true;
  const vain = Array.from({ length: 50 }, (_, index) => bytesOf(50 + index));
  t.same([new Set(await codesOf(...vain)), state.checkedByHooks], [new Set(["busy"]), 2]);
  for (let round = 0; round < 20; round++)
    urgent.checks.tryFirst("relays", { transactions: vain, signed: vain.map(signatureOf) }, () => undefined);
  t.equal(state.checkedByHooks, 2 + 3 * 100, "three batches exceed the burst of 256");
});

t.test("W7: copies of a transaction, which pay one fee together, get one check and one place", async (t) => {
  const { state, codesOf } = node();
  state.isClosed = true;
  t.same(await codesOf(bytesOf(100, 7), bytesOf(100, 7), bytesOf(100, 7), bytesOf(101, 7)), ["accepted", "busy", "busy", "accepted"]);
  t.equal(state.checkedFirst, 2);
});

t.test("W7: a priority transaction that is final is accepted again and goes nowhere", async (t) => {
  const { state, codesOf } = node({ isFinal: () => true });
  state.isClosed = true;
  t.same([await codesOf(bytesOf(100)), state.arrived, state.checkedFirst], [["accepted"], [], 0]);
});

t.test("W7, FE6: a priority transaction overtakes the checks that wait, but not those of its sender", async (t) => {
  const { state, ingress, batch, respond } = node();
  const requests = [FLOOD, [bytesOf(100)], [bytesOf(101, 5)], [bytesOf(30), bytesOf(102, 30)]].map((each) => ingress.fromClient(each));
  batch(bytesOf(103));
  batch(bytesOf(104, 6));
  batch(bytesOf(105), bytesOf(205));
  requests.push(ingress.fromGossip(peer, [bytesOf(106)]));
  t.same(state.arrived, [100, 103, 106]);
  respond();
  await Promise.all(requests);
  t.same(state.arrived.slice(3 + FLOOD.length), [101, 30, 102, 104]);
  t.equal(state.penalties, 1, "a forged batch is refused as ever");
});

t.test("W7, FE6: while a priority transaction is checked, only its sender's later ones wait for it", async (t) => {
  const { state, ingress, respond } = node();
  state.heldUrgent = [];
  const requests = [FLOOD, [bytesOf(100, 40), bytesOf(31, 40), bytesOf(32)], [bytesOf(33, 40)]].map((each) => ingress.fromClient(each));
  respond();
  state.heldUrgent.shift()();
  respond();
  await Promise.all(requests);
  t.same(state.arrived.slice(FLOOD.length), [32, 100, 31, 33]);
});

t.test("W7, FE6: an attested batch waits for the priority batch before it", async (t) => {
  const { state, batch } = node({ sharedChecks: { take: (each) => each.accept(0) } });
  state.heldUrgent = [];
  batch(bytesOf(100, 7));
  batch(bytesOf(1, 7));
  state.heldUrgent.shift()();
  t.same(state.arrived, [100, 1]);
});

t.test("W7: a transaction that passes buys a forger one more round of nine checks", async (t) => {
  const { state, codesOf } = node();
  state.isClosed = true;
  await codesOf(bytesOf(100), ...Array.from({ length: 50 }, (_, index) => bytesOf(200 + index)));
  t.same([state.checkedFirst, state.arrived], [1 + 9, [100]]);
});

t.test("W7: without a backlog the workers check priority transactions too", async (t) => {
  const { state, batch, codesOf, respond } = node();
  const codes = codesOf(bytesOf(100));
  batch(bytesOf(101));
  respond();
  t.same([await codes, state.arrived, state.checkedFirst], [["accepted"], [100, 101], 0]);
});

t.test(
  "W7, SP11: with shared checks a priority batch is checked at once, within its author's rate, and can still be attested",
  async (t) => {
    const held = [];
    const { state, batch } = node({ sharedChecks: { take: (each) => held.push(each) } });
    for (let count = 0; count < 300; count++) batch(bytesOf(100));
    t.equal(state.arrived.length, 256);
    held[0].check((result) => t.equal(result, "valid"));
    held[0].accept();
    t.equal(state.arrived.length, 256);
  },
);

t.test("W7: in a large set each validator gets fewer urgent checks, and still a whole batch", async (t) => {
  const { state, batch } = node({ validatorCount: 128, sharedChecks: { take: () => undefined } });
  for (let count = 0; count < 4; count++) batch(...Array.from({ length: 64 }, () => bytesOf(100)));
  t.equal(state.checkedFirst, 64);
});

t.test("W8: the backlog bound falls only while a flood and priority work come together", async (t) => {
  const full = (ADMISSION_LIMITS.waitMsMax * ADMISSION_LIMITS.workPerSecondMin) / 1_000;
  function isAdmitted({ refusals, hasPriority, pauseMs = 0, isPricedOut = false }) {
    const state = { count: 0, nowMs: 0, urgent: 0 };
    const control = createAdmissionControl({
      lane: "open",
      limits: ADMISSION_LIMITS,
      waiting: () => ({ count: state.count, bytes: 0 }),
      urgentTotal: () => state.urgent,
      validatorCount: 4,
      deltaMs: () => 10_000,
      nowMs: () => state.nowMs,
      random: () => 0.5,
    });
    const submission = { client: "a", work: 1, offer: 1 };
    const enter = () => control.admissionRequest().enter(submission) ?? control.leave(submission, undefined);
    for (let count = 0; count < 300; count++) enter();
    Object.assign(state, { count: isPricedOut ? 0 : full, urgent: Number(hasPriority) });
    const codes = Array.from({ length: refusals }, () => control.admissionRequest().enter({ ...submission, isPricedOut })?.code);
    t.same([...new Set(codes)], [isPricedOut ? "feeTooLow" : "busy"]);
    Object.assign(state, { count: full / 3, nowMs: pauseMs });
    return enter() === undefined;
  }
  t.notOk(isAdmitted({ refusals: 3_000, hasPriority: true }));
  t.notOk(isAdmitted({ refusals: 3_000, hasPriority: true, isPricedOut: true }), "FE18: a flood that prices keep out is a flood");
  t.ok(isAdmitted({ refusals: 3_000, hasPriority: false }));
  t.ok(isAdmitted({ refusals: 600, hasPriority: true }), "a high load is no flood");
  t.ok(isAdmitted({ refusals: 3_000, hasPriority: true, pauseMs: 4_000 }), "the flood is over");
});

t.test("FE6: priority transactions leave in small batches, before ordinary ones, and despite congestion", async (t) => {
  const sent = [];
  const spread = { isCongested: false, isOverdrawn: false, publish: (all, _, priority) => sent.push([priority, all.length]) };
  const batcher = createTransactionBatcher({ limits: NETWORK_LIMITS, turnEnd: createTurnEnd(), spread });
  batcher.push([bytesOf(1)]);
  batcher.push(
    Array.from({ length: 70 }, (_, index) => bytesOf(100 + index)),
    undefined,
    "urgent",
  );
  await settle();
  t.same(sent.splice(0), [
    ["urgent", 64],
    ["urgent", 6],
    [undefined, 1],
  ]);
  batcher.stop();
  const congested = createTransactionBatcher({
    limits: NETWORK_LIMITS,
    turnEnd: createTurnEnd(),
    spread: { ...spread, isCongested: true },
  });
  congested.push([bytesOf(1)]);
  congested.push([bytesOf(100)], undefined, "urgent");
  await settle();
  t.same(sent, [["urgent", 1]]);
  congested.stop();
});

t.test("FE6: a peer's queue writes priority batches first, and drops them last", async (t) => {
  const written = [];
  const turnEnd = createTurnEnd();
  const queue = createBatchQueue({ limits: { batchQueueBytesMax: 8, writeBytesMax: 100, streamBufferBytesMax: 100 }, turnEnd });
  queue.attach({ status: "open", writeStatus: "writable", send: ([number]) => written.push(number), addEventListener: () => undefined });
  for (const number of [1, 100, 2, 101, 3, 4]) queue.push(bytesOf(number), number >= 100 ? "urgent" : undefined);
  turnEnd.now();
  t.same(written, [100, 101, 3, 4]);
});
