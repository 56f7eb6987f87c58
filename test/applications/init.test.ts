/** `sealstone init`. The long gate installs and runs the project from the packed package (scripts/package/check.ts). */

import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { initProject } from "../../cli/init.ts";
import { loadApplication } from "../../node/modules/application_file.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { applyDiff } from "../../scripts/docs/run_page.ts";
import { createTestChain } from "../../scripts/entries/engine.ts";
import { createFolder } from "./folder.ts";

const read = (...path: string[]): string => readFileSync(join(...path), "utf8");
const contentsOf = (folder: string) => readdirSync(folder).map((name) => [name, read(folder, name)]);

t.test("init: writes the guide's project, in which the guide's change of a rule works", async (t) => {
  const folder = join(createFolder(t).path, "My Names");
  const { files, next } = initProject(folder);
  t.same(readdirSync(folder).sort(), files.toSorted());
  t.same(next, [`cd '${folder}'`, "npm install", "npm run test", "npm run network"]);
  t.match(JSON.parse(read(folder, "package.json")), { name: "my-names", type: "module", dependencies: { sealstone: /^file:/ } });
  for (const name of files.filter((each) => each.endsWith(".ts"))) t.notMatch(read(folder, name), /from "\.\./, name);
  const blocks = blocksOf("docs/build/applications.md");
  t.ok(read(folder, "names.ts").endsWith(blocks.find(({ language }) => language === "ts")?.text ?? "?"));
  for (const { language, text } of blocks) if (language === "diff") applyDiff(folder, text);
  const { application } = await loadApplication(join(folder, "names.ts"));
  const { claim } = (await createTestChain(application)).as("ada");
  t.same([claim({ name: "bo", url: "" }), claim({ name: "ada", url: "" }), claim({ name: "ada", url: "" })], ["tooShort", "ok", "taken"]);
});

t.test("init: keeps the user's files, and only adds to their package.json", async (t) => {
  const { path, write } = createFolder(t);
  const own = { name: "mine", scripts: { test: "tap" }, devDependencies: { sealstone: "file:a.tgz", typescript: "5.9.0" } };
  write("package.json", JSON.stringify(own));
  write("README.md", "Mine.");
  const { files, next } = initProject(path);
  const manifest = JSON.parse(read(path, "package.json"));
  t.has(manifest, { ...own, type: "module", scripts: { test: "tap", network: "node network.ts" } });
  t.same(manifest.dependencies, {});
  t.same([read(path, "README.md"), files.includes("README.md"), next.includes("node --test")], ["Mine.", false, true]);
});

t.test("init: changes nothing where it cannot write the whole project", async (t) => {
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ["network.ts", "mine", /already has network\.ts, and init replaces no file/],
    ["package.json", "{", /package\.json cannot be read/],
    ["package.json", "[]", /is not a JSON object/],
    ["package.json", '{ "type": "commonjs" }', /npm pkg set type=module/],
  ];
  for (const [name, text, message] of cases) {
    const { path, write } = createFolder(t);
    write(name, text);
    t.throws(() => initProject(path), { code: "usage", message });
    t.same(contentsOf(path), [[name, text]]);
  }
  t.throws(() => initProject(createFolder(t).write("file", "")), { code: "environment", message: /cannot be used/ });
});

t.test("init: does not turn the user's CommonJS files into ES modules", async (t) => {
  const { path, write } = createFolder(t);
  for (const folder of ["lib", "node_modules"]) mkdirSync(join(path, folder));
  write("node_modules/other.js", "");
  write("lib/server.js", "module.exports = 1;");
  const refusal = { code: "usage", message: /server\.js.*npm pkg set type=module/ };
  t.throws(() => initProject(path), refusal);
  write("package.json", "{}");
  t.throws(() => initProject(path), refusal);
  t.same([readdirSync(path).sort(), read(path, "package.json")], [["lib", "node_modules", "package.json"], "{}"]);
  write("package.json", '{ "type": "module" }');
  t.ok(initProject(path).files.includes("names.ts"));
});

t.test("init: a package.json keeps its permissions, and a link to one stays a link", async (t) => {
  const { path, write } = createFolder(t);
  mkdirSync(join(path, "node_modules"));
  write("node_modules/other.js", "");
  const real = write("shared.json", "{}");
  chmodSync(real, 0o600);
  symlinkSync(real, join(path, "package.json"));
  initProject(path);
  t.ok(lstatSync(join(path, "package.json")).isSymbolicLink());
  t.same([statSync(real).mode & 0o777, JSON.parse(read(real)).type], [0o600, "module"]);
});
