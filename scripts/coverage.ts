/** `npm run coverage`: runs the tests of some folders on Node with V8's coverage, and reports by folder. c8 comes with tap. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { CommandFailure, EXIT_CODES, usageFailure } from "../command/failure.ts";
import { helpOf, readOptionsAndWords } from "../command/options.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../command/run.ts";
import { findRuntime, PROJECT_ROOT, type Runtime } from "../command/runtimes.ts";
import { describeFolders, type FileCoverage, testsOfFolder } from "./gate/coverage.ts";
import { readDurations } from "./gate/durations.ts";
import { jobsOfFiles, longestFirst } from "./gate/jobs.ts";
import { readJobCount } from "./gate/options.ts";
import { endAllProcesses, runBounded } from "./gate/processes.ts";
import { describeOutcome, describeTotal } from "./gate/report.ts";
import { type Outcome, runJob } from "./gate/run_job.ts";
import { describeSkips } from "./gate/skips.ts";
import { findTestFiles } from "./gate/test_files.ts";

const DEFAULT_FOLDERS = ["consensus", "engine", "storage"];
const REPORT = join(PROJECT_ROOT, ".sealstone", "coverage");
const COUNTS = join(REPORT, "v8");

const OPTIONS = {
  jobs: { type: "string", value: "N", about: "processes at a time (one for each core)" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;
const USAGE = helpOf(OPTIONS, {
  usage: "npm run coverage -- [options] [FOLDER ...]",
  about: `Runs the tests of these source folders (${DEFAULT_FOLDERS.join(", ")}) on Node, and prints how much of each subfolder they run.`,
  examples: ["npm run coverage", "npm run coverage -- ledger exchange/modules/lending"],
});

async function main(args: readonly string[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  const workers = readJobCount(values.jobs);
  const node = findRuntime("node");
  if (node === undefined) throw new CommandFailure("environment", "coverage is measured on Node, which npm ci installs");
  const folders = words.length === 0 ? DEFAULT_FOLDERS : words.map((word) => word.replace(/^\.\/|\/$/g, ""));
  const all = findTestFiles();
  const unknown = folders.find((folder) => !existsSync(join(PROJECT_ROOT, folder)) || testsOfFolder(folder, all).length === 0);
  if (unknown !== undefined)
    throw usageFailure(`${JSON.stringify(unknown)} is no source folder with tests, such as ledger or exchange/modules/lending`);

  rmSync(REPORT, { recursive: true, force: true });
  const outcomes = await runTests(node, [...new Set(folders.flatMap((folder) => testsOfFolder(folder, all)))].sort(), workers);
  const table = describeFolders(writeReport(node, folders));
  const lines = [...describeSkips(outcomes, []), ...table, `each line: ${relative(PROJECT_ROOT, REPORT)}/index.html`];
  for (const line of [...lines, describeTotal(outcomes)]) print(line);
  return outcomes.some(({ failed }) => failed > 0) ? 1 : EXIT_CODES.ok;
}

async function runTests(node: Runtime, files: readonly string[], workers: number): Promise<Outcome[]> {
  // Only processes that start from now on read these. Code from the compile cache has no counters for its blocks.
  Object.assign(process.env, { NODE_V8_COVERAGE: COUNTS, NODE_DISABLE_COMPILE_CACHE: "1" });
  const interruption = new AbortController();
  for (const signal of END_SIGNALS) {
    process.once(signal, () => {
      interruption.abort();
      void endAllProcesses().finally(() => process.exit(INTERRUPTED_EXIT_CODE));
    });
  }
  const outcomes: Outcome[] = [];
  function report(outcome: Outcome): void {
    outcomes.push(outcome);
    print(describeOutcome(outcome));
  }
  const jobs = longestFirst(jobsOfFiles(node, files, readDurations()));
  const run = { endMs: Number.POSITIVE_INFINITY, report, signal: interruption.signal };
  await runBounded(
    jobs.map((job) => () => runJob(job, run)),
    workers,
  );
  if (interruption.signal.aborted) await new Promise(() => undefined);
  delete process.env.NODE_V8_COVERAGE;
  return outcomes;
}

/** Returns the counts of each source file, also of those that no test has loaded. */
function writeReport(node: Runtime, folders: readonly string[]): Map<string, FileCoverage> {
  const args = [
    ...[createRequire(import.meta.url).resolve("c8/bin/c8.js"), "report", "--all", "--merge-async"],
    ...["--temp-directory", COUNTS, "--reports-dir", REPORT, "--exclude", "**/test/**"],
    ...["html", "json", "json-summary"].flatMap((name) => ["--reporter", name]),
    ...folders.flatMap((folder) => ["--src", folder, "--include", `${folder}/**/*.ts`]),
  ];
  const { status } = spawnSync(node.executable, args, { cwd: PROJECT_ROOT, stdio: "inherit" });
  if (status !== 0) throw new CommandFailure("environment", `c8 could not write the report; the counts are in ${COUNTS}`);
  rmSync(COUNTS, { recursive: true });
  const { total: _, ...files } = JSON.parse(readFileSync(join(REPORT, "coverage-summary.json"), "utf8")) as Record<string, FileCoverage>;
  // A file with nothing but types is never loaded.
  const hasCode = (path: string): boolean => /^(export )?(async )?(const|let|function|class)\b/m.test(readFileSync(path, "utf8"));
  return new Map(Object.entries(files).flatMap(([path, counts]) => (hasCode(path) ? [[relative(PROJECT_ROOT, path), counts]] : [])));
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

await runCommand({ name: "coverage", run: main });
