/** Which version of a module a template, a plan file and a seed choose, and what becomes of a parameter that a later version has added. */

import t from "tap";
import { seedWithVersions } from "../../chaos/scenario/versions.ts";
import { plannedVersionOf } from "../../cli/upgrade_draft.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { readTemplate } from "../../node/config/genesis_template.ts";
import { encodeModules } from "../../node/config/named_modules.ts";
import { NO_NAMES } from "../../node/config/plan_names.ts";
import { REVISION_MODULES, revision } from "../../types/modules/revision.ts";
import { createFolder } from "../applications/folder.ts";
import { firstJars, jars, state } from "../ledger/modules/jars.ts";

const parameters = { levelMax: 10 };
const first = plannedModuleOf(firstJars, parameters);
const second = plannedModuleOf(jars, { ...parameters, spare: 0 });
const modules = [...REVISION_MODULES, jars].map((api) => ({ api }));

t.test("UP17: a template gets the latest version, and keeps its genesis with an earlier revision", async (t) => {
  async function read(entry, isLatest = false) {
    const json = { assets: [{ asset: 0, decimals: 6, issuer: "ab".repeat(32) }], modules: [entry] };
    const warnings = [];
    const file = createFolder(t).write("template.json", JSON.stringify(json));
    const { plan } = await readTemplate(file, (text) => warnings.push(text), { modules, revision: isLatest ? undefined : 4 });
    return { planned: plan.modules[0], warnings };
  }
  const { planned, warnings } = await read({ name: "jars", parameters });
  t.strictSame(planned, first);
  t.match(warnings, [/jars begins in version 1.*Leave out --revision/]);
  t.strictSame(await read({ name: "jars", parameters }, true), { planned: second, warnings: [] });
  t.strictSame(await read({ name: "jars", parameters, version: 1 }, true), { planned: first, warnings: [] });
  t.equal((await read({ name: "revision", parameters: { recordDeposit: "0", recordsMax: 0 } })).planned.version, 1);
});

t.test("UP17: a plan for other purposes activates the latest version, and keeps an active one", async (t) => {
  t.strictSame(
    [0, 1, 2].map((active) => plannedVersionOf(jars, active)),
    [2, 1, 2],
  );
  t.strictSame(
    [0, 1, 2].map((active) => plannedVersionOf(revision, active)),
    [1, 1, 2],
  );
});

t.test("MK70: an added parameter may be left out, and an earlier version refuses a value for it", async (t) => {
  const encode = (version, given) => encodeModules([{ name: "jars", version, parameters: given }], { modules, names: NO_NAMES });
  t.strictSame(
    [1, 2].flatMap((version) => encode(version, parameters).planned),
    [first, second],
  );
  t.match(encode(1, { ...parameters, spare: 1 }).mistakes, [
    { path: [0, "parameters", "spare"], message: "version 1 of jars has no such" },
  ]);
  t.match(encode(2, { spare: 1 }).mistakes, [{ path: [0, "parameters", "levelMax"] }]);
  t.strictSame(plannedModuleOf(jars, parameters), second);
  for (const values of [jars.parameters.decode(first.parameters, 0), jars.parameters.schema.read(parameters)])
    t.strictSame(values, { levelMax: 10, spare: 0 });
});

t.test("SC13: seeds begin in either version, and some raise the first at times of their own", async (t) => {
  const common = { modules: { genesis: [{ name: "jars" }], upgrades: [] }, workload: { clients: 1 }, phases: { faultsMs: 10_000 } };
  const plans = Array.from({ length: 60 }, (_, seed) => seedWithVersions({ ...common, seed }, [{ state }]).modules);
  const courses = plans.map(({ genesis, upgrades }) =>
    [genesis[0].version ?? 2, ...upgrades.map((step) => step.modules[0].version)].join(),
  );
  t.strictSame([...new Set(courses)].sort(), ["1", "1,2", "2"]);
  t.ok(new Set(plans.map(({ upgrades }) => upgrades[0]?.atMs)).size > 5);
});
