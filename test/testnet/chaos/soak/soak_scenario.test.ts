/** A long run as a scenario: always over in time, always the same for a seed, and one that real processes can run. */

import t from "tap";
import type { Scenario } from "../../../../simulator/scenario/manifest.ts";
import { planProcesses } from "../../../../testnet/chaos/plan.ts";
import { clusterMismatch, soakScenario } from "../../../../testnet/chaos/soak/soak_scenario.ts";
import { findScenario, modules } from "../../../support/simulator.ts";

function chaosRun(name: string): Scenario {
  const read = findScenario(name);
  if (!read.ok) throw new Error(`${name} is a scenario`);
  return read.scenario;
}

const endOf = ({ faults }: Scenario): number =>
  Math.max(...faults.map(({ when, forMs = 0 }) => (when.on === "time" ? when.atMs + forMs : Number.POSITIVE_INFINITY)));

t.test("soakScenario: drawn faults, a plan for real processes for every seed, over in time", async (t) => {
  for (let seed = 0; seed < 40; seed++) {
    const validators = 2 + (seed % 6);
    const scenario = soakScenario({ lastsMs: 300_000, seed, validators, scenarios: [] });
    const result = planProcesses(scenario, modules);
    t.ok(
      result.ok && result.plan.faults.length >= 15,
      `seed ${seed}: ${result.ok ? result.plan.faults.length : result.obstacles.join("; ")}`,
    );
    t.ok(endOf(scenario) <= 300_000);
  }
  const options = { lastsMs: 60_000, validators: 4, scenarios: [] };
  t.same(soakScenario({ ...options, seed: 3 }), soakScenario({ ...options, seed: 3 }));
  t.notSame(soakScenario({ ...options, seed: 3 }).faults, soakScenario({ ...options, seed: 4 }).faults);
});

t.test("soakScenario: given scenarios, one after the other and over again, and a late starter is killed instead", async (t) => {
  const scenario = soakScenario({ lastsMs: 60_000, seed: 1, validators: 2, scenarios: [chaosRun("halves"), chaosRun("late_joiner")] });
  t.equal(scenario.weights.length, 4);
  t.same(
    scenario.faults.map(({ action, when }) => [action.type, when.on === "time" && when.atMs]),
    [
      ["partition", 6_000],
      ["crash", 18_000],
      ["partition", 32_000],
      ["crash", 44_000],
    ],
  );
  t.ok(planProcesses(scenario, modules).ok);
});

t.test("clusterMismatch: scenarios for other clusters are refused by name", async (t) => {
  t.equal(clusterMismatch([]), undefined);
  t.equal(clusterMismatch([chaosRun("halves"), chaosRun("one_way_leader")]), undefined, "only their timeouts differ");
  t.match(clusterMismatch([chaosRun("halves"), chaosRun("lossy_wide_area")]), /^halves and lossy_wide_area need different clusters/);
});
