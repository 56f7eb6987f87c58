/** The gas and the size class that the SDK gives joined calls, against the ledger. */

import { setImmediate as turnEnd } from "node:timers/promises";
import t from "tap";
import { createOrderGas, withGas } from "../../../client/gas.ts";
import { sizeClassOf } from "../../../client/joining.ts";
import { createJoinedCalls } from "../../../client/modules/joined.ts";
import { pend, post } from "../../../client/operations.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createGasBudget, workBeside } from "../../../engine/replica/offer_flow.ts";
import { placeOrder } from "../../../exchange/client/market_operations.ts";
import { statements } from "../../../exchange/modules/statements/api.ts";
import {
  GAS_DEFAULT,
  gasForWork,
  gasSlot,
  LANE_SEALED_MAX,
  LANE_WORK_MIN,
  laneEntriesOf,
  MOVEMENT_WORK,
  PART_WEIGHT,
  reservedWorkOf,
  revision6EntriesOf,
  revision6ReservedWorkOf,
} from "../../../types/fees/work.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { LONG_KINDS } from "../../../types/modules/long_operation.ts";
import { revisionModuleOf } from "../../../types/modules/revision.ts";
import { t as field } from "../../../types/schema/index.ts";
import { ALICE, BOB, FEE_ASSET, transfer } from "../ledger_fixture.ts";
import { call } from "../modules/module_fixture.ts";
import { busy, DECLARATION, run, WorkFixture } from "./work_fixture.ts";

const PAY = transfer(BOB, 1n);
const ORDER = placeOrder({ market: 1, side: "buy", price: 1, size: 1, id: 1 });
const QUOTE = { weights: [PART_WEIGHT], work: { perMovement: MOVEMENT_WORK } };
const times = (length, make) => Array.from({ length }, make);
const joined = (operations, orderGas = 0) => withGas({ operations }, { quote: QUOTE, isSealed: true, orderGas });

const revisionEntryOf = (number) => plannedModuleOf(revisionModuleOf(number), { recordDeposit: 5n, recordsMax: 2 ** 25 });

function watchedFixture(number = 5) {
  const fixture = new WorkFixture({ revision: revisionEntryOf(number), planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
  for (const account of [ALICE, BOB]) fixture.resultOf(call(statements, "watch", { asset: FEE_ASSET }), account);
  return fixture;
}

t.test("CL68: joined posts between accounts with statements all succeed", async (t) => {
  const fixture = watchedFixture();
  for (const count of [2, 3, 4, 63]) {
    const posts = times(count, () => {
      const pending = fixture.transaction([pend({ to: BOB, asset: FEE_ASSET, amount: 1n })]);
      fixture.resultsOf([pending]);
      return post({ payer: ALICE, nonce: pending.nonce, index: 0, amount: 1n });
    });
    t.same(new Set(fixture.send(await joined(posts))), new Set(["ok"]), `${count} posts`);
  }
});

t.test("CL68: payments leave an order behind them its allowance", async (t) => {
  const fixture = watchedFixture();
  for (const count of [2, 3, 20]) t.notOk(fixture.send(await joined([...times(count, () => PAY), ORDER])).includes("workExceeded"));
  const orderGasOf = createOrderGas({ call: async () => ({ ok: true, value: { orderWork: 160 } }) }, ALICE);
  const calls = [PAY, PAY, ORDER];
  const slots = await joined(calls, await orderGasOf(calls, MOVEMENT_WORK));
  t.equal(8 * (calls.length + slots.at(-1).index) + 64, 40 + 40 + 160, "also that of a large account");
});

function sealedIn(fixture, sizeClass, slots) {
  const transaction = fixture.sealed(10 ** 6, slots);
  transaction.sealed.sizeClass = sizeClass;
  return transaction;
}

t.test("GW20: from revision 5, joined payments run after others have used up the lane's work", async (t) => {
  for (const [revision, expected] of [
    [5, "ok"],
    [4, "blockFull"],
  ]) {
    const fixture = watchedFixture(revision);
    const heavy = times(40, () => sealedIn(fixture, 3, [gasSlot(2_048)]));
    const rest = [256, 32, 4].flatMap((gas) => times(gas === 4 ? 2 : 8, () => sealedIn(fixture, 0, [gasSlot(gas)])));
    const all = await Promise.all([63, 31].map((count) => joined(times(count, () => PAY))));
    const payments = all.map((slots) => sealedIn(fixture, sizeClassOf(slots, QUOTE, { isSealed: true, canPart: true }), slots));
    const results = fixture.resultsOf([...heavy, ...rest, ...payments]);
    t.ok(results.slice(0, heavy.length).includes("blockFull"));
    t.same(results.slice(-2), [expected, expected], `revision ${revision}`);
  }
});

/** The ciphertexts of one client's calls of `plain` in one turn, each with `gas`. */
async function sealedCalls(fixture, { count, gas = GAS_DEFAULT }) {
  const operation = Object.keys(busy.operations).indexOf("plain");
  const quote = { ...QUOTE, weights: [PART_WEIGHT, { kind: LONG_KINDS.head, module: busy.id, operation, gas }] };
  const sent = [];
  function send({ slots }, { canPart }) {
    const sizeClass = sizeClassOf(slots, quote, { isSealed: true, canPart });
    if (sizeClass === undefined) return Promise.resolve({ type: "notSent", reason: "tooManyOperations" });
    sent.push(sealedIn(fixture, sizeClass, slots));
    return new Promise(() => undefined);
  }
  const sendJoined = createJoinedCalls({ session: { options: {} }, single: { send, chainHasParts: () => true, chainCanSeal: () => true } });
  times(count, () => sendJoined({ slots: run("plain"), parts: [{ api: busy, first: 0, gas }] }, {}));
  for (let turn = 0; turn < 2; turn++) await turnEnd();
  return sent;
}

t.test("CL68: an application's encrypted calls run after others have used up the lane's work", async (t) => {
  for (const { count = 1, gas = GAS_DEFAULT, ciphertexts = 1 } of [
    {},
    { count: 15, ciphertexts: 5 },
    { count: 31, gas: 8 },
    { gas: 504 },
  ]) {
    const fixture = new WorkFixture({ costs: { gas: { plain: gas } } });
    const heavy = times(40, () => sealedIn(fixture, 3, [gasSlot(2_048)]));
    const rest = times(20, () => sealedIn(fixture, 0, [gasSlot(128)]));
    const calls = await sealedCalls(fixture, { count, gas });
    const results = fixture.resultsOf([...heavy, ...rest, ...calls]);
    t.ok(results.slice(0, heavy.length).includes("blockFull"));
    t.same(results.slice(-calls.length), new Array(ciphertexts).fill("ok"), `${count} of ${gas} gas`);
  }
});

t.test("GW20: from revision 6, a call of any size with the default gas runs after others have used up the lane's work", async (t) => {
  function resultOf(number, bytes) {
    const operations = { ...DECLARATION.operations, plain: { data: field.bytes(bytes) } };
    const fixture = new WorkFixture({ revision: revisionEntryOf(number), costs: { operations } });
    const slots = call(defineModule({ ...DECLARATION, operations }), "plain", { data: new Uint8Array(bytes) });
    const heavy = times(40, () => sealedIn(fixture, 3, [gasSlot(2_048)]));
    const rest = [256, 32, 4].flatMap((gas) => times(gas === 4 ? 16 : 8, () => sealedIn(fixture, 0, [gasSlot(gas)])));
    return fixture.resultsOf([...heavy, ...rest, sealedIn(fixture, sizeClassOf(slots, QUOTE, { isSealed: true }), slots)]).at(-1);
  }
  const resultsAt = (number) => [26_000, 33_000, 40_000, 53_192].map((bytes) => resultOf(number, bytes));
  t.same(resultsAt(6), ["ok", "ok", "ok", "ok"]);
  t.same(resultsAt(5), ["ok", "blockFull", "blockFull", "blockFull"]);
});

for (const [formed, count] of [
  ["at revision 6", Math.floor((LANE_SEALED_MAX - 1) / revision6EntriesOf(8))],
  ["before the raise", 62],
]) {
  t.test(`GW20: a lane of the largest calls that was formed ${formed} leaves work for all other transactions`, async (t) => {
    const fixture = watchedFixture(6);
    // Recording these payments takes the block twice their allowance (GW16).
    const slots = [...times(217, () => PAY), gasSlot(863)];
    const lane = [...times(count, () => sealedIn(fixture, 8, slots)), sealedIn(fixture, 0, [PAY])];
    const takeGas = createGasBudget(fixture.ledger.query("gasCounter"), 1, workBeside(lane));
    const tail = times(1_500, () => fixture.transaction([transfer(ALICE, 1n)], BOB)).filter(takeGas);
    t.equal(tail.length, 1_500);
    t.same(new Set(fixture.resultsOf([...lane, ...tail]).slice(count)), new Set(["ok"]));
  });
}

t.test("CL68: a call with more gas than any class reserves needs unreserved work, but has 2,048 gas in a long lane", async (t) => {
  for (const [others, expected] of [
    [{ count: 200, sizeClass: 0, slot: PAY }, "ok"],
    [{ count: 40, sizeClass: 3, slot: gasSlot(2_048) }, "blockFull"],
  ]) {
    const fixture = new WorkFixture({ costs: { gas: { plain: 2_048 } } });
    const before = times(others.count, () => sealedIn(fixture, others.sizeClass, [others.slot]));
    t.equal(fixture.resultsOf([...before, ...(await sealedCalls(fixture, { count: 1, gas: 2_048 }))]).at(-1), expected);
  }
});

t.test("GW20: what a ciphertext leaves of its reserved work is free for later ones, and a full lane reserves its own part", async (t) => {
  const countAfter = (sizeClass) => {
    const fixture = new WorkFixture();
    const lane = [...times(24, () => sealedIn(fixture, sizeClass, [PAY])), ...times(40, () => sealedIn(fixture, 3, [gasSlot(2_048)]))];
    return fixture.resultsOf(lane).filter((result) => result === "ok").length;
  };
  t.equal(countAfter(4), countAfter(0));
  for (let sizeClass = 0; sizeClass <= 8; sizeClass++) {
    t.ok(LANE_SEALED_MAX * reservedWorkOf(sizeClass) <= LANE_WORK_MIN * laneEntriesOf(sizeClass));
    t.ok(LANE_SEALED_MAX * revision6ReservedWorkOf(sizeClass) <= LANE_WORK_MIN * revision6EntriesOf(sizeClass));
    t.ok(gasForWork(revision6ReservedWorkOf(sizeClass)) >= 4 * 2 ** sizeClass - 1, "a gas for each slot that the class holds");
  }
});
