/** Shards in a simulated cluster. The scenario would also pass without a move, so this counts what happened in it. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { eventsOf } from "../sim/test_oracle.ts";

t.setTimeout(120_000);

t.test("SH5, SH12: activated by a plan, markets move with their orders through a state sync and a change of validators", async (t) => {
  const moves = [];
  const observed = (module) => ({
    ...module,
    createTestOracle(context) {
      const testOracle = module.createTestOracle(context);
      return {
        follow(block, result) {
          moves.push(...eventsOf(result.moduleEvents).filter(({ name }) => name === "moved"));
          return testOracle.follow(block, result);
        },
      };
    },
  });
  const { scenario } = findScenario("shards_state_sync");
  const { violation } = runScenario(scenario, { modules: modules.map((each) => (each.name === "shards" ? observed(each) : each)) });
  t.equal(violation, undefined);
  const orders = moves.reduce((sum, each) => sum + each.orders, 0);
  t.ok(moves.length >= 3 && orders >= 20, `${moves.length} moves of ${orders} orders`);
});
