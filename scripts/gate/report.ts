/** The text of a run: a line for each task, and the end, whose last line is `N passed, N failed` (and `, N skipped`). */

import { isOnRing, type Job, secondsOf } from "./jobs.ts";
import { runsToCover } from "./rotation.ts";
import type { Outcome } from "./run_job.ts";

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
  const cover = runs === undefined ? "the rotation had no time" : `at this rate ${runs} runs on consecutive commits cover everything`;
  const ran = `turn ${turn} of the rotation ran ${all.length - left.length} of ${all.length} tasks`;
  if (left.length === 0) return [ran];
  return [...left.map(({ name }) => `left out  ${name}`).sort(), `${ran} and left out ${left.length}, of ${minutes} minutes; ${cover}`];
}

export function summaryOf(outcomes: readonly Outcome[], run: { readonly seconds: number; readonly idleCores: number }): string[] {
  const sum = (kind: string, ...fields: readonly ("passed" | "failed" | "skipped")[]): number =>
    outcomes
      .filter(({ name }) => name.startsWith(kind))
      .reduce((total, outcome) => fields.reduce((part, field) => part + outcome[field], total), 0);
  const cases = (kind: string): number => sum(kind, "passed", "failed", "skipped");
  const time = `${run.seconds.toFixed(1)} s with ${run.idleCores.toFixed(1)} cores idle`;
  const skipped = sum("", "skipped");
  return [
    `${cases("check ")} checks, ${cases("node ")} test cases on Node, ${cases("deno ")} on Deno, ${time}`,
    `${sum("", "passed")} passed, ${sum("", "failed")} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`,
  ];
}
