/** The command line of chaos scenarios on real and simulated clusters: `sealstone chaos`, see docs/chaos/scenarios.md. Loading the
 *  modules and the drivers takes seconds, so only a run imports them. */

import process from "node:process";
import { printList } from "../cli/chaos/list.ts";
import { CHAOS_USAGE, type ChaosOptions, parseChaosOptions } from "../cli/chaos/options.ts";
import { EXIT_CODES } from "../command/failure.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../command/run.ts";
import { OWN_RUNTIME } from "../command/runtimes.ts";
import { requirePlanted } from "../simulator/mutant_variable.ts";

const SECOND_INTERRUPT_AFTER_MS = 2_000;

async function main(args: readonly string[]): Promise<number> {
  requirePlanted();
  const parsed = parseChaosOptions(args, OWN_RUNTIME);
  if (parsed.type === "help") process.stdout.write(`${CHAOS_USAGE}\n`);
  if (parsed.type === "schema") process.stdout.write((await import("../chaos/scenario/json_schema.ts")).scenarioJsonSchema());
  if (parsed.type === "list") printList(parsed);
  if (!("options" in parsed)) return EXIT_CODES.ok;
  const { options } = parsed;
  (await import("../cli/chaos/scenario_files.ts")).requireScenarioFiles(options.scenarios);
  if (parsed.type === "check") {
    await (await import("../cli/chaos/check.ts")).checkScenarios(await load(options));
    return EXIT_CODES.ok;
  }
  // Without a prebuild, every thread of every validator would compile the sources at each start.
  if (options.driver === "process") await (await import("./package/prebuild.ts")).providePrebuild();
  return run(options, args);
}

/** The options with the modules and the process scenarios that they can name. */
async function load(options: ChaosOptions) {
  const { MODULES } = await import("../modules/index.ts");
  const { loadChoice } = await import("../chaos/modules/choice.ts");
  const { loadProcessScenarios } = await import("../testnet/scenarios/process_scenarios/all.ts");
  const { loadTestnetModules } = await import("../testnet/modules/module_testnet.ts");
  const choice = await loadChoice(MODULES, options);
  const processScenarios = await loadProcessScenarios(MODULES);
  return { ...options, ...choice, processScenarios, loadTestnetModules: () => loadTestnetModules(MODULES) };
}

async function run(options: ChaosOptions, args: readonly string[]): Promise<number> {
  const { enterOwnNamespaces, isInOwnNamespaces, runInOwnNamespaces } = await import("../testnet/kernel/namespaces.ts");
  const isKernel = options.isKernel === true;
  if (isKernel && !isInOwnNamespaces()) return runInOwnNamespaces("scripts/chaos.ts", args);
  const { runChaos } = await import("../cli/chaos/command.ts");
  const loaded = await load(options);
  const [ending, healing] = [new AbortController(), new AbortController()];
  let healedAtMs = Number.POSITIVE_INFINITY;
  const end = (): void => {
    // The first Ctrl-C ends a soak run with a verdict. npm forwards the signal that the terminal already sent to the whole group, so
    // only a later one aborts at once.
    if (options.soak === undefined || performance.now() > healedAtMs + SECOND_INTERRUPT_AFTER_MS) return ending.abort();
    healedAtMs = Math.min(healedAtMs, performance.now());
    healing.abort();
  };
  for (const signal of END_SIGNALS) process.on(signal, end);
  if (isKernel) enterOwnNamespaces(end);
  // If the output is closed (`| head`, a closed terminal), the run still shuts down in order.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => ending.abort());
  try {
    return await runChaos(loaded, { signal: ending.signal, healNow: healing.signal });
  } catch (error) {
    if (!ending.signal.aborted) throw error;
    process.stderr.write(`ended before the verdict${options.keep === true ? "" : "; nothing of it is left"}\n`);
    return INTERRUPTED_EXIT_CODE;
  }
}

await runCommand({ name: "chaos", hasVerdict: true, run: main });
