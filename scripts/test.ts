/** The gate: format, lint, tidy, types, tests on Node and on Deno. `npm test` runs its quick part, `npm run test:long` the long one.
 *  Nothing is tried twice. The last line is `N passed, N failed` (and `, N skipped`): test cases on each runtime, and checks. */

import { EXIT_CODES } from "../node/command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptionsAndWords } from "../node/command/options.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../node/command/run.ts";
import { findRuntime, OWN_RUNTIME, type Runtime, type RuntimeName } from "../node/command/runtimes.ts";
import { type CheckGroup, type CheckResult, listChecks, runCheck } from "./gate/checks.ts";
import { endAllProcesses, runBounded } from "./gate/processes.ts";
import { filesOf, type Gate } from "./gate/split.ts";
import { type FileResult, findTestFiles, runTestFile } from "./gate/test_files.ts";
import { providePrebuild } from "./package/prebuild.ts";

const PARTS = ["check", "lint", "tidy", "types", "simulate", "node", "deno"] as const;
type Part = (typeof PARTS)[number];
const JOBS_MAX = 64;

const CHECK_GROUPS: Readonly<Record<Part, readonly CheckGroup[]>> = {
  check: ["lint", "tidy", "types"],
  lint: ["lint"],
  tidy: ["tidy"],
  types: ["types"],
  simulate: ["simulate"],
  node: [],
  deno: [],
};

const OPTIONS = {
  long: { type: "boolean", about: "the long gate: slow checks and tests" },
  only: { type: "string", multiple: true, value: "PART", about: `one part: ${PARTS.join(", ")}; may be repeated` },
  jobs: { type: "string", value: "N", about: "processes at a time (2)" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm test -- [options] [FILTER ...]        (with Deno: deno task test [options] [FILTER ...])",
  about:
    "Runs the quick gate: checks, then tests of every folder on Node and on Deno. A FILTER runs all test files whose path contains it, on both; --only runs all of one part.",
  examples: ["npm test -- consensus ledger", "npm test -- --only node client/rpc"],
});

interface Options {
  /** Undefined runs what `only` and `filters` select from both gates. */
  readonly gate: Gate | undefined;
  readonly only: readonly Part[];
  readonly filters: readonly string[];
  readonly jobs: number;
}

interface Totals {
  passed: number;
  failed: number;
  skipped: number;
}

const totals: Totals = { passed: 0, failed: 0, skipped: 0 };
/** Printed again at the end, because a CI system may show only the last lines of a log. */
const failures: string[] = [];
const REPEATED_LINES_MAX = 12;

async function main(args: readonly string[]): Promise<number> {
  const options = readTestOptions(args);
  if (options === undefined) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  for (const signal of END_SIGNALS) {
    process.once(signal, () => {
      endAllProcesses();
      process.exit(INTERRUPTED_EXIT_CODE);
    });
  }
  return runGate(options);
}

async function runGate(options: Options): Promise<number> {
  const deno = findRuntime("deno");
  const groups = options.only.flatMap((part) => CHECK_GROUPS[part]);
  const isWhole = options.only.length === 0;
  const { gate } = options;
  const named = listChecks(deno).filter((check) => (isWhole && options.filters.length === 0) || groups.includes(check.group));
  const checks = named.filter((check) => gate === undefined || check.gate === gate);
  const files = findTestFiles(options.filters);
  const runtimes = (["node", "deno"] as const)
    .filter((name) => isWhole || options.only.includes(name))
    .flatMap((name) => requireRuntime(name, deno) ?? []);
  // With Deno alone, it takes the place of Node.
  const filesOn = (name: RuntimeName, of = gate) =>
    of === undefined ? files : filesOf(of, runtimes.length === 1 && isWhole ? "node" : name, files);
  const jobs = runtimes.flatMap((runtime) => filesOn(runtime.name).map((file) => () => runAndReport(runtime, file)));
  if (jobs.length > 0) await providePrebuild();
  // One queue, so that no core idles while the last check runs.
  const queue = [...checks.map((check) => async () => void reportCheck(await runCheck(check))), ...jobs];
  const results = (await runBounded<FileResult | undefined>(queue, options.jobs)).filter((result) => result !== undefined);
  reportSkips(results);
  if (gate === "long" && runtimes.length > 1) {
    const count = files.length - filesOn("deno", "quick").length - filesOn("deno").length;
    print(`left out, for \`npm run test:deno\`: ${count} of ${files.length} test files on deno`);
  }
  if (gate === "quick") {
    const counts = runtimes.map(({ name }) => `${filesOn(name, "long").length} of ${files.length} test files on ${name}`);
    const others = named.filter((check) => !checks.includes(check)).map(({ name }) => name);
    print(`left out, for \`npm run test:long\`: ${counts.join(", ")}; the checks: ${others.join("; ")}`);
  }
  for (const failure of failures) print(failure);
  const ran = totals.passed + totals.failed;
  if (ran === 0) print("Nothing ran: no test file matched.");
  print(summaryOf(results, checks.length));
  print(`${totals.passed} passed, ${totals.failed} failed${totals.skipped > 0 ? `, ${totals.skipped} skipped` : ""}`);
  return totals.failed > 0 || ran === 0 ? 1 : 0;
}

/** npm installs both runtimes, so a missing one is a failure. With Deno alone, the missing Node is only reported. */
function requireRuntime(name: RuntimeName, deno: Runtime | undefined): Runtime | undefined {
  const runtime = name === "deno" ? deno : findRuntime("node");
  if (runtime !== undefined) {
    print(`${name} ${runtime.version}`);
  } else if (OWN_RUNTIME === "deno") {
    print("node  no Node 24 or newer here: its half of the tests is left out (npm ci installs Node)");
  } else {
    totals.failed++;
    print(`not ok  ${name} was not found: npm ci installs it`);
  }
  return runtime;
}

function reportCheck({ check, process: result }: CheckResult): void {
  const isPassed = result.exitCode === 0 && !result.isOverdue;
  if (isPassed) totals.passed++;
  else totals.failed++;
  print(
    `${isPassed ? "ok    " : "not ok"} ${seconds(result.durationMs)}  check  ${check.name}${result.isOverdue ? " (not done in time)" : ""}`,
  );
  if (isPassed) return;
  printBlock(result.stdout + result.stderr);
  noteFailure(check.name, result.stdout + result.stderr);
}

function noteFailure(name: string, output: string): void {
  const lines = output.split("\n").filter((line) => !/^\s*(ok\b|$)/.test(line));
  failures.push([`failed ${name}`, ...lines.slice(0, REPEATED_LINES_MAX)].join("\n         "));
}

async function runAndReport(runtime: Runtime, file: string): Promise<FileResult> {
  const result = await runTestFile(runtime, file);
  const { report, fileFailure } = result;
  totals.passed += report.passed;
  totals.failed += report.failed + (fileFailure === undefined ? 0 : 1);
  totals.skipped += report.skipped;
  const isPassed = report.failed === 0 && fileFailure === undefined;
  const failed = isPassed ? "" : `, ${report.failed} failed`;
  const skipped = report.skipped === 0 ? "" : `, ${report.skipped} skipped`;
  const counts = `(${report.passed} passed${failed}${skipped})`;
  print(`${isPassed ? "ok    " : "not ok"} ${seconds(result.process.durationMs)}  ${runtime.name}   ${file} ${counts}`);
  if (fileFailure !== undefined) print(`         ${file}: ${fileFailure}`);
  for (const failure of report.failures) printBlock(`${failure.path.join(" > ")}\n${failure.detail}`);
  if (!isPassed) printBlock(result.process.stderr);
  if (fileFailure !== undefined && report.failures.length === 0) printBlock(result.process.stdout);
  const [first] = report.failures;
  if (!isPassed)
    noteFailure(`${runtime.name} ${file}`, first === undefined ? `${fileFailure}` : `${first.path.join(" > ")}\n${first.detail}`);
  return result;
}

/** Each distinct skip once, so that a missing prerequisite is seen. */
function reportSkips(results: readonly FileResult[]): void {
  const skips = new Set(results.flatMap((result) => result.report.skips.map((skip) => `${result.file} ${skip}`)));
  for (const skip of skips) print(`skip   ${skip}`);
}

function summaryOf(results: readonly FileResult[], checks: number): string {
  const casesOn = (name: RuntimeName): number =>
    results
      .filter((result) => result.runtime.name === name)
      .reduce((sum, { report }) => sum + report.passed + report.failed + report.skipped, 0);
  return `${checks} checks, ${casesOn("node")} test cases on Node, ${casesOn("deno")} on Deno, ${seconds(performance.now()).trim()}`;
}

/** Returns undefined for `--help`. */
function readTestOptions(args: readonly string[]): Options | undefined {
  const { values, words } = readOptionsAndWords(args, OPTIONS);
  if (values.help === true) return undefined;
  const only = (values.only ?? []).map((name) => choiceOf<Part>(name, { name: "--only", allowed: PARTS, fallback: "check" }));
  const isNarrowed = only.length > 0 || words.length > 0;
  const gate = values.long === true ? "long" : isNarrowed ? undefined : "quick";
  return { gate, only, filters: words, jobs: integerOf(values.jobs, { name: "--jobs", min: 1, max: JOBS_MAX, fallback: 2 }) };
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1).padStart(6)} s`;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function printBlock(text: string): void {
  if (text.trim() !== "") print(text.trimEnd().replace(/^/gm, "         "));
}

await runCommand({ name: "test", run: main });
