/** Several clusters in one scenario: the file format, and runs under one clock. */

import t from "tap";
import { clustersOf } from "../../simulator/scenario/clusters.ts";
import { mistakesText, readScenario } from "../../simulator/scenario/read.ts";
import { writeScenario } from "../../simulator/scenario/write.ts";

const read = (text: string) => readScenario(`version: 1\n${text}`, { format: "yaml" });

function scenarioOf(text: string) {
  const result = read(text);
  if (!result.ok) throw new Error(mistakesText(result.mistakes));
  return result.scenario;
}

const MODULE = "modules: { genesis: [{ name: bridges }] }";

t.test("SC9: each cluster is a scenario with its own seed and the shared phases, and is written as it was read", async (t) => {
  const scenario = scenarioOf(`
seed: 7
${MODULE}
phases: { faultsMs: 3s }
clusters:
  - { validators: 7, ${MODULE}, faults: [{ type: stop, validator: 6, at: 1s }], byzantine: [{ validator: 1, strategy: doubleVote }] }
  - { weights: [2, 1, 1] }
bridge: { validMs: 2s, forkAt: 2s, relayers: [{ down: { at: 1s, for: 500ms } }, { strategy: lying }] }`);
  const clusters = clustersOf(scenario);
  t.match(clusters, [
    { seed: 7, weights: [1, 1, 1, 1], cluster: undefined, clusters: undefined },
    { cluster: 1, phases: { faultsMs: 3_000, viewsMax: 82 }, faults: [{ forMs: 3_000 }], bridge: { validMs: 2_000, forkAtMs: 2_000 } },
    { cluster: 2, weights: [2, 1, 1] },
  ]);
  t.equal(new Set(clusters.map(({ seed }) => seed)).size, 3);
  t.same(readScenario(writeScenario(scenario), { format: "yaml" }), { ok: true, scenario });
});

t.test("SC9: a mistake in a further cluster or in the bridge is named by its path", async (t) => {
  const both = `${MODULE}\nclusters: [{ ${MODULE} }]\n`;
  for (const [text, expected] of [
    ["clusters: [{ faults: [{ type: kill, validator: 4 }] }]", "clusters[0].faults[0].validator: must be a validator from 0 to 3"],
    ["clusters: [{}, { faults: [{ type: kill, validator: 1, at: 9s }] }]", "clusters[1].faults[0].at: must lie within the fault phase"],
    ["clusters: [{ seed: 1 }]", 'clusters[0]: unknown "seed"'],
    ["clusters: [{ validators: 2, weights: [1, 1] }]", "clusters[0].validators: give either"],
    ["clusters: [{}, {}, {}, {}]", "clusters: must be a list of 1 to 3"],
    ["clusters: [{ expect: break }]", "clusters[0].expect: break goes without clusters"],
    ["bridge: {}", "bridge: connects clusters 0 and 1"],
    [`${MODULE}\nclusters: [{}]\nbridge: {}`, "clusters[0].modules: the bridge needs the module bridges"],
    [`${both}bridge: { mix: { pledge: 1 } }`, "clusters[0].modules: the bridge needs the module margin"],
    [`${both}bridge: { mix: {} }`, "bridge.mix: must give at least one"],
    [`${both}bridge: { relayers: [{ strategy: lying }] }`, "bridge.relayers: must have an honest one"],
    [`${both}bridge: { forkAt: 7s }`, "bridge.forkAt: must lie within the fault phase"],
  ] as const) {
    const result = read(text);
    t.match(result.ok ? "" : mistakesText(result.mistakes), expected);
  }
});
