/** Programs in simulated clusters. The scenarios would also pass without a call, so this counts what happened in them. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { eventsOf } from "./fixture.ts";

t.setTimeout(120_000);

function run(name) {
  const counts = { called: 0, timerRan: 0 };
  const counting = (sim) => (context) => {
    const testOracle = sim.createTestOracle(context);
    return {
      follow(block, result) {
        for (const event of eventsOf({ result })) counts[event.name]++;
        return testOracle.follow(block, result);
      },
    };
  };
  const observed = modules.map((each) => (each.name === "programs" ? { ...each, createTestOracle: counting(each) } : each));
  return { violation: runScenario(findScenario(name).scenario, { modules: observed }).violation, ...counts };
}

for (const [name, title] of [
  ["programs_state_sync", "VM13: activated by a plan, calls and timers equal the model's through a state sync and a change of validators"],
  ["programs_rent_fees", "VM13: beside markets, rent, fees and statements, calls and timers equal the model's"],
]) {
  t.test(title, async (t) => {
    const { violation, called, timerRan } = run(name);
    t.equal(violation, undefined);
    t.ok(called >= 10 && timerRan >= 1, `${called} calls and ${timerRan} timers`);
  });
}
