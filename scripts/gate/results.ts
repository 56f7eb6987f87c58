/** The end of `.ci/run`, from the files that the installers and the two gates leave in one folder. A step without its file has failed. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { InstallError } from "./install.ts";
import type { Task } from "./jobs.ts";
import { describeShare, describeTotal, repeatFailures } from "./report.ts";
import { failedCheck, type Outcome } from "./run_job.ts";
import { describeSkips } from "./skips.ts";

/** What `--results` writes at the end of a gate. */
export interface GateResults {
  readonly outcomes: readonly Outcome[];
  /** The tasks of `npm run test:all`. */
  readonly all: readonly Task[];
}

const INSTALL_FILE = "install.json";
const GATES = [
  { file: "quick.json", command: "npm test" },
  { file: "long.json", command: "npm run test:long" },
];

export const writeGateResults = (file: string, results: GateResults): void => writeFileSync(file, JSON.stringify(results));

export function writeInstallErrors(folder: string, errors: readonly InstallError[]): void {
  writeFileSync(join(folder, INSTALL_FILE), JSON.stringify(errors));
}

/** Skips and failures come last, because a CI system may show only the end of a log. */
export function reportResults(folder: string): { readonly lines: readonly string[]; readonly hasPassed: boolean } {
  const outcomes: Outcome[] = [];
  function read<Content>({ file, command }: { readonly file: string; readonly command: string }): Content | undefined {
    const path = join(folder, file);
    if (existsSync(path)) return JSON.parse(readFileSync(path, "utf8")) as Content;
    outcomes.push(failedCheck(`${command} reaches its end`, { text: "It left no results; its error stands earlier in the log.", command }));
    return undefined;
  }
  const errors = read<InstallError[]>({ file: INSTALL_FILE, command: "npx node scripts/ci.ts install ." }) ?? [];
  const gates = GATES.flatMap((gate) => read<GateResults>(gate) ?? []);
  outcomes.push(...gates.flatMap((gate) => gate.outcomes));
  for (const { installer, text } of errors.filter(({ installer }) => installer.isRequired))
    outcomes.push(failedCheck(`${installer.name} is installed`, { text: `at the second try, ${text}`, command: installer.install }));
  const all = gates.at(-1)?.all;
  return {
    lines: [
      ...describeSkips(outcomes, errors),
      ...repeatFailures(outcomes),
      ...(all === undefined ? [] : describeShare(outcomes, all)),
      describeTotal(outcomes),
    ],
    hasPassed: outcomes.every(({ failed }) => failed === 0),
  };
}
