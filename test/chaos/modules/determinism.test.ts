/** Applications with the usual mistakes, and correct ones that look like them, on the first seed. */

import { fileURLToPath } from "node:url";
import t from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { expandSeed } from "../../../chaos/scenario/expand.ts";
import { runScenario } from "../../../simulator/run.ts";
import { MODULES } from "../../support/modules.ts";
import { type Source, writeApplication } from "./applications.ts";

t.setTimeout(300_000);

async function firstSeedOf(applicationFile: string) {
  const choice = await loadChoice(MODULES, { applicationFile });
  return { scenario: withChosen(expandSeed(1), choice), modules: choice.modules };
}

const HOST_READS: readonly (readonly [Source, string])[] = [
  [{ claim: "note = Date.now();" }, "notes.claim reads the clock: it calls Date.now()"],
  [{ claim: "note = new Date().getUTCFullYear();" }, "notes.claim reads the clock: it calls new Date()"],
  [{ top: "const { now } = Date;", release: "if (now() < 0) return 'taken';" }, "notes.release reads the clock: it calls Date.now()"],
  [{ claim: "note = performance.now();" }, "notes.claim reads the clock: it calls performance.now()"],
  [{ claim: "if (size === 255) note = Date.now();" }, "notes.claim reads the clock"],
  [{ claim: "try { note = Date.now(); } catch {}" }, "notes.claim reads the clock"],
  [{ endBlock: "Date.now();" }, "notes.endBlock reads the clock"],
  [{ claim: "if (Math.random() < 1e-9) return 'taken';" }, "notes.claim draws random numbers: it calls Math.random()"],
  [{ claim: "note = crypto.randomUUID();" }, "notes.claim draws random numbers: it calls crypto.randomUUID()"],
  [{ claim: "note = crypto.getRandomValues(new Uint8Array(2));" }, "notes.claim draws random numbers: it calls crypto.getRandomValues()"],
  [
    { top: "import node from 'node:crypto';", claim: "note = node.randomInt(9);" },
    "notes.claim draws random numbers: it calls crypto.randomInt()",
  ],
];

t.test("DM4: a handler that reads a clock or random numbers is named, with its line and what to use instead", async (t) => {
  for (const [source, start] of HOST_READS) {
    const { scenario, modules } = await firstSeedOf(writeApplication(t, source));
    const { invariant, kind, detail = "" } = runScenario(scenario, { modules }).violation ?? {};
    t.same([invariant, kind, detail.slice(0, start.length)], ["determinism", "safety", start], JSON.stringify(source));
    t.match(detail, /notes\.mjs:\d+/);
    t.match(detail, start.includes("clock") ? "Use timeMs or height" : "Pass the value in as a field of the operation");
  }
});

const VARIABLES: readonly (readonly [what: string, Source, handler: string])[] = [
  ["a counter", { top: "let count = 0;", claim: "note = ++count;" }, "claim"],
  ["a set in place of a table", { top: "const seen = new Set();", claim: "if (seen.has(name)) return 'taken'; seen.add(name);" }, "claim"],
  ["a variable that is set once", { top: "let admin;", release: "admin ??= sender; if (admin !== sender) return 'taken';" }, "release"],
  ["a variable that another operation sets", { top: "let last = '';", claim: "note = last;", release: "last = name;" }, "claim"],
  ["a random number drawn at load", { top: "const salt = Math.random();", claim: "note = salt;" }, "claim"],
  [
    "a counter in a hook",
    { top: "let n = 0;", endBlock: "entries.put({ name: 'n' }, { owner: '0'.repeat(64), note: String(n++) });" },
    "endBlock",
  ],
];

t.test("DM5: a handler that depends on a variable is named, with what it did differently", async (t) => {
  for (const [what, source, handler] of VARIABLES) {
    const { scenario, modules } = await firstSeedOf(writeApplication(t, source));
    const { invariant, detail } = runScenario(scenario, { modules }).violation ?? {};
    t.equal(invariant, "determinism", what);
    t.match(
      detail,
      new RegExp(`^notes\\.${handler} depends on something outside its tables.* First it .+, and then it .+ Keep the value in a table`),
    );
  }
});

t.test("DM4: a read of the clock that only the cluster's blocks reach is named as well", async (t) => {
  // The senders of the probe are two hex digits, repeated.
  const applicationFile = writeApplication(t, { claim: "if (sender.slice(0, 8) !== sender.slice(8, 16)) note = Date.now();" });
  const choice = await loadChoice(MODULES, { applicationFile });
  const calm = withChosen(scenario("calm", { phases: { faultsMs: 1_000 } }).build(), choice);
  const { violation, finalHeight } = runScenario(calm, choice);
  t.match(violation, { invariant: "determinism", detail: /^notes\.claim reads the clock/ });
  t.ok(finalHeight > 0, "the cluster ran");
});

const CORRECT: Source = {
  top: "import { createHash } from 'node:crypto'; const hashes = new Map(); let calls = 0;",
  claim: `calls++;
    if (!hashes.has(name)) hashes.set(name, createHash('sha256').update(name).digest('hex').slice(0, 8));
    note = [hashes.get(name), new Date(timeMs).toISOString(), Date.UTC(2030), entries.count, work.left].join();
    if (size === 3) try { entries.put({ name }, { owner: 'nobody' }); } catch { note = 'caught'; }`,
  release: "const old = entries.get({ name }); if (old) old.note += '!';",
  endBlock: "for (const { key } of entries.list({ limit: 2 }).entries.slice(1)) entries.delete(key);",
};

t.test(
  "DM4, DM5: correct applications are not reported, even with dates, hashes, a cache of a pure function and a counter for logs",
  async (t) => {
    const examples = ["names", "auction"].map((name) => fileURLToPath(new URL(`../../../examples/${name}.ts`, import.meta.url)));
    for (const file of [writeApplication(t, CORRECT), ...examples]) {
      const { scenario, modules } = await firstSeedOf(file);
      const { violation, checks } = runProbe(scenario, modules);
      t.same([violation, checks[0]?.outcome], [undefined, "held"], file);
    }
  },
);
