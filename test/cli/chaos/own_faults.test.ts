/** `defineFault` and a strategy's file in `runScenario`, on real validators. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { defineFault, runScenario } from "../../../scripts/entries/testnet.ts";
import { createCustomFaultRunner } from "../../../testnet/scenarios/custom_faults.ts";
import { createFolder } from "../../applications/folder.ts";
import { offendersOf, strategyText, writeGuide } from "../../support/attack_guide.ts";
import { useOwnRegistry } from "../../testnet/own_registry.ts";

t.setTimeout(600_000);
useOwnRegistry(t);

const scenarioOf = (...faults) => ({
  version: 1,
  validators: 1,
  workload: { perSecond: 5, mix: { transfer: 1 } },
  faults: faults.map((fault) => ({ type: "custom", ...fault })),
  phases: { faultsMs: "2s" },
});

function recording(calls, name, onBegin = () => undefined) {
  return defineFault({
    unit: "tables dropped",
    async begin(context) {
      calls.push(`begin ${name}`);
      await onBegin(context);
      return calls.length;
    },
    end: (_, begun) => calls.push(`end ${name} of ${begun}`),
  });
}

t.test("CF41: own faults are scheduled and drawn, and one without effect makes the run inconclusive", async (t) => {
  const calls = [];
  const report = join(createFolder(t).path, "run.html");
  const faults = { drop: recording(calls, "drop", ({ countEffect }) => countEffect(2)), idle: recording(calls, "idle") };
  const scenario = scenarioOf({ name: "drop", for: "200ms", every: "500ms", times: 2 }, { name: "idle", at: "1s" });
  const { run } = await runScenario({ scenario, faults, report }).catch((error) => error);
  t.same(calls, ["begin drop", "end drop of 1", "begin drop", "end drop of 3", "begin idle", "end idle of 5"]);
  t.match(run.verdict, {
    outcome: "inconclusive",
    faults: [
      { path: "faults[0]", count: 4, unit: "tables dropped", detail: undefined },
      { path: "faults[1]", count: 0, detail: "it never called countEffect" },
    ],
  });
  t.equal(readFileSync(report, "utf8").match(/<title>drop is in force, [\d.]+ s to [\d.]+ s/g).length, 2);
});

t.test("CF41: a throw fails the run, and an early end still ends the fault", async (t) => {
  const calls = [];
  const broken = recording(calls, "broken", () => Promise.reject(new Error("no such table")));
  await t.rejects(runScenario({ scenario: scenarioOf({ name: "broken" }), faults: { broken } }), {
    code: "usage",
    message: /^begin of the fault broken threw: no such table$/,
  });
  const ending = new AbortController();
  const cut = recording(calls, "cut", () => ending.abort(new Error("enough")));
  await t.rejects(runScenario({ scenario: scenarioOf({ name: "cut" }), faults: { cut }, signal: ending.signal }), /enough/);
  t.same(calls, ["begin broken", "begin cut", "end cut of 2"]);
});

t.test("CF41: a throw in the end of a fault that lasts forever fails the run", async (t) => {
  const stuck = defineFault({ begin: ({ countEffect }) => countEffect(), end: () => Promise.reject(new Error("still down")) });
  await t.rejects(runScenario({ scenario: scenarioOf({ name: "stuck", for: "forever" }), faults: { stuck } }), {
    code: "usage",
    message: /^end of the fault stuck threw: still down$/,
  });
});

t.test("CF41: after a minute, only the signal of a call that has not returned aborts", async (t) => {
  const timers = new Map();
  t.intercept(globalThis, "setTimeout", { value: (act) => timers.set(act, act).get(act) });
  t.intercept(globalThis, "clearTimeout", { value: (act) => timers.delete(act) });
  const signals = {};
  const faultOf = (name, result) => ({ begin: ({ signal }) => Object.assign(signals, { [name]: signal }) && result, end() {} });
  const runner = createCustomFaultRunner({ quick: faultOf("quick"), slow: faultOf("slow", new Promise(() => undefined)) }, 1);
  const begin = (name) => runner.perform({ edge: "begin", name, slot: name }, () => undefined);
  await begin("quick");
  const slow = begin("slow");
  for (const act of timers.keys()) act();
  await t.rejects(slow, /begin of the fault slow did not return within 60 s/);
  t.same([signals.quick.aborted, signals.slow.aborted], [false, true]);
});

t.test("CF41: a fault without code, or without a time, is refused before the start", async (t) => {
  const mine = recording([], "mine");
  for (const [options, message] of [
    [{ scenario: scenarioOf({ name: "toString" }) }, /custom needs runScenario with faults: \{ toString/],
    [{ scenario: scenarioOf(), faults: { mine } }, /never begins the fault mine/],
    [{ scenario: scenarioOf(), faults: [mine] }, /faults must have/],
    [{ scenario: scenarioOf({ name: "mine" }), faults: { mine: { begin() {} } } }, /faults\.mine: it needs the functions begin and end/],
  ])
    await t.rejects(runScenario(options), { code: "usage", message });
});

t.test("the guide's attack breaks agreement on real validators of both runtimes, and the verdict names both", async (t) => {
  const { verdict } = await runScenario({ scenario: writeGuide(t).two, runtime: "mixed" });
  t.same(offendersOf(verdict), [2, 3]);
});

t.test("EF5: a strategy that throws on a real validator fails the run with its error", async (t) => {
  const strategy = createFolder(t).write("broken.mjs", strategyText('onView(view) { if (view > 2) throw new Error("oops"); }'));
  const scenario = { ...scenarioOf(), validators: 4, byzantine: [{ validator: 3, strategy, optional: true }] };
  await t.rejects(runScenario({ scenario }), {
    code: "usage",
    message: /^validator 3 .*the strategy broken\.mjs threw in onView: Error: oops/s,
  });
});

t.test("EF5: a strategy that hangs after its first effects fails the run", async (t) => {
  const hooks = 'onSend({ kind, view }, { drop }) { if (kind === "vote") drop(); while (view > 2); }';
  const byzantine = [{ validator: 3, strategy: createFolder(t).write("hung.mjs", strategyText(hooks)) }];
  await t.rejects(runScenario({ scenario: { ...scenarioOf(), validators: 4, byzantine } }), {
    code: "usage",
    message: /^validator 3 has not responded.*the strategy hung\.mjs/s,
  });
});
