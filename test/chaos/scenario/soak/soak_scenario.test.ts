/** A long run as a scenario: always over in time, always the same for a seed, and one that real processes can run. */

import t from "tap";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { soakScenario } from "../../../../chaos/scenario/soak/soak_scenario.ts";
import { clusterMismatch, findSoakMistakes } from "../../../../cli/chaos/soak_mistakes.ts";
import { planProcesses } from "../../../../testnet/scenarios/plan.ts";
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
    t.ok(endOf(scenario) <= 300_000 && scenario.faults.every(({ isOptional }) => isOptional));
  }
  const options = { lastsMs: 60_000, validators: 4, scenarios: [] };
  t.same(soakScenario({ ...options, seed: 3 }), soakScenario({ ...options, seed: 3 }));
  t.notSame(soakScenario({ ...options, seed: 3 }).faults, soakScenario({ ...options, seed: 4 }).faults);
});

t.test("soakScenario: given scenarios, one after the other and over again, and a late starter is killed instead", async (t) => {
  const scenario = soakScenario({ lastsMs: 60_000, seed: 1, validators: 2, scenarios: [chaosRun("halves"), chaosRun("late_joiner")] });
  t.equal(scenario.weights.length, 4);
  t.notOk(scenario.faults.some(({ isOptional }) => isOptional));
  t.same(
    scenario.faults.map(({ action, when }) => [action.type, when.on === "time" && when.atMs]),
    [
      ["partition", 1_000],
      ["crash", 13_000],
      ["partition", 27_000],
      ["crash", 39_000],
      ["partition", 53_000],
    ],
  );
  t.ok(planProcesses(scenario, modules).ok);
});

t.test("clusterMismatch: scenarios for other clusters are refused by name", async (t) => {
  t.equal(clusterMismatch([]), undefined);
  t.equal(clusterMismatch([chaosRun("halves"), chaosRun("one_way_leader")]), undefined, "only their timeouts differ");
  t.match(clusterMismatch([chaosRun("halves"), chaosRun("lossy_wide_area")]), /^halves and lossy_wide_area need different clusters/);
});

const KILL = { type: "kill", validator: 1, at: "1s", for: "1s" };

function written(keys: object): Scenario {
  const read = parseScenario({ version: 1, name: "own", phases: { faultsMs: "10s" }, faults: [KILL], ...keys });
  if (!read.ok) throw new Error(read.mistakes.join("; "));
  return read.scenario;
}

t.test("CF7: a soak as long as its scenario has its faults, and each ends with its round", async (t) => {
  const faults = [
    { ...KILL, for: "5m", optional: true },
    { type: "reset", from: 0, to: 1, at: "1s", every: "30s" },
  ];
  const scenarios = [written({ phases: { faultsMs: "1m" }, faults })];
  t.same(findSoakMistakes({ scenarios, lastsMs: 60_000 }), []);
  t.same(
    soakScenario({ lastsMs: 60_000, seed: 1, validators: 4, scenarios }).faults.map(({ when, forMs, isOptional }) => [
      when,
      forMs,
      isOptional,
    ]),
    [
      [{ on: "time", atMs: 1_000 }, 59_000, true],
      [{ on: "time", atMs: 1_000 }, undefined, undefined],
      [{ on: "time", atMs: 31_000 }, undefined, undefined],
    ],
  );
});

t.test("CF7: a soak has the longest timeouts and deadline of its scenarios, and repeats the faults of every cluster", async (t) => {
  const clusters = [{ faults: [KILL] }];
  const slow = written({ clusters, protocol: { deltaMsMax: 9_000 }, phases: { faultsMs: "10s", settleMsMax: "5m" } });
  const soak = soakScenario({ lastsMs: 60_000, seed: 1, validators: 4, scenarios: [written({ clusters }), slow] });
  t.same([soak.protocol.deltaMsMax, soak.phases.settleMsMax, soak.clusters?.[0]?.faults.length], [9_000, 300_000, 4]);
});

t.test("CF7: what a soak cannot use is refused", async (t) => {
  const refused: readonly (readonly [readonly object[], RegExp])[] = [
    [[{ faults: [] }], /have no fault/],
    [[{}, { phases: { faultsMs: "50s" } }], /one round of the scenarios takes 65s/],
    [[{ faults: [{ type: "kill", validator: 1, when: { on: "height", height: 5 } }] }], /^own: faults\[0\]: a trigger/],
    [[{ faults: [{ ...KILL, for: "forever" }] }], /lasts forever/],
    [[{ faults: [{ type: "bitFlip", validator: 1, at: "1s" }] }], /cannot repeat a bitFlip/],
    [[{ faults: [{ type: "partition", groups: [[0], [1]] }], expect: "stall" }], /cannot expect a stall/],
    [[{}, { sealing: {} }], /they differ in sealing$/],
    [[{ faults: [0, 1, 2].map((to) => ({ type: "reset", from: 3, to, every: "10ms" })) }], /would have 12000 faults/],
  ];
  for (const [keys, message] of refused) t.match(findSoakMistakes({ scenarios: keys.map(written), lastsMs: 60_000 }), [message]);
});
