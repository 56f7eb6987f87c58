/** Rollups in simulated clusters, whose auditor checks every block against the models. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { rollups } from "../api.ts";

t.setTimeout(360_000);

for (const [name, title, faults] of [
  ["rollups_state_sync", "OR14: activated by a plan, a rollup stays true through a state sync and a change of validators", ["nextEpoch"]],
  ["rollups_halt", "OR7, OR14: beside rent, no honest party loses a dispute while the chain stands for three periods", []],
]) {
  t.test(title, async (t) => {
    const seen = new Set();
    const watched = (module) => (context) => {
      const testOracle = module.createTestOracle(context);
      return {
        follow(block, result) {
          for (const { event, payload } of (result.moduleEvents ?? []).filter((each) => each.module === rollups.id)) {
            const layout = Object.values(rollups.events)[event];
            const { outcome, isTimeout, isForced } = layout.decode(payload, 0);
            seen.add(isTimeout ? "timeout" : isForced ? "forced" : (outcome ?? layout.name));
          }
          return testOracle.follow(block, result);
        },
      };
    };
    const observed = modules.map((each) => (each.name === "rollups" ? { ...each, createTestOracle: watched(each) } : each));
    const observe = ({ domain }) => {
      if (domain?.epoch > 0 && seen.has("disputed")) seen.add("nextEpoch");
    };
    t.equal(runScenario(findScenario(name).scenario, { modules: observed, observers: [observe] }).violation, undefined);
    const missing = ["forced", "defended", "refuted", "refunded", "timeout", "confirmed", "exited", ...faults].filter(
      (each) => !seen.has(each),
    );
    t.same(missing, []);
  });
}
