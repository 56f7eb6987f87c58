/** What `npm run test:all` has passed so far, so that it can go on after an interruption. Results count only for the very same sources. */

import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fingerprintOf } from "./checkout.ts";
import type { Outcome } from "./run_job.ts";
import { lacksProgram } from "./skips.ts";

export interface Progress {
  /** Tasks that need not run again. */
  readonly passed: readonly Outcome[];
  note(outcome: Outcome): void;
  /** After a run in which everything has passed, the next one starts anew. */
  remove(): void;
}

/** `file` has a line that names the sources and runtimes, then one for each outcome. `print` is told when results cannot be kept. */
export function openProgress(given: {
  readonly root: string;
  readonly file: string;
  readonly runtimes: string;
  readonly print: (line: string) => void;
}): Progress {
  const { root, file, runtimes, print } = given;
  const times = fingerprintOf(root, "times");
  const heading = `${fingerprintOf(root, "contents")} ${runtimes}`;
  let isKept = times !== undefined;
  if (!isKept) print("This is no git checkout, so an interrupted run will start anew.");
  // The last piece is empty, or a line that an interruption has cut.
  const [found, ...lines] = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  const kept = isKept && found === heading ? lines : [];
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${[heading, ...kept].join("\n")}\n`);
  return {
    passed: kept.map((line) => JSON.parse(line) as Outcome),
    note(outcome) {
      if (!isKept || outcome.failed > 0 || outcome.skips.some(lacksProgram)) return;
      isKept = fingerprintOf(root, "times") === times;
      if (isKept) appendFileSync(file, `${JSON.stringify(outcome)}\n`);
      else print("A file of the checkout has changed, so further results are not kept for a later run.");
    },
    remove: () => rmSync(file, { force: true }),
  };
}
