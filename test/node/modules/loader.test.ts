/** What a validator imports of the modules, and how an import fails. `lazy_node.test.ts` has a running node. */

import { globSync } from "node:fs";
import t from "tap";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { createModuleLoader } from "../../../node/modules/loader.ts";
import { alwaysLoadedFrom } from "../../support/loaded_files.ts";
import { MODULES } from "../../support/modules.ts";

const LEGACY = ["markets", "members", "builders"];
const apiOf = (name: string) => MODULES.flatMap(({ api }) => (api.name === name ? [api] : []));

t.test("NM2, NM10: a validator without optional modules imports no state, command or SDK code of theirs", async (t) => {
  const parts = globSync("{,exchange/}modules/*/{node.ts,node/index.ts}", { cwd: PROJECT_ROOT });
  t.equal(parts.length, MODULES.filter(({ node }) => node !== undefined).length);
  const states = globSync(`{,exchange/}modules/{${LEGACY}}/state/index.ts`, { cwd: PROJECT_ROOT });
  const loaded = [...alwaysLoadedFrom(["scripts/programs/validator_node.ts", "node/operator/validator_process.ts", ...parts, ...states])];
  t.ok(loaded.includes("engine/replica/replica.ts"), "imports are followed");
  const isOptional = (file: string): boolean =>
    /^(exchange\/)?(client\/|modules\/\w+\/(state|vm|replica|commands|sim)\b)/.test(file) &&
    !LEGACY.some((name) => file.includes(`modules/${name}/state/`));
  t.strictSame(loaded.filter(isOptional), []);
});

t.test("NM10: each state is imported once, when it is named, and its entry says whether it is privileged", async (t) => {
  const imported: string[] = [];
  const entries = MODULES.map((entry) => ({
    ...entry,
    state() {
      imported.push(entry.api.name);
      return entry.state();
    },
  }));
  const loader = await createModuleLoader(entries);
  t.strictSame(imported, LEGACY);
  t.strictSame([loader.hasLoaded(apiOf("rent")), loader.hasLoaded([{ id: 250 }])], [false, true]);
  await Promise.all([loader.load(apiOf("rent")), loader.load(apiOf("rent"))]);
  t.strictSame(imported, [...LEGACY, "rent"]);
  await loader.load(MODULES.map(({ api }) => api));
  t.ok(loader.states.every(({ create, legacy }) => (create ?? legacy) !== undefined));
});

t.test("NM10: no module is loaded from another release than the one that runs", async (t) => {
  let release = "1.0.0";
  const loader = await createModuleLoader(MODULES, () => release);
  release = "1.1.0";
  await t.rejects(loader.load(apiOf("rent")), { code: "environment", message: /^the module rent cannot be loaded: another release/ });
  t.notOk(loader.hasLoaded(apiOf("rent")));
});
