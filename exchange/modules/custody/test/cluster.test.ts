/** Custody in a simulated cluster. The test watches the auditor's ledger, to show that the scenario reaches what it is meant to. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { stateOf } from "../sim/reads.ts";
import { DEBT } from "../sim/workload.ts";

t.test("UP6, MK41, CU5: custody_plan_members: money comes and goes under a plan, restarts, state sync and a new validator", async (t) => {
  let ledger = undefined as never;
  const watch = (module) => (context) => {
    ledger = context.ledger;
    return module.createTestOracle(context);
  };
  const watched = modules.map((module) => (module.name === "custody" ? { ...module, createTestOracle: watch(module) } : module));
  const { violation } = runScenario(readCorpusScenario("custody_plan_members").scenario, { modules: watched });
  t.equal(violation && JSON.stringify(violation), undefined);
  const { supply, paid, unmatched, alarms, withheld, isUnderRepair } = stateOf(ledger);
  t.ok(supply > 0n && paid > unmatched, "deposits were credited, and withdrawals paid");
  t.same([alarms, withheld, isUnderRepair], [2, DEBT, false], "CU101: only the workload's theft has raised alarms");
});
