/** The gas and the size class that the SDK gives joined calls, against the ledger. */

import t from "tap";
import { createOrderGas, withGas } from "../../../client/gas.ts";
import { sizeClassOf } from "../../../client/joining.ts";
import { pend, post } from "../../../client/operations.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { placeOrder } from "../../../exchange/client/market_operations.ts";
import { statements } from "../../../exchange/modules/statements/api.ts";
import {
  gasSlot,
  LANE_SEALED_MAX,
  LANE_WORK_MIN,
  laneEntriesOf,
  MOVEMENT_WORK,
  PART_WEIGHT,
  reservedWorkOf,
} from "../../../types/fees/work.ts";
import { revisionModuleOf } from "../../../types/modules/revision.ts";
import { ALICE, BOB, FEE_ASSET, transfer } from "../ledger_fixture.ts";
import { call } from "../modules/module_fixture.ts";
import { WorkFixture } from "./work_fixture.ts";

const PAY = transfer(BOB, 1n);
const ORDER = placeOrder({ market: 1, side: "buy", price: 1, size: 1, id: 1 });
const QUOTE = { weights: [PART_WEIGHT], work: { perMovement: MOVEMENT_WORK } };
const times = (length, make) => Array.from({ length }, make);
const joined = (operations, orderGas = 0) => withGas({ operations }, { quote: QUOTE, isSealed: true, orderGas });

function watchedFixture(number = 5) {
  const revision = plannedModuleOf(revisionModuleOf(number), { recordDeposit: 5n, recordsMax: 2 ** 25 });
  const fixture = new WorkFixture({ revision, planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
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

t.test("GW20: what a ciphertext leaves of its reserved work is free for later ones, and a full lane reserves its own part", async (t) => {
  const countAfter = (sizeClass) => {
    const fixture = new WorkFixture();
    const lane = [...times(24, () => sealedIn(fixture, sizeClass, [PAY])), ...times(40, () => sealedIn(fixture, 3, [gasSlot(2_048)]))];
    return fixture.resultsOf(lane).filter((result) => result === "ok").length;
  };
  t.equal(countAfter(4), countAfter(0));
  for (let sizeClass = 0; sizeClass <= 8; sizeClass++)
    t.ok((LANE_SEALED_MAX / laneEntriesOf(sizeClass)) * reservedWorkOf(sizeClass) <= LANE_WORK_MIN);
});
