/** The module of "Adding a module", written out of the page and run. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { PROJECT_ROOT } from "../../command/runtimes.ts";

const isDeno = "Deno" in globalThis;

t.test("Adding a module: the example module passes its test", { skip: isDeno && "the example runs on Node" }, async (t) => {
  const root = mkdtempSync(join(tmpdir(), "sealstone-contributing-"));
  t.teardown(() => rmSync(root, { recursive: true }));
  symlinkSync(join(PROJECT_ROOT, "node_modules"), join(root, "node_modules"));
  writeFileSync(join(root, "package.json"), '{ "type": "module" }');
  const page = readFileSync(join(PROJECT_ROOT, "docs/contributing/modules.md"), "utf8");
  const files = [...page.matchAll(/^`(modules\/tips\/[\w/.]+)`.*?```ts\n(.*?)```/gms)];
  t.equal(files.length, 3);
  for (const [, path, code] of files) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    const inProject = (_, file) => JSON.stringify(pathToFileURL(join(PROJECT_ROOT, file)).href);
    writeFileSync(join(root, path), code.replace(/"(?:\.\.\/){2,}([^"]+)"/g, inProject));
  }
  const { status, stdout, stderr } = spawnSync(process.execPath, ["modules/tips/test/tips.test.ts"], { cwd: root, encoding: "utf8" });
  t.equal(status, 0, stderr);
  t.match(stdout, /^ok 1 - tips: a tip is collected once/m);
});
