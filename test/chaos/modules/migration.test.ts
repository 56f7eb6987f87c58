/** DM14: runs of an application with `previous`. Version 2 adds a field to the table of counts. */

import { join } from "node:path";
import t from "tap";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { checkOperations } from "../../../chaos/verdict/operations.ts";
import { runScenario } from "../../../simulator/run.ts";
import { MODULES } from "../../support/modules.ts";

t.setTimeout(600_000);

const ENGINE = new URL("../../../scripts/entries/engine.ts", import.meta.url).href;

async function load(t, { copy = "value.count", first = "", second = "", replaces = '{ counts: "migrated" }', more = "", moduleName }) {
  const source = `import { defineApplication, defineChaos, rowsOf, t } from "${ENGINE}";
const key = { owner: t.account };
const invariants = { positive: ({ tables }) => rowsOf(tables.counts).every(({ count }) => count > 0) || "a count is 0" };
const common = { name: "counts", operations: { add: { code: t.u32 } }, errors: { refused: "Try again." }, invariants };
const previous = defineApplication({ ...common, tables: { counts: { key, value: { count: t.u32 } } }, execute: {
  add({ code }, { sender: owner, tables: { counts } }) { ${first} counts.put({ owner }, { count: 1 + (counts.get({ owner })?.count ?? 0) }); return "ok"; },
} });
export const application = defineApplication({
  ...common, version: 2, previous, replaces: ${replaces}, tables: { counts: { key, value: { count: t.u32, level: t.u32 } } },
  execute: { add(_, { sender: owner, tables: { counts } }) { ${second} counts.put({ owner }, { count: 1, level: 0 }); return "ok"; } },
  activate({ tables, previous }) {
    for (const { key, value } of previous.counts?.list({ limit: 100 }).entries ?? []) tables.counts.put(key, { count: ${copy}, level: 1 });
  },
});
${more}`;
  const applicationFile = join(t.testdir({ "counts.mjs": source }), "counts.mjs");
  const choice = await loadChoice(MODULES, { applicationFile, moduleName });
  const scenarioOf = (options = {}) =>
    withChosen(scenario("calm", { phases: { faultsMs: 1_000 }, workload: { perSecond: 1 }, ...options }).build(), choice);
  const tally = createTally();
  return { choice, scenarioOf, tally, checks: () => checkOperations(tally.summary(), ["counts"]) };
}

const FAULTY = {
  "it breaks an invariant": [{ copy: "0" }, /counts\.positive .*a count is 0.*began with version 1.*sends counts\.add/s],
  "it throws": [{ copy: "value.a.b" }, /counts\.activate threw TypeError/],
  "an operation fails on its rows": [
    { second: "if (counts.get({ owner })?.level === 1) throw 7;" },
    /counts\.add threw .*began with version 1/s,
  ],
  "it names no table": [{ replaces: "{}" }, /upgrade of counts was refused: .*changes the table counts/],
};

for (const [name, [source, detail]] of Object.entries(FAULTY)) {
  t.test(`DM14: a faulty migration is a violation, even if the scenario names the newest version: ${name}`, async (t) => {
    const { choice, scenarioOf } = await load(t, source);
    const modules = { perSecond: 0, genesis: [{ name: "counts", version: 2 }], upgrades: [], lacking: [] };
    t.match(runProbe({ ...scenarioOf(), modules }, choice.modules).violation, { invariant: "application", detail });
  });
}

for (const moduleName of [undefined, "fees"]) {
  t.test(`DM14: the cluster upgrades, and the replaced version's throws and results do not count: ${moduleName ?? "alone"}`, async (t) => {
    const { choice, scenarioOf, tally, checks } = await load(t, { first: "if (code % 3 === 0) throw 7;", moduleName });
    t.equal(runScenario(scenarioOf(), { modules: choice.modules, tally }).violation, undefined);
    const { results } = tally.summary();
    t.ok(results["(version 1) counts.add"].ok > 0 && results["counts.add"].ok > 0);
    t.equal(results["counts.add"].handlerFailed, undefined);
    t.match(
      checks().find(({ name }) => name === "migration"),
      { outcome: "held", count: 2 },
    );
    t.match(scenarioOf().modules.genesis.at(-1), { name: "counts", version: 1 });
    const withClients = withChosen(
      { ...scenarioOf(), modules: undefined, workload: { ...scenarioOf().workload, hasOutsideClients: true } },
      choice,
    );
    t.strictSame([withClients.modules.genesis.at(-1), withClients.modules.upgrades], [{ name: "counts" }, []]);
  });
}

/** Only the workload's code passes. The search would solve a plain comparison with that code (DM15). */
const GUARDED = 'if (Math.imul(code, 69069) !== -669265219) return "refused";';
const WORKLOAD = `export const chaos = defineChaos(application, {
  workload: ({ accounts }) => [{ sender: accounts[0], operation: "add", input: { code: 987654321 } }],
});`;

for (const [more, expected] of [
  ["", { outcome: "unchecked", isRequired: true, detail: /^counts\.counts had no rows/ }],
  [WORKLOAD, { outcome: "held" }],
]) {
  t.test(`DM14: a migrated table needs rows, which the newest version's workload can write: ${expected.outcome}`, async (t) => {
    const { choice, scenarioOf, tally, checks } = await load(t, { first: GUARDED, more });
    t.equal(runProbe(scenarioOf(), choice.modules, tally).violation, undefined);
    t.match(
      checks().find(({ name }) => name === "migration"),
      expected,
    );
  });
}
