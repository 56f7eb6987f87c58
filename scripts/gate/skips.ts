/** The list of skipped tests at the end of a run, with the installer's error where .ci/run could not install a program. */

import type { Outcome } from "./run_job.ts";

/** Names a file that .ci/run writes. Each line has a program, the words by which skips name it (`a|b`), and the error, between tabs. */
export const INSTALL_ERRORS_VARIABLE = "SEALSTONE_INSTALL_ERRORS";

export const lacksProgram = (skip: string): boolean => /not installed|not found|no Chromium/.test(skip);

/** Each distinct skip once. Those that a failed installation explains come last, below its error. */
export function describeSkips(outcomes: readonly Outcome[], installErrors: string): string[] {
  const all = outcomes.flatMap(({ name, skips }) => skips.map((skip) => ({ skip, line: `skip   ${name.replace(/^\S+ /, "")} ${skip}` })));
  const explained = installErrors
    .split("\n")
    .filter((line) => line !== "")
    .flatMap((line) => {
      const [program, words = "", error] = line.split("\t");
      const caused = all.filter(({ skip }) => lacksProgram(skip) && words.split("|").some((word) => skip.includes(word)));
      return [`not installed: ${program}: ${error}`, ...new Set(caused.map((each) => each.line))];
    });
  return [...new Set(all.map(({ line }) => line).filter((line) => !explained.includes(line))), ...explained];
}
