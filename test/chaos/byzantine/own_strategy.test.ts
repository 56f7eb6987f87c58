/** Strategies of users' files in the simulator. */

import t from "tap";
import { countingEffects } from "../../../chaos/byzantine/counting.ts";
import { defineStrategy } from "../../../chaos/byzantine/definition.ts";
import { loadStrategyFile, loadStrategyFiles } from "../../../chaos/byzantine/strategy_files.ts";
import { WATCHDOG } from "../../../chaos/modules/watchdog.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import { OWN_RUNTIME } from "../../../command/paths.ts";
import { simulate } from "../../../scripts/entries/testnet.ts";
import { realise } from "../../../simulator/realise.ts";
import { shrink } from "../../../simulator/shrink.ts";
import { REAL_LINKS } from "../../../testnet/byzantine/network_hooks.ts";
import { createFolder } from "../../applications/folder.ts";
import { offendersOf, strategyText, writeGuide } from "../../support/attack_guide.ts";
import { findScenario, missedFaults, modules, runScenario } from "../../support/simulator.ts";
import { useOwnRegistry } from "../../testnet/own_registry.ts";
import { runShortly } from "./strategies_support.ts";

t.setTimeout(300_000);
useOwnRegistry(t);

const folder = createFolder(t);
let count = 0;

async function load(file) {
  const { scenario } = findScenario(file);
  await loadStrategyFiles([scenario]);
  return scenario;
}

async function scenarioWith(hooks, { top = "", faults = "[]" } = {}) {
  folder.write(`own${++count}.mjs`, `${top}${strategyText(hooks)}`);
  const text = `version: 1\nbyzantine: [{ validator: 3, strategy: own${count}.mjs }]\nfaults: ${faults}\nphases: { faultsMs: 1s }\n`;
  return load(folder.write("own.yaml", text));
}

async function runWith(hooks, role = {}) {
  const [own] = (await scenarioWith(hooks)).byzantine;
  const run = runShortly({ seed: 1, byzantine: [{ ...own, ...role }], forMs: 600 });
  return { ...run, sent: (kind) => run.of("sent").filter((event) => event.from === 3 && event.kind === kind) };
}

t.test("the guide: two validators break agreement and are named, and one alone breaks nothing", async (t) => {
  const files = writeGuide(t);
  const [one, two] = [await load(files.one), await load(files.two)];
  for (const seed of [1, 2, 3]) {
    const broken = runScenario({ ...two, seed });
    t.same([broken.violation, offendersOf(broken), missedFaults(broken)], [undefined, [2, 3], []]);
    const held = runScenario({ ...one, seed });
    t.same([held.violations, offendersOf(held), missedFaults(held)], [[], [], []]);
  }
});

t.test("EF5: a run replays from another directory and from its written scenario, and its randomness follows the seed", async (t) => {
  const hooks = "memory: () => ({ seen: 0 }), onSend(_, { memory, random, delay }) { delay(random.between(1, 20) + (memory.seen++ % 7)); }";
  const scenarios = [];
  for (const own of [createFolder(t), createFolder(t)]) {
    own.write("slow.mjs", strategyText(hooks));
    scenarios.push(
      await load(own.write("own.yaml", "version: 1\nbyzantine: [{ validator: 3, strategy: slow.mjs }]\nphases: { faultsMs: 1s }")),
    );
  }
  scenarios.push(readScenario(writeScenario(scenarios[0]), { format: "yaml" }).scenario);
  t.equal(new Set(scenarios.map((scenario) => runScenario(scenario).traceHash)).size, 1);
  const firstNote = (seed) =>
    runShortly({ seed, byzantine: scenarios[0].byzantine, forMs: 50 })
      .misbehaviours.slice(0, 4)
      .map(({ what }) => what);
  t.notSame(firstNote(1), firstNote(2));
});

t.test("a strategy can drop, delay, repeat and redirect a message, and hide one from its validator", async (t) => {
  const on = (act) => `onSend(message, { to, drop, delay, send }) { if (message.kind === "vote") { ${act} } }`;
  const recipients = (run) =>
    run
      .sent("vote")
      .filter(({ view }) => view === 2)
      .map(({ to }) => to);
  t.same(recipients(await runWith(on(""))), [0, 1, 2]);
  t.same(recipients(await runWith(on("if (to === 1) drop();"))), [0, 2]);
  t.same(recipients(await runWith(on("if (to === 1) send(to, message);"))), [0, 1, 1, 2]);
  t.same(recipients(await runWith(on("if (to === 1) { drop(); send(2, message); }"))), [0, 2, 2]);
  const late = (await runWith(on("if (to === 1) delay(300);"))).sent("vote");
  t.same(new Set(late.filter(({ delaysUs }) => delaysUs[0] > 300_000).map(({ to }) => to)), new Set([1]));
  const deaf = await runWith('onReceive({ kind }, { drop }) { if (kind === "proposal" || kind === "response") drop(); }');
  t.same(recipients(deaf), []);
  t.match(deaf.misbehaviours[0], { validator: 3, strategy: /^own\d+\.mjs$/, what: /^drops the proposal from \d$/ });
});

t.test("what a strategy signs is valid, and evidence against its own validator alone", async (t) => {
  for (const [type, act] of [
    ["doubleVote", 'if (message.kind === "vote") send(to, signVote({ ...message, block: "ab".repeat(32) }));'],
    ["doubleProposal", 'if (message.kind === "proposal") send(to, signConflictingProposal(message));'],
  ]) {
    const run = await runWith(`onSend(message, { to, send, signVote, signConflictingProposal }) { ${act} }`);
    const found = run.of("evidence").filter(({ validator }) => validator !== 3);
    const accused = found.map(({ evidence }) => `${evidence.type} ${evidence.first.validator ?? evidence.first.header.proposer}`);
    t.same(new Set(accused), new Set([`${type} 3`]));
  }
});

t.test("EF3, EF5: it acts only in the views of its role, and without an effect the run is inconclusive", async (t) => {
  const run = await runWith('onSend({ kind }, { drop }) { if (kind === "vote") drop(); }', { views: [2, 4] });
  t.same(new Set(run.misbehaviours.map(({ view }) => view)), new Set([2, 4]));
  t.same([...new Set(run.sent("vote").map(({ view }) => view))].slice(0, 3), [1, 3, 5]);
  t.same(run.cluster.counts.byzantine, [6]);
  const idle = runScenario(await scenarioWith('onSend({ kind }, { drop }) { if (kind === "bid") drop(); }'));
  t.match(missedFaults(idle), [/V3 plays own\d+\.mjs\) had no effect/]);
});

t.test("EF3: what no node can notice is no effect", async (t) => {
  const forge = (ms) => `send(to, signVote({ ...m, block: "ab".repeat(32) }), ${ms})`;
  const cut = "[{ type: cut, from: 3, to: 0, for: forever }]";
  const effectsOf = async (act, faults) => {
    const hooks = `onSend(m, { to, send, drop, signVote }) { if (m.kind === "vote" && m.view === 2 && to === 0) ${act}; }`;
    return runScenario(await scenarioWith(hooks, { faults })).faults.at(-1).count;
  };
  t.same([await effectsOf(forge(0)), await effectsOf(forge(600_000)), await effectsOf(forge(0), cut)], [1, 0, 0]);
  t.same([await effectsOf("drop()"), await effectsOf("drop()", cut)], [1, 0]);
});

t.test("EF5: a failure shrinks to the views that matter", async (t) => {
  const given = await load(writeGuide(t).two);
  const scenario = { ...given, phases: { ...given.phases, faultsMs: 1_500 } };
  // The fork stands in for a failure.
  const run = (each) => ({ violation: runScenario(each).violations.find(({ isConflict }) => isConflict) });
  const options = { invariant: "agreement", modules, signatures: "fast", isTimeOver: () => false, run };
  const explicit = realise(scenario, options);
  const shrunk = shrink({ ...explicit, faults: scenario.faults }, options).scenario;
  t.ok(run(shrunk).violation);
  const viewsIn = ({ byzantine }) => byzantine.flatMap(({ views }) => views).length;
  t.ok(viewsIn(shrunk) < viewsIn(explicit));
  t.same(
    shrunk.byzantine.map(({ views }) => views.length <= 2),
    [true, true],
  );
});

t.test("EF5: a mistake ends the run with the error, and never passes as an honest validator", async (t) => {
  for (const [hooks, message] of [
    ['onView(view) { if (view === 3) throw new Error("oops"); }', /the strategy own\d+\.mjs threw in onView: Error: oops\n.*own\d+\.mjs:2/],
    ["onSend(message, { to, send }) { send(to, { ...message }); }", /a copy has no signature/],
    ['onSend: () => Promise.reject(new Error("late"))', /it returned a promise/],
    ["onSend(message, { to, send }) { setTimeout(() => send(to, message), 1); }", /threw in onSend: TypeError: it started a timer/],
    ["onSend(message) { message.view = 1; }", /read.only/],
    ["onSend(message, { send }) { send(9, message); }", /recipient must be a whole number from 0 to 3, not 9/],
    ["onSend(_, { delay }) { delay(-5); }", /a delay in ms must be/],
    ["onReceive(_, { delay }) { delay(5); }", /delay exists only in onSend/],
    ['onView(view, { signVote }) { signVote({ kind: "vote", view, height: 1, block: "x" }); }', /64 lower-case hex digits/],
    ['onReceive(m, c) { if (m.kind === "proposal") c.signConflictingProposal(m); }', /only its own key/],
    ["onSend(message, { to, send }) { for (;;) send(to, message); }", /100000 messages in one view/],
    ["onSend(_, { drop }) { if (Math.random() < 0.5) drop(); }", /calls Math\.random\(\), so a run would not repeat/],
  ]) {
    const scenario = await scenarioWith(hooks);
    t.throws(() => runScenario(scenario), { name: "ScenarioError", message }, hooks);
  }
});

t.test("EF5: an async helper is refused, and does nothing afterwards", { skip: OWN_RUNTIME === "deno" }, async (t) => {
  const scenario = await scenarioWith("onSend(_, { drop }) { later(drop); }", { top: "const later = async (act) => (await act)();" });
  t.throws(() => runScenario(scenario), { name: "ScenarioError", message: /it started a promise/ });
});

t.test("EF5: a context that is used after the run is the strategy's mistake, once", async (t) => {
  t.teardown(() => delete globalThis.keptDrop);
  await runWith("onSend(_, { drop }) { globalThis.keptDrop = drop; }");
  t.throws(globalThis.keptDrop, { code: "usage", message: /the strategy own\d+\.mjs acted too late/ });
  t.doesNotThrow(globalThis.keptDrop);
});

t.test("EF5: the file's variables and its memory begin anew in each run, and at each start of its validator", async (t) => {
  folder.write("state.mjs", "export const state = { votes: 0 };");
  const hook = (state) => `onSend({ kind }, { memory, drop }) { if (kind === "vote" && ${state}.votes++ < 2) drop(); }`;
  for (const [top, hooks] of [
    ["", `memory: () => ({ votes: 0 }), ${hook("memory")}`],
    ["const state = { votes: 0 };", hook("state")],
    ...(OWN_RUNTIME === "deno" ? [] : [['import { state } from "./state.mjs";', hook("state")]]),
  ]) {
    const scenario = await scenarioWith(hooks, { top, faults: "[{ type: kill, validator: 3, at: 300ms, for: 100ms }]" });
    t.same(
      [1, 2].map((seed) => runScenario({ ...scenario, seed }).faults.at(-1).count),
      [4, 4],
      top,
    );
  }
  const random = await scenarioWith("onSend(_, { delay }) { delay(lag); }", { top: "const lag = Math.random() * 400;" });
  t.throws(() => runScenario(random), { name: "ScenarioError", message: /own\d+\.mjs: .*calls Math\.random\(\)/s });
});

t.test("EF5: loading a file again also loads the files that it imports", async (t) => {
  const file = folder.write("importing.mjs", `import "./rule.mjs";\n${strategyText("onView() {}")}`);
  folder.write("rule.mjs", "");
  await loadStrategyFile(file);
  folder.write("rule.mjs", 'throw new Error("edited");');
  await t.rejects(loadStrategyFile(file), { code: "usage", message: /edited/ });
});

t.test("EF5: state in a global is refused, and the same state in memory acts in each seed", async (t) => {
  const run = (text) => {
    const byzantine = [{ validator: 3, strategy: folder.write(`own${++count}.mjs`, text) }];
    return simulate({ scenario: { version: 1, byzantine, phases: { faultsMs: "500ms" } }, seeds: 2, cores: 1 });
  };
  const hook = 'if (kind === "vote" && memory.votes++ < 5) drop();';
  t.teardown(() => delete globalThis.keptVotes);
  const outside = `const memory = (globalThis.keptVotes ??= { votes: 0 });\n${strategyText(`onSend({ kind }, { drop }) { ${hook} }`)}`;
  await t.rejects(run(outside), { code: "usage", message: /seed 1 ran differently the second time.*own\d+\.mjs keeps state/ });
  const { verdict } = await run(strategyText(`memory: () => ({ votes: 0 }), onSend({ kind }, { memory, drop }) { ${hook} }`));
  t.match(verdict, { outcome: "held", faults: [{ count: 10 }] });
});

t.test("EF5: a hook that never returns is the strategy's mistake, and no violation of the cluster", async (t) => {
  const { limits } = WATCHDOG;
  t.teardown(() => Object.assign(WATCHDOG, { limits }));
  WATCHDOG.limits = { processorMs: 150, deadlinesMs: [4_000, 4_000, 4_000] };
  const scenario = await scenarioWith("onView() { for (;;); }");
  t.throws(() => runScenario(scenario), { name: "ScenarioError", message: /onView of the strategy own\d+\.mjs did not return/ });
});

t.test("EF3: what real links cannot carry out is no effect", async (t) => {
  const wishes = {
    drop: () => [],
    delay: (message) => [{ message, delayMs: 5 }],
    repeat: (message) => [0, 0].map((delayMs) => ({ message, delayMs })),
    send(message, _, context) {
      context.send(1, message, 0);
      return [{ message, delayMs: 0 }];
    },
  };
  const effective = (type) =>
    Object.keys(wishes).filter((wish) => {
      let effects = 0;
      const plain = { strategy: { onSend: wishes[wish] }, context: { send: (_to, _message, _delayMs, onDelivered) => onDelivered?.() } };
      const { onSend } = countingEffects(plain, (more) => (effects += more), { ...REAL_LINKS, reaches: () => true });
      for (const { onDelivered } of onSend({ type }, {}, plain.context)) onDelivered?.();
      return effects > 0;
    });
  t.same(["vote", "status", "request", "response"].map(effective), [Object.keys(wishes), ["send"], ["drop", "send"], ["drop", "delay"]]);
});

t.test("a file that is no strategy is refused when it is loaded", async (t) => {
  t.throws(() => defineStrategy({ onSent() {} }), /onSent is not one of .*onSend/);
  t.throws(() => defineStrategy({ async onSend() {} }), /onSend must be a plain function/);
  t.throws(() => defineStrategy({}), /it needs one of/);
  for (const [text, message] of [
    ["export const other = 1;", /it has no export strategy/],
    ["export const strategy = 1;", /it needs one of/],
    ["export const strategy = (;", /it does not load/],
  ])
    await t.rejects(loadStrategyFile(folder.write(`bad${++count}.mjs`, text)), { code: "usage", message });
});
