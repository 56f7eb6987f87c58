/** Each kind of fault on real processes, once as it is and once with a planted bug that makes its injection do nothing. */

import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { verdictOf } from "../../../chaos/verdict/verdict.ts";
import { createEffectCounter, readEffectCount } from "../../../testnet/faults/effect_counts.ts";
import { createConnections } from "../../../testnet/proxy/connections.ts";
import { createInjector } from "../../../testnet/scenarios/injector.ts";
import { type PlannedFault, type ProcessPlan, planProcesses } from "../../../testnet/scenarios/plan.ts";
import { stageOf } from "../../../testnet/scenarios/process_scenarios/stage.ts";
import { openMockTestnet } from "./mock_testnet.ts";

const LINK = { from: 0, to: 1 };
const FAULTS = [
  { type: "partition", groups: [[0], [1, 2, 3]] },
  ...["cut", "stall", "reset", "halfOpen", "freeze"].map((type) => ({ type, ...LINK })),
  { type: "delay", ...LINK, by: "1s" },
  { type: "bandwidth", ...LINK, bytesPerSecond: 1_000 },
  ...["kill", "restart", "pause", "lateStart", "diskFull", "wipe", "bitFlip", "truncate"].map((type) => ({ type, validator: 1 })),
  { type: "rollback", validator: 1, saves: 1 },
  { type: "clockSkew", validator: 1, by: "1ms" },
  { type: "slowDisk", validator: 1, by: "1ms" },
];

const connections = createConnections(() => 0);
// The relay's thread does not keep the process alive.
const alive = setInterval(() => undefined, 1_000);
t.teardown(() => {
  clearInterval(alive);
  connections.close();
});

function planOf(...faults: readonly object[]): ProcessPlan {
  const read = parseScenario({ version: 1, faults }) as { readonly scenario: Scenario };
  const planned = planProcesses(read.scenario, []);
  if (!planned.ok) throw new Error(planned.obstacles.join("; "));
  return planned.plan;
}

/** Lets the fault last until its verdict is the expected one, since a probe or the relay may take a moment. */
async function run(t: Test, written: { readonly type: string }, isBroken: boolean): Promise<void> {
  const plan = planOf(written);
  const { testnet, work } = await openMockTestnet(t, { isBroken, isLate: written.type === "lateStart", connections });
  const injector = createInjector(testnet, { ...plan, stillMsMax: 0 });
  const verdict = async () => verdictOf({ checks: [], faults: await injector.count(new Map()) });
  const outcome = isBroken ? "inconclusive" : "held";
  await injector.inject(plan.faults[0] as PlannedFault);
  do await work();
  while ((await verdict()).outcome !== outcome);
  if (!isBroken) t.notOk(await injector.awaitsEffect(plan.faults[0]), "CF4: a fault that has had an effect ends on time");
  await injector.lift(plan.faults[0] as PlannedFault);
  t.match(await verdict(), { outcome, faults: [isBroken ? { count: 0, detail: String } : { path: "faults[0]" }] });
  t.same(injector.failures, []);
}

t.test("EF5: a strategy that has hung is found before a fault takes its process", async (t) => {
  for (const type of ["kill", "restart", "pause"]) {
    const plan = planOf({ type, validator: 1 });
    const scenario = { ...plan.scenario, byzantine: [{ validator: 1, strategy: "/own.ts" }] };
    const { testnet } = await openMockTestnet(t, { isBroken: true, isLate: false, connections });
    const calls = [];
    const perform = async ({ act }) => calls.push(act);
    const findHung = async ([{ strategy }]) => calls.push("look") && [`${strategy} hangs`];
    const injector = createInjector({ ...testnet, perform }, { ...plan, scenario, stillMsMax: 0 }, { findHung });
    await injector.inject(plan.faults[0]);
    t.same([calls[0], calls.length, injector.mistakes, injector.failures], ["look", 2, ["/own.ts hangs"], []], type);
  }
});

for (const written of FAULTS) {
  // The relay keeps the count of a label, so the run without an effect comes first.
  t.test(`CF1: ${written.type} whose injection does nothing is inconclusive`, (t) => run(t, written, true));
  t.test(`CF1: ${written.type} counts its effects`, (t) => run(t, written, false));
}

t.test("CF1: a pause counts although the process has answered the first request before it stopped", async (t) => {
  let requests = 0;
  const server = createServer((_, response) => requests++ === 0 && response.end("{}")).listen(0, "127.0.0.1");
  t.teardown(() => server.close().closeAllConnections());
  await once(server, "listening");
  const serving = [{ validator: 1, rpc: `http://127.0.0.1:${server.address().port}` }];
  const { testnet } = await openMockTestnet(t, { isBroken: true, isLate: false, connections });
  const plan = planOf({ type: "pause", validator: 1 });
  const injector = createInjector({ ...testnet, serving }, plan);
  await injector.inject(plan.faults[0]);
  const countOf = async () => (await injector.count(new Map()))[0].count;
  while (requests < 2 || (await countOf()) === 0) await sleep(20);
  await injector.lift(plan.faults[0]);
  t.equal(await countOf(), 1);
});

t.test("CF4: a link fault in force awaits its first effect, unless it is optional or repeats", async (t) => {
  for (const [fields, awaits] of [
    [{}, true],
    [{ optional: true }, false],
    [{ for: "100ms", every: "1s" }, false],
  ]) {
    const plan = planOf({ type: "cut", ...LINK, ...fields });
    const { testnet } = await openMockTestnet(t, { isBroken: false, isLate: false, connections });
    const injector = createInjector(testnet, plan);
    await injector.inject(plan.faults[0]);
    const inForce = await injector.awaitsEffect(plan.faults[0]);
    await injector.lift(plan.faults[0]);
    t.same([inForce, await injector.awaitsEffect(plan.faults[0])], [awaits, false]);
  }
});

t.test("CF4, KN4: a fault that the kernel makes awaits the kernel's count", async (t) => {
  const { scenario } = parseScenario({ version: 1, faults: [{ type: "cut", ...LINK }] });
  const { plan } = planProcesses(scenario, [], { isKernel: true });
  let dropped = 0;
  const { testnet } = await openMockTestnet(t, { isBroken: true, isLate: false, connections });
  const injector = createInjector(testnet, { ...plan, chaos: { ...plan.chaos, hosts: { perform() {}, count: () => dropped } } });
  await injector.inject(plan.faults[0]);
  t.equal(await injector.awaitsEffect(plan.faults[0]), true);
  dropped = 1;
  t.equal(await injector.awaitsEffect(plan.faults[0]), false);
});

for (const written of FAULTS.filter(({ type }) => ["cut", "reset", "freeze", "slowDisk"].includes(type)))
  t.test(`TV8: ${written.type} in a script counts its effects, and without any it is inconclusive`, async (t) => {
    for (const isBroken of [true, false]) {
      const { testnet, work } = await openMockTestnet(t, { isBroken, isLate: false, connections });
      const stage = stageOf(testnet, { say() {}, event() {} }, new AbortController().signal);
      const verdict = async () => verdictOf({ checks: [], faults: await stage.countFaults() });
      await stage.act("a fault", [], { ...planOf(written).faults[0].begin[0], label: `scripted ${written.type}` });
      do await work();
      while (!isBroken && (await verdict()).outcome !== "held");
      await stage.act("heal", [], { type: "heal" });
      const { outcome, faults } = await verdict();
      t.same([outcome, faults.map(({ fault }) => fault)], [isBroken ? "inconclusive" : "held", ["a fault"]]);
    }
  });

t.test("CF4: a reset waits for a connection, unless it is optional", async (t) => {
  for (const optional of [false, true]) {
    const plan = planOf({ type: "reset", ...LINK, optional });
    let resets = 0;
    const testnet = { files: { directory: "" }, inForce: [], perform: async () => resets++, countConnections: async () => resets - 1 };
    await createInjector(testnet, { ...plan, stillMsMax: 600_000 }).inject(plan.faults[0] as PlannedFault);
    t.equal(resets, optional ? 1 : 2);
  }
});

t.test("CF2: a fault that never began has its reason, and is optional only if an early heal was the cause", async (t) => {
  const plan = planOf(...[0, 1, 2].map((validator) => ({ type: "pause", validator })));
  const { testnet } = await openMockTestnet(t, { isBroken: false, isLate: false, connections });
  const missed = new Map((["unreached", "down", "cancelled"] as const).entries());
  t.match(await createInjector(testnet, plan).count(missed), [
    { count: 0, isOptional: false, detail: /trigger was not reached/ },
    { count: 0, isOptional: false, detail: /was not running/ },
    { count: 0, isOptional: true, detail: /ended before it began/ },
  ]);
});

t.test("CF1: a count is on disk at once, and the validator's next process goes on from it", async (t) => {
  const { testnet } = await openMockTestnet(t, { isBroken: false, isLate: false, connections });
  const { directory } = testnet.files;
  const [killed, restarted] = [createEffectCounter(directory), createEffectCounter(directory)];
  killed.count(7, 9);
  restarted.count(7);
  t.same([readEffectCount(directory, 7), readEffectCount(directory, 8)], [10, 0]);
  for (const counter of [killed, restarted]) counter.close();
});

t.test("CF8: planProcesses: each repeat is a fault, and a leader that is killed forever is exempt once it is known", async (t) => {
  const plan = planOf({ type: "kill", validator: "leader", at: "5s", for: "forever" }, { type: "reset", ...LINK, every: "1s", times: 3 });
  t.same([plan.written.origins, plan.chaos.exempt], [[0, 1, 1, 1], []]);
  t.match(plan.aim(plan.faults[0] as PlannedFault, 2), { process: 2, begin: [{ act: "kill", validator: 2 }] });
  t.same(plan.chaos.exempt, [2]);
});
