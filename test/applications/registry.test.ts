/** The project of `sealstone init --sql`. The manual's page starts its four processes, and this runs its chaos test. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { initProject } from "../../cli/init.ts";
import { SQL } from "../../cli/init_projects.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { linkPackage } from "../../scripts/docs/project.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(900_000);

t.test("init --sql: a registry of under 200 lines is linearizable under faults, a migration and a change of members", async (t) => {
  const { path } = createFolder(t);
  const tools = linkPackage(path, findRuntime("node").executable);
  const { directory: cwd } = initProject(join(path, "registry"), SQL);
  const code = ["permits.ts", "api.ts", "start.ts", "next.ts"].map((name) => readFileSync(join(cwd, name), "utf8")).join("");
  t.ok(code.trimEnd().split("\n").length < 200);
  t.notMatch(code, /\b(fees?|assets?|deposits?)\b/i);
  const { text } = blocksOf("docs/build/sql.md").find((block) => block.text.includes("chaos.ts"));
  const env = { ...process.env, PATH: `${tools}${delimiter}${process.env.PATH}` };
  const { stdout } = await promisify(execFile)("sh", ["-c", `exec ${text}`], { cwd, env, timeout: 840_000 }).catch((error) => error);
  t.comment(stdout);
  for (const line of [/scenario\.yaml passed/, /history\.registry [1-9]/, /history\.numbers [1-9]/, /fail 0/]) t.match(stdout, line);
});
