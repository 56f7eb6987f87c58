/** The search prices work as the run's chain does, and what it does with queries. No cluster runs. */

import { writeFileSync } from "node:fs";
import t from "tap";
import { createQueryInputs, examplesOf } from "../../../chaos/modules/application/query_inputs.ts";
import { rowOf } from "../../../chaos/modules/application/state.ts";
import { loadChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { runProbe } from "../../../chaos/modules/probe.ts";
import { runListedChain } from "../../../chaos/modules/probe_chain.ts";
import { createTally } from "../../../chaos/modules/tally.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { seedWithRevision } from "../../../chaos/scenario/revision.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import { checkOperationsOfSeeds } from "../../../chaos/verdict/operations.ts";
import { defineApplication, t as field } from "../../../scripts/entries/engine.ts";
import { shrinkOperations } from "../../../simulator/shrink_operations.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { MODULES } from "../../support/modules.ts";
import { writeApplication } from "./applications.ts";

t.setTimeout(600_000);

const REVISIONS = MODULES.filter(({ api }) => api.name === "revision");

async function load(t, source) {
  const choice = await loadChoice(REVISIONS, { applicationFile: writeApplication(t, source) });
  function probe(options = {}) {
    const tally = createTally();
    const { violation } = runProbe(withChosen(scenario("calm", options).build(), choice), choice.modules, tally);
    return { violation, checks: checkOperationsOfSeeds(tally.summary(), ["notes"]) };
  }
  return { modules: choice.modules, probe };
}

t.test("DM10, DM6: an operation and a query that always run out of work are unchecked, unless the chain has revision 0", async (t) => {
  const more = `queries: { total: { input: {}, output: {} }, cheap: { input: {}, output: {} } },
    respond: { total(_, { work }) { work.charge(1e9); return {}; }, cheap: () => ({}) },`;
  const { modules, probe } = await load(t, { claim: "work.charge(1e8);", more });
  const unchecked = { outcome: "unchecked", isRequired: true };
  t.match(probe().checks, [
    { name: "operationsSucceed", ...unchecked, detail: /never succeeded\. Declare more gas for notes\.claim, which/ },
    { name: "queries", ...unchecked, count: 1, detail: /^notes\.total never answered/ },
  ]);
  t.match(probe({ revision: 0 }).checks, [{ outcome: "held" }, { outcome: "held", count: 2 }]);
  const drawn = Array.from({ length: 100 }, (_, seed) => seedWithRevision(scenario("drawn", { seed }).build(), modules).revision);
  t.same([drawn.includes(0), drawn.includes(1)], [false, true], "no random seed has revision 0");
});

t.test("DB1: a counterexample keeps its revision, through shrinking and its file", async (t) => {
  const { modules, probe } = await load(t, {
    claim: "const { left } = work; work.charge(1); if (work.left < left) throw new Error('priced');",
  });
  const { violation } = probe();
  t.match(violation, { invariant: "application", counterexample: { revision: LATEST_REVISION } });
  const shrunk = shrinkOperations(violation, { modules, isTimeOver: () => false });
  const { revision, ...rest } = readScenario(writeScenario(shrunk.scenario), { format: "yaml" }).scenario.modules.counterexample;
  const application = modules.find(({ handlers }) => handlers !== undefined);
  t.match(runListedChain(application, { ...rest, revision }).kernel.finding, { invariant: "application" });
  t.equal(runListedChain(application, rest).kernel.finding, undefined, "without the key it has revision 0");
});

t.test("DM6: a full first table leaves a query inputs from the later ones", async (t) => {
  const table = { key: { id: field.u32 }, value: { size: field.u8 } };
  const api = defineApplication({
    name: "two",
    tables: { first: table, second: table },
    execute: {},
    queries: { find: { input: table.key, output: {} } },
    respond: { find: () => ({}) },
  });
  const rowsFrom = (id, length) => Array.from({ length }, (_, at) => rowOf(api.tables.first, { key: { id: id + at }, value: { size: 1 } }));
  const inputs = createQueryInputs(api.queries.find)(examplesOf(api, [], { first: rowsFrom(100, 12), second: rowsFrom(7_777, 1) }));
  t.same(inputs.slice(0, 3), [{ id: 100 }, { id: 7_777 }, { id: 101 }]);
});

t.test("DM11: NAME.chaos.mjs beside a file that exports states is refused", async (t) => {
  const applicationFile = writeApplication(t, {});
  writeFileSync(applicationFile, `export { states } from "${new URL("../../../chaos/modules/lockers/state.ts", import.meta.url).href}";`);
  writeFileSync(applicationFile.replace(".mjs", ".chaos.mjs"), "");
  await t.rejects(loadChoice([], { applicationFile }), { code: "usage", message: /notes\.chaos\.mjs: it needs defineApplication/ });
});
