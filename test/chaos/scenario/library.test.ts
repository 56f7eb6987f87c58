/** Scenarios by name. */

import t from "tap";
import { findUnsimulated } from "../../../simulator/unsimulated.ts";
import { findScenario, listLibrary, missedFaults, runScenario } from "../../support/simulator.ts";

// Its last case runs every chaos scenario, which takes minutes on a busy machine.
t.setTimeout(1_000_000);

/** Only real processes need a long measurement. Five seconds are the stricter test, since no calm time makes up for a stall. */
function measuredBriefly(scenario) {
  if (scenario.expectSpeed === undefined) return scenario;
  return { ...scenario, phases: { ...scenario.phases, faultsMs: scenario.expectSpeed.fromMs + 5_000 } };
}

t.test("listLibrary: every name once, with what it is for; a chaos scenario says it on one line and bears its own name", async (t) => {
  const entries = listLibrary();
  t.equal(new Set(entries.map(({ name }) => name)).size, entries.length);
  t.ok(entries.every(({ purpose }) => purpose.length > 30));
  const scenarios = entries.filter(({ file }) => file.includes("/library/"));
  t.ok(scenarios.length >= 7);
  for (const { name, purpose } of scenarios) {
    t.match(findScenario(name), { ok: true, scenario: { name } });
    t.ok(purpose.length < 130, purpose);
  }
});

t.test("findScenario: a name, a file, and neither", async (t) => {
  const [{ name, file } = { name: "", file: "" }] = listLibrary();
  t.same(findScenario(file), findScenario(name));
  t.match(findScenario("nope"), { ok: false, mistakes: [/there is no scenario of that name/] });
  t.match(findScenario("nope.yaml"), { ok: false, mistakes: [/cannot be read/] });
});

t.test("chaos scenarios: in the simulator, each comes to what it expects, and each fault has an effect (EF2)", async (t) => {
  for (const { name, file } of listLibrary()) {
    if (!file.includes("/library/")) continue;
    const read = findScenario(name);
    // Their modules' cluster.test.ts runs these, and also counts what happens in them.
    if (["relayers", "peer_epochs", "peer_forks", "home_down", "auction_epoch", "midpoint_jump", "options_covered"].includes(name))
      continue;
    if (read.ok && findUnsimulated(read.scenario) !== undefined) continue;
    const result = runScenario(measuredBriefly(read.scenario));
    t.same([result.violation, missedFaults(result)], [undefined, []], name);
  }
});
