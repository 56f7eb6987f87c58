/** Series in a simulated cluster. The test watches the auditor's ledger, to show that the scenario reaches what it is meant to. */

import t from "tap";
import { runScenario } from "../../../simulator/run.ts";
import { modules, readCorpusScenario } from "../../../test/support/simulator.ts";
import { eventsOf, marginOf } from "../../margin/sim/tables.ts";
import { optionsEventsOf } from "./options_fixture.ts";

t.test("UP6, DM8, MC1, MC4, MC5: options_plan_members: series live and end under a plan, restarts and a new validator", async (t) => {
  const seen = new Set<string>();
  const watched = modules.map((module) => {
    if (module.name !== "options") return module;
    const createTestOracle = (context) => {
      const testOracle = module.createTestOracle(context);
      const follow = (block, result) => {
        const tables = marginOf(context.ledger)?.tables;
        if (tables?.positions.count > 2 && !context.ledger.modules.active.some(({ api }) => api.name === "options")) seen.add("perpetuals");
        for (const event of optionsEventsOf({ result })) seen.add(event.name);
        for (const { name, market, why } of eventsOf(result))
          if (name === "positionClosed" && !tables.listings.has({ market })) seen.add(why);
        return testOracle.follow(block, result);
      };
      return { follow };
    };
    return { ...module, createTestOracle };
  });
  const { violation } = runScenario(readCorpusScenario("options_plan_members").scenario, { modules: watched });
  t.equal(violation && JSON.stringify(violation), undefined);
  const wanted = ["perpetuals", "seriesListed", "seriesSettled", "vaultJoined", "roundEnded", "settled", "bankrupt"];
  t.same(
    wanted.filter((name) => !seen.has(name)),
    [],
  );
});
