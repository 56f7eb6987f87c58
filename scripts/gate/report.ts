/** The text of a run: a line for each task, and the end, whose last line is `N passed, N failed` (and `, N skipped`). */

import { isOnRing, type Job, secondsOf, type Task } from "./jobs.ts";
import { runsToCover } from "./rotation.ts";
import { failedCheck, type Outcome } from "./run_job.ts";

const INDENT = "         ";
/** Repeated from each end of a long failure: a test names its cause first, and a check that reports its progress names it last. */
const REPEATED_LINES = 10;

export function describeOutcome({ name, durationMs, passed, failed, skipped, failure }: Outcome): string {
  const [, kind = "", subject] = /^(\S+) (.*)/.exec(name) ?? [];
  const counts = ` (${passed} passed${failed > 0 ? `, ${failed} failed` : ""}${skipped > 0 ? `, ${skipped} skipped` : ""})`;
  const seconds = (durationMs / 1_000).toFixed(1).padStart(6);
  const line = `${failed === 0 ? "ok    " : "not ok"} ${seconds} s  ${kind.padEnd(6)} ${subject}${kind === "check" ? "" : counts}`;
  if (failure === undefined) return line;
  return [line, ...failure.text.trimEnd().split("\n"), `alone: ${failure.command}`].join(`\n${INDENT}`);
}

/** Failures are printed again at the end, because a CI system may show only the last lines of a log. */
export function repeatFailures(outcomes: readonly Outcome[]): string[] {
  return outcomes.flatMap(({ name, failure }) => {
    if (failure === undefined) return [];
    const lines = failure.text.split("\n").filter((line) => !/^\s*(ok\b|$)/.test(line));
    const omitted = lines.length - 2 * REPEATED_LINES;
    const shown = omitted > 1 ? lines.toSpliced(REPEATED_LINES, omitted, `… ${omitted} more lines …`) : lines;
    return [[`failed ${name}`, ...shown, `alone: ${failure.command}`].join(`\n${INDENT}`)];
  });
}

/** What a run with a budget has left out, and how soon other runs make up for it. */
export function describeRotation(jobs: readonly Job[], turn: number, started: ReadonlySet<Job>): string[] {
  const rotated = jobs.filter(isOnRing);
  const all = rotated.flatMap(({ tasks }) => tasks);
  const left = rotated.filter((job) => !started.has(job)).flatMap(({ tasks }) => tasks);
  const runs = runsToCover(rotated, turn, started);
  const minutes = (secondsOf(left) / 60).toFixed(0);
  const cover =
    runs === undefined ? "the rotation had no time" : `at this rate ${runs} runs on consecutive commits cover all but the exchange's files`;
  const ran = `turn ${turn} of the rotation ran ${all.length - left.length} of ${all.length} tasks`;
  if (left.length === 0) return [ran];
  return [...left.map(({ name }) => `left out  ${name}`).sort(), `${ran} and left out ${left.length}, of ${minutes} minutes; ${cover}`];
}

/** One failure for each of these tasks that has no outcome. */
export function failuresOfMissing(names: readonly string[], outcomes: readonly Outcome[]): Outcome[] {
  const reported = new Set(outcomes.map(({ name }) => name));
  const failure = { text: "It must run, and did not.", command: "npm test -- --list" };
  return names.filter((name) => !reported.has(name)).map((name) => failedCheck(`${name} has run`, failure));
}

/** How much of `all` has run. A file whose cases were all skipped has not. Shares are rounded down, so that 100 % means all. */
export function describeShare(outcomes: readonly Outcome[], all: readonly Task[]): string[] {
  const names = new Set(outcomes.filter(({ passed, failed }) => passed + failed > 0).map(({ name }) => name));
  const ran = all.filter(({ name }) => names.has(name));
  const percent = (part: number, whole: number): string => `${whole === 0 ? 0 : Math.floor(100 * (part / whole) + 1e-9)} %`;
  const share = (kind: string, words: string): string => {
    const [part = 0, whole = 0] = [ran, all].map((tasks) => tasks.filter(({ name }) => name.startsWith(`${kind} `)).length);
    return `${part} of ${whole} ${words} (${percent(part, whole)})`;
  };
  return [
    `ran ${share("node", "test files on Node")}, ${share("deno", "on Deno")}, and ${share("check", "checks and pages")}`,
    `that is ${percent(secondsOf(ran), secondsOf(all))} of the recorded time of \`npm run test:all\``,
  ];
}

export function summaryOf(outcomes: readonly Outcome[], run: { readonly seconds: number; readonly idleCores: number }): string[] {
  const cases = (kind: string): number => {
    const ofKind = outcomes.filter(({ name }) => name.startsWith(kind));
    return sumOf(ofKind, "passed") + sumOf(ofKind, "failed") + sumOf(ofKind, "skipped");
  };
  const time = `${run.seconds.toFixed(1)} s with ${run.idleCores.toFixed(1)} cores idle`;
  return [`${cases("check ")} checks, ${cases("node ")} test cases on Node, ${cases("deno ")} on Deno, ${time}`, describeTotal(outcomes)];
}

export function describeTotal(outcomes: readonly Outcome[]): string {
  const skipped = sumOf(outcomes, "skipped");
  return `${sumOf(outcomes, "passed")} passed, ${sumOf(outcomes, "failed")} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

function sumOf(outcomes: readonly Outcome[], field: "passed" | "failed" | "skipped"): number {
  return outcomes.reduce((total, outcome) => total + outcome[field], 0);
}
