/** The runner of code blocks, on small pages with real shells and scripts. It must fail for every kind of broken page. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { findRuntime } from "../../../command/runtimes.ts";
import type { Page } from "../../../scripts/docs/blocks.ts";
import { runManual } from "../../../scripts/docs/run_manual.ts";
import { block, pageOf } from "./markdown.ts";

t.setTimeout(240_000);

const node = findRuntime("node")?.executable;
const skip = node === undefined && "pages run on Node, which is not installed";

async function run(page: Page): Promise<{ readonly failed: number; readonly text: string }> {
  const lines: string[] = [];
  const failed = await runManual([page], { node: node ?? "", print: (line) => void lines.push(line) });
  return { failed, text: lines.join("\n") };
}

t.test("runManual: blocks share a directory, a shell and a script, and nothing is left running", { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-docs-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const server = `import { createServer } from "node:http";
(await import("node:fs")).writeFileSync(${JSON.stringify(join(folder, "pid"))}, String(process.pid));
createServer((_, response) => response.end("served")).listen(7001, "127.0.0.1", () => console.log("listening on 7001"));`;
  const page = pageOf(
    "<!-- ports: 7000 -->\n<!-- setup: mkdir inner -->",
    block("sh", "cd inner; export SHARED=yes; LOCAL=no"),
    block("yaml", "a: 1", "file: deep/a.yaml"),
    block("diff", "--- deep/a.yaml\n-a: 1\n+a: 2"),
    block("js", server, "file: server.mjs"),
    block("sh", "node server.mjs", "background: listening on 7001"),
    block("js", 'import { readFileSync } from "node:fs";\nconst text = await (await fetch("http://127.0.0.1:7001")).text();'),
    block("sh", 'echo "b: $LOCAL" >> deep/a.yaml; [ 7001 != $((7 * 1000 + 1)) ]; [ 8080 = "$SEALSTONE_PORT" ]'),
    block("sh", "false\necho not reached", "fails"),
    block(
      "ts",
      'const file: string = readFileSync("deep/a.yaml", "utf8");\nconsole.log(text, process.env.SHARED, process.env.LOCAL, file);',
      "continue",
    ),
    block("text", "served yes undefined a: 2\nb: no", "output"),
  );
  t.match(await run(page), { failed: 0, text: /^ok / });
  t.throws(() => process.kill(Number(readFileSync(join(folder, "pid"), "utf8")), 0), { code: "ESRCH" });
});

t.test("runManual: a broken page fails, with its line and its output", { skip }, async (t) => {
  for (const [parts, expected] of [
    [[block("sh", "echo before\nfalse\ntrue")], /a\.md:1 the block ended with exit code 1\n +before$/],
    [[block("sh", "false | cat")], /ended with exit code 1/],
    [[block("sh", "true", "fails")], /should fail, but succeeded/],
    [[block("sh", "echo old"), block("sh", "echo new"), block("text", "old", "output")], /a\.md:10 the output lacks this line.*: old/],
    [[block("js", "const a = 1;"), block("js", "throw new Error(a);", "continue")], /a\.md:6 .*\.mjs:7/s],
    [[block("sh", "exit 3", "background: ready")], /did not print "ready"/],
    [[block("js", "b", "file: a"), block("diff", "--- a\n-x\n+y")], /fits a 0 times/],
    [[block("sh", "npx other")], /has only sealstone/],
    [[block("yaml", "a: 1")], /nothing runs this yaml block/],
  ] as const)
    t.match(await run(pageOf(...parts)), { failed: 1, text: expected });
});
