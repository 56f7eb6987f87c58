/** When the SDK adds a gas slot, with a node that answers as the test says. exchange/test/released/priced_work.test.ts has a real one. */

import t from "tap";
import { withGas } from "../../client/gas.ts";
import { linked, transfer } from "../../client/index.ts";
import { sendWithGas } from "../../client/modules/more_gas.ts";
import { gasSlot } from "../../types/fees/work.ts";

const ID = "1".repeat(64);
const payments = (count) => new Array(count).fill(transfer({ to: ID, asset: 1, amount: 1n }));
const rpcOf = (asked) => ({ call: async () => asked.push(1) && { ok: true, value: { gas: 10, gasNeeded: 40, isComplete: true } } });
const executed = (operationCodes, proven = "result") => {
  const ok = operationCodes.every((code) => code === 0);
  return { type: "executed", ok, proven, advice: "", status: { operationCodes } };
};
const [OK, LINKED, EXCEEDED] = [0, 1, 92];

t.test("GW12: before sending, a node is asked only about open batches that may need more gas", async (t) => {
  const quote = { weights: [], work: { perGas: 8, base: 64, perMovement: 20 } };
  const cases = [
    ["three transfers fit", payments(3), {}, [undefined, 0]],
    ["an open batch", payments(10), {}, [40, 1]],
    ["no movement is recorded", payments(10), { quote: { ...quote, work: { perMovement: 0 } } }, [undefined, 0]],
    ["revision 0", payments(10), { quote: { weights: [] } }, [undefined, 0]],
    ["the caller's own gas slot", [...payments(10), gasSlot(5)], {}, [5, 0]],
    ["a sealed batch, which is never sent again", linked(payments(10)), { isSealed: true }, [27, 0]],
    ["three sealed transfers", linked(payments(3)), { isSealed: true }, [undefined, 0]],
    ["a sealed batch of which a part could run", payments(10), { isSealed: true }, [27, 0]],
    ["a false quote", payments(10), { isSealed: true, quote: { ...quote, work: { perMovement: 2 ** 40 } } }, [65_535, 0]],
  ];
  for (const [what, operations, how, wanted] of cases) {
    const asked = [];
    const request = { rpc: rpcOf(asked), chainId: ID, sender: ID, operations };
    const slots = await withGas(request, { quote, isSealed: false, isSentOnce: false, ...how });
    t.same([slots.find(({ kind }) => kind === 12)?.index, asked.length], wanted, what);
  }
});

t.test("GW12: operations are sent again only if it is proven that none of them ran", async (t) => {
  const failed = [LINKED, EXCEEDED];
  const cases = [
    ["none ran", [executed(failed), executed([OK, OK, OK])], undefined, {}, [true, [2, 3]]],
    ["one ran", [executed([OK, EXCEEDED])], undefined, {}, [false, [2]]],
    ["the nonce is the caller's", [executed(failed)], undefined, { nonce: 7 }, [false, [2]]],
    ["the fee is the caller's", [executed(failed)], undefined, { fee: 9n }, [false, [2]]],
    ["a sealed content is public now", [executed(failed), executed([OK, OK, OK])], undefined, { sealed: true }, [false, [2]]],
    ["proven afterwards", [executed(failed, "none"), executed([OK, OK, OK])], executed(failed), {}, [true, [2, 3]]],
    ["the node has lied", [executed(failed, "none"), executed([OK, OK, OK])], executed([OK, OK]), {}, [true, [2]]],
    ["only inclusion is proven", [executed(failed, "inclusion")], executed(failed, "inclusion"), {}, [false, [2]]],
    ["it never fits", [1, 2, 3, 4].map(() => executed(failed)), undefined, {}, [false, [2, 3, 3]]],
  ];
  for (const [what, results, proven, options, wanted] of cases) {
    const sent = [];
    const nodes = { ask: (question) => question({ rpc: rpcOf([]), chain: { chainId: ID } }) };
    const session = { options: {}, signer: { id: ID }, nodes };
    const send = async ({ length }) => results[sent.push(length) - 1];
    const [prove, wasSealed] = [async () => proven, () => options.sealed === true];
    const result = await sendWithGas({ session, slots: linked(payments(2)), options, send, prove, wasSealed });
    t.same([result.ok, sent], wanted, what);
    if (!result.ok) t.match(result.advice, /need 40 gas, and have 10\. Send them again with gasSlot\(40\)/);
  }
});

t.test("GW12: a call on a database is repeated with a margin, also if the estimate says that it fits", async (t) => {
  const failed = executed([EXCEEDED]);
  const estimateOf = (gasNeeded, isComplete = true) => ({ ok: true, value: { gas: 10, gasNeeded, isComplete } });
  const cases = [
    ["another call has split the page", estimateOf(10), [failed, executed([OK, OK])], {}, [true, [undefined, 128]]],
    ["no node gives an estimate", { ok: false, failure: { type: "aborted" } }, [failed, executed([OK, OK])], {}, [true, [undefined, 128]]],
    ["the estimate is too low, twice", estimateOf(40), [failed, failed, failed], {}, [false, [undefined, 168, 552]]],
    ["an endless statement", estimateOf(40, false), [failed], {}, [false, [undefined]]],
    ["the failure is not proven", estimateOf(10), [executed([EXCEEDED], "inclusion")], {}, [false, [undefined]]],
    ["no database", estimateOf(10), [failed], { usesDatabase: false }, [false, [undefined]]],
  ];
  for (const [what, estimate, results, more, wanted] of cases) {
    const sent = [];
    const nodes = { ask: (question) => question({ rpc: { call: async () => estimate }, chain: { chainId: ID } }) };
    const send = async (slots) => results[sent.push(slots[1]?.index) - 1];
    const sending = { session: { options: {}, signer: { id: ID }, nodes }, slots: payments(1), options: {}, send, wasSealed: () => false };
    t.same([(await sendWithGas({ ...sending, usesDatabase: true, ...more })).ok, sent], wanted, what);
  }
});

t.test("GW12: a node that only claims the failure is not shown the operations, which may still be sealed", async (t) => {
  const asked = [];
  const nodes = { ask: (question) => question({ rpc: rpcOf(asked), chain: { chainId: ID } }) };
  const session = { options: {}, signer: { id: ID }, nodes };
  const unproven = { type: "unfinished", ok: false, reason: "unproven" };
  const [send, prove] = [async () => executed([LINKED, EXCEEDED], "none"), async () => unproven];
  t.same([await sendWithGas({ session, slots: linked(payments(2)), options: {}, send, prove }), asked], [unproven, []]);
});

t.test("GW18: what a block had no work for is sent again, but only with a proof and a nonce of the SDK's own", async (t) => {
  const full = (proven = "result") => ({ type: "executed", ok: false, proven, status: { code: 118, operationCodes: [] } });
  const done = executed([OK, OK]);
  const cases = [
    ["two full blocks", [full(), full(), done], undefined, {}, [true, 3]],
    ["urgent, with a fixed fee", [full(), done], undefined, { urgent: true, fee: 9n }, [true, 2]],
    ["the nonce is the caller's", [full()], undefined, { nonce: 7 }, [false, 1]],
    ["proven afterwards", [full("none"), done], full(), {}, [true, 2]],
    ["the node has lied", [full("none"), done], done, {}, [true, 1]],
    ["only inclusion is proven", [full("inclusion"), done], undefined, {}, [false, 1]],
    ["a sealed content is public now", [full(), done], undefined, { sealed: true }, [false, 1]],
    ["all blocks are full", new Array(9).fill(full()), undefined, {}, [false, 8]],
  ];
  for (const [what, results, proven, options, wanted] of cases) {
    let sent = 0;
    const send = async () => results[sent++];
    const [prove, wasSealed] = [async () => proven, () => options.sealed === true];
    const result = await sendWithGas({ session: { options: {} }, slots: payments(2), options, send, prove, wasSealed });
    t.same([result.ok, sent], wanted, what);
  }
});
