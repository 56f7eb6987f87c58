/** The file of `--application`: how it is found and loaded, and what a user reads when it is wrong. */

import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { application as names } from "../../examples/names.ts";
import { genesisPlanOf, loadApplication, withApplication } from "../../node/modules/application_file.ts";
import { applicationChoiceOf } from "../../node/modules/application_option.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { parseExportOptions } from "../../testnet/export/options.ts";
import { MODULES } from "../support/modules.ts";
import { parseOptions } from "../support/testnet.ts";
import { createFolder } from "./folder.ts";

const IMPORT = 'import { defineApplication, t } from "sealstone/engine";';
const source = (keys: string): string =>
  `${IMPORT}\nexport const application = defineApplication({ name: "small", operations: {}, execute: {}, ${keys} });\n`;

t.test("loadApplication: the guide's example loads as it is written, from a folder without the package", async (t) => {
  const file = createFolder(t).write(
    "names.ts",
    blocksOf("docs/build/applications.md").find(({ language }) => language === "ts")?.text ?? "",
  );
  const loaded = await loadApplication(file);
  t.same(loaded.api.bytes, names.bytes);
  t.match(genesisPlanOf(loaded), { name: "names", sequence: 0, height: 0, modules: [{ id: 255, version: 1 }] });
  t.not((await loadApplication(file, { copy: 1 })).application?.handlers.execute, loaded.application?.handlers.execute);
});

t.test("withApplication: appends every version, and refuses the name or id of a built-in module", async (t) => {
  const { write } = createFolder(t);
  write("v1.mjs", source(""));
  const v2 = write("v2.mjs", `import { application as previous } from "./v1.mjs";\n${source("version: 2, previous")}`);
  const added = (await withApplication(MODULES, v2)).slice(MODULES.length);
  t.same(
    added.map(({ api }) => `${api.name} ${api.version}`),
    ["small 1", "small 2"],
  );
  t.equal(await withApplication(MODULES, undefined), MODULES);
  await t.rejects(withApplication(MODULES, write("id.mjs", source("id: 1"))), /"markets" has the same id; choose another id/);
  await t.rejects(withApplication(MODULES, write("name.mjs", source('name: "members"'))), /"members" has the same name/);
});

t.test("withApplication: an application replaces a later module of its name or id, and those that need it", async (t) => {
  const { write } = createFolder(t);
  const replacedBy = async (file: string, keys: string) => {
    const listed = await withApplication(MODULES, write(file, source(keys)));
    return MODULES.filter((entry) => !listed.includes(entry)).map(({ api }) => api.name);
  };
  t.same(await replacedBy("name.mjs", 'name: "fees"'), ["fees"]);
  t.same(await replacedBy("both.mjs", 'name: "rent", id: 9'), ["lending", "rent"]);
  t.same(await replacedBy("needed.mjs", 'name: "margin"'), ["margin", "options", "lending", "guards", "hidden", "hidden"]);
});

t.test("loadApplication: a wrong file is a usage error that says what is wrong and where", async (t) => {
  const { path, write } = createFolder(t);
  const cases: readonly (readonly [string, RegExp])[] = [
    [join(path, "missing.ts"), /missing\.ts: there is no such file/],
    [write("notes.txt", ""), /expected a file that ends in \.ts/],
    [write("syntax.mts", "const a = 1;\nexport const b = {a b};\n"), /does not load:.*syntax\.mts:2/s],
    [write("throws.mjs", '\nthrow new Error("no database");\n'), /does not load:.*no database.*throws\.mjs:2/s],
    [write("import.mjs", 'import "./gone.mjs";\n'), /does not load:.*gone\.mjs/s],
    [write("other.mjs", "export const app = 1;\n"), /exports no application \(it exports app\); write: export const application/],
    [write("plain.mjs", "export const application = { name: 'a' };\n"), /exports no application/],
    [write("mistake.mjs", source("tabels: {}")), /mistake\.mjs: the declaration of "small" has a mistake:\n {2}- tabels: unknown key/],
    [write("field.mjs", source("events: { a: { b: t.text(0) } }")), /t\.text\(0\): give the most bytes.*field\.mjs:2/s],
  ];
  for (const [file, message] of cases) await t.rejects(loadApplication(file), { code: "usage", message }, file);
});

t.test("--application: the testnet takes ledger, null or a file, and export refuses a file", async (t) => {
  t.same(applicationChoiceOf("null"), { application: "null" });
  t.match(parseOptions(["--application", "names.ts"], "node"), {
    options: { application: "ledger", applicationFile: resolve("names.ts") },
  });
  t.throws(() => applicationChoiceOf("names"), /not "names"; or name a \.ts or \.js file/);
  t.throws(() => parseExportOptions(["k8s", "out", "--application", "names.ts"]), /sealstone genesis --application FILE/);
});

t.test("sealstone/engine: an application loads no module of Node and not the ledger, so a page can import it", async (t) => {
  const loaded = new Set([resolve(PROJECT_ROOT, "examples/auction.ts")]);
  const packages = new Set<string>();
  for (const file of loaded) {
    for (const [, specifier = ""] of readFileSync(file, "utf8").matchAll(/^(?:import|export) (?!type )[^;(]*?from "([^"]+)"/gm)) {
      if (specifier.startsWith(".")) loaded.add(resolve(file, "..", specifier));
      else packages.add(specifier);
    }
  }
  t.same([...packages], ["@noble/hashes/sha2.js"]);
});
