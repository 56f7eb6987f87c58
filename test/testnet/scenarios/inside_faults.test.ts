/** What the chaos scenarios about single validators come to on real processes. */

import t from "tap";
import { type ProcessPlan, planProcesses } from "../../../testnet/scenarios/plan.ts";
import { findScenario, modules } from "../../support/simulator.ts";

function planOf(name: string): ProcessPlan {
  const read = findScenario(name);
  const result = read.ok ? planProcesses(read.scenario, modules) : undefined;
  if (result?.ok !== true) throw new Error(`${name} cannot be planned: ${JSON.stringify(result ?? read)}`);
  return result.plan;
}

t.test("planProcesses: Byzantine validators, each with all its strategies from the start, and not waited for", async (t) => {
  const { chaos } = planOf("gossip_spam");
  const strategies = ["delayedReplay", "malformedMessages", "byteFlood"].map((strategy) => ({ type: "byzantine", validator: 3, strategy }));
  t.match(chaos.begin, [{ slot: "byzantine 3", actions: strategies }]);
  t.same(chaos.exempt, [3]);
});

t.test("planProcesses: too many Byzantine validators, the honest are apart before anybody runs", async (t) => {
  const { chaos, faults } = planOf("too_many_traitors");
  const [fault] = faults;
  const apart = chaos.begin.find(({ actions }) => actions[0]?.type === "partition");
  t.same(apart, fault?.begin[0], "the fault takes its own place");
});

t.test("planProcesses: stores, a start that must be refused, and one that nothing shows to be wrong", async (t) => {
  const [refused] = planOf("rolled_back_store").faults;
  t.match(refused, {
    begin: [{ act: "kill" }, { type: "damage", damage: { type: "rollback", saves: 20, hidesCounter: false } }],
    end: [{ act: "restart", mustRefuse: true }],
  });
  const [hidden] = planOf("restored_backup").faults;
  t.same(hidden?.end, [{ type: "process", act: "restart", validator: 1 }]);
});

t.test("planProcesses: a full disk, small and its own where the process lasts and the run is short", async (t) => {
  t.same(planOf("disk_full").chaos.smallDisks, [1]);
  t.same(planOf("slow_disk").chaos.smallDisks, []);
});
