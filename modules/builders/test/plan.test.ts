/** An upgrade plan activates the builders on a chain whose genesis has `builderBondMin` 0. */

import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { ALICE, FEE_ASSET, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { ModuleFixture, publicKeyOf, validatorsOf } from "../../../test/ledger/modules/module_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { builders } from "../api.ts";
import { BOND_MIN, builtBy, register, unbond, withdraw } from "./builder_fixture.ts";

const PLANNED = plannedModuleOf(builders, { bondMin: BOND_MIN });
const balanceOf = (ledger, validator: number) =>
  ledger.query("account", { account: publicKeyOf(validator), asset: FEE_ASSET }).record?.available;

t.test(
  "UP9, L17: builders register from the plan's height on, and pay proposers, also after a restore and on a successor chain",
  async (t) => {
    const fixture = new ModuleFixture();
    const { ledger } = fixture;
    const plan = fixture.plan([PLANNED]);
    t.equal(fixture.resultOf(planOperations(fixture.sign(plan))), "ok");
    t.same([fixture.resultOf([register()]), ledger.takesBids, ledger.height], ["buildersOff", false, plan.height - 1]);
    t.same(fixture.send([register({ amount: BOND_MIN - 1n }), register()]), ["bondTooLow", "ok"]);
    t.same([fixture.result.bidders, ledger.takesBids], [[{ account: ALICE, before: undefined }], true]);
    const twin = fixture.twin();
    const block = fixture.block([], { built: builtBy(ALICE, { value: 40n, proposer: publicKeyOf(1) }) });
    t.equal(twin.execute(block).stateRoot, ledger.execute(block).stateRoot);
    t.same([twin.takesBids, twin.query("bidderBondMin"), balanceOf(twin, 1)], [true, BOND_MIN, 40n]);

    const origin = { chainId: fixture.chainId, height: ledger.height, stateRoot: ledger.root };
    const genesis = { ...fixture.genesis, balances: [], origin, validators: validatorsOf([5]) };
    const next = createLedger({ genesis, chainId: chainIdOf(genesis), modules: STATES, readInheritance: () => ledger.snapshot() });
    t.same([next.takesBids, balanceOf(next, 5)], [true, 0n]);
  },
);

t.test("E16: a successor chain keeps a builder's bond and the rest of its suspension, and starts its unbonding again", async (t) => {
  const { parameters } = testGenesis({ rules: 2, builderBondMin: BOND_MIN });
  const old = new ModuleFixture({ genesis: { parameters } });
  old.send([register({ amount: 5_000n }), unbond]);
  for (let count = 0; count < 3; count++) old.ledger.execute(old.block([], { built: builtBy(ALICE, { failed: true }) }));
  old.advanceTo(old.ledger.height + 100);
  const snapshot = old.ledger.snapshot();
  const origin = { chainId: old.chainId, height: snapshot.height, stateRoot: snapshot.root };
  const next = new ModuleFixture({ genesis: { parameters, balances: [], origin }, ledger: { readInheritance: () => snapshot } });
  t.hasStrict(next.ledger.query("bidder", ALICE), { bond: 5_000n, boxedUntil: 256 - 100 });
  next.nextNonce(ALICE);
  next.advanceTo(1_023);
  t.same([next.resultOf([withdraw]), next.resultOf([withdraw])], ["bondLocked", "ok"]);
});

t.test("UP9: no plan changes the minimum bond of a chain that has builders", async (t) => {
  const fixture = new ModuleFixture({ genesis: { parameters: testGenesis({ rules: 2, builderBondMin: 5n }).parameters } });
  t.equal(fixture.upgrade(PLANNED), false);
  t.match(fixture.result.moduleFailures[0].message, /builders is active already/);
  t.equal(fixture.ledger.query("bidderBondMin"), 5n);
  t.match(fixture.ledger.modules.configured, [{ api: { name: "builders" }, fromHeight: 0 }]);
});
