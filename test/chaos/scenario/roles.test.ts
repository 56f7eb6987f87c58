/** Roles, repeats, faults that last forever, and optional ones: how they are read, written and unfolded. No scenario runs here. */

import t from "tap";
import { describeFault } from "../../../chaos/report/describe_fault.ts";
import { timingWarnings } from "../../../chaos/scenario/check_timing.ts";
import { faultText } from "../../../chaos/scenario/describe.ts";
import { takenForeverBy } from "../../../chaos/scenario/losses.ts";
import type { Fault, Scenario } from "../../../chaos/scenario/manifest.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { unfoldFaults } from "../../../chaos/scenario/unfold.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import { effectsOf } from "../../../chaos/verdict/effects.ts";

function scenarioOf(text: string): Scenario {
  const read = readScenario(`version: 1\n${text}`, { format: "yaml" });
  if (!read.ok) throw new Error(read.mistakes.map(({ path, message }) => `${path}: ${message}`).join("\n"));
  return read.scenario;
}

const MIXED = scenarioOf(`validators: 7
faults:
  - { type: cut, from: leader, to: others, bothWays: true, at: 1s, for: 200ms, every: 1s, times: 2 }
  - { type: kill, validator: minority, at: 3s, for: 1s, optional: true }
  - { type: partition, groups: [[random, 6], others], at: 5s, for: 500ms }
  - { type: pause, validator: random, at: 5s, for: forever }
byzantine:
  - { validator: 3, strategy: [doubleVote, silentLeader], optional: true }
  - { validator: 3, strategy: amnesia }
builders: [{ strategy: plain }, { strategy: lateBids, optional: true }]`);

t.test("SC15, SC16, SC17, SC18: a written scenario reads back the same, and its faults are described", async (t) => {
  t.strictSame(scenarioOf(writeScenario(MIXED).replace("version: 1", "")), MIXED);
  t.same(MIXED.faults.slice(0, 4).map(faultText), [
    "cut(leader>others)@1000ms+200ms/1000msx2",
    "crash(minority,lost)@3000ms+1000ms",
    "partition(random,6|others)@5000ms+500ms",
    "pause(random)@5000ms+forever",
  ]);
  t.equal(
    describeFault(MIXED.faults[0] as Fault),
    "all messages from the leader to the others are lost for 200 ms (from 1000 ms on, 2 times, every 1000 ms)",
  );
});

t.test("SC16, SC17: unfolding leaves only the leader open, and both directions meet the same one", async (t) => {
  const { scenario, origins, aim } = unfoldFaults(MIXED);
  t.same(origins, [0, 1, 2, 3, 4, 0, 1, 4]);
  t.same([aim(0, 2), aim(4, 3), aim(5, 6)].map(faultText), [
    "cut(2>0,1,3,4,5,6)@1000ms+200ms",
    "cut(0,1,3,4,5,6>2)@1000ms+200ms",
    "cut(6>0,1,2,3,4,5)@2000ms+200ms",
  ]);
  t.same(
    scenario.faults.map(({ targets }) => targets !== undefined),
    origins.map((origin) => origin === 0 || origin === 4),
  );
});

t.test("SC16: over seeds, random reaches every validator, and a minority is any full set below a third of the weight", async (t) => {
  const drawn = (validator: string): readonly string[] => {
    const given = scenarioOf(`weights: [4, 2, 1, 1, 1]\nfaults: [{ type: kill, validator: ${validator} }]`);
    const victimsOf = (seed: number): string =>
      unfoldFaults({ ...given, seed })
        .scenario.faults.map(({ action }) => ("validator" in action ? action.validator : ""))
        .join("");
    return [...new Set(Array.from({ length: 60 }, (_, seed) => victimsOf(seed)))].sort();
  };
  t.same(drawn("random"), ["0", "1", "2", "3", "4"]);
  t.same(drawn("minority"), ["1", "23", "24", "34"]);
});

t.test("EF1: effects stand under the written path, with directions and repeats together", async (t) => {
  const { origins } = unfoldFaults(MIXED);
  const faults = [1, 0, 0, 1, 2, 4, 0, 8].map((count) => ({ count, reason: "why" }));
  const effects = effectsOf({ ...MIXED, cluster: 1 }, { faults, origins, byzantine: [{ count: 3 }] });
  t.same(
    effects.map(({ path, count, isOptional }) => `${path.replace("clusters[0].", "/")} ${count}${isOptional ? "?" : ""}`),
    [
      "/faults[0] 15",
      "/faults[1] 0?",
      "/faults[2] 0",
      "/faults[3] 1",
      "/byzantine[0] 3?",
      "/byzantine[0] 0?",
      "/byzantine[1] 0",
      "/builders[1] 0?",
    ],
  );
  t.match(effects.slice(0, 2), [
    { unit: "messages dropped", fault: /both ways$/, detail: undefined },
    { unit: "kills", detail: "why" },
  ]);
});

t.test(
  "SC18: a fault that lasts forever takes its validator, the lighter end of its links, or all outside the heaviest group",
  async (t) => {
    const cases = [
      ["type: kill, validator: 2", [2]],
      ["type: cut, from: all, to: 1", [1]],
      ["type: drop, from: 3, to: [0, 1], chance: 1", [3]],
      ["type: partition, groups: [[0], [1, 2, 3]]", [0]],
    ] as const;
    for (const [fault, taken] of cases) {
      const scenario = scenarioOf(`faults: [{ ${fault}, for: forever }]`);
      t.same(takenForeverBy(scenario.faults[0] as Fault, scenario), taken, fault);
    }
  },
);

t.test("SC16, SC17, SC18: what cannot be done is refused by its place in the file", async (t) => {
  const forever = (validator: string): string => `{ type: kill, validator: ${validator}, for: forever }`;
  const cases = [
    ["{ type: kill, validator: leeder }", /^faults\[0\]\.validator: unknown "leeder" \(did you mean "leader"/],
    ["{ type: kill, validator: others }", /^faults\[0\]\.validator: others needs a list/],
    ["{ type: wipe, validator: leader }", /^faults\[0\]\.validator: the target of wipe must be known before the run/],
    ["{ type: cut, from: leader, to: leader }", /^faults\[0\]\.to: must name somebody besides/],
    ["{ type: cut, from: leader, to: [others, 9] }", /^faults\[0\]\.to\[1\]: must be a validator from 0 to 3/],
    ["{ type: kill, validator: 1, times: 2 }", /^faults\[0\]\.times: needs "every"/],
    ["{ type: kill, validator: 1, every: 1s }", /^faults\[0\]\.for: must be shorter than "every"/],
    ["{ type: kill, validator: 1, for: 1s, every: 2s, times: 4 }", /^faults\[0\]\.times: the last repeat begins at 6000/],
    ["{ type: reset, from: 0, to: 1, every: 5ms }", /^faults\[0\]\.every: gives 1200 repeats/],
    [new Array(11).fill("{ type: reset, from: 0, to: 1, every: 6ms }").join(), /^faults: must be at most 10000 with all repeats/],
    ["{ type: reset, from: 0, to: 1, every: 1s, when: { on: view, view: 2 } }", /^faults\[0\]\.every: goes with "at"/],
    ["{ type: wipe, validator: 1, every: 1s }", /^faults\[0\]\.every: wipe happens only once/],
    ["{ type: reset, from: 0, to: 1, for: forever }", /^faults\[0\]\.for: a reset is over at once/],
    [`${forever("1")}, ${forever("2")}`, /^expect: pass needs more than two thirds .* 2 of 4/],
    [`${forever("leader")}, ${forever("random")}`, /^expect: pass needs more than two thirds .* 2 of 4/],
    ["{ type: partition, groups: [[0, 1], others], for: forever }", /^expect: pass needs more than two thirds/],
  ] as const;
  for (const [faults, message] of cases) t.throws(() => scenarioOf(`faults: [${faults}]`), message, faults.slice(0, 80));
  t.throws(() => scenarioOf("validators: 3\nfaults: [{ type: kill, validator: minority }]"), /there is no minority/);
});

t.test("SC19: a fault that the fault phase cuts short gives a warning, and one that fits gives none", async (t) => {
  const warningsOf = (fault: string): readonly string[] => timingWarnings(scenarioOf(`faults: [{ validator: 1, ${fault} }]`));
  t.match(warningsOf("type: kill, at: 5s, for: 5m"), [/^faults\[0\] lasts 1s instead of 5m, because the fault phase ends at 6s/]);
  t.match(warningsOf("type: kill, at: 5s, for: 6s"), [/lasts 1s instead of 6s/]);
  t.match(warningsOf("type: kill, when: { on: view, view: 2 }, for: 7s"), [/lasts at most 6s instead of 7s/]);
  t.match(warningsOf("type: kill, at: 1s, for: 1500ms, every: 2s"), [/lasts 1s instead of/]);
  t.same(["type: kill, at: 5s, for: 1s", "type: stop, at: 5s", "type: kill, at: 5s, for: forever"].flatMap(warningsOf), []);
});
