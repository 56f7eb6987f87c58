/** DB5 The files that a run of real processes keeps: the directories of its networks, with keys, logs, stores and trace. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "../../chaos/kept/copy_within.ts";
import { keepRun, type RunFiles, SCENARIO_FILE } from "../../chaos/kept/kept_runs.ts";
import { shrinkCommand } from "../../chaos/modules/choice_options.ts";
import type { Counterexample } from "../../chaos/modules/counterexample.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import { EXIT_CODES } from "../../command/failure.ts";
import type { Parts, RunContext } from "../run/parts.ts";
import { lacksBeginning, listAroundViolations } from "../trace/trace_files.ts";
import type { RunDirectory } from "./directory.ts";

/** TN7: a network that `--keep` leaves, or that the run has resumed, stays where it is. The nodes must have ended. */
export async function keepMeasuredRun(
  { options, output, replayCommand }: RunContext,
  { path, kept }: RunDirectory,
  { exitCode, verdict, counterexample }: { readonly exitCode: number; readonly verdict: Verdict } & Pick<Parts, "counterexample">,
): Promise<void> {
  const isFailed = exitCode !== EXIT_CODES.ok && exitCode !== EXIT_CODES.usage;
  if (isFailed || options.keep) output.say(`  replay: ${replayCommand}`);
  const staysInPlace = options.keep || kept !== undefined;
  if (staysInPlace && counterexample === undefined) return;
  const texts = counterexample === undefined ? {} : { [SCENARIO_FILE]: await scenarioTextOf(counterexample) };
  const files = (): RunFiles => ({ ...networkFilesOf(staysInPlace ? [] : [{ path, name: "network" }]), texts });
  const shrinkCommandOf = (directory: string | undefined): string =>
    shrinkCommand({ applicationFile: options.applicationFile }, directory && join(directory, SCENARIO_FILE));
  keepRun(
    { name: "testnet", replayCommand, isFailed, verdict, keep: options.keep, files, ...(counterexample && { shrinkCommandOf }) },
    output,
  );
}

/** TV5. It activates no module, since `--application` adds the application after those that it needs. */
async function scenarioTextOf(counterexample: Counterexample): Promise<string> {
  const { scenario } = await import("../../chaos/scenario/build.ts");
  const { writeScenario } = await import("../../chaos/scenario/write.ts");
  const calm = scenario("testnet", { application: "ledger", phases: { faultsMs: 1_000 } }).build();
  return writeScenario({ ...calm, modules: { perSecond: 20, genesis: [], upgrades: [], lacking: [], counterexample } });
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
