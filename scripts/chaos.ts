/** The command line of chaos scenarios on real and simulated clusters: `sealstone chaos`, see docs/chaos/scenarios.md. */

import process from "node:process";
import { loadChoice } from "../chaos/modules/choice.ts";
import { scenarioJsonSchema } from "../chaos/scenario/json_schema.ts";
import { MODULES } from "../modules/index.ts";
import { EXIT_CODES } from "../node/command/failure.ts";
import { createOutput } from "../node/command/output.ts";
import { isForPeople } from "../node/command/result.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../node/command/run.ts";
import { OWN_RUNTIME } from "../node/command/runtimes.ts";
import { enterOwnNamespaces, isInOwnNamespaces, runInOwnNamespaces } from "../testnet/kernel/namespaces.ts";
import { loadTestnetModules } from "../testnet/modules/module_testnet.ts";
import { loadProcessScenarios } from "../testnet/scenarios/process_scenarios/all.ts";
import { runChaos } from "./chaos/command.ts";
import { describeList, type ListedScenario, listScenarios } from "./chaos/list.ts";
import { CHAOS_USAGE, parseChaosOptions } from "./chaos/options.ts";
import { providePrebuild } from "./package/prebuild.ts";

const SECOND_INTERRUPT_AFTER_MS = 2_000;

async function main(args: readonly string[]): Promise<number> {
  const parsed = parseChaosOptions(args, OWN_RUNTIME);
  if (parsed.type === "help") process.stdout.write(`${CHAOS_USAGE}\n`);
  if (parsed.type === "schema") process.stdout.write(scenarioJsonSchema());
  // Without a prebuild, every thread of every validator would compile the sources at each start.
  if (parsed.type === "run" && parsed.options.driver === "process" && parsed.options.runtime !== "deno") await providePrebuild();
  const isKernel = parsed.type === "run" && parsed.options.isKernel === true;
  if (isKernel && !isInOwnNamespaces()) return runInOwnNamespaces("scripts/chaos.ts", args);
  const choice = await loadChoice(MODULES, parsed.type === "run" ? parsed.options : {});
  const processScenarios = await loadProcessScenarios(MODULES);
  if (parsed.type === "list") printList(listScenarios(choice.modules, processScenarios), parsed);
  if (parsed.type !== "run") return EXIT_CODES.ok;
  const [ending, healing] = [new AbortController(), new AbortController()];
  let healedAtMs = Number.POSITIVE_INFINITY;
  const end = (): void => {
    // The first Ctrl-C ends a soak run with a verdict. npm forwards the signal that the terminal already sent to the whole group, so
    // only a later one aborts at once.
    if (parsed.options.soak === undefined || performance.now() > healedAtMs + SECOND_INTERRUPT_AFTER_MS) return ending.abort();
    healedAtMs = Math.min(healedAtMs, performance.now());
    healing.abort();
  };
  for (const signal of END_SIGNALS) process.on(signal, end);
  if (isKernel) enterOwnNamespaces(end);
  // If the output is closed (`| head`, a closed terminal), the run still shuts down in order.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => ending.abort());
  try {
    return await runChaos(
      { ...parsed.options, ...choice, processScenarios, loadTestnetModules: () => loadTestnetModules(MODULES) },
      { signal: ending.signal, healNow: healing.signal },
    );
  } catch (error) {
    if (!ending.signal.aborted) throw error;
    process.stderr.write(`ended before the verdict${parsed.options.keep === true ? "" : "; nothing of it is left"}\n`);
    return INTERRUPTED_EXIT_CODE;
  }
}

/** Scripts get every scenario, as JSON or as text in a pipe. Only a terminal or `--text` gets the short list. */
function printList(scenarios: readonly ListedScenario[], { json, all }: { readonly json: boolean; readonly all: boolean }): void {
  const output = createOutput({ json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  output.say(describeList(scenarios, { all: all || !isForPeople() }));
  output.event({ type: "list", scenarios });
}

await runCommand({ name: "chaos", run: main });
