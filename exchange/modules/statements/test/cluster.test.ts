/** Statements in simulated clusters. The scenarios would also pass without a movement, so this counts what happened in them. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { statements } from "../api.ts";

t.setTimeout(120_000);

const { moved } = statements.events;

for (const [name, kinds, title] of [
  [
    "statements_state_sync",
    ["fee", "other", "transfer"],
    "BR14: activated by a plan, events add up through a state sync and a change of validators",
  ],
  ["statements_rent_fees", ["fee", "transfer"], "BR14: beside rent and congestion fees, events add up to the totals"],
]) {
  t.test(title, async (t) => {
    const seen = new Set();
    const observed = (module) => ({
      ...module,
      createTestOracle(context) {
        const testOracle = module.createTestOracle(context);
        return {
          follow(block, result) {
            for (const { module: id, event, payload } of result.moduleEvents ?? [])
              if (id === statements.id && event === moved.number) seen.add(moved.decode(payload, 0).kind);
            return testOracle.follow(block, result);
          },
        };
      },
    });
    const all = modules.map((each) => (each.name === statements.name ? observed(each) : each));
    t.equal(runScenario(findScenario(name).scenario, { modules: all }).violation, undefined);
    t.same(
      kinds.filter((kind) => !seen.has(kind)),
      [],
    );
  });
}
