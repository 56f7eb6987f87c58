/** Prepaid gas in the kernel, with a module that counts its work outside the state, where no rollback hides it. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { AssertionError, assert } from "../../../types/assert.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { t as field } from "../../../types/schema/index.ts";
import { FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { buildTransaction, FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { builtBy, register } from "../bundle_fixture.ts";
import { ALICE, BOB, FEE_PER_OPERATION, FEE_PER_TRANSACTION, testGenesis } from "../ledger_fixture.ts";
import { call, genesisPlanOf, linkedToNext, ModuleFixture } from "./module_fixture.ts";

const costly = defineModule({
  id: 7,
  name: "costly",
  version: 1,
  operations: { burn: { gas: field.u32 }, fail: {}, prove: {}, halt: {} },
  errors: { failed: "It always does." },
});

const burn = (gas: number) => call(costly, "burn", { gas });
const FAIL = call(costly, "fail");
const feeOf = (slots: number, gas = 0) => BigInt(FEE_PER_TRANSACTION + FEE_PER_OPERATION * (slots + gas));

function setUp(hooks: (context) => object = () => ({})) {
  const burnt: number[] = [];
  const state = implement(costly, (context) => ({
    prepaid: { burn: (head) => field.u32.decode(head, 0) },
    withProof: ["prove"],
    operations: {
      burn: decoded(context, "burn", ({ gas }) => (burnt.push(gas) > 0 ? "ok" : "failed")),
      fail: decoded(context, "fail", () => "failed"),
      prove: decoded(context, "prove", () => (context.isProven(new Uint8Array(1), () => {}) ? "ok" : "failed")),
      halt: () => assert(false, "broken"),
    },
    ...hooks(context),
  }));
  const { parameters } = testGenesis({ rules: 2, builderBondMin: 1_000n });
  const genesis = { parameters, plan: genesisPlanOf(plannedModuleOf(costly)) };
  const fixture = new ModuleFixture({
    revision: 0,
    states: [state],
    genesis,
    ledger: { proofVerifiers: { poll: () => false, wait: () => false } },
  });
  const balances = () => [ALICE, FEE_ACCOUNT].map((account) => fixture.ledger.query("feeBalance", account));
  /** The results of the slots, what the sender has lost, and what the fee account has gained. */
  function charge(slots) {
    const [own, collected] = balances();
    return [fixture.send(slots), own - balances()[0], balances()[1] - collected];
  }
  return { fixture, burnt, charge, balances };
}

t.test("MK37: the gas of all operations is paid before the first, and a failed chain does not refund it", async (t) => {
  const { burnt, charge } = setUp();
  t.same(charge([...burn(7), ...burn(20)]), [["ok", "ok"], feeOf(2, 27), feeOf(2, 27)]);
  t.same(charge([...linkedToNext(burn(9)), ...FAIL]), [["linkedOperationFailed", "failed"], feeOf(2, 9), feeOf(2, 9)]);
  t.same(burnt, [7, 20, 9]);
});

t.test("MK37: if the sender cannot pay for all the gas, it pays only the fee, and only its other operations run", async (t) => {
  const { burnt, charge } = setUp();
  const results = ["insufficientFunds", "failed", "insufficientFunds"];
  t.same([charge([...burn(1), ...FAIL, ...burn(2 ** 32 - 1)]), burnt], [[results, feeOf(3), feeOf(3)], []]);
});

t.test("MK37: an operation with prepaid gas runs neither from a hook nor as a free one", async (t) => {
  const codes: number[] = [];
  const encoded = { module: costly.id, operation: costly.operations.burn.number, payload: Uint8Array.of(5, 0, 0, 0) };
  const { fixture, burnt } = setUp((context) => ({
    endBlock: () => void codes.push(context.operations.execute(encoded)),
    free: { burn: () => 0 },
  }));
  const payload = { chainId: fixture.chainId, sender: ALICE, nonce: FREE_NONCE_MIN, expiryHeight: 9, feeMax: 0n, operations: burn(6) };
  const { transaction } = fixture.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
  const { receipts } = fixture.execute([fixture.transaction(burn(1)), transaction]);
  t.same([codes, fixture.ledger.describeCode(receipts[1].code), burnt], [[MODULE_CODES.vetoed], "feeTooLow", [1]]);
});

t.test("MK39: no group of a bundle runs an operation with prepaid gas, while the unencrypted part of its block does", async (t) => {
  const { fixture, burnt, balances } = setUp();
  fixture.send([register({ account: BOB })], BOB);
  const [before] = balances();
  const groups = [[burn(1), FAIL], [burn(2)]].map((group) => group.map((slots) => fixture.transaction(slots)));
  const { bundle } = fixture.execute([fixture.transaction(burn(3))], { built: builtBy(BOB), bundle: groups });
  const vetoed = { isIncluded: false, position: 0, failed: { operationCodes: [MODULE_CODES.vetoed] } };
  t.match(bundle, [vetoed, vetoed]);
  t.same([burnt, before - balances()[0]], [[3], feeOf(1, 3)]);
});

t.test("MK39: no dry run does the work, neither a builder's nor the one that looks for proofs", async (t) => {
  const { fixture, burnt } = setUp();
  const groups = [true, false].map((isAllOrNone) => ({ transactions: [fixture.transaction(burn(4))], isAllOrNone }));
  const vetoed = { operationCodes: [MODULE_CODES.vetoed] };
  t.match(fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups }), [
    { result: { isIncluded: false, failed: vetoed }, gain: 0n },
    { result: { isIncluded: true, receipts: [vetoed] }, gain: feeOf(1) },
  ]);
  const block = fixture.block([fixture.transaction([...call(costly, "prove"), ...burn(5)])]);
  t.same([fixture.ledger.query("isAwaitingProofs", block), burnt], [false, []]);
  fixture.ledger.execute(block);
  t.same(burnt, [5]);
});

t.test("L22: a dry run that is refused leaves no trace, and after one that throws halfway no block runs", async (t) => {
  const { fixture, burnt } = setUp();
  const groups = [{ transactions: [fixture.transaction(call(costly, "halt"), BOB)], isAllOrNone: true }];
  const dryRun = (terms) => fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups, ...terms });
  t.throws(() => dryRun({ height: 0 }), AssertionError);
  t.same([fixture.send(call(costly, "prove")), fixture.send(burn(8)), burnt], [["failed"], ["ok"], [8]]);
  t.throws(() => dryRun({}), /broken/);
  t.throws(() => fixture.execute(), /left a dry run or a view unfinished/);
});
