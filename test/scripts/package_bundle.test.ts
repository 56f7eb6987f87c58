/** Bundles small projects as the package is bundled, and runs them. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { writeFiles } from "../../scripts/package/build.ts";
import { bundleCode } from "../../scripts/package/code.ts";
import { bundleDeclarations, declarationsOf } from "../../scripts/package/declarations.ts";
import { findEntries } from "../../scripts/package/entries.ts";

t.setTimeout(240_000);

function projectOf(t, sources) {
  const root = t.testdir({ "package.json": '{ "type": "module" }' });
  writeFiles(root, Object.entries(sources));
  return root;
}

async function bundled(t, sources, entries) {
  const root = projectOf(t, sources);
  const target = join(root, "dist");
  await bundleCode({ root, target, entries, packages: [] });
  return {
    target,
    load: (file) => import(pathToFileURL(join(target, file)).href),
    run: (file) => execFileSync(process.execPath, scriptArgs(OWN_RUNTIME, join(target, file), []), { encoding: "utf8" }),
  };
}

t.test("bundleCode: two entries share one class, and a stack trace has the names of the function and its source", async (t) => {
  const sources = {
    "a.ts": 'export { Failure, refuse } from "./shared/failure.ts";',
    "b.ts": 'export { Failure } from "./shared/failure.ts";',
    "shared/failure.ts": "export class Failure extends Error {}\nexport function refuse(): Error { using _ = null; return new Failure(); }",
  };
  const { load } = await bundled(t, sources, ["a.ts", "b.ts"]);
  const error = (await load("a.js")).refuse();
  t.ok(error instanceof (await load("b.js")).Failure);
  t.match(error.stack, /refuse .*dist\/shared\/failure\.chunk\.js/);
});

t.test("bundleCode: a source finds files relative to its own path, whichever chunk holds it", async (t) => {
  const sources = {
    "main.ts": 'export * from "./deep/er/paths.ts";',
    "deep/er/paths.ts": 'export const worker = new URL("./worker.ts", import.meta.url).href;\nexport const folder = import.meta.dirname;',
  };
  const { load, target } = await bundled(t, sources, ["main.ts"]);
  const { worker, folder } = await load("main.js");
  t.strictSame([worker, folder], [pathToFileURL(join(target, "deep/er/worker.js")).href, join(target, "deep/er")]);
});

t.test("bundleCode: small lazy imports share a file, but none of them brings the exchange along", async (t) => {
  const part = (name) => `console.log("${name}");\nexport const name = "${name}";`;
  const sources = {
    "main.ts": `const parts = [() => import("./one.ts"), () => import("./two.ts"), () => import("./exchange/book.ts")];
      await parts[Number(globalThis.chosen ?? 0)]();`,
    "one.ts": part("one"),
    "two.ts": part("two"),
    "exchange/book.ts": part("book"),
  };
  const { run, target } = await bundled(t, sources, ["main.ts"]);
  t.match(run("main.js"), "one");
  t.notMatch(run("main.js"), "book");
  const texts = readdirSync(target).flatMap((name) => (name.endsWith(".js") ? readFileSync(join(target, name), "utf8") : []));
  t.ok(texts.some((text) => text.includes("// one.ts") && text.includes("// two.ts")));
});

t.test("bundleCode: an entry that others import keeps its code, and a lazy import gives just its module's exports", async (t) => {
  const sources = {
    "program.ts": 'await import("./main.ts");',
    "main.ts": `export { replaceable } from "./inner/named.ts";
      export const load = async () => [{ ...(await import("./one.ts")) }, { ...(await import("./two.ts")) }];`,
    "inner/named.ts": "export function replaceable() {}",
    "one.ts": "export const value = 1;",
    "two.ts": "export const value = 2;",
  };
  const { load, target } = await bundled(t, sources, ["program.ts", "main.ts", "inner/named.ts"]);
  t.match(readFileSync(join(target, "inner/named.js"), "utf8"), "function replaceable");
  t.strictSame(await (await load("main.js")).load(), [{ value: 1 }, { value: 2 }]);
});

t.test("bundleCode: a syntax error, or a lazy import of a missing file, fails the build and names the file", async (t) => {
  await t.rejects(bundled(t, { "main.ts": "export const = ;" }, ["main.ts"]), /main\.ts/);
  const gone = "./gone.ts";
  await t.rejects(bundled(t, { "main.ts": `await import("${gone}");` }, ["main.ts"]), /gone\.ts/);
});

t.test("declarations: only what an entry's types reach is kept, with inferred types, and each source once", async (t) => {
  const root = projectOf(t, {
    "tsconfig.json": '{ "compilerOptions": { "lib": ["ES5"], "types": [], "module": "NodeNext", "allowImportingTsExtensions": true } }',
    "a.ts": 'import { twice } from "./inner.ts";\nexport type { Id } from "./id.ts";\nexport const four = twice(2);',
    "b.ts": 'export type { Id } from "./id.ts";',
    "id.ts": "export type Id = string;",
    "inner.ts": "export const twice = (value: number): number => 2 * value;",
  });
  const entries = ["a.ts", "b.ts"];
  const text = [...bundleDeclarations(declarationsOf(root, entries), entries, "p@1").values()].join("");
  t.strictSame(text.match(/(?<=declare module ")[^"]+/g).sort(), ["p@1/a", "p@1/b", "p@1/id"]);
  t.match(text, "four: number");
});

t.test("findEntries: the programs of threads and processes keep their paths, and no test is reached", async (t) => {
  const { named, reached } = findEntries(PROJECT_ROOT);
  for (const path of ["scripts/programs/node_thread.ts", "scripts/programs/launcher.ts", "node/ingress/signature_worker.ts"])
    t.ok(named.includes(path) && existsSync(join(PROJECT_ROOT, path)), path);
  t.strictSame(
    reached.filter((path) => /(^|\/)test\//.test(path)),
    [],
  );
});
