/** The guards in a simulated cluster. The test watches the auditor's ledger, to show that the scenario reaches what it is meant to. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { guardEventsOf } from "../sim/events.ts";

t.test("UP6, DM8, X68, X69: guards_plan_members: bots are paused under a plan, restarts and a new validator", async (t) => {
  const seen = new Set<string>();
  const watch = (module) => (context) => {
    const testOracle = module.createTestOracle(context);
    return {
      follow(block, result) {
        for (const { name, why } of guardEventsOf(result)) seen.add(why ?? name);
        return testOracle.follow(block, result);
      },
    };
  };
  const watched = modules.map((module) => (module.name === "guards" ? { ...module, createTestOracle: watch(module) } : module));
  const { violation } = runScenario(readCorpusScenario("guards_plan_members").scenario, { modules: watched });
  t.equal(violation && JSON.stringify(violation), undefined);
  t.same(
    ["loss", "resumed", "protectionSet", "rescued"].filter((name) => !seen.has(name)),
    [],
  );
});
