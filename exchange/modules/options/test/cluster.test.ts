/** Series in a simulated cluster. The test watches the auditor's ledger, to show that the scenario reaches what it is meant to. */

import t from "tap";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules, readCorpusScenario } from "../../../../test/support/simulator.ts";
import { eventsOf, marginOf } from "../../margin/sim/tables.ts";
import { options } from "../api.ts";
import { optionsEventsOf } from "./options_fixture.ts";

/** `watch` sees each block of the auditor's ledger. */
function runWatched(scenario, watch) {
  const watched = modules.map((module) => {
    if (module.name !== "options") return module;
    const createTestOracle = (context) => {
      const testOracle = module.createTestOracle(context);
      const follow = (block, result) => {
        watch(context.ledger, result);
        return testOracle.follow(block, result);
      };
      return { follow };
    };
    return { ...module, createTestOracle };
  });
  return runScenario(scenario, { modules: watched });
}

t.test("X440, X443: options_covered: covered series expire through a fall, and no account with series is closed otherwise", async (t) => {
  const seen = new Set<string>();
  const { violation } = runWatched(findScenario("options_covered").scenario, (ledger, result) => {
    const { listings } = marginOf(ledger).tables;
    for (const { name, market, why } of eventsOf(result)) if (name === "positionClosed" && !listings.has({ market })) seen.add(why);
    if (rowsOf(ledger, options, "ceilings").length > 0) seen.add("ceiling");
  });
  t.equal(violation && JSON.stringify(violation), undefined);
  t.same(seen, new Set(["ceiling", "settled"]));
});

t.test("UP6, DM8, MC1, MC4, MC5: options_plan_members: series live and end under a plan, restarts and a new validator", async (t) => {
  const seen = new Set<string>();
  const { violation } = runWatched(readCorpusScenario("options_plan_members").scenario, (ledger, result) => {
    const tables = marginOf(ledger)?.tables;
    if (tables?.positions.count > 2 && !ledger.modules.active.some(({ api }) => api.name === "options")) seen.add("perpetuals");
    for (const event of optionsEventsOf({ result })) seen.add(event.name);
    for (const { name, market, why } of eventsOf(result)) if (name === "positionClosed" && !tables.listings.has({ market })) seen.add(why);
  });
  t.equal(violation && JSON.stringify(violation), undefined);
  const wanted = ["perpetuals", "seriesListed", "seriesSettled", "vaultJoined", "roundEnded", "settled", "bankrupt"];
  t.same(
    wanted.filter((name) => !seen.has(name)),
    [],
  );
});
