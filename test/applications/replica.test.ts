/** The project of `sealstone init --replica`. The manual's page starts its four processes, and this runs its chaos test. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { initProject } from "../../cli/init.ts";
import { REPLICA } from "../../cli/init_projects.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { linkPackage } from "../../scripts/docs/project.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(900_000);

t.test("init --replica: a store of under 150 lines is linearizable under faults, and stale without a barrier", async (t) => {
  const { path } = createFolder(t);
  const tools = linkPackage(path, findRuntime("node").executable);
  const { directory: cwd } = initProject(join(path, "kv"), REPLICA);
  const code = ["store.ts", "start.ts"].map((name) => readFileSync(join(cwd, name), "utf8")).join("");
  t.ok(code.trimEnd().split("\n").length < 150);
  t.notMatch(code, /\b(fees?|assets?)\b/i);
  const { text } = blocksOf("docs/build/replicate.md").find((block) => block.text.includes("chaos.ts"));
  const env = { ...process.env, PATH: `${tools}${delimiter}${process.env.PATH}` };
  const { stdout } = await promisify(execFile)("sh", ["-c", `exec ${text}`], { cwd, env, timeout: 840_000 }).catch((error) => error);
  t.comment(stdout);
  for (const line of [/scenario\.yaml passed/, /history\.register [1-9]/, /skip the barrier: No order/, /fail 0/]) t.match(stdout, line);
});
