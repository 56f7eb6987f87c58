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
  const { write } = createFolder(t);
  const [ofMain, ofThreads] = [write("main", ""), write("threads", "")];
  const hook = `import { appendFileSync } from "node:fs";
    import { registerHooks } from "node:module";
    import { fileURLToPath } from "node:url";
    import { isMainThread } from "node:worker_threads";
    const trace = isMainThread ? ${JSON.stringify(ofMain)} : ${JSON.stringify(ofThreads)};
    registerHooks({ load(url, context, next) {
      if (url.startsWith("file:")) appendFileSync(trace, fileURLToPath(url) + "\\n");
      return next(url, context);
    } });`;
  const { command, args, env } = commandLineOf("node", script, words);
  const { status, stdout, stderr } = spawnSync(command, ["--import", `data:text/javascript,${encodeURIComponent(hook)}`, ...args], {
    encoding: "utf8",
    env: { ...process.env, ...env, SEALSTONE_SOURCES: "1" },
    timeout: 180_000,
  });
  return { status, stdout, stderr, files: filesIn([ofMain, ofThreads]), filesOfThreads: filesIn([ofThreads]) };
}

function filesIn(traces: readonly string[]): readonly string[] {
  const paths = new Set(traces.flatMap((trace) => readFileSync(trace, "utf8").match(/.+/g) ?? []));
  return [...paths]
    .map((path) => relative(PROJECT_ROOT, path))
    .filter((file) => !/^\.\.|node_modules/.test(file))
    .sort();
}
