/** DB5 The files that a run of real processes keeps: the directories of its networks, with keys, logs, stores and trace. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "../../chaos/kept/copy_within.ts";
import { keepRun, type RunFiles } from "../../chaos/kept/kept_runs.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import { EXIT_CODES } from "../../node/command/failure.ts";
import type { RunContext } from "../run/parts.ts";
import { lacksBeginning } from "../trace/trace_files.ts";
import type { RunDirectory } from "./directory.ts";

/** TN7: a network that `--keep` leaves, or that the run has resumed, stays where it is. The nodes must have ended. */
export function keepMeasuredRun(
  { options, output, replayCommand }: RunContext,
  { path, kept }: RunDirectory,
  { exitCode, verdict }: { readonly exitCode: number; readonly verdict: Verdict },
): void {
  const isFailed = exitCode !== EXIT_CODES.ok && exitCode !== EXIT_CODES.usage;
  if (isFailed || options.keep) output.say(`  replay: ${replayCommand}`);
  if (options.keep || kept !== undefined) return;
  keepRun(
    { name: "testnet", replayCommand, isFailed, verdict, keep: false, files: () => networkFilesOf([{ path, name: "network" }]) },
    output,
  );
}

/** The nodes must have ended. */
export function networkFilesOf(sources: readonly Source[]): RunFiles {
  const leftOut = sources.flatMap(({ path, name }) =>
    (existsSync(path) ? readdirSync(path) : [])
      .filter((node) => lacksBeginning(join(path, node, "facts")))
      .map((node) => `the beginning of the trace in ${join(name, node, "facts")}`),
  );
  return { sources, leftOut };
}
