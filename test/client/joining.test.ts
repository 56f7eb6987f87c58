/** Which calls share a transaction, and when it leaves. Timers are replaced, so that no test waits or measures. */

import { setImmediate as turnEnd } from "node:timers/promises";
import t from "tap";
import { createJoiner } from "../../client/joiner.ts";
import { canShare, createCallJoiner, isJoining, joinedSizeOf, sizeClassOf, statusOfPart } from "../../client/joining.ts";
import { createJoinedCalls } from "../../client/modules/joined.ts";
import { linked, pend, transfer } from "../../client/operations.ts";
import { cancelOrder, placeOrder } from "../../exchange/client/market_operations.ts";
import { gasSlot, PART_SLOT, PART_WEIGHT } from "../../types/fees/work.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";

const ORDER = placeOrder({ market: 1, side: "buy", price: 1, size: 1, id: 1 });
const PAYMENT = { to: "0".repeat(64), asset: 0, amount: 1n };
const PAY = transfer(PAYMENT);
const LATEST = { weights: [PART_WEIGHT], work: { perMovement: 20 } };
const [LONG] = encodeLongOperation({ module: 200, operation: 0, payload: new Uint8Array(4) });

function openJoiner(t, create = createCallJoiner, verdict = (_calls, _how) => undefined) {
  const sent = [];
  const timers = [];
  t.capture(performance, "now", () => 1_000);
  t.capture(globalThis, "setTimeout", (act, ms) => void timers.push({ act, ms }) ?? 1);
  const join = create((calls, how) => {
    const { promise, resolve } = Promise.withResolvers();
    const reason = verdict(calls, how);
    if (reason !== undefined) return Promise.resolve({ type: "notSent", reason });
    sent.push({ names: calls.map(({ name }) => name), end: () => resolve({ type: "executed" }) });
    return promise;
  });
  async function inOwnTurn(name, more = {}) {
    void join({ name, size: 1, ...more });
    await turnEnd();
  }
  return {
    join: (name, more = {}) => join({ name, size: 1, ...more }),
    inOwnTurn,
    names: () => sent.map(({ names }) => names),
    sent,
    timers,
  };
}

t.test("CL67: a lone call leaves in its turn, and those behind two pending transactions leave together after 50 ms", async (t) => {
  const { inOwnTurn, names, timers } = openJoiner(t);
  for (const name of "ab") await inOwnTurn(name);
  t.strictSame([names(), timers], [[["a"], ["b"]], []]);
  for (const name of "cd") await inOwnTurn(name);
  t.strictSame([names().length, timers.map(({ ms }) => ms)], [2, [50]]);
  timers[0].act();
  await inOwnTurn("full", { size: 63 });
  await inOwnTurn("prompt", { isPrompt: true });
  t.strictSame(names().slice(2), [["c", "d"], ["full"], ["prompt"]]);
});

t.test("CL67: a result ends the wait, and nothing passes the bound on what is under way", async (t) => {
  const { inOwnTurn, names, sent } = openJoiner(t, (send) => createJoiner({ sizeMax: 2, underWayMax: 2, send }));
  for (const name of "abcde") await inOwnTurn(name);
  t.strictSame(names(), [["a"], ["b"]]);
  sent[0].end();
  await turnEnd();
  await turnEnd();
  t.strictSame(names().slice(2), [["c", "d"]]);
});

t.test("CL67, CL25: a steady stream of calls fills the transaction that waits for a turn, and orders pass", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => (nowMs += 100));
  const cases = [
    { slots: [LONG], sealed: false, turns: 8, packed: 10 },
    { slots: [LONG], canSeal: false, turns: 8, packed: 10 },
    { slots: [LONG], sealed: true, turns: 16, packed: 3 },
    { slots: [PAY], sealed: false, turns: 64, packed: 10 },
    { slots: [PAY], sealed: true, turns: 64, packed: 10 },
  ];
  for (const { slots, sealed, canSeal = true, turns, packed } of cases) {
    const sent = [];
    const send = ({ parts }) => new Promise((end) => sent.push({ count: parts.length, end }));
    const single = { send, chainHasParts: () => true, chainCanSeal: () => canSeal };
    const sendJoined = createJoinedCalls({ session: { options: {} }, single });
    const call = (own) => void sendJoined({ slots: own, parts: [{ api: {}, first: 0 }] }, { sealed });
    for (let tick = 0; tick < turns + 5; tick++) {
      for (const own of [slots, slots]) call(own);
      await turnEnd();
    }
    t.equal(sent.length, turns);
    call([ORDER]);
    await turnEnd();
    sent[0].end({ type: "executed" });
    for (let turn = 0; turn < 2; turn++) await turnEnd();
    t.strictSame(
      sent.slice(turns).map(({ count }) => count),
      [1, packed],
    );
  }
});

t.test("CL67: a transaction has at most 63 slots, and a group is never parted", async (t) => {
  const { join, names } = openJoiner(t);
  const group = {};
  void Promise.all([join("a", { size: 61 }), join("entry", { group }), join("b"), join("stop", { group, size: 2 })]);
  await turnEnd();
  t.strictSame(names(), [["a"], ["entry", "stop", "b"]]);
  const countOf = (declaredGas, isOpen) => Math.floor(63 / joinedSizeOf({ slots: [LONG], declaredGas }, { isOpen }));
  t.equal(countOf(128, true), 15, "or 2,048 gas");
  t.strictSame(
    [8, 120, 128, 248, 249, 504].map((gas) => countOf(gas, false)),
    [31, 4, 3, 2, 1, 1],
    "or 504 gas in a ciphertext",
  );
});

t.test("CL67: too much gas halves a transaction, and any other failure ends all its calls at once", async (t) => {
  const { join, names } = openJoiner(t, undefined, ({ length }, { canPart }) => (canPart && length > 2 ? "tooManyOperations" : undefined));
  const group = {};
  for (const name of "abcdefg") void join(name, name > "d" ? { group } : {});
  await turnEnd();
  t.strictSame(names().sort(), [["a", "b"], ["c"], ["d"], ["e", "f", "g"]]);

  for (const reason of ["unanswered", "waitedTooLong"]) {
    let attempts = 0;
    const failing = createCallJoiner(async () => ({ type: "notSent", reason, attempt: ++attempts }));
    t.match(await Promise.all([failing({ size: 1 }), failing({ size: 1 })]), [{ attempt: 1 }, { attempt: 1 }], reason);
  }
});

t.test("CL66: what could fail its neighbours, or lose something among them, is not joined", async (t) => {
  const amendment = linked([cancelOrder({ market: 1, id: 1 }), ORDER]);
  const cases = [
    ["a payment", [PAY], true, true],
    ["orders", [ORDER, ORDER], true, true],
    ["a module's operations, all or none", linked([LONG, LONG]), true, true],
    ["an amendment", amendment, true, false],
    ["a module's operations, each alone", [LONG, LONG], false, false],
    ["an open chain", amendment.slice(0, 1), false, false],
    ["a cancel", [cancelOrder({ market: 1, id: 1 })], false, false],
    ["a pending transfer", [pend(PAYMENT)], false, false],
    ["payments that may need gas", [PAY, PAY, PAY, PAY], false, false],
    ["a gas slot", [PAY, gasSlot(5)], false, false],
    ["a field out of range", [{ ...ORDER, asset: -1 }], false, false],
    ["nothing", [], false, false],
  ];
  for (const [name, slots, ...expected] of cases)
    t.strictSame(
      [true, false].map((isSealed) => canShare({ slots }, { isSealed, isAsked: false })),
      expected,
      name,
    );
  const options = [{}, { join: false }, { joinOrders: false }, { fee: 20n }, { fee: 20n, joinOrders: true }];
  t.strictSame(options.map(isJoining), [true, false, false, false, true]);
});

t.test("CL68: joined calls get the size class of their gas, and part where the chain would not run them safely", async (t) => {
  const [earlier, latest] = [{ weights: [] }, LATEST];
  const classOf = (slots, quote, isSealed = true) => sizeClassOf(slots, quote, { isSealed, canPart: true });
  const classesAt = (quote) => [256, 257, 504, 505, 2_049].map((gas) => classOf([LONG, gasSlot(gas - 1)], quote));
  const ofPayments = [3, 4, 56, 57, 504, 505].map((gas) => classOf([PAY, gasSlot(gas - 1)], latest));
  t.strictSame(ofPayments, [0, 1, 1, 2, 4, undefined], "GW20: the class that reserves their work");
  t.strictSame(classesAt(latest), [4, 4, 4, undefined, undefined]);
  t.strictSame(classesAt(earlier), [0, undefined, undefined, undefined, undefined]);
  t.strictSame(
    [latest, earlier, undefined].map((quote) => classOf([PAY, PART_SLOT, PAY], quote, false)),
    [0, undefined, undefined],
  );
});

t.test("CL68: a single call gets the class that reserves its work, or else the one that reserves most", async (t) => {
  const classesAt = (quote) => [3, 4, 128, 249, 505, 16_384].map((gas) => sizeClassOf([LONG, gasSlot(gas - 1)], quote, { isSealed: true }));
  t.strictSame(classesAt(LATEST), [0, 1, 3, 4, 4, 4]);
  t.strictSame(classesAt({ weights: [] }), [0, 0, 0, 0, 0, 0], "before revision 5 padding reserves nothing");
});

t.test("X28: weights do not let the size class tell an order from a cancel or a payment", async (t) => {
  const quote = { ...LATEST, weights: [PART_WEIGHT, { kind: ORDER.kind, module: 0, operation: 0, gas: 4 }] };
  const contents = [[ORDER], [ORDER, ORDER, ORDER], [cancelOrder({ market: 1, id: 1 })], [PAY]];
  t.strictSame(
    contents.map((slots) => sizeClassOf(slots, quote, { isSealed: true })),
    [1, 1, 1, 1],
  );
});

t.test("X28: where the fee hides the gas, the size class does not tell a module's operations apart", async (t) => {
  const callOf = (module, operation) => encodeLongOperation({ module, operation, payload: new Uint8Array(4) });
  const weights = [8, 64, 128].map((gas, operation) => ({ kind: LONG.kind, module: 200, operation, gas }));
  const quote = { ...LATEST, weights: [PART_WEIGHT, ...weights, { kind: LONG.kind, module: 201, operation: 0, gas: 500 }] };
  const classesOf = (isFeeFlat) => [0, 1, 2, 3].map((number) => sizeClassOf(callOf(200, number), quote, { isSealed: true, isFeeFlat }));
  t.strictSame(classesOf(true), [3, 3, 3, 3]);
  t.strictSame(classesOf(false), [1, 2, 3, 0], "a fee that follows the gas shows it anyway");
});

t.test("CL68: plain orders share no transaction with a group or a module's operation, beside which they would get no gas", async (t) => {
  for (const sealed of [true, false]) {
    const sent = [];
    const send = ({ slots }) => new Promise(() => sent.push(slots.map(({ kind }) => kind)));
    const single = { send, chainHasParts: () => true, chainCanSeal: () => sealed };
    const sendJoined = createJoinedCalls({ session: { options: {} }, single });
    for (const _ of [1, 2]) void sendJoined({ slots: [ORDER], parts: [{ first: 0 }] }, {});
    void sendJoined({ slots: [LONG], parts: [{ api: {}, first: 0 }] }, { join: { group: {} } });
    for (let turn = 0; turn < 2; turn++) await turnEnd();
    t.strictSame(sent, [[ORDER.kind, ORDER.kind], [LONG.kind]]);
  }
});

t.test("CL69: each call gets the status of its own slots", async (t) => {
  const failed = { code: 101, codeName: "operationsFailed" };
  const status = { ...failed, operationCodes: [0, 7, 8], operationCodeNames: ["ok", "a", "b"], advice: "for a" };
  t.strictSame(
    [0, 1, 2].map((first) => statusOfPart(status, { first, count: 1 })),
    [
      { code: 0, codeName: "ok", operationCodes: [0], operationCodeNames: ["ok"] },
      { ...failed, operationCodes: [7], operationCodeNames: ["a"], advice: "for a" },
      { ...failed, operationCodes: [8], operationCodeNames: ["b"] },
    ],
  );
  const full = { code: 120, codeName: "blockFull", operationCodes: [], operationCodeNames: [] };
  t.strictSame(statusOfPart(full, { first: 1, count: 1 }), full, "GW15: what did not run fails for all");
});
