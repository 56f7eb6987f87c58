/** A trial module gets into simulated runs, the scenario library and the mutation run by one entry in the list. */

import { join } from "node:path";
import t from "tap";
import { loadModules, type ModuleSim } from "../../chaos/module_sim.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { findScenario } from "../../chaos/scenario/library.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { actorOf, FEE_ASSET } from "../../chaos/workload/genesis.ts";
import { compose, operation } from "../../chaos/workload/sending.ts";
import { implement } from "../../ledger/modules/interface.ts";
import { caseAt, caseNamed } from "../../simulator/mutants/cases.ts";
import { runScenario } from "../../simulator/run.ts";
import { Height } from "../../types/ids.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { MODULES } from "../support/modules.ts";
import { modules } from "../support/simulator.ts";

const SHORT = scenario("trial_short", { validators: 4, phases: { faultsMs: 500, settleMsMax: 5_000 } }).build();
const SECRET_KEY = new Uint8Array(32).fill(7);
const AMOUNT = 123_456_789n;

/** The release's list with one more entry, whose state adds nothing to the ledger. */
function withTrial(sim: ModuleSim) {
  const api = defineModule({ id: 200, name: "trial", version: 1 });
  return loadModules([
    ...MODULES,
    { api, state: async () => ({ state: implement(api, () => ({ operations: {}, queries: {} })) }), sim: async () => ({ sim }) },
  ]);
}

t.test("SIM8: a module whose hooks add nothing leaves the trace as it is", async (t) => {
  const idle = await withTrial({ genesis: () => undefined, createModel: () => undefined, startWorkload: () => undefined });
  t.equal(runScenario(SHORT, { modules: idle }).traceHash, runScenario(SHORT, { modules }).traceHash);
});

t.test("SIM8: a module's accounts are funded, its workload is executed, and its model sees the operations", async (t) => {
  const amounts: bigint[] = [];
  const trial = await withTrial({
    genesis: ({ ed25519 }) => ({ feePayers: [actorOf(ed25519, SECRET_KEY)] }),
    createModel: () => ({ execute: ({ amount }) => void amounts.push(amount) }),
    startWorkload({ workload, ed25519 }) {
      const transfer = operation("transfer", { asset: FEE_ASSET, account: FEE_ACCOUNT, amount: AMOUNT });
      const composed = compose(workload, actorOf(ed25519, SECRET_KEY), [transfer], { expiryHeight: Height.of(1_000) });
      workload.simulatedClient.send({ client: 99, ...composed }, 1_000);
      return {};
    },
  });
  t.equal(runScenario(SHORT, { modules: trial }).violation, undefined);
  t.equal(amounts.filter((amount) => amount === AMOUNT).length, 1);
});

const FAILING: readonly (readonly [hook: string, sim: ModuleSim, invariant: string, detail: RegExp])[] = [
  ["findError", { createModel: () => ({ findError: () => "the trial is broken" }) }, "conservation", /At height 1, the trial is broken/],
  ["rootParts", { createModel: () => ({ rootParts: () => ({ meta: [[60, 4, 1]] }) }) }, "outcomes", /state root/],
  ["outstanding", { startWorkload: () => ({ outstanding: () => ["a trial reply"] }) }, "progress", /Still due: a trial reply\./],
];

for (const [hook, sim, invariant, detail] of FAILING) {
  t.test(`SIM8: a module's ${hook} disagrees with the run, ${invariant} is violated`, async (t) => {
    t.match(runScenario(SHORT, { modules: await withTrial(sim) }).violation, { invariant, detail });
  });
}

t.test("SIM8: a module's scenarios are found, and searched for planted bugs", async (t) => {
  const directory = t.testdir({ corpus: { "trial_short.yaml": writeScenario(SHORT) } });
  const trial = await withTrial({ directory });
  t.match(findScenario("trial_short", trial), { ok: true, scenario: { name: "trial_short" } });
  t.match(findScenario("trial_short", modules), { ok: false });
  const { name, run } = caseAt(caseNamed("trial_short", trial), undefined, trial);
  t.match(name.replay.at(-1), join("corpus", "trial_short.yaml"));
  t.equal(await run(), undefined);
});

t.test("SIM8: the planted bugs of a declared module are searched in seeds with that module", async (t) => {
  const { name } = caseAt(1, "trial", await withTrial({}));
  t.strictSame(name.replay, ["scripts/simulate.ts", "--module", "trial", "--seed", "2"]);
});
