/** A small project with a file for each of the two compilers. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { compile } from "../../scripts/package/compile.ts";

const compilerOptions = {
  target: "ES2024",
  lib: ["ES5"],
  types: [],
  module: "NodeNext",
  noCheck: true,
  rootDir: ".",
  outDir: "dist",
  declaration: true,
  sourceMap: true,
  rewriteRelativeImportExtensions: true,
};

function compiled(t, sources) {
  const config = JSON.stringify({ compilerOptions, files: ["main.ts"] });
  const root = t.testdir({ ...sources, "package.json": '{ "type": "module" }', "tsconfig.json": config });
  compile(join(root, "tsconfig.json"));
  return (name) => join(root, "dist", name);
}

t.test("compile: follows imports, infers exported types, and lowers `using` without a runtime package", async (t) => {
  const at = compiled(t, {
    "main.ts": 'import { twice } from "./typed.ts";\nexport const four = twice(2);',
    "typed.ts": 'import { used } from "./using.ts";\nexport const twice = (value: number): number => used() * value;',
    "using.ts": "export function used(): number { using _nothing = null; return 2; }",
    "unused.ts": "export {};",
  });
  const expected = ["main", "typed", "using"].flatMap((name) => [`${name}.d.ts`, `${name}.js`, `${name}.js.map`]);
  t.strictSame(readdirSync(at(".")).sort(), expected);
  t.equal((await import(pathToFileURL(at("main.js")).href)).four, 4);
  t.match(readFileSync(at("main.d.ts"), "utf8"), "four: number");
  t.notMatch(readFileSync(at("using.js"), "utf8"), /\busing _|\bimport\b/);
  t.strictSame(JSON.parse(readFileSync(at("typed.js.map"), "utf8")).sources, ["../typed.ts"]);
});

t.test("compile: a syntax error fails the build, and names its file", async (t) => {
  t.throws(() => compiled(t, { "main.ts": "export const = ;" }), /main\.ts/);
});
