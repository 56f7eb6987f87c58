/** Settlement in a simulated cluster. The scenario would also pass without a swap, so this counts what happened in it. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";

t.setTimeout(120_000);

t.test("X51, X53: activated by a plan, swaps and dividends go on through a state sync and a change of validators", async (t) => {
  const ledgers = [];
  const observed = (module) => ({
    ...module,
    createTestOracle(context) {
      ledgers.push(context.ledger);
      return module.createTestOracle(context);
    },
  });
  const { scenario } = findScenario("settlement_state_sync");
  const { violation } = runScenario(scenario, { modules: modules.map((each) => (each.name === "settlement" ? observed(each) : each)) });
  t.equal(violation, undefined);
  const active = ledgers[0].modules.active.find(({ api }) => api.name === "settlement");
  const { swapped, dividends } = active.query("status", {}).output;
  t.ok(active.fromHeight > 0 && swapped >= 10 && dividends >= 2, `${swapped} swaps and ${dividends} dividends`);
});
