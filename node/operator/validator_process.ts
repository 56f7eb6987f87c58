/** One validator as a process: configuration in, `ready` line out, signals, and the exit code that tells a supervisor what to do.
 *  0 stopped as asked, 1 usage, 2 environment, 127 crash, 129 safety: do not restart that one in a loop. */

import process from "node:process";
import { saveCompileCacheWhenWarm } from "../../command/compile_cache.ts";
import { reportFailure } from "../../command/failure.ts";
import { IGNORED_SIGNALS, ignoreStraySignals } from "../../command/signals.ts";
import { type NodeConfig, readConfig } from "../config/config.ts";
import { withReadFailure } from "../driver/store_errors.ts";
import { LOG_FLUSH_MS } from "../limits.ts";
import type { RunningNode } from "../node.ts";
import { defaultThreads, ownCores } from "../threads/count.ts";
import { growHeapUnderLoad, limitHeapGrowth, tuneHeap } from "./heap.ts";
import { createLogger } from "./logger.ts";
import { socketBudget } from "./open_files.ts";
import { type NodeOwner, type RunOptions, runNode } from "./run_node.ts";

export interface ValidatorProcessOptions extends RunOptions {
  readonly configFile: string;
}

/** Runs until a signal or a fatal condition; resolves with the exit code. Never rejects. */
export async function runValidator(options: ValidatorProcessOptions): Promise<number> {
  try {
    return await run(options);
  } catch (error) {
    return reportFailure(withReadFailure(error));
  }
}

async function run(options: ValidatorProcessOptions): Promise<number> {
  ignoreStraySignals();
  const warnings: string[] = [];
  const config = await readConfig(options.configFile, (message) => warnings.push(message));
  const { log, flush } = createLogger({ level: config.log.level, name: config.keyFile });
  const { warning: ofFiles } = socketBudget(config.listen);
  if (ofFiles !== undefined) warnings.push(ofFiles);
  for (const warning of warnings) log.warn(warning);
  // The reader of the ready line may be gone, or its disk full. That is no reason to stop.
  process.stdout.on("error", () => undefined);
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => log.info({ signal }, "signal ignored"));
  const owner: NodeOwner = { log, asked: nextSignal(), onReady: (node, { isFirst }) => announce(node, { config, isFirst }) };
  try {
    return (await runNode(config, options, owner)).exitCode;
  } finally {
    await flush(LOG_FLUSH_MS);
  }
}

function announce(node: RunningNode, { config, isFirst }: { readonly config: NodeConfig; readonly isFirst: boolean }): void {
  // SP22: cached code is valid only for the flags that hold when it is saved.
  if (isFirst) saveCompileCacheWhenWarm(() => setHeapFlags(node, config));
  process.stdout.write(`${readyLine(node)}\n`);
}

function setHeapFlags({ hasLedger }: RunningNode, config: NodeConfig): void {
  tuneHeap();
  const threadCount = config.threads ?? defaultThreads(ownCores());
  limitHeapGrowth(threadCount);
  if (!hasLedger) growHeapUnderLoad(threadCount);
}

/** What a supervisor waits for on stdout. */
function readyLine({ rpcUrl, addresses, validator, builder, height, view }: RunningNode): string {
  return JSON.stringify({ type: "ready", rpc: rpcUrl, addresses, validator: validator ?? null, builder, height, view });
}

/** Z5: npm and Deno forward a Ctrl-C that the terminal has already sent to the whole group, so it arrives twice. Only the first counts,
 *  and none may kill us during shutdown, which has its own deadline. SIGQUIT is handled because it would leave a core dump with the keys
 *  in it. */
function nextSignal(): NodeOwner["asked"] {
  return new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGQUIT"] as const) process.on(signal, () => resolve({ signal }));
  });
}
