/** Handlers that act the same on every evaluation of their file in one process, and differently in another process. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import t, { type Test } from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { pack, unpack } from "../../../chaos/replay/transport.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { checkOf, verdictOf } from "../../../chaos/verdict/verdict.ts";
import { runScenario } from "../../../simulator/run.ts";
import { type Source, writeApplication } from "./applications.ts";

t.setTimeout(600_000);
process.env.NOTES_SET = "yes";

const CACHE = "const seen = new Map();\nexport const firstSeen = (key, value) => seen.get(key) ?? (seen.set(key, value), value);\n";

async function load(t: Test, source: Source) {
  const applicationFile = writeApplication(t, source);
  writeFileSync(join(dirname(applicationFile), "cache.mjs"), CACHE);
  const choice = await loadChoice([], { applicationFile });
  const scenarioOf = (seed: number) => withChosen(scenario("calm", { seed, phases: { faultsMs: 500 } }).build(), choice);
  return { applicationFile, choice, scenarioOf, probe: (seed = 1) => runProbe(scenarioOf(seed), choice.modules) };
}

const FIRST_CLAIM = /^notes\.claim acts differently in a fresh process.*\n {2}The operation: at height 1, \w{8}… sends notes\.claim \{/;

const HIDDEN: readonly (readonly [what: string, Source, RegExp])[] = [
  [
    "a cache in an imported file",
    { top: "import { firstSeen } from './cache.mjs';", claim: "note = firstSeen(sender, timeMs);" },
    FIRST_CLAIM,
  ],
  ["local time", { claim: "note = new Date(timeMs).getHours();" }, FIRST_CLAIM],
  ["the locale", { claim: "note = size.toLocaleString();" }, FIRST_CLAIM],
  ["a variable that is set", { claim: "note = process.env.NOTES_SET;" }, FIRST_CLAIM],
  ["a variable that is not set, read at load", { top: "const fee = process.env.NOTES_FEE ?? 0;", claim: "note = fee;" }, FIRST_CLAIM],
  [
    "the process id, in activate",
    { more: "activate({ tables }) { tables.entries.put({ name: '' }, { owner: '0'.repeat(64), note: String(process.pid) }); }," },
    /^notes\.activate acts differently in a fresh process.*\n {2}The hook ran at height 0/,
  ],
];

t.test("DB3: a handler that depends on its process is found, and the first call that differs is named", async (t) => {
  for (const [what, source, detail] of HIDDEN) {
    const { violation, checks } = (await load(t, source)).probe();
    t.match(violation, { invariant: "determinism", detail, counterexample: { name: "notes" } }, what);
    t.match(checks, [{ name: "determinism", outcome: "violated" }]);
  }
});

t.test("DB3: an application that uses its surroundings only for logging holds, and is replayed once for all seeds", async (t) => {
  const top = `import { appendFileSync } from "node:fs";
    appendFileSync(new URL("./loads", import.meta.url), "x");
    setInterval(() => undefined, 1_000).unref();`;
  const claim = `if (process.env.NOTES_DEBUG) console.log(process.pid, new Date(timeMs).toLocaleString());
    note = [new Date(timeMs).getUTCHours(), work.left, entries.count].join();
    if (size === 3) try { entries.put({ name }, {}); } catch (error) { note = String(error instanceof TypeError) + error.message.length; }`;
  const { applicationFile, probe } = await load(t, { top, claim, more: "invariants: { holds: () => true }" });
  const loads = join(dirname(applicationFile), "loads");
  appendFileSync(loads, "|");
  const checks = [
    { name: "determinism", outcome: "held", unit: "handler calls" },
    { name: "application", outcome: "held", unit: "blocks" },
  ];
  for (const seed of [2, 1, 3]) {
    const probed = probe(seed);
    t.equal(probed.violation, undefined);
    t.match(probed.checks, checks);
    t.ok(probed.checks[0]?.count > 1_600 && probed.checks[1]?.count > 2_000, "the drawn chains and the search are counted");
  }
  t.match(readFileSync(loads, "utf8"), /\|x$/);
});

t.test("DB4: if the fresh process cannot load the file, determinism is unchecked in every run, whatever the cluster replays", async (t) => {
  const { choice, scenarioOf } = await load(t, { top: "if (!process.env.NOTES_SET) throw new Error('set NOTES_SET');" });
  for (const seed of [1, 2]) {
    const { violation, checks } = runScenario(scenarioOf(seed), choice);
    t.equal(violation, undefined);
    const own = checks.filter(({ name }) => name === "determinism" || name === "application");
    t.match(own, { length: 1, 0: { outcome: "unchecked", isRequired: true, detail: /fresh process failed: .*set NOTES_SET/ } });
  }
});

t.test("DB4: where validators computed different results, determinism is not held", async (t) => {
  const determinism = checkOf({ name: "determinism", count: 1, unit: "handler calls" });
  const outcomeBeside = (name: string) => {
    const violated = checkOf({ name, count: 1, unit: "blocks", violation: { kind: "safety", detail: "" } });
    return verdictOf({ checks: [determinism, violated], faults: [] }).checks[0]?.outcome;
  };
  t.same(["stateRoots", "outcomes", "progress"].map(outcomeBeside), ["unchecked", "unchecked", "held"]);
});

t.test("DB3: what a table returns is the same after its way to the fresh process", async (t) => {
  const value = {
    entries: [{ key: { id: 2n ** 100n }, value: { blob: Uint8Array.of(1, 2), text: "bigint" } }],
    cursor: undefined,
    left: 1 / 0,
  };
  t.strictSame(unpack(JSON.parse(JSON.stringify(pack(value)))), value);
});
