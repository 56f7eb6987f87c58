/** Several clusters in one scenario: the file format, and runs under one clock. */

import t from "tap";
import { renderHtmlReport } from "../../chaos/report/html_report.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { purposeIn } from "../../chaos/scenario/library.ts";
import { mistakesText, readScenario } from "../../chaos/scenario/read.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { verdictOf } from "../../chaos/verdict/verdict.ts";
import { runScenario } from "../../simulator/run.ts";
import { shrink } from "../../simulator/shrink.ts";
import { modules } from "../support/simulator.ts";

const read = (text: string) => readScenario(`version: 1\n${text}`, { format: "yaml" });

function scenarioOf(text: string) {
  const result = read(text);
  if (!result.ok) throw new Error(mistakesText(result.mistakes));
  return result.scenario;
}

const MODULE = "modules: { genesis: [{ name: venue }, { name: bridges }] }, markets: {}";
const HOME = MODULE.replace("}, markets", "}\nmarkets");

t.test("SC9: each cluster is a scenario with its own seed and the shared phases, and is written as it was read", async (t) => {
  const scenario = scenarioOf(`
seed: 7
${HOME}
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
  const both = `${HOME}\nclusters: [{ ${MODULE} }]\n`;
  for (const [text, expected] of [
    ["clusters: [{ faults: [{ type: kill, validator: 4 }] }]", "clusters[0].faults[0].validator: must be a validator from 0 to 3"],
    ["clusters: [{}, { faults: [{ type: kill, validator: 1, at: 9s }] }]", "clusters[1].faults[0].at: must lie within the fault phase"],
    ["clusters: [{ seed: 1 }]", 'clusters[0]: unknown "seed"'],
    ["clusters: [{ validators: 2, weights: [1, 1] }]", "clusters[0].validators: give either"],
    ["clusters: [{}, {}, {}, {}]", "clusters: must be a list of 1 to 3"],
    ["clusters: [{ expect: break }]", "clusters[0].expect: break goes without clusters"],
    ["bridge: {}", "bridge: connects clusters 0 and 1"],
    [`${HOME}\nclusters: [{}]\nbridge: {}`, "clusters[0].modules: the bridge needs the module bridges"],
    [`${both}bridge: { mix: { pledge: 1 } }`, "clusters[0].modules: the bridge needs the module margin"],
    [`${both}bridge: { mix: {} }`, "bridge.mix: must give at least one"],
    [`${both}bridge: { relayers: [{ strategy: lying }] }`, "bridge.relayers: must have an honest one"],
    [`${both}bridge: { forkAt: 7s }`, "bridge.forkAt: must lie within the fault phase"],
  ] as const) {
    const result = read(text);
    t.match(result.ok ? "" : mistakesText(result.mistakes), expected);
  }
});

const THREE = `
phases: { faultsMs: 1500ms }
clusters:
  - validators: 5
    members: { seats: 4, changes: [{ type: rotate, validator: 1, to: 4, at: 200ms }] }
    byzantine: [{ validator: 3, strategy: doubleVote }]
  - { faults: [{ type: partition, groups: [[0, 1], [2, 3]] }], expect: stall }`;

t.test("SIM9: three chains with their own keys, sets and faults run under one clock, repeat exactly, and share one report", async (t) => {
  const scenario = scenarioOf(THREE);
  const events = [[], [], []];
  const [times, fixtures] = [[], []];
  const observersOf = (cluster: number) => [(event) => events[cluster].push(event) && times.push(event.atUs)];
  const spy = { name: "spy", connectClusters: (run) => void fixtures.push(...run.fixtures) };
  const result = runScenario(scenario, { modules: [...modules, spy], observersOf });
  t.equal(result.violation, undefined);
  t.ok(times.every((atUs, at) => at === 0 || atUs >= times[at - 1]));
  t.equal(new Set(fixtures.map(({ chainId }) => chainId)).size, 3);
  t.equal(new Set(fixtures.flatMap(({ storeKeys }) => storeKeys)).size, 13);
  const has = (test) => events.map((own) => own.some(test));
  t.same(
    has(({ type, domain }) => type === "epochBegan" && domain.epoch === 1),
    [false, true, false],
  );
  t.same(
    has(({ type }) => type === "byzantineAct"),
    [false, true, false],
  );
  t.same(
    has(({ type, atUs }) => type === "finalized" && atUs < 1_500_000),
    [true, true, false],
  );
  t.ok(result.finalHeights.every((height) => height > 0));
  t.same(runScenario(scenario, { modules }), result);
  t.not(runScenario({ ...scenario, seed: 2 }, { modules }).traceHash, result.traceHash);

  const page = renderHtmlReport({
    scenario,
    facts: events[0],
    otherEvents: events.slice(1),
    result: { ...result, verdict: verdictOf(result), replayCommand: "", seed: 1 },
  });
  const data = JSON.parse(/id="data">(.*?)<\/script>/s.exec(page)[1]);
  t.match([data.lanes.length, data.lanes[7], data.faults], [13, { name: "C1 V3", roles: "doubleVote" }, [{ lanes: [9, 10, 11, 12] }]]);
  const clusterOf = (lane: number) => data.lanes[lane].name.slice(0, 2);
  t.same(new Set(data.arrows.map(([from, to]) => clusterOf(from) + clusterOf(to))), new Set(["C0C0", "C1C1", "C2C2"]));
});

t.test("SIM9: a violation in a further cluster fails the run and names it, and the shrinker keeps only its cause", async (t) => {
  const scenario = scenarioOf(`
phases: { faultsMs: 1s }
faults: [{ type: pause, validator: 1, at: 100ms }]
clusters: [{ faults: [{ type: pause, validator: 2, at: 100ms }, { type: kill, validator: 0, at: 300ms }] }]`);
  // No validator of cluster 1 can do what this client waits for once it has seen a crash.
  function startWorkload({ scenario: { cluster } }) {
    const waiting = [];
    return { observe: ({ type }) => cluster === 1 && type === "stopped" && waiting.push("a miracle"), outstanding: () => waiting };
  }
  const options = { modules: [...modules, { name: "waiting", startWorkload }], signatures: "fast" } as const;
  const short = { ...scenario, phases: { ...scenario.phases, settleMsMax: 3_000 } };
  t.match(runScenario(short, options).violation, { invariant: "progress", cluster: 1, detail: /^Cluster 1: .*Still due: a miracle/ });
  const shrunk = shrink(short, {
    ...options,
    invariant: "progress",
    isTimeOver: () => false,
    run: (each) => ({
      violation: each.clusters[0].faults.some(({ action }) => action.type === "crash") ? { invariant: "progress" } : undefined,
    }),
  });
  t.match([shrunk.actions, shrunk.scenario.faults.length, shrunk.scenario.clusters[0].faults], [1, 0, [{ action: { type: "crash" } }]]);
  t.ok(readScenario(writeScenario(shrunk.scenario), { format: "yaml" }).ok);
});

t.test("purposeIn: a scenario's name may be typed with hyphens, as chaos takes it", async (t) => {
  t.match(purposeIn("peer-forks", modules), /^A quorum of the peer/);
});
