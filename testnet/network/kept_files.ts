/** DB5 The files that a run of real processes keeps: the directories of its networks, with keys, logs, stores and trace. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "../../chaos/kept/copy_within.ts";
import { keepRun, type RunFiles } from "../../chaos/kept/kept_runs.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import { EXIT_CODES } from "../../node/command/failure.ts";
import type { RunContext } from "../run/parts.ts";
import { lacksBeginning, listAroundViolations } from "../trace/trace_files.ts";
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

/** The nodes must have ended. `accused` are the validators that the violations name, the gravest first. */
export function networkFilesOf(sources: readonly Source[], accused: readonly number[] = []): RunFiles {
  const leftOut = sources.flatMap(({ path, name }) =>
    nodesIn(path)
      .filter((node) => lacksBeginning(join(path, node, "facts")))
      .map((node) => `${partLeftOut(join(path, node, "facts"))} in ${join(name, node, "facts")}`),
  );
  return { sources: sources.map((source) => ({ ...source, first: firstOf(source.path, accused) })), leftOut };
}

const nodesIn = (network: string): readonly string[] => (existsSync(network) ? readdirSync(network) : []);

const partLeftOut = (facts: string): string =>
  listAroundViolations(facts).length === 0 ? "the beginning of the trace" : "the trace that is far from the violations and from the end";

/** DB6: the trace around the violations, the accused validators' first, and then their stores. */
function firstOf(network: string, accused: readonly number[]): readonly string[] {
  const own = accused.map((validator) => `v${validator}`);
  const around = [...new Set([...own, ...nodesIn(network)])].flatMap((node) =>
    listAroundViolations(join(network, node, "facts")).map((file) => join(node, "facts", file)),
  );
  return [...around, ...own.map((node) => join(node, "data"))];
}
