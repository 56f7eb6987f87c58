/** What lies between the halves of a node, with both ends on this thread. */

import { setImmediate } from "node:timers/promises";
import t from "tap";
import { exitCodeOf } from "../../../command/failure.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { createSnapshotSaver } from "../../../node/driver/effects.ts";
import { clientCallsOf, clientCoreOf } from "../../../node/ledger/client_calls.ts";
import { HeldCalls } from "../../../node/ledger/held_calls.ts";
import { createRequestSender } from "../../../node/ledger/sent_messages.ts";
import { createNumberBook } from "../../../node/network/validator_numbers.ts";
import { Calls, createBlockingEnds } from "../../../node/threads/calls.ts";
import { fromPlain, toPlain } from "../../../node/threads/plain.ts";
import { createChannel, openPort } from "../../../node/threads/port.ts";
import { share, stubOf } from "../../../node/threads/stubs.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { MissingModulesError } from "../../../types/modules/missing_modules.ts";
import { ReceiptColumn } from "../../../types/transactions/receipt_column.ts";
import { SplitCheck } from "../../../types/transactions/split_check.ts";
import { hashNamed } from "../../support/named_hash.ts";

function connect(t, target, crossings) {
  const failures = [];
  const fail = (error) => failures.push(error.message);
  const blocking = createBlockingEnds();
  const [main, other] = createChannel({ name: "test", bytesMax: 20_000, isLocal: true }).map(
    (end, side) => new Calls({ port: openPort(end, fail), blocking: blocking[side], openBytesMax: 2_000, fail }),
  );
  for (const calls of [main, other]) t.teardown(() => calls.close());
  return { stub: stubOf(main, share(other, "target", target, crossings)), failures, main };
}

t.test("TH6: columns and lists of bytes cross whole, and a view leaves its buffer behind", async (t) => {
  const ring = Uint8Array.from({ length: 10_000 }, (_, index) => index);
  const hashes = columnOf([hashNamed("a"), hashNamed("b")]);
  const receipts = new ReceiptColumn(
    hashes,
    [0, 1].map((code) => ({ code, operationCodes: [code] })),
  );
  const list = Array.from({ length: 9 }, (_, length) => ring.subarray(100 * length, 101 * length));
  const copy = fromPlain(
    structuredClone(toPlain({ blocks: [{ hashes, receipts }], list, view: ring.subarray(5, 7), paid: 3n, sign() {} })),
  );
  t.strictSame([copy.blocks[0].hashes.slice(), copy.blocks[0].receipts.slice()], [hashes.slice(), receipts.slice()]);
  t.strictSame([copy.list, [...new Uint8Array(copy.view.buffer)], copy.paid, copy.sign], [list, [5, 6], 3n, undefined]);
});

t.test("TH6: a question gets its result, its error or its abort, and the main thread cannot block", async (t) => {
  const target = {
    count: 0,
    add: async (more) => (target.count += more),
    refuse: () => Promise.reject(new Error("refused")),
    wait: (signal) => new Promise((resolve) => signal.addEventListener("abort", () => resolve("aborted"))),
    read: () => 1,
  };
  const { stub, main } = connect(t, target, { count: "number", add: "question", refuse: "question", wait: "question", read: "blocking" });
  t.same([await stub.add(2), stub.count], [2, 2]);
  await t.rejects(stub.refuse(), /refused/);
  t.equal(await stub.wait(AbortSignal.abort()), "aborted");
  t.throws(() => stub.read(), /the main thread waits for no other/);
  const open = stub.wait(new AbortController().signal);
  main.close();
  await t.rejects(open, /has ended/);
});

t.test("TH2, TH6: hints beyond their bound are dropped, and notices that fill the port end the node", async (t) => {
  let count = 0;
  const { stub, failures } = connect(t, { hint: () => void count++, notice() {} }, { hint: "hint", notice: "notice" });
  for (let sent = 0; sent < 100; sent++) stub.hint();
  await setImmediate();
  t.same([count, failures], [4, []]);
  for (let sent = 0; sent < 100; sent++) stub.notice();
  t.same(failures, ['the queue "test" between two threads is full']);
});

t.test("TH2, TH7: a client hears `busy` while too much waits for the engine, and which transactions were known", async (t) => {
  const transactions = [new Uint8Array(1_000), new Uint8Array(1_000).fill(1)];
  const hashes = transactions.map(hashTransaction);
  const engine = clientCallsOf({
    submit: async () => hashes.map((hash) => ({ hash, refusal: undefined })),
    acceptedAtMs: (hash) => (hash === hashes[0] ? performance.now() : undefined),
    closedTo: () => undefined,
  });
  const core = clientCoreOf(connect(t, engine, { admit: "question" }).stub);
  const submit = () => core.submit(transactions, "client");
  const [first, second] = await Promise.all([submit(), submit()]);
  t.same([first.map(({ hash }) => hash), [...first.known]], [hashes, [1]]);
  t.same(
    second.map(({ refusal }) => refusal?.code),
    ["busy", "busy"],
  );
  t.equal((await submit()).at(0).refusal, undefined);
});

t.test("TH7: a call waits until the engine has taken the result before it, but not for a driver that hangs", async (t) => {
  let takenHeight = 4;
  const held = new HeldCalls(() => takenHeight);
  const seen = [];
  held.noteResult(5);
  held.schedule(() => seen.push(takenHeight));
  held.noteRound();
  takenHeight = 5;
  held.noteRound();
  t.same(seen, [5]);
  held.noteResult(6);
  t.equal(await new Promise((resolve) => held.schedule(() => resolve(takenHeight))), 5);
});

t.test("TH7: slow calls leave the event loop a turn between them", async (t) => {
  const held = new HeldCalls(() => 0);
  const done = [];
  for (const call of [1, 2]) held.schedule(() => done.push(call) && Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10));
  t.same(done, [1]);
  await setImmediate();
  t.same(done, [1, 2]);
});

t.test("TH3, UP7: a module that a thread's replay lacks is still the operator's mistake", async (t) => {
  const error = new MissingModulesError({ height: 1, message: "install another release" });
  const { stub } = connect(t, { replay: () => Promise.reject(error) }, { replay: "question" });
  t.equal(await stub.replay().catch(exitCodeOf), 1);
});

t.test("TH8: each snapshot is released once, after it is written, has failed or was passed over", async (t) => {
  const events = [];
  async function saveSnapshot({ height }) {
    await Promise.resolve();
    events.push(`wrote ${height}`);
    if (height === 1) throw new Error("the disk is full");
  }
  const save = createSnapshotSaver({ store: { saveSnapshot }, log: { debug() {}, warn() {} } });
  for (const height of [1, 2, 4_096, 4_097]) save({ height, source: { release: () => events.push(height) } });
  await setImmediate();
  t.same(events, [2, 4_097, "wrote 1", 1, "wrote 4096", 4_096]);
});

t.test("EL4: a newcomer keeps its link while the closing block is with the ledger", async (t) => {
  const setOf = (epoch, keys) => ({ set: { epoch, validators: keys.map((ed25519PublicKey) => ({ ed25519PublicKey })) } });
  const machine = { validators: setOf(0, ["a"]), next: setOf(1, ["a", "b"]) };
  const book = createNumberBook({ genesis: machine.validators.set, machine, boundaryOf: () => undefined });
  Object.assign(machine, { validators: machine.next, next: undefined });
  book.refresh();
  t.equal(book.numberOf("b"), 1);
});

t.test("EL1: the prechecks of one task cross together, and no other request overtakes or waits for them", async (t) => {
  const messages = [];
  const send = createRequestSender((requests) => messages.push(requests.map(({ type }) => type).join()));
  for (const type of ["precheck", "precheck", "retry", "precheck"]) send({ type });
  t.same(messages, ["precheck,precheck", "retry"]);
  await Promise.resolve();
  t.same(messages, ["precheck,precheck", "retry", "precheck"]);
});

t.test("TH6: a signature check keeps its message, which a builder's thread needs for a bundle", async (t) => {
  const keys = { publicKey: Uint8Array.of(1), signature: Uint8Array.of(2) };
  const signature = new SplitCheck({ ...keys, prefix: Uint8Array.of(3), rest: Uint8Array.of(4, 5) });
  t.strictSame(fromPlain(structuredClone(toPlain({ signature }))), { signature: { ...keys, message: Uint8Array.of(3, 4, 5) } });
});
