/** Runs a job, and reports one outcome for each of its tasks, whatever happens to the process. Nothing is tried twice. */

import { join, relative } from "node:path";
import { PROJECT_ROOT, type Runtime, type RuntimeName, scriptArgs } from "../../command/runtimes.ts";
import { BATCH_VARIABLE, LEAK_EXIT_CODE, splitBatch } from "./batch_output.ts";
import { type Check, LARGE_HEAP_FLAGS } from "./checks.ts";
import { environmentOf } from "./environment.ts";
import type { Job } from "./jobs.ts";
import { type ProcessResult, runProcess } from "./processes.ts";
import { readTap, type TapReport } from "./tap_report.ts";

export interface Outcome {
  /** The name of its task. */
  readonly name: string;
  readonly durationMs: number;
  /** Test cases. A check is one case. */
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** "title: reason" of each skip. */
  readonly skips: readonly string[];
  /** What went wrong, and the command that runs the task alone. */
  readonly failure?: { readonly text: string; readonly command: string };
}

export interface JobRun {
  /** The time on `performance.now()` at which every process is ended. */
  readonly endMs: number;
  readonly report: (outcome: Outcome) => void;
  /** Once it is aborted, nothing is started or reported. */
  readonly signal: AbortSignal;
}

/** These end a process that hangs. A file or batch gets DEADLINE_FACTOR times its recorded duration if that is more. */
const FILE_DEADLINE_MS = 480_000;
const CHECK_DEADLINE_MS = 2_100_000;
const DEADLINE_FACTOR = 8;
/** tap gives up this much earlier, and so can name the test that hangs. */
const TAP_LEAD_MS = 60_000;
const DENO_PRELOAD = "test/support/deno_tap.ts";
const BATCH_PROCESS = "scripts/gate/batch_process.ts";
/** Files that mostly simulate. None of them measures its own memory. */
const LARGE_HEAP_FILES = /\/(cluster|model|model_comparison|simulation|nasdaq)\.test\.ts$/;

export async function runJob({ work, hasPeers, seconds }: Job, { endMs, report: onOutcome, signal }: JobRun): Promise<void> {
  if (signal.aborted) return;
  const report = (outcome: Outcome): void => (signal.aborted ? undefined : onOutcome(outcome));
  // tap names a test's folder after its file, which may run on both runtimes at once.
  const tapRoot = work.type !== "check" && work.runtime.name === "deno" ? join(PROJECT_ROOT, ".tap", "deno") : undefined;
  const start = (command: string, args: readonly string[], deadlineMs: number, batch?: readonly string[]): Promise<ProcessResult> => {
    const timeout = work.type === "files" && { TAP_TIMEOUT: String(Math.round((deadlineMs - TAP_LEAD_MS) / 1_000)) };
    const own = work.type === "check" && work.check.env;
    const env = { ...environmentOf({ hasPeers }), ...timeout, ...own, TAP_CWD: tapRoot, [BATCH_VARIABLE]: batch?.join("\n") };
    return runProcess({ command, args, cwd: PROJECT_ROOT, env, deadlineMs: Math.max(0, Math.min(deadlineMs, endMs - performance.now())) });
  };
  if (work.type === "check") return report(outcomeOfCheck(work.check, await start(work.check.command, work.check.args, CHECK_DEADLINE_MS)));
  const { runtime } = work;
  const fileDeadlineMs = Math.max(FILE_DEADLINE_MS, DEADLINE_FACTOR * seconds * 1_000);
  const rest = [...work.files];
  // A process ends early after a file that fails, crashes, hangs or changes its surroundings.
  while (rest.length > 1) {
    const batch = await start(runtime.executable, argsOf(runtime.name, BATCH_PROCESS), fileDeadlineMs, rest);
    const parts = splitBatch(batch);
    const [first = ""] = rest;
    if (parts.length === 0) parts.push({ ...batch, file: first });
    for (const [earlier, part] of parts.entries()) report(outcomeOfFile(runtime, part.file, part, earlier));
    if (signal.aborted) return;
    rest.splice(0, parts.length);
  }
  for (const file of rest)
    report(outcomeOfFile(runtime, file, await start(runtime.executable, argsOf(runtime.name, file), fileDeadlineMs), 0));
}

/** A failure that no process has reported. */
export function failedCheck(name: string, failure: NonNullable<Outcome["failure"]>): Outcome {
  return { name: `check ${name}`, durationMs: 0, passed: 0, failed: 1, skipped: 0, skips: [], failure };
}

function argsOf(runtime: RuntimeName, file: string): string[] {
  if (runtime === "deno") return ["run", "-A", "--no-prompt", "--preload", DENO_PRELOAD, file];
  return [...(LARGE_HEAP_FILES.test(file) ? LARGE_HEAP_FLAGS : []), ...scriptArgs("node", file, [])];
}

function outcomeOfCheck({ name, command, args }: Check, result: ProcessResult): Outcome {
  const outcome = { name: `check ${name}`, durationMs: result.durationMs, passed: 0, failed: 0, skipped: 0, skips: [] };
  if (result.exitCode === 0 && !result.isOverdue) return { ...outcome, passed: 1 };
  const text = `${result.isOverdue ? `${overdue(result)}\n` : ""}${result.stdout}${result.stderr}`;
  const program = command.startsWith(PROJECT_ROOT) ? relative(PROJECT_ROOT, command) : command;
  return { ...outcome, failed: 1, failure: { text, command: [program, ...args].join(" ") } };
}

/** `earlier` files have run in the same process. */
function outcomeOfFile(runtime: Runtime, file: string, result: ProcessResult, earlier: number): Outcome {
  const report = readTap(result.stdout);
  const fileFailure = fileFailureOf(result, report);
  const { passed, skipped, skips } = report;
  const failed = report.failed + (fileFailure === undefined ? 0 : 1);
  const outcome = { name: `${runtime.name} ${file}`, durationMs: result.durationMs, passed, failed, skipped, skips };
  if (failed === 0) return outcome;
  const parts = [
    fileFailure ?? "",
    ...report.failures.map(({ path, detail }) => `${path.join(" > ")}\n${detail}`),
    result.stderr,
    report.failures.length === 0 ? result.stdout : "",
    earlier === 0 ? "" : `It shared a process with the ${earlier} files before it. If it passes alone, see ALONE in scripts/gate/split.ts.`,
  ];
  const text = parts.flatMap((part) => (part.trim() === "" ? [] : [part.trimEnd()])).join("\n");
  return { ...outcome, failure: { text, command: ["npx", runtime.name, ...argsOf(runtime.name, file)].join(" ") } };
}

/** Why the whole file counts as one more failed case. Undefined if its TAP output reports every failure. */
function fileFailureOf(result: ProcessResult, report: TapReport): string | undefined {
  if (result.isOverdue) return overdue(result);
  if (result.exitCode === undefined) return "ended by a signal";
  if (result.exitCode === LEAK_EXIT_CODE) return "left a timer, socket or process open";
  if (result.exitCode !== 0 && report.failed === 0) return `exit code ${result.exitCode} without a failed test`;
  if (report.passed + report.failed + report.skipped === 0) return "ran no test";
  if (!report.isComplete && report.failed === 0) return "broke off: its TAP does not match its plan";
  return undefined;
}

const overdue = ({ durationMs }: ProcessResult): string => `not done after ${Math.round(durationMs / 1_000)} s, ended`;
