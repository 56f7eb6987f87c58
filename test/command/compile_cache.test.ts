/** The compile cache of a node, in processes that the tests start and kill. */

import { spawnSync } from "node:child_process";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { COMPILE_CACHE } from "../../command/compile_cache.ts";
import { OWN_RUNTIME } from "../../command/paths.ts";

const SOURCE = JSON.stringify(new URL("../../command/compile_cache.ts", import.meta.url).href);
/** Node runs its exit hooks before a process signals itself. */
const KILL = '(await import("node:child_process")).execSync("kill -KILL " + process.pid);';
const ON_NODE = { skip: OWN_RUNTIME !== "node" && "Deno has a cache of its own" };

function run(directory, body, variables) {
  const { NODE_COMPILE_CACHE, NODE_DISABLE_COMPILE_CACHE, NODE_V8_COVERAGE, ...env } = process.env;
  const file = join(directory, "program.mjs");
  writeFileSync(
    file,
    `import { saveCompileCache, saveCompileCacheWhenWarm, useCompileCache } from ${SOURCE};\nuseCompileCache();\n${body}`,
  );
  return spawnSync(process.execPath, [file], { env: { ...env, ...variables }, encoding: "utf8" });
}

t.test("SP22: the cache is on the disk before a kill, in the operator's folder", ON_NODE, async (t) => {
  const directory = t.testdir({ saved: {}, unsaved: {}, warm: {} });
  const filesAfter = (name, body) => {
    const folder = join(directory, name);
    t.equal(run(directory, `${body}${KILL}`, { NODE_COMPILE_CACHE: folder }).signal, "SIGKILL");
    return readdirSync(folder, { recursive: true }).filter((file) => statSync(join(folder, file)).isFile()).length;
  };
  t.equal(filesAfter("unsaved", ""), 0);
  t.ok(filesAfter("saved", "saveCompileCache();") > 0);
  t.ok(filesAfter("warm", "setInterval(() => 0, 1_000); await new Promise(saveCompileCacheWhenWarm);") > 0);
});

t.test("SP22: threads get the default folder, unless the operator has chosen", ON_NODE, async (t) => {
  const directory = t.testdir();
  const folderWith = (variables) => run(directory, 'process.stdout.write(process.env.NODE_COMPILE_CACHE ?? "none");', variables).stdout;
  t.equal(folderWith({}), COMPILE_CACHE);
  t.equal(folderWith({ NODE_COMPILE_CACHE: directory }), directory);
  t.equal(folderWith({ NODE_DISABLE_COMPILE_CACHE: "1" }), "none");
});

t.test("SP22, EN1: the thread of an embedded node has the cache, and its program stays without", ON_NODE, async (t) => {
  const { NODE_COMPILE_CACHE, NODE_DISABLE_COMPILE_CACHE, NODE_V8_COVERAGE, ...env } = process.env;
  const directory = t.testdir({
    "application.mjs": 'throw new Error("node: " + process.getBuiltinModule("module").getCompileCacheDir());',
    "program.mjs": `import { getCompileCacheDir } from "node:module";
      import { startNode } from ${JSON.stringify(new URL("../../scripts/entries/node.ts", import.meta.url).href)};
      const { message } = await startNode({ config: {}, application: "application.mjs" }).catch((error) => error);
      console.log(JSON.stringify([message, getCompileCacheDir() ?? process.env.NODE_COMPILE_CACHE ?? "none"]));`,
  });
  const [ofNode, ofProgram] = JSON.parse(spawnSync(process.execPath, ["program.mjs"], { cwd: directory, env, encoding: "utf8" }).stdout);
  t.ok(ofNode.includes(`node: ${COMPILE_CACHE}`), ofNode);
  t.equal(ofProgram, "none");
});
