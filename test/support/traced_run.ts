/** Runs a program from the sources on Node, and lists the files of the project that any of its threads has loaded. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import process from "node:process";
import type { Test } from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { commandLineOf } from "../../command/runtimes.ts";
import { createFolder } from "../applications/folder.ts";

export function runTraced(t: Test, script: string, words: readonly string[]) {
  const trace = createFolder(t).write("trace", "");
  const hook = `import { appendFileSync } from "node:fs";
    import { registerHooks } from "node:module";
    import { fileURLToPath } from "node:url";
    registerHooks({ load(url, context, next) {
      if (url.startsWith("file:")) appendFileSync(${JSON.stringify(trace)}, fileURLToPath(url) + "\\n");
      return next(url, context);
    } });`;
  const { command, args, env } = commandLineOf("node", script, words);
  const { status, stdout, stderr } = spawnSync(command, ["--import", `data:text/javascript,${encodeURIComponent(hook)}`, ...args], {
    encoding: "utf8",
    env: { ...process.env, ...env, SEALSTONE_SOURCES: "1" },
    timeout: 180_000,
  });
  const paths = new Set(readFileSync(trace, "utf8").trim().split("\n"));
  const files = [...paths].map((path) => relative(PROJECT_ROOT, path)).filter((file) => !/^\.\.|node_modules/.test(file));
  return { status, stdout, stderr, files: files.sort() };
}
