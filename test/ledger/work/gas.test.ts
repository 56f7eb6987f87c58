/** Declared gas, gas slots, and the bounds of the lanes and of a block. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { fitsBlockGas } from "../../../engine/replica/offer_flow.ts";
import { WORK_DEFAULTS } from "../../../ledger/modules/limits.ts";
import { fees } from "../../../types/fees/fees.ts";
import { declaredWeightsOf, gasOfOperations, weightsOf } from "../../../types/fees/gas.ts";
import { BLOCK_GAS_MAX } from "../../../types/fees/prices.ts";
import { isBelowPrices } from "../../../types/fees/refusals.ts";
import * as figures from "../../../types/fees/work.ts";
import { BUNDLE_TRANSACTIONS_MAX, SEALED_LANE_BYTES_MAX } from "../../../types/limits.ts";
import { MARKET_OPERATION_KINDS } from "../../../types/markets/market_operation.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { revisionModuleOf } from "../../../types/modules/revision.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { MODULES } from "../../support/modules.ts";
import { builtBy, register } from "../bundle_fixture.ts";
import { BOB, FEE_ASSET, operation, transfer } from "../ledger_fixture.ts";
import { linkedToNext } from "../modules/module_fixture.ts";
import { burn, feeOf, REVISION_4, run, WorkFixture } from "./work_fixture.ts";

const { gasSlot } = figures;
const PLAIN = run("plain");
const PAY = transfer(BOB, 1n);
const times = (count, make) => Array.from({ length: count }, make);
const NO_TARGETS = { sealedFloor: 0, blobFloor: 0, transactionTarget: 0, gasTarget: 0, sealedTarget: 0, blobTarget: 0 };
const feesWith = (weights) => plannedModuleOf(fees, { transactionFloor: 10, gasFloor: 3, ...NO_TARGETS, weights });

t.test("GW1: with fixed fees an operation pays for its declared gas, or for 128, and at revision 0 for its slots", async (t) => {
  const paidIn = (fixture) => [burn(0), PLAIN].map((slots) => fixture.charge(fixture.transaction(slots))[1]);
  t.same(paidIn(new WorkFixture()), [feeOf(2), feeOf(128)]);
  t.same(paidIn(new WorkFixture({ isPriced: false })), [feeOf(1), feeOf(1)]);
  const raised = new WorkFixture({ planned: [feesWith("busy.burn=5,busy.plain=7")] });
  t.same(paidIn(raised), [10 + 3 * 5, 10 + 3 * 128], "`weights` can only raise it");
});

t.test("GW1: a lower offer is refused with the gas and its cost, which is no peer's fault", async (t) => {
  for (const fixture of [new WorkFixture(), new WorkFixture({ planned: [feesWith("")] })]) {
    const { refusal } = fixture.ledger.check(fixture.offering(feeOf(127), PLAIN));
    t.match(refusal, { code: "feeTooLow", advice: `128 gas, which costs ${feeOf(128)} now` });
    t.ok(isBelowPrices(refusal));
    t.ok(isBelowPrices({ ...refusal, advice: "" }), "whatever its advice says");
    t.same(fixture.charge(fixture.offering(feeOf(127), PLAIN)), ["feeTooLow", 0]);
    t.same(fixture.charge(fixture.sealed(feeOf(127), PLAIN)), ["gasLimitExceeded", feeOf(127)]);
    t.same(fixture.charge(fixture.sealed(feeOf(128), PLAIN)), ["ok", feeOf(128)]);
    t.match(fixture.ledger.check(fixture.transaction([gasSlot(65_535), gasSlot(65_535)])), { refusal: { code: "oversize" } });
  }
});

t.test("GW1: for 128 blocks after the raise, execution takes an offer for the slots, also after a restore", async (t) => {
  for (const planned of [[], [feesWith("")]]) {
    const fixture = new WorkFixture({ isPriced: false, planned });
    t.ok(fixture.upgrade(plannedModuleOf(revisionModuleOf(1), { recordDeposit: 0n, recordsMax: 2 ** 25 })));
    const from = fixture.ledger.height;
    t.match(fixture.ledger.check(fixture.offering(feeOf(1), PLAIN)), { ok: false }, "admission does not");
    t.same(fixture.charge(fixture.sealed(feeOf(1), PLAIN)), ["ok", feeOf(1)]);
    t.same(fixture.charge(fixture.offering(feeOf(1) - 1, PLAIN)), ["feeTooLow", 0]);
    fixture.advanceTo(from + 126);
    const [twin, last] = [fixture.twin(), fixture.offering(feeOf(1), PLAIN)];
    twin.execute(fixture.block([last]));
    t.same([fixture.charge(last), twin.root], [["ok", feeOf(1)], fixture.ledger.root]);
    t.same(fixture.charge(fixture.offering(feeOf(1), PLAIN)), ["feeTooLow", 0]);
  }
});

t.test("GW1, GW6: legacy kinds declare gas by name, and transfers, orders, quotes and cancels keep 1", async (t) => {
  const legacy = { operationKinds: [70], operationNames: { heavy: 70 }, transactionKinds: [9], transactionNames: { own: 9 }, codes: {} };
  const old = defineModule({ id: 3, name: "old", version: 1, legacy, gas: { heavy: 5, own: 300 } });
  const weights = weightsOf(declaredWeightsOf([old]));
  t.same([gasOfOperations([{ ...PAY, kind: 70 }, PAY], weights), weights.transactions[9]], [6, 300]);
  t.throws(() => defineModule({ id: 3, name: "old", version: 1, legacy, gas: { havy: 5 } }), /gas.havy/);
  const { place, quote, cancel, cancelAll } = MARKET_OPERATION_KINDS;
  const hot = [OPERATION_KINDS.transfer, place, quote, cancel, cancelAll].map((kind) => ({ ...PAY, kind }));
  t.equal(gasOfOperations(hot, weightsOf(declaredWeightsOf(MODULES.map(({ api }) => api)))), hot.length);
});

t.test("GW3: a gas slot costs and buys its gas, and may follow an operation that must be alone or last", async (t) => {
  const fixture = new WorkFixture();
  t.same(fixture.charge(fixture.transaction([...burn(8 * 102 + 64), gasSlot(100)])), ["ok", feeOf(102)]);
  t.same(fixture.send([...burn(8 * 102 + 65), gasSlot(100)]), ["workExceeded", "ok"]);
  const malformed = [{ flags: 2 }, { asset: 1 }, { reference: 1 }, { index: 0 }].map((fields) => ({ ...gasSlot(1), ...fields }));
  t.same(fixture.send(malformed), ["reservedFlag", "reservedField", "reservedField", "amountZero"]);
  t.same(fixture.send([...run("alone"), gasSlot(9)]), ["ok", "ok"]);
  t.same(fixture.send([...linkedToNext(run("alone")), gasSlot(9)]), ["vetoed", "linkedOperationFailed"]);
  t.same(fixture.send([...run("alone"), gasSlot(9), gasSlot(9)]), ["vetoed", "ok", "ok"]);
  t.same(fixture.send([operation("closeAccount", { asset: FEE_ASSET, account: BOB }), gasSlot(1)]), ["ok", "ok"]);
  t.same(new WorkFixture({ isPriced: false }).send([gasSlot(1)]), ["unknownKind"]);
});

t.test("GW6, GW7: a block's open transactions take 16 gas each beside their own, and rows are read in place", async (t) => {
  const fixture = new WorkFixture();
  const [gasOf, payment] = [fixture.ledger.query("gasCounter"), fixture.transaction([PAY])];
  const rows = (length) => ({
    length,
    at: () => t.fail("a row became an object"),
    locate: (_, span) => Object.assign(span, { bytes: payment.bytes, start: 0, end: payment.bytes.length }) === span,
  });
  t.same([fitsBlockGas(gasOf, rows(7_710)), fitsBlockGas(gasOf, rows(7_711))], [true, false]);
  t.same([gasOf(payment), gasOf(fixture.transaction([...PLAIN, gasSlot(6)]))], [17, 150]);
});

t.test("GW7: a sealed content has its share of the lane", async (t) => {
  const fixture = new WorkFixture();
  const laneOf = (gas) => [fixture.sealed(10 ** 6, [gasSlot(gas)]), ...times(3, () => fixture.sealed(100, [PAY]))];
  t.same([fixture.resultsOf(laneOf(32_768))[0], fixture.resultsOf(laneOf(32_769))[0]], ["ok", "gasLimitExceeded"]);
});

t.test("GW20: from revision 5, a content may have 256 gas for each entry that its size class takes", async (t) => {
  function resultOf(setting, sizeClass, gas) {
    const fixture = new WorkFixture(setting);
    const large = fixture.sealed(10 ** 6, [gasSlot(gas)]);
    large.sealed.sizeClass = sizeClass;
    return fixture.resultsOf([large, ...times(255, () => fixture.sealed(100, [PAY]))])[0];
  }
  for (const [sizeClass, gasMax] of [512, 512, 1_024, 2_048, 2_048].entries())
    t.same([resultOf({}, sizeClass, gasMax), resultOf({}, sizeClass, gasMax + 1)], ["ok", "gasLimitExceeded"], `class ${sizeClass}`);
  t.equal(resultOf({ revision: REVISION_4 }, 3, 513), "gasLimitExceeded");
});

t.test("GW7: a failing bundle holds 1,023 signatures for free at revision 0, and far fewer work than a block's from then on", async (t) => {
  const outcomeOf = (isPriced, gas) => {
    const fixture = new WorkFixture({ isPriced, costs: { gas: { verify: gas, fail: 1 } } });
    fixture.send([register({ account: BOB })], BOB);
    const bundle = times(33, () => [fixture.transaction([...times(31, () => run("verify")).flat(), ...run("fail")])]);
    const groups = bundle.map((transactions) => ({ transactions, isAllOrNone: true }));
    const dry = fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups }).map(({ result }) => result);
    fixture.done.signatures = 0;
    const results = fixture.execute([], { built: builtBy(BOB), bundle }).bundle;
    t.same(dry, results, "a dry run has the same bounds");
    return [fixture.done.signatures, results.at(-1).failed.code];
  };
  t.same(outcomeOf(false, 128), [1_023, TRANSACTION_CODES.operationsFailed]);
  t.same(outcomeOf(true, 128), [4 * 31, TRANSACTION_CODES.gasLimitExceeded], "failed groups count");
  t.same(outcomeOf(true, 1), [33 * 5, TRANSACTION_CODES.operationsFailed], "GW4: too little gas stops them too");
});

t.test("GW10: transactions, the hooks of all modules and those of an application add up to less than 2 s", async (t) => {
  const { BLOCK_WORK_MAX, BLOCK_HOOK_WORK_MAX, SIGNATURE_WORK, SLOT_WORK, DECRYPTION_WORK, LANE_SEALED_MAX, TRANSACTION_GAS } = figures;
  const hooks = new Map(MODULES.map(({ api }) => [api.id, api.costs.hookWork ?? 0]));
  t.ok([...hooks.values()].reduce((sum, work) => sum + work) <= BLOCK_HOOK_WORK_MAX);
  t.ok(BLOCK_WORK_MAX + figures.OVERDRAFT_MAX + BLOCK_HOOK_WORK_MAX + WORK_DEFAULTS.beginBlock + WORK_DEFAULTS.endBlock <= 2_000_000);
  const open = Math.floor(BLOCK_GAS_MAX / (1 + TRANSACTION_GAS)) * (SIGNATURE_WORK + SLOT_WORK);
  const lane = LANE_SEALED_MAX * (SIGNATURE_WORK + DECRYPTION_WORK) + (SLOT_WORK * SEALED_LANE_BYTES_MAX) / 64;
  const bundle = BUNDLE_TRANSACTIONS_MAX * SIGNATURE_WORK + SLOT_WORK * 1_023;
  t.same([open, lane, bundle], [508_860, 688_128, 10_238], "the table in the SPEC");
  t.ok(open + lane + bundle < BLOCK_WORK_MAX, "what cannot be refused fits");
  t.ok((figures.WORK_PER_GAS + SLOT_WORK) * BLOCK_GAS_MAX <= BLOCK_WORK_MAX, "the open lane fits");
});
