/** Command line of the local cluster: `npm run testnet`, see docs/build/testnet.md. The clock of "first final block" starts with this
 *  process, so everything heavy is imported only when a run really begins. */

import process from "node:process";
import { quoted } from "../../chaos/modules/choice_options.ts";
import { EXIT_CODES } from "../../command/failure.ts";
import { pinOwnPrebuild } from "../../command/prebuild.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../../command/run.ts";
import { runnable } from "../../command/runnable.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { modulesFor } from "../../modules/named.ts";
import { requirePlanted } from "../../simulator/mutant_variable.ts";
import { EXPORT, isLiveCommand, namesNoModule, refuseNearCommand, WORKLOADS } from "../../testnet/control/names.ts";
import { loadTestnetModules, type TestnetModule } from "../../testnet/modules/module_testnet.ts";
import { parseOptions, type TestnetOptions } from "../../testnet/options/options.ts";
import { runningMs } from "../../testnet/processes/running_time.ts";

/** npm and Deno forward the Ctrl-C that the terminal already sent to the whole group, with some delay on a busy machine. Only one after
 *  this time aborts at once. */
const SECOND_INTERRUPT_AFTER_MS = 2_000;

async function main(args: readonly string[]): Promise<number> {
  requirePlanted();
  const modules = await loadTestnetModules(await modulesFor(namesNoModule(args) ? [] : undefined));
  if (isLiveCommand(args[0])) return (await import("../../testnet/control/command_line.ts")).runLiveCommand(args, modules);
  if (args[0] === EXPORT) return (await import("../../testnet/export/command.ts")).runExport(args.slice(1), modules);
  if (args[0] === WORKLOADS) return print((await import("../../testnet/help/workloads.ts")).listWorkloads(args.slice(1), modules));
  refuseNearCommand(args[0]);
  const parsed = parseOptions(args, OWN_RUNTIME, modules);
  if (parsed.type === "run") return run(parsed.options, modules, args);
  return print((await import("../../testnet/help/overview.ts")).overviewOf({ showsAll: args.includes("--help-all") }));
}

function print(text: string): number {
  process.stdout.write(`${text}\n`);
  return EXIT_CODES.ok;
}

async function run(options: TestnetOptions, modules: readonly TestnetModule[], args: readonly string[]): Promise<number> {
  const ending = new AbortController();
  endOnSignals(ending);
  pinOwnPrebuild();
  const [{ startRun }, { createOutput }] = await Promise.all([import("../../testnet/run.ts"), import("../../command/output.ts")]);
  const nowMs = runningMs;
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs });
  const start = options.clusters === undefined ? startRun : (await import("../../testnet/clusters/run.ts")).startClustersRun;
  const replayCommand = [runnable("npm run testnet --"), ...args.map(quoted)].join(" ");
  const started = start({ options, modules, output, replayCommand, ending, nowMs });
  process.on("exit", () => started.abandon());
  // If the output is closed (`| head`, a closed terminal), the run still shuts down in order.
  for (const stream of [process.stdout, process.stderr]) stream.on("error", () => ending.abort());
  return started.finished;
}

function endOnSignals(ending: AbortController): void {
  let firstMs: number | undefined;
  const onSignal = (): void => {
    const nowMs = performance.now();
    firstMs ??= nowMs;
    if (nowMs - firstMs > SECOND_INTERRUPT_AFTER_MS) process.exit(INTERRUPTED_EXIT_CODE);
    ending.abort();
  };
  for (const signal of END_SIGNALS) process.on(signal, onSignal);
}

await runCommand({ name: "testnet", hasVerdict: true, run: main });
