/** What a client that pays little can do to the admission of others, on the real classes and a clock of the test's own. */

import t from "tap";
import { createAdmissionControl } from "../../../node/ingress/admission_control.ts";
import { ADDRESSES_MAX, addressOf } from "../../../node/ingress/client_addresses.ts";
import { joinAdmissionControls } from "../../../node/ingress/lane_admission.ts";
import { BAD_SIGNATURE } from "../../../node/ingress/refusals.ts";
import { createSignatureWorkers, SIGNATURE_WORKER_FILE } from "../../../node/ingress/signature_workers.ts";
import { ADMISSION_LIMITS, INGRESS_LIMITS, SEALED_ADMISSION_LIMITS, SIGNATURE_QUEUE_LIMITS } from "../../../node/limits.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { hashNamed } from "../../support/named_hash.ts";
import { bench, settle } from "./ingress_bench.ts";

/** The open work that fills the bound before anything is measured. */
const FULL = (ADMISSION_LIMITS.waitMsMax * ADMISSION_LIMITS.workPerSecondMin) / 1_000;
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** Both lanes of one of four validators. */
function node() {
  const state = { nowMs: 0, urgent: 0, open: 0, sealed: 0, more: {} };
  const common = { validatorCount: 4, deltaMs: () => 1e6, nowMs: () => state.nowMs, random: () => 0.5 };
  const open = () => ({ count: state.open, bytes: 0, peers: [], ...state.more });
  const control = joinAdmissionControls({
    open: createAdmissionControl({ ...common, lane: "open", limits: ADMISSION_LIMITS, waiting: open, urgentTotal: () => state.urgent }),
    sealed: createAdmissionControl({
      ...common,
      lane: "sealed",
      limits: SEALED_ADMISSION_LIMITS,
      waiting: () => ({ count: state.sealed, bytes: 0 }),
    }),
  });
  let number = 0;
  /** One request, each transaction with a sender of its own. Returns those that were admitted, and are being checked. */
  function enter(address, count, more = {}) {
    const request = control.admissionRequest(address);
    return times(count, () => ({ client: `${number++}`, address, work: 1, offer: 1, ...more })).filter((each) => !request.enter(each));
  }
  /** The same, and they reach the pool. Returns their receipts. */
  function send(address, count, more = {}) {
    return enter(address, count, more).map((submission) => {
      const hash = hashNamed(submission.client);
      control.leave(submission, hash);
      state[more.isSealed ? "sealed" : "open"]++;
      return { hash, code: 0 };
    });
  }
  function finish(receipts, lane = "open") {
    state[lane] -= receipts.length;
    const header = { transactionCount: receipts.length, sealedCount: lane === "sealed" ? receipts.length : 0, bodyBytes: 0 };
    control.noteFinal([{ header, receipts }]);
  }
  const forge = (address, count) => enter(address, count).map((submission) => control.leave(submission, undefined, BAD_SIGNATURE));
  return { state, control, enter, send, finish, forge };
}

t.test("W8: a client that ignores refusals lowers the bound for its own address only, and a flood from many for all of them", async (t) => {
  const { state, enter, send } = node();
  enter("honest", 0);
  state.urgent++;
  for (const address of ["flood", ...times(20, String)]) enter(address, 100, { isPricedOut: true });
  for (let user = 0; user < FULL / 4; user++) t.equal(send(`user ${user}`, 1).length, 1);
  t.equal(send("honest", 20).length, 20);
  t.same([send("flood", 1), send("7", 1)], [[], []]);
});

t.test("W13: one large sealed request keeps only its own address out", async (t) => {
  const { send } = node();
  t.equal(send("large", 2_000, { isSealed: true }).length, 2_000);
  t.same(send("large", 100, { isSealed: true }), []);
  t.equal(send("honest", 20, { isSealed: true }).length, 20, "W6: nor does its refusal make the rule stricter for others");
  for (let user = 0; user < 20; user++) t.equal(send(`user ${user}`, 1, { isSealed: true }).length, 1);
});

t.test("W13: heavy addresses get equal parts, many small ones share one bound, and a light one's large body is read", async (t) => {
  const { control, send } = node();
  send("first", 4_000);
  t.match([control.refusalFor("first"), control.refusalFor("second")], [{ code: "busy" }, undefined]);
  t.equal(send("second", 4_000).length, FULL / 4 / 2, "half of this validator's share");
  const crowd = node();
  t.equal(times(2 * FULL, (user) => crowd.send(`${user}`, 1)).flat().length, FULL / 2, "as many as from one address");
  const gateway = node();
  t.equal(times(2 * FULL, () => gateway.send("gateway", 1)).flat().length, FULL / 2);
});

t.test("W13: an address whose excess is deferred does not raise the bound for others", async (t) => {
  const { state, send } = node();
  send("squatter", 4_000);
  const deferred = { count: 4_000, bytes: 0 };
  state.more = { deferred, ownDeferred: deferred };
  t.equal(times(2 * FULL, (user) => send(`${user}`, 1)).flat().length, FULL / 2);
});

t.test(
  "W12: after sealed transactions that paid nothing, no request is admitted whole, unless its address has paid for as much",
  async (t) => {
    const dropAs =
      (code) =>
      (receipts, { control, state }) => {
        for (const { hash } of receipts) control.noteDropped(hash, { code });
        state.sealed -= receipts.length;
      };
    const finishAs =
      (code) =>
      (receipts, { finish }) =>
        finish(
          receipts.map((receipt) => ({ ...receipt, code })),
          "sealed",
        );
    const cases = [
      ["the balance is gone", dropAs("insufficientForFee"), false],
      ["the nonce window has moved", finishAs(TRANSACTION_CODES.nonceTooOld), false],
      ["evicted", dropAs("evicted"), true],
      ["paid and failed", finishAs(TRANSACTION_CODES.operationsFailed), true],
    ];
    for (const [title, end, isWhole] of cases) {
      const parts = node();
      const { state, control, enter, send, finish } = parts;
      finish(send("paying", 500, { isSealed: true }), "sealed");
      end(send("first", 500, { isSealed: true }), parts);
      state.nowMs += 30_000;
      const paying = enter("paying", 500, { isSealed: true });
      t.equal(paying.length, 500, title);
      for (const submission of paying) control.leave(submission, undefined);
      t.equal(enter("second", 500, { isSealed: true }).length === 500, isWhole, title);
    }
  },
);

t.test("W12: forgers keep out no new address once they are known, and no paying one from any number of addresses", async (t) => {
  const { enter, send, finish, forge } = node();
  finish(send("paying", 10));
  const forgers = times(100, (index) => `forger ${index}`);
  for (const address of forgers) forge(address, 64);
  t.ok(forgers.flatMap((address) => enter(address, 8)).length < 800, "they fill the bound for each other");
  t.equal(send("new", 10).length, 10);
  for (let index = 0; index <= ADDRESSES_MAX; index++) forge(`fresh ${index}`, 1);
  for (let index = 0; index < FULL; index++) enter(`fresher ${index}`, 1);
  t.same([send("paying", 10).length, send("newer", 1).length], [10, 0]);
});

t.test("W12: a fee buys one trusted check, an address keeps its window while it has checks there, and suspicion ends", async (t) => {
  const { state, control, enter, send, finish, forge } = node();
  const sourceOf = (address) => control.admissionRequest(address).checkSource();
  finish(send("client", 2));
  forge("forger", 100);
  const entered = enter("client", 2);
  t.equal(sourceOf("client"), undefined);
  entered.push(...enter("client", 1));
  t.equal(sourceOf("client"), "unknown clients");
  for (const submission of entered.splice(1)) control.leave(submission, undefined);
  entered.push(...enter("client", 1));
  t.equal(sourceOf("client"), "unknown clients");
  for (const submission of entered) control.leave(submission, undefined, BAD_SIGNATURE);
  enter("client", 1);
  t.equal(sourceOf("client"), "unknown clients", "its forgeries have used up its credit");
  const [suspect] = enter("forger", 1);
  t.equal(sourceOf("forger"), "suspect clients");
  control.leave(suspect, undefined);
  state.nowMs += 60_000;
  forge("another", 100);
  enter("forger", 1);
  t.equal(sourceOf("forger"), "unknown clients");
});

t.test("W11, W12: an honest signature waits behind one window of forgeries, however many there are", async (t) => {
  const { control, forge } = node();
  let checkedCount = 0;
  let checkedBeforeHonest = -1;
  const verifyEd25519 = (_key, message) => {
    const isHonest = new TextDecoder().decode(message) === "honest";
    if (isHonest) checkedBeforeHonest = checkedCount;
    checkedCount++;
    return isHonest;
  };
  const workers = createSignatureWorkers({ ...SIGNATURE_QUEUE_LIMITS, count: 0, workerFile: SIGNATURE_WORKER_FILE, verifyEd25519 });
  t.teardown(() => workers.stop());
  const { ingress, inputs } = bench({
    workers,
    admissionControl: control,
    limits: INGRESS_LIMITS,
    // So little work, as on a fast chain, that the bound admits them all.
    submissionOf: (_, connection, address) => ({ client: connection, address, work: 1 / 64, offer: 1 }),
    parse: (bytes) => ({
      ok: true,
      transaction: { hash: hashNamed(`${bytes}`), bytes, sender: "" },
      signature: { publicKey: new Uint8Array(32), message: bytes, signature: new Uint8Array(64) },
    }),
  });
  const bytesOf = (text) => new TextEncoder().encode(text);
  forge("10.0.0.1", 100);
  const forged = times(40, (port) =>
    ingress.fromClient(
      times(64, (index) => bytesOf(`${port} ${index}`)),
      `10.0.0.1 ${port}`,
    ),
  );
  void ingress.fromClient([bytesOf("honest")], "10.0.0.2 1");
  const codes = (await Promise.all(forged)).flat().map(({ refusal }) => refusal.code);
  await settle();
  t.same([[...new Set(codes)], checkedBeforeHonest, inputs.length], [["badSignature"], 512, 1]);
});

t.test("W3: huge offers on less than half of the work, or on deferred work, leave the price of outbidding as it is", async (t) => {
  function admittedWith({ hugeCount, deferredCount = 0, offers }) {
    const { state, send } = node();
    const deferred = { count: deferredCount, bytes: 0 };
    state.more = { deferred, ownDeferred: deferred };
    send("", deferredCount, { offer: 2 ** 20 });
    send("", hugeCount, { offer: 2 ** 20 });
    send("", 100 - hugeCount, { offer: 3 });
    // Others' work fills the bound.
    Object.assign(state.more, { peers: undefined, count: deferredCount + FULL });
    return offers.map((offer) => send("", 1, { offer }).length);
  }
  t.same(admittedWith({ hugeCount: 49, offers: [5, 6] }), [0, 1]);
  t.same(admittedWith({ hugeCount: 0, deferredCount: 4_000, offers: [5, 6] }), [0, 1]);
  t.same(admittedWith({ hugeCount: 51, offers: [6, 2 ** 21] }), [0, 1]);
});

t.test("W9: at a full node, gossip counts only as far as the latest blocks show such a load", async (t) => {
  const { state, control, enter } = node();
  state.more = { isFullNode: true, count: 20 * FULL };
  const finishBlocks = (transactionCount) => {
    for (let block = 0; block < 4; block++) {
      state.nowMs += 1_000;
      control.noteFinal([{ header: { transactionCount, sealedCount: 0, bodyBytes: 0 }, receipts: [] }]);
    }
  };
  finishBlocks(10);
  t.equal(enter("honest", 20).length, 20);
  finishBlocks(FULL / 4);
  t.equal(enter("honest", 20).length, 0);
  finishBlocks(10);
  t.equal(enter("honest", 20).length, 20);
});

t.test("W13: addressOf drops the port, and all of an IPv6 address but its /64", async (t) => {
  const cases = [
    ["10.0.0.1 80", "10.0.0.1"],
    ["::ffff:10.0.0.1 80", "10.0.0.1"],
    ["2001:db8:1:2:3:4:5:6 80", "2001:db8:1:2"],
    ["2001:db8::5:6 80", "2001:db8:0:0"],
    ["2001::2:3:4:5:6 80", "2001:0:0:2"],
    ["::1 80", "0:0:0:0"],
    ["", ""],
  ];
  for (const [connection, address] of cases) t.equal(addressOf(connection), address);
});

t.test("W12: an honest burst that overflows the queue of checks suspends nothing, and a forgery does", async (t) => {
  for (const [isQueueFull, source] of [
    [true, undefined],
    [false, "suspect clients"],
  ]) {
    const { control } = node();
    const { ingress } = bench({
      ...(isQueueFull && { workers: { verify: () => false } }),
      admissionControl: control,
      submissionOf: (_, connection, address) => ({ client: connection, address, work: 100, offer: 1 }),
    });
    const [{ refusal }] = await ingress.fromClient([Uint8Array.of(isQueueFull ? 1 : 200)], "10.0.0.1 1");
    t.equal(refusal.code, isQueueFull ? "busy" : "badSignature");
    const request = control.admissionRequest("10.0.0.1");
    request.enter({ client: "", address: "10.0.0.1", work: 1, offer: 1 });
    t.equal(request.checkSource(), source);
  }
});
