/** The effects that the simulator counts, and faults with roles or without an end, in short runs. */

import { join } from "node:path";
import t from "tap";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { NO_EFFECT } from "../../../chaos/verdict/effects.ts";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { SIMULATED_FAULTS } from "../../../simulator/cluster/fault_table.ts";
import { EVERY_FAULT_FILE, runEveryFault } from "../../../simulator/mutants/named_cases.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";
import { realise } from "../../../simulator/realise.ts";
import { findScenario, modules, runScenario } from "../../support/simulator.ts";

function scenarioOf(text: string): Scenario {
  const frame = 'version: 1\napplication: "null"\nworkload: { clients: 2, perSecond: 10 }\nphases: { faultsMs: 1500 }\n';
  const read = readScenario(frame + text, { format: "yaml" });
  if (!read.ok) throw new Error(JSON.stringify(read.mistakes));
  return read.scenario;
}

t.test("EF2, EF4: every fault type of the simulator has an effect in every_fault.yaml, and a planted bug that takes it away", async (t) => {
  // These faults have the action of another one, or of another name.
  const actions = {
    kill: "crash",
    powerCut: "crash",
    stop: "upgrade",
    restart: "upgrade",
    delay: "link",
    drop: "link",
    duplicate: "link",
    reorder: "link",
  };
  const simulated = Object.entries(SIMULATED_FAULTS).filter(([, row]) => !("unsupported" in row));
  const types = [...new Set(simulated.map(([name]) => actions[name] ?? name))];
  const { scenario } = findScenario(join(PROJECT_ROOT, EVERY_FAULT_FILE));
  t.same(scenario.faults.map(({ action }) => action.type).sort(), types.toSorted());
  const { violation, faults } = runEveryFault(modules);
  t.same([violation, faults.length, faults.filter(({ count }) => count === 0)], [undefined, types.length + 1, []]);
  const planted = readMutants().filter((mutant) => mutant.scenario === "every_fault");
  const nameOf = (type: string): string => `${type.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}-does-nothing`;
  t.same(planted.map(({ name }) => name).sort(), [...types.map(nameOf), "strategies-do-nothing"].sort());
});

t.test("EF2, EF3, SC15: what had no effect counts 0 and says why, and being optional changes no event", async (t) => {
  const text = `faults:
  - { type: kill, validator: 1, at: 200ms, for: 1s }
  - { type: kill, validator: 1, at: 300ms, for: 100ms }
  - { type: cut, from: all, to: 1, at: 300ms, for: 500ms }
  - { type: diskFull, validator: 1, at: 300ms, for: 100ms }
  - { type: reset, from: 0, to: 1, at: 300ms }
  - { type: pause, validator: 2, when: { on: height, height: 9999 } }
  - { type: drop, from: all, to: all, chance: 1, kinds: shares }
  - { type: delay, from: all, to: all, by: 0 }
  - { type: clockSkew, validator: 2, by: 0 }
byzantine:
  - { validator: 3, strategy: [shareWithholding, earlyShares, keygenCheating, absentCheating, bidCensoring, colludingLane] }`;
  const { faults, traceHash } = runScenario(scenarioOf(text));
  const { down, unmatched, unlinked, unreached, idle } = NO_EFFECT;
  const unread = "no reading of the clock changed meanwhile";
  t.same(
    faults.map(({ count, detail }) => detail ?? count),
    [1, down, unmatched, down, unlinked, unreached, unmatched, unmatched, unread, ...new Array(6).fill(idle)],
  );
  const optional = runScenario(scenarioOf(text.replaceAll("- { ", "- { optional: true, ")));
  t.same([optional.traceHash, optional.faults.every(({ isOptional }) => isOptional)], [traceHash, true]);
});

t.test("SC16, SC17: each repeat kills the leader of the newest view, and the shrinker gets them as plain faults", async (t) => {
  const scenario = scenarioOf("faults: [{ type: kill, validator: leader, at: 100ms, for: 50ms, every: 500ms }]");
  let newest = { view: -1, leader: -1 };
  const [leaders, killed]: number[][] = [[], []];
  function observe(event: TraceEvent): void {
    if (event.type === "enteredView" && event.view > newest.view) newest = event;
    if (event.type !== "stopped") return;
    leaders.push(newest.leader);
    killed.push(event.validator);
  }
  const result = runScenario(scenario, { observers: [observe] });
  t.match(result, { violation: undefined, faults: [{ path: "faults[0]", count: 3, unit: "kills" }] });
  t.same(killed, leaders);
  t.ok(new Set(killed).size > 1, "the leader changes");
  const plain = realise(scenario, { modules });
  t.same(
    plain.faults.map(({ action, targets, repeat }) => targets ?? repeat ?? action.validator),
    killed,
  );
  t.equal(runScenario(plain).traceHash, result.traceHash);
});

t.test("SC18: a fault that lasts forever is not healed, and the run passes without its validator", async (t) => {
  for (const fault of ["type: kill, validator: leader", "type: pause, validator: random", "type: partition, groups: [minority, others]"]) {
    const finalizing = new Set<number>();
    let isHealed = false;
    function observe(event: TraceEvent): void {
      isHealed ||= event.type === "phase" && event.phase === "heal";
      if (event.type === "finalized" && isHealed) finalizing.add(event.validator);
    }
    const { violation } = runScenario(scenarioOf(`faults: [{ ${fault}, at: 500ms, for: forever }]`), { observers: [observe] });
    t.same([violation, finalizing.size], [undefined, 3], fault);
  }
});
