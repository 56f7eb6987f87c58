/** What an application's author adds with `defineChaos`, and what a throw does to a run. */

import { appendFileSync, writeFileSync } from "node:fs";
import t from "tap";
import { searchApplication } from "../../../chaos/modules/application/search.ts";
import { copyOf, rowOf } from "../../../chaos/modules/application/state.ts";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { application as locks } from "../../../examples/locks.ts";
import { loadApplication } from "../../../node/modules/application_file.ts";
import { defineChaos } from "../../../scripts/entries/engine.ts";
import { runScenario } from "../../../simulator/run.ts";
import { Sweep } from "../../../simulator/sweep.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { MODULES } from "../../support/modules.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(600_000);

const ENGINE = new URL("../../../scripts/entries/engine.ts", import.meta.url).href;
const chaosText = (definition) => `import { defineChaos } from "${ENGINE}"; export const chaos = defineChaos(application, ${definition});`;
/** The senders of the probe are two hex digits, repeated. */
const IS_OF_CLUSTER = "const isOfCluster = (account) => account.slice(0, 8) !== account.slice(8, 16);";
const queryWith = (body) =>
  `queries: { find: { input: { name }, output: { owner: t.account } } }, respond: { find(key, { work, tables: { entries } }) { ${body} } },`;

async function load(t, { chaos, moduleName, ...source }) {
  const applicationFile = writeApplication(t, { top: IS_OF_CLUSTER, ...source });
  if (chaos !== undefined) appendFileSync(applicationFile, chaosText(chaos));
  const choice = await loadChoice(moduleName === undefined ? [] : MODULES, { applicationFile, moduleName });
  const calm = (seed = 1) =>
    withChosen(scenario("calm", { seed, phases: { faultsMs: 1_500 }, workload: { perSecond: 1 } }).build(), choice);
  const application = choice.modules.find(({ handlers }) => handlers !== undefined);
  return { choice, calm, search: () => searchApplication(application, { seed: 1, revision: LATEST_REVISION }) };
}

t.test("DM6: a throw in a handler, a hook or a query is a finding that names the call and its line", async (t) => {
  const cases = [
    [{ claim: "if (size === 2) name.a.b;" }, /notes\.claim threw TypeError: .*notes\.mjs:\d+.*\n {2}The operation: .* size: 2/],
    [{ claim: "if (size === 2) return 'undeclared';" }, /notes\.claim threw /],
    [{ endBlock: "if (entries.count > 1) throw 7;" }, /notes\.endBlock threw a value that is no Error/],
    [{ more: "activate() { throw new RangeError('early'); }," }, /^At height 0, notes\.activate threw RangeError: early/],
    [{ more: queryWith("return { owner: entries.get(key).owner };") }, /the query notes\.find \{ name: .* failed: TypeError.*notes\.mjs/],
    [{ more: queryWith("return entries.get(key) && { owner: 1 };") }, /notes\.find .* returned what its output does not declare: owner/],
  ];
  for (const [source, detail] of cases) t.match((await load(t, source)).search().finding, { invariant: "application", detail });
});

t.test("DM6: a hook that is aborted is a finding, in the search and on a cluster's model or real ledger", async (t) => {
  const hookWith = (hook, isDue, act) =>
    `${hook}({ bank, work, tables: { entries } }) { for (const { value: { owner } } of entries.list({ limit: 99 }).entries) if (${isDue}) ${act}; },`;
  const [pay, charge] = ["bank.pay({ to: owner, amount: 10n ** 20n })", "work.charge(1e9)"];
  const searched = [
    [hookWith("endBlock", "true", pay), /notes\.endBlock was aborted with \w+, .* tryPay/],
    [hookWith("beginBlock", "true", charge), /notes\.beginBlock was aborted with workExceeded, .* work\.left/],
    [`activate({ work }) { ${charge}; },`, /^At height 0, notes\.activate was aborted with workExceeded/],
  ];
  for (const [more, detail] of searched) t.match((await load(t, { more })).search().finding, { invariant: "application", detail });
  for (const moduleName of [undefined, "rekey"]) {
    const { choice, calm } = await load(t, { more: hookWith("endBlock", "isOfCluster(owner)", pay), moduleName });
    t.match(runScenario(calm(), choice).violation, { invariant: "application", detail: /notes\.endBlock was aborted with / });
  }
});

t.test("DM6: a query that runs out of work has not thrown", async (t) => {
  t.equal((await load(t, { more: queryWith("work.charge(1e9);") })).search().finding, undefined);
});

t.test("DM12: a property sees the state before and after a block; one that throws, or a sometimes that does, is a finding", async (t) => {
  const cases = [
    [
      "{ properties: { grows: ({ before, after }) => after.tables.entries.count >= before.tables.entries.count || 'it shrank' } }",
      /the property notes\.grows does not hold: it shrank\n.* that block:[\s\S]* sends notes\.release/,
    ],
    ["{ properties: { odd: ({ after }) => after.tables.entries.get({}) } }", /notes\.odd does not hold: it threw TypeError: the key/],
    ["{ sometimes: { odd: () => 1 } }", /sometimes\.odd of notes failed: it returned number, not true or false/],
  ];
  for (const [chaos, detail] of cases) t.match((await load(t, { chaos })).search().finding, { invariant: "application", detail });
});

t.test("DM6, DM11, DM12: the cluster runs the workload with its state, on the model and on a real ledger", async (t) => {
  const workload = `memory: () => ({ claims: 0 }), workload: ({ accounts: [sender], tables, memory }) =>
    tables.entries.has({ name: "secret" })
      ? [{ sender, operation: "release", input: { name: "secret" } }]
      : [{ sender, operation: "claim", input: { name: "secret", size: memory.claims++ % 256 } }]`;
  const released =
    "({ operations }) => !operations.some((each) => each.operation === 'release' && each.result === 'ok' && isOfCluster(each.sender))";
  const cases = [
    [{ chaos: `{ ${workload}, properties: { kept: ${released} } }` }, /the property notes\.kept does not hold[\s\S]*name: 'secret'/],
    [{ chaos: `{ ${workload}, properties: { kept: ${released} } }`, moduleName: "rekey" }, /the property notes\.kept does not hold/],
    [
      { claim: "if (isOfCluster(sender)) throw new Error('late');", moduleName: "rekey" },
      /notes\.claim threw Error: late, at .*notes\.mjs/,
    ],
  ];
  for (const [source, detail] of cases) {
    const { choice, calm } = await load(t, source);
    const { violation, finalHeight } = runScenario(calm(), choice);
    t.match(violation, { invariant: "application", kind: "safety", detail });
    t.ok(finalHeight > 0, "the cluster ran");
  }
});

t.test("DM11: an application's operations run while spam has raised the prices", async (t) => {
  const { choice, calm } = await load(t, { moduleName: "fees" });
  const tally = createTally();
  t.equal(runScenario({ ...calm(), phases: { ...calm().phases, faultsMs: 3_000 } }, { ...choice, tally }).violation, undefined);
  const { results } = tally.summary();
  const executed = ["notes.claim", "notes.release"].flatMap((name) => Object.values(results[name])).reduce((sum, count) => sum + count, 0);
  t.ok(executed >= 30, `${executed} operations ran, of about 60 transactions`);
});

t.test("DM11: a mistake in a workload is an error of usage that says what to do", async (t) => {
  const claim = "{ sender: accounts[0], operation: 'claim', input: { name: 'a', size: 1 } }";
  const cases = [
    ["null.a", /^the workload of "notes" threw at height \d+: TypeError.*notes\.mjs:\d+/],
    ["(function* () { for (;;) yield 1; })()", /must return an array/],
    [`Array(65).fill(${claim})`, /returned 65 operations, and may return 64/],
    ["{ while (random.between(0, 1) < 2); }", /a loop does not end/],
    ["[Math.random()]", /it calls Math\.random\(\) .* so a run would not repeat/],
    ["[undefined]", /returned undefined in place of \{ sender, operation, input \}/],
    [`[{ ...${claim}, operation: 'toString' }]`, /none of claim, release/],
    [`[{ ...${claim}, sender: 'ada' }]`, /claim with a sender that is no account/],
    [`[{ ...${claim}, input: { name: 'a' } }]`, /claim with a wrong input: size/],
  ];
  for (const [body, message] of cases)
    t.throws((await load(t, { chaos: `{ workload: ({ random, accounts }) => ${body} }` })).search, { code: "usage", message }, body);
  const { choice, calm } = await load(t, { chaos: "{ workload: ({ accounts }) => (isOfCluster(accounts[0]) ? null.a : []) }" });
  t.throws(() => runScenario(calm(), choice), { name: "ScenarioError", message: /^with seed 1, the workload of "notes" threw/ });
});

t.test("DM10: a seed's probe is the same whichever seeds ran before it", async (t) => {
  const chaos = "{ sometimes: { two: ({ after }) => after.tables.entries.count === 2 } }";
  const lastOf = async (seeds) => {
    const { choice, calm } = await load(t, { chaos });
    const tallies = seeds.map(() => createTally());
    return [seeds.map((seed, at) => runProbe(calm(seed), choice.modules, tallies[at])).at(-1), tallies.at(-1).summary()];
  };
  const alone = await lastOf([2]);
  t.ok(alone[1].results["(sometimes) notes.two"].search > 0);
  t.same(await lastOf([1, 2]), alone);
});

t.test("VD3, DM12: seeds are inconclusive unless one of them has reached each operation and each sometimes", async (t) => {
  const outcomeOf = (all, file) => {
    const sweep = new Sweep({ applicationFile: "a.ts", chosen: ["a"], file });
    const run = { checks: [], faults: [], coverage: new Map(), simulatedMs: 0, events: 0, traceHash: "" };
    for (const results of all)
      sweep.add({ name: "seed" }, { ...run, operations: { results: { "a.open": { ok: 1 }, ...results }, thrown: [] } });
    return sweep.verdict.outcome;
  };
  const refused = { "a.close": { tooEarly: 3 } };
  const searched = { ...refused, "(search) a.close": { ok: 1 } };
  t.same(
    [[refused, refused], [{ "a.close": {} }]].map((all) => outcomeOf(all)),
    ["inconclusive", "inconclusive"],
  );
  t.same(
    [[refused, { "a.close": { ok: 1 } }], [searched]].map((all) => outcomeOf(all)),
    ["held", "held"],
  );
  const inScenario = (results) => outcomeOf([results], "halves");
  const unsent = { "a.close": {}, "(search) a.close": { tooEarly: 1 } };
  t.same([refused, unsent, { "a.close": {} }].map(inScenario), ["inconclusive", "inconclusive", "inconclusive"]);
  t.same([searched, { ...searched, "a.close": {} }].map(inScenario), ["held", "held"], "whether or not the cluster has drawn it");
  t.equal(inScenario({ ...searched, "a.open": {}, "(search) a.open": { ok: 1 } }), "inconclusive", "nothing succeeded in the cluster");
  t.equal(outcomeOf([{ "(sometimes) a.full": {} }]), "inconclusive");
  t.equal(outcomeOf([{ "(sometimes) a.full": {} }, { "(sometimes) a.full": { cluster: 1 } }]), "held");
});

t.test("DM11: NAME.chaos.mjs beside the file is loaded for tests alone, and changes no hash", async (t) => {
  const loadWith = (beside, inside = "") => {
    const applicationFile = writeApplication(t, {});
    appendFileSync(applicationFile, inside);
    if (beside) writeFileSync(applicationFile.replace(".mjs", ".chaos.mjs"), `import { application } from "./notes.mjs"; ${beside}`);
    return { applicationFile, chosen: () => loadChoice([], { applicationFile }) };
  };
  const text = chaosText("{ sometimes: { any: () => true } }");
  t.match((await loadWith(text).chosen()).modules[0].chaos, { sometimes: { any: Function } });
  await t.rejects(loadWith(text, text).chosen(), { code: "usage", message: /exports chaos too; keep one of them/ });
  await t.rejects(loadWith("", text.replace("const chaos", "const tests")).chosen(), { message: /must be the export chaos alone/ });
  await t.rejects(loadWith("export const chaos = {};").chosen(), { message: /is not from defineChaos/ });
  const broken = loadWith("throw new Error('for tests only');");
  await t.rejects(broken.chosen(), { code: "usage", message: /notes\.chaos\.mjs: it does not load/ });
  const planned = async ({ applicationFile }) => plannedModuleOf((await loadApplication(applicationFile)).api);
  t.same(await planned(loadWith("", text)), await planned(broken), "a validator loads both, as the same module");
});

t.test("defineChaos: every mistake is named", async (t) => {
  const definition = { workLoad() {}, memory: {}, properties: { late: async () => true } };
  t.throws(() => defineChaos(locks, definition), /chaos\.workLoad: .*workload[\s\S]*chaos\.memory: [\s\S]*chaos\.properties\.late: /);
  t.throws(() => defineChaos(definition), /takes what defineApplication returns/);
});

t.test("copyOf: a copied table pages in key order, from a key or from the next one above it", async (t) => {
  const rows = ["a", "c", "d"].map((name) => rowOf(locks.tables.locks, { key: { name }, value: { token: 1, value: 0 } }));
  const table = copyOf(locks, { height: 1, timeMs: 1, rows: { locks: rows } }).tables.locks;
  const first = table.list({ limit: 1, from: { name: "b" } });
  t.match(first.entries, { length: 1, 0: { key: { name: "c" } } });
  t.same(table.list({ limit: 5, cursor: first.cursor }), { entries: [{ key: { name: "d" }, value: rows[2].value }], cursor: undefined });
});
