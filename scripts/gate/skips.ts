/** The list of skipped tests at the end of a run, with the installer's error where .ci/run could not install a program. */

import type { InstallError } from "./install.ts";
import type { Outcome } from "./run_job.ts";

export const lacksProgram = (skip: string): boolean => /not installed|not found|no Chromium/.test(skip);

/** Each distinct skip once. Those that a failed installation explains come last, below its error. */
export function describeSkips(outcomes: readonly Outcome[], installErrors: readonly InstallError[]): string[] {
  const all = outcomes.flatMap(({ name, skips }) => skips.map((skip) => ({ skip, line: `skip   ${name.replace(/^\S+ /, "")} ${skip}` })));
  const explained = installErrors.flatMap(({ installer: { name, words }, text }) => {
    const caused = all.filter(({ skip }) => lacksProgram(skip) && words.some((word) => skip.includes(word)));
    return [`not installed: ${name}: ${text}`, ...new Set(caused.map((each) => each.line))];
  });
  return [...new Set(all.map(({ line }) => line).filter((line) => !explained.includes(line))), ...explained];
}
