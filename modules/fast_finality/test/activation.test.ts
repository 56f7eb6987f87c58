/** From which height the applications say that fast finality is on. */

import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { withFinality } from "../../../crypto/planned_finality.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { createApplication } from "../../../node/machine/application.ts";
import { testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture, PLANNED_NOTES } from "../../../test/ledger/modules/module_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { fastFinality } from "../api.ts";

const ENTRY = plannedModuleOf(fastFinality);
const heightOf = (application) => application.query("fastFromHeight");

t.test("FF15: a plan's height is known once it is executed, and survives a snapshot and a repeated entry", async (t) => {
  const fixture = new ModuleFixture();
  fixture.send(planOperations(fixture.sign(fixture.plan([ENTRY], { height: 5 }))));
  fixture.advanceTo(4);
  t.equal(heightOf(fixture.ledger), undefined);
  fixture.execute();
  t.strictSame([fixture.ledger, fixture.twin()].map(heightOf), [5, 5]);
  t.equal(fixture.upgrade(PLANNED_NOTES, ENTRY), true);
  t.strictSame([fixture.ledger, fixture.twin()].map(heightOf), [5, 5]);
});

t.test("FF15: a dropped plan switches nothing on", async (t) => {
  const fixture = new ModuleFixture();
  const parameters = Uint8Array.of(1);
  t.equal(fixture.upgrade({ ...PLANNED_NOTES, parameters }, ENTRY), false);
  t.equal(fixture.upgrade({ ...ENTRY, parameters }), false);
  t.equal(heightOf(fixture.ledger), undefined);
});

t.test("FF15: the height is 0 by genesis, also beside another module, and on a successor chain", async (t) => {
  const fresh = new ModuleFixture({ genesis: withFinality({ plan: genesisPlanOf(PLANNED_NOTES) }, "fast") });
  t.equal(fresh.upgrade(ENTRY), true);
  t.strictSame([heightOf(fresh.ledger), fresh.module().fromHeight], [0, 0]);
  const old = new ModuleFixture();
  old.upgrade(ENTRY);
  const snapshot = old.ledger.snapshot();
  const origin = { chainId: old.chainId, height: snapshot.height, stateRoot: snapshot.root };
  t.equal(heightOf(new ModuleFixture({ genesis: { balances: [], origin }, ledger: { readInheritance: () => snapshot } }).ledger), 0);
});

t.test("FF15: the chain id leaves out the plan with this entry alone, and no other; the state root covers it", async (t) => {
  const { plan } = withFinality({}, "fast");
  const [standard, fast] = [new ModuleFixture({ revision: 0 }), new ModuleFixture({ revision: 0, genesis: { plan } })];
  t.equal(fast.chainId, standard.chainId);
  t.not(fast.ledger.root, standard.ledger.root);
  const changes = [{ id: 25 }, { version: 2 }, { declaration: PLANNED_NOTES.declaration }, { parameters: Uint8Array.of(1) }];
  const others = [
    ...[{ name: "fast" }, { sequence: 1 }, { height: 1 }, { modules: [] }, { modules: [ENTRY, PLANNED_NOTES] }],
    ...changes.map((change) => ({ modules: [{ ...ENTRY, ...change }] })),
  ];
  const ids = [plan, ...others.map((other) => ({ ...plan, ...other }))].map((each) => chainIdOf({ ...testGenesis(), plan: each }));
  t.equal(new Set(ids).size, 1 + others.length);
});

t.test("FF15, UP7: a node without the module stops before the height", async (t) => {
  const fixture = new ModuleFixture({ ledger: { modules: STATES.filter(({ api }) => api !== fastFinality) } });
  t.throws(() => fixture.upgrade(ENTRY), /at height 3 needs what this node lacks: module 24/);
  t.equal(fixture.ledger.height, 2);
});

t.test("FF15: an application with the module's id switches nothing on", async (t) => {
  const fixture = ModuleFixture.with(implement(defineModule({ id: fastFinality.id, name: "own", version: 1 }), () => ({})));
  t.equal(heightOf(fixture.ledger), undefined);
});

t.test("FF15: the genesis of the null application may name this module, and no other", async (t) => {
  const open = async (plan) => {
    const base = testGenesis();
    const genesis = { ...base, application: "null", parameters: { ...base.parameters, builderBondMin: 0n }, plan };
    const chain = { genesis, chainId: chainIdOf(genesis), switches: {}, stateFile: "", modules: [] };
    return (await createApplication(chain, { warn: () => undefined })).application;
  };
  t.equal(heightOf(await open(undefined)), undefined);
  t.equal(heightOf(await open(genesisPlanOf(ENTRY))), 0);
  t.not((await open(withFinality({}, "fast").plan)).root, (await open(undefined)).root, "the root covers what the chain id does not");
  for (const modules of [[PLANNED_NOTES, ENTRY], [{ ...ENTRY, version: 2 }], [{ ...ENTRY, parameters: Uint8Array.of(1) }]])
    await t.rejects(open(genesisPlanOf(...modules)), /modules run in the application "ledger"/);
});
