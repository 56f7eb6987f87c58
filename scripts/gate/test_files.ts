/** Test files: finding them, and running one of them on one runtime in a process of its own. */

import { readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { PROJECT_ROOT, type Runtime, scriptArgs } from "../../node/command/runtimes.ts";
import { GATE_ENVIRONMENT } from "./environment.ts";
import { type ProcessResult, runProcess } from "./processes.ts";
import { readTap, type TapReport } from "./tap_report.ts";

export interface FileResult {
  readonly runtime: Runtime;
  readonly file: string;
  readonly report: TapReport;
  readonly process: ProcessResult;
  /** Why the whole file counts as one more failed case. Undefined if its TAP output reports every failure. */
  readonly fileFailure: string | undefined;
}

const FILE_DEADLINE_MS = 480_000;
/** A module keeps its tests in its own folder. */
const TEST_FOLDERS = ["test", "modules"];
const DENO_PRELOAD = "test/support/deno_tap.ts";

/** Paths of all test files relative to the project, sorted, that contain one of `filters` (all when there is none). */
export function findTestFiles(filters: readonly string[]): string[] {
  const files = TEST_FOLDERS.flatMap((folder) =>
    readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".test.ts"))
      .map((path) => `${folder}/${path.split(sep).join("/")}`),
  );
  return files.filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter))).sort();
}

export async function runTestFile(runtime: Runtime, file: string): Promise<FileResult> {
  const args = runtime.name === "deno" ? ["run", "-A", "--no-prompt", "--preload", DENO_PRELOAD, file] : scriptArgs("node", file, []);
  const plan = { command: runtime.executable, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: FILE_DEADLINE_MS };
  const result = await runProcess(plan);
  const report = readTap(result.stdout);
  return { runtime, file, report, process: result, fileFailure: fileFailureOf(result, report) };
}

function fileFailureOf(result: ProcessResult, report: TapReport): string | undefined {
  if (result.isOverdue) return `not done after ${FILE_DEADLINE_MS / 1_000} s, ended`;
  if (result.exitCode === undefined) return "ended by a signal";
  if (result.exitCode !== 0 && report.failed === 0) return `exit code ${result.exitCode} without a failed test`;
  if (report.passed + report.failed + report.skipped === 0) return "ran no test";
  if (!report.isComplete && report.failed === 0) return "broke off: its TAP does not match its plan";
  return undefined;
}
