/** Speed under attack: the meter, the limits, and runs beside their baseline. */

import t from "tap";
import { parse } from "yaml";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { baselineOf, compareSpeed, findSpeedViolation } from "../../chaos/speed/comparison.ts";
import { createSpeedMeter } from "../../chaos/speed/meter.ts";
import { runScenario } from "../../simulator/run.ts";

const MODULES = [];

const FILE = {
  version: 1,
  application: "null",
  workload: { perSecond: 40, mix: { transfer: 1 } },
  phases: { faultsMs: 2_500 },
  expectSpeed: { from: 500 },
};

function scenarioOf(more) {
  const parsed = parseScenario({ ...FILE, ...more });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.mistakes));
  return parsed.scenario;
}

const scheduled = (validator, ...schedule) => ({ validator, strategy: "scheduled", schedule });

t.test("UA2: the meter counts what honest validators store within the window, and latency from the first submission", async (t) => {
  const meter = createSpeedMeter(scenarioOf({ byzantine: [{ validator: 3, strategy: "silentLeader" }] }));
  const submit = (ms, hash, validator, refusal?) => {
    meter.observe({ type: "submitted", atUs: 1_000 * ms, validator, client: 0, hash, bytes: new Uint8Array(1) });
    meter.observe({ type: "answered", atUs: 1_000 * ms, validator, client: 0, hash, refusal });
  };
  const save = (ms, validator, height, hashes) => {
    const operations = [{ height, receipts: hashes.map((hash) => ({ hash })), bundleReceipts: [] }];
    meter.observe({ type: "saved", atUs: 1_000 * ms, validator, durable: { operations } });
  };
  submit(100, "early", 0);
  save(400, 0, 1, ["early"]);
  submit(600, "quick", 0);
  submit(600, "retried", 1, { code: "busy", canRetry: true });
  submit(600, "invalid", 1, { code: "malformed", canRetry: false });
  submit(600, "lost", 3, { code: "busy", canRetry: true });
  save(610, 3, 2, ["quick"]);
  save(650, 0, 2, ["quick", "of nobody"]);
  save(660, 1, 2, ["quick"]);
  submit(900, "retried", 2);
  save(1_000, 1, 3, ["retried"]);
  save(2_600, 1, 4, []);
  t.same(meter.read(), { blocksPerSecond: 1, transactionsPerSecond: 1, openMedianMs: 400, sealedMedianMs: undefined, admitted: 0.5 });
});

t.test("UA3: each figure passes at its limit and fails beyond it", async (t) => {
  const baseline = { blocksPerSecond: 40, transactionsPerSecond: 80, openMedianMs: 50, sealedMedianMs: 100, admitted: 1 };
  const violationOf = (change) => findSpeedViolation(compareSpeed({ attacked: { ...baseline, ...change }, baseline }), 0);
  for (const [figure, limit, beyond, text] of [
    ["blocksPerSecond", 20, 19, /blocks fell below half/],
    ["transactionsPerSecond", 40, 39, /transactions fell below half/],
    ["openMedianMs", 150, 151, /median latency more than tripled/],
    ["sealedMedianMs", 300, 301, /sealed 301 against 100 ms/],
    ["admitted", 0.9, 0.89, /less than 90 %/],
  ]) {
    t.equal(violationOf({ [figure]: limit }), undefined, figure);
    t.match(violationOf({ [figure]: beyond }), { invariant: "speed", detail: text });
  }
  const halted = { ...baseline, blocksPerSecond: 0 };
  t.match(findSpeedViolation(compareSpeed({ attacked: halted, baseline: halted }), 0)?.detail, /no block to compare with/);
});

t.test("UA1: the baseline has honest validators and builders, and keeps the faults", async (t) => {
  const faults = [{ type: "pause", validator: 0, at: 100 }];
  const builders = [{ strategy: "lateBids" }, { strategy: "aggressive" }];
  const baseline = baselineOf(scenarioOf({ application: "ledger", faults, builders, byzantine: [{ validator: 3, strategy: "amnesia" }] }));
  t.same(
    [baseline.byzantine, baseline.builders?.map(({ strategy }) => strategy), baseline.faults.length],
    [[], ["plain", "aggressive"], 1],
  );
});

t.test("UA1, UA5: a harmless schedule passes, and one that needs a slow validator for every quorum fails", async (t) => {
  const run = (more) => runScenario(scenarioOf(more), { modules: MODULES });
  const harmless = run({ byzantine: [scheduled(3, { action: "flood", kinds: "vote", copies: 2 })] });
  t.equal(harmless.violation, undefined);
  t.ok(Math.abs(harmless.speed.ratios.blocks - 1) < 0.2, `ratio ${harmless.speed.ratios.blocks}`);
  const faults = [{ type: "delay", from: 0, to: "all", by: "300ms", at: 0 }];
  const slowed = run({ faults, byzantine: [scheduled(3, { action: "withhold" })] });
  t.match(slowed.violation, { invariant: "speed", kind: "liveness", detail: /blocks fell below half/ });
});

t.test("expectSpeed and schedule: written scenarios read back, and mistakes are named", async (t) => {
  const rule = { action: "delay", kinds: "proposal", peers: [0, 1], as: "leader", views: { every: 8, count: 3 }, deltas: 2, ms: -20 };
  const scenario = scenarioOf({ byzantine: [scheduled(3, rule)] });
  t.same(parseScenario(parse(writeScenario(scenario))), { ok: true, scenario });
  for (const [more, path, message] of [
    [{ expectSpeed: {} }, "expectSpeed", /faultsMs of 12000 or more/],
    [{ expect: "stall" }, "expectSpeed", /needs expect: pass/],
    [{ byzantine: [{ validator: 3, strategy: "scheduled" }] }, "byzantine[0].schedule", /need each other/],
    [{ byzantine: [scheduled(3, { action: "delay" })] }, "byzantine[0].schedule[0]", /need "deltas", "deadlines" or "ms"/],
  ])
    t.match(parseScenario({ ...FILE, ...more }).mistakes, [{ path, message }]);
});
