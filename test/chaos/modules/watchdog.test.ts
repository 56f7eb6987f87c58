/** DM13: calls that never return. The limits are lowered, so that each case takes a moment. */

import { spawnSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import process from "node:process";
import t from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { WATCHDOG } from "../../../chaos/modules/watchdog.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { OWN_RUNTIME, scriptArgs } from "../../../command/runtimes.ts";
import { runScenario as runOnProcesses } from "../../../scripts/entries/testnet.ts";
import { runScenario } from "../../../simulator/run.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(600_000);

const urlOf = (path: string): string => new URL(`../../../${path}`, import.meta.url).href;
const STALL = { code: "environment", message: /too little processor time/ };
const HANG = { code: "safety", message: /notes\.endBlock did not return/ };
const LOOP = "for (;;) try { for (;;); } catch {}";
const sleep = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

t.test("DM13: a call that never returns is a violation that names it", async (t) => {
  WATCHDOG.limits = { processorMs: 150, deadlinesMs: [1_000, 10_000, 100_000] };
  const query = `queries: { find: { input: { name }, output: { owner: t.account } } }, respond: { find() { ${LOOP} } },`;
  const cases = [
    [{ claim: `if (size === 2) ${LOOP}` }, /^At height \d+, the operation notes\.claim did not return.*\n {2}The operation: .* size: 2/],
    // The senders of the probe are two hex digits, repeated. So only the cluster gets there.
    [{ claim: `if (sender.slice(0, 8) !== sender.slice(8, 16)) ${LOOP}` }, /the operation notes\.claim did not return/],
    [{ endBlock: `if (entries.count > 1) ${LOOP}` }, /the hook notes\.endBlock did not return/],
    [{ more: `activate() { ${LOOP} },` }, /^At height 0, the hook notes\.activate did not return/],
    [{ more: query }, /the query notes\.find did not return.*\n {2}The input: \{ name/],
    [{ more: `invariants: { ends() { ${LOOP} } },` }, /the invariant notes\.ends did not return/],
    [{ chaos: `{ properties: { ends() { ${LOOP} } } }` }, /the property notes\.ends did not return/],
  ];
  for (const [{ chaos, ...source }, detail] of cases) {
    const applicationFile = writeApplication(t, source);
    if (chaos !== undefined)
      appendFileSync(
        applicationFile,
        `import { defineChaos } from "${urlOf("scripts/entries/engine.ts")}"; export const chaos = defineChaos(application, ${chaos});`,
      );
    const choice = await loadChoice([], { applicationFile });
    const calm = withChosen(scenario("calm", { phases: { faultsMs: 1_000 } }).build(), choice);
    t.match(runScenario(calm, choice).violation, { invariant: "application", detail });
  }
});

t.test("DM13: a call that got no processor time is not blamed, unless it outlasts every deadline", async (t) => {
  const observe = WATCHDOG.observer();
  const call = (act) => WATCHDOG.watch(() => observe({ what: "the hook notes.endBlock" }, act));
  WATCHDOG.limits = { processorMs: 5_000, deadlinesMs: [200, 400, 100_000] };
  t.throws(() => call(sleep), STALL);
  let attempts = 0;
  t.equal(
    WATCHDOG.repeating(() => call(() => (++attempts < 3 ? sleep() : "done"))),
    "done",
  );
  WATCHDOG.limits = { processorMs: 5_000, deadlinesMs: [1_000, 1_000, 1_000] };
  t.throws(() => WATCHDOG.repeating(() => call(sleep)), HANG);
  WATCHDOG.limits = { processorMs: 1, deadlinesMs: [50, 50, 50] };
  t.throws(() => WATCHDOG.repeating(() => WATCHDOG.watch(sleep)), STALL, "outside a call");
});

t.test("DM13: a testnet's validator ends itself and names the call, but not while that only waits", async (t) => {
  const program = `import { exitOnHang, hangExitObserver } from "${urlOf("node/modules/hang_exit.ts")}";
exitOnHang(1_000);
const observe = hangExitObserver();
observe({ what: "the query notes.find" }, () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_000));
observe({ what: "the operation notes.claim", context: { height: 7 } }, () => { ${LOOP} });`;
  const file = `${t.testdir({ "hang.mjs": program })}/hang.mjs`;
  const { signal, stderr } = spawnSync(process.execPath, scriptArgs(OWN_RUNTIME, file, []), { encoding: "utf8", timeout: 300_000 });
  t.equal(signal, "SIGKILL");
  t.match(JSON.parse(stderr).msg, /^At height 7, the operation notes\.claim did not return/);
});

t.test("DM13: on real processes, the auditor names an invariant that only the cluster's rows make hang", async (t) => {
  WATCHDOG.limits = { processorMs: 150, deadlinesMs: [1_000, 5_000, 100_000] };
  const isOfCluster = "({ value: { owner } }) => owner.slice(0, 8) !== owner.slice(8, 16)";
  const more = `invariants: { ends({ tables }) { while (tables.entries.list({ limit: 1 }).entries.some(${isOfCluster})); return true; } },`;
  const given = { version: 1, validators: 1, phases: { faultsMs: "2s" } };
  const failure = await runOnProcesses({ scenario: given, application: writeApplication(t, { more }) }).catch((error) => error);
  t.match(failure.message, /FAILED.*invariant application: At height \d+, the invariant notes\.ends did not return/s);
});
