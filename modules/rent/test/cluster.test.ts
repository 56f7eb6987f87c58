/** Cold storage in a simulated cluster. The scenario would also pass without an eviction, so this counts what happened in it. */

import t from "tap";
import { runScenario } from "../../../simulator/run.ts";
import { findScenario, modules } from "../../../test/support/simulator.ts";
import { ask } from "../sim/slots.ts";

t.setTimeout(120_000);

t.test("CS4, CS6: activated by a plan, every leaf is revived once through a state sync and a change of validators", async (t) => {
  const ledgers = [];
  const observed = (module) => ({
    ...module,
    createTestOracle(context) {
      ledgers.push(context.ledger);
      return module.createTestOracle(context);
    },
  });
  const { scenario } = findScenario("cold_state_sync");
  const { violation } = runScenario(scenario, { modules: modules.map((each) => (each.name === "rent" ? observed(each) : each)) });
  t.equal(violation, undefined);
  t.match(ask(ledgers[0], "status", {}), { evicted: 30, revived: 30, segmentCount: 0 });
});
