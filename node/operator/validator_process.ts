/** One validator as a process: configuration in, `ready` line out, signals, and the exit code that tells a supervisor what to do.
 *  0 stopped as asked, 1 usage, 2 environment, 127 crash, 129 safety: do not restart that one in a loop. */

import process from "node:process";
import { fullDiskOf } from "../../storage/files/full_disk.ts";
import { saveCompileCache } from "../command/compile_cache.ts";
import { EXIT_CODES, exitCodeOf, messageOf, reportFailure } from "../command/failure.ts";
import { closeUnaskedDebugger, IGNORED_SIGNALS, ignoreStraySignals } from "../command/signals.ts";
import { type NodeConfig, readConfig } from "../config/config.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { withReadFailure } from "../driver/store_errors.ts";
import { LOG_FLUSH_MS } from "../limits.ts";
import type { ReplaceableParts } from "../machine/machine.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { type RunningNode, startNode } from "../node.ts";
import type { NodeExit } from "../shutdown.ts";
import { defaultThreads, ownCores } from "../threads/count.ts";
import { requireFreeSpace, waitForFreeSpace } from "./free_space.ts";
import { limitHeapGrowth, tuneHeap } from "./heap.ts";
import { createLogger, type Logger } from "./logger.ts";
import { socketBudget } from "./open_files.ts";

export interface ValidatorProcessOptions {
  readonly modules: readonly NodeModuleEntry[];
  readonly configFile: string;
  /** Read instead of the environment variable that the configuration names. */
  readonly passphraseFile: string | undefined;
  readonly acceptMissingCounter: boolean;
  readonly resumeSigning: boolean;
  readonly parts: ReplaceableParts;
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
  if (await closeUnaskedDebugger())
    warnings.push("a debugger was open that no --inspect had asked for; it was closed before the keys were read");
  const config = await readConfig(options.configFile, (message) => warnings.push(message));
  const { log, flush } = createLogger({ level: config.log.level, name: config.keyFile });
  const { warning: ofFiles } = socketBudget(config.listen);
  if (ofFiles !== undefined) warnings.push(ofFiles);
  for (const warning of warnings) log.warn(warning);
  // The reader of the ready line may be gone, or its disk full. That is no reason to stop.
  process.stdout.on("error", () => undefined);
  for (const signal of IGNORED_SIGNALS) process.on(signal, () => log.info({ signal }, "signal ignored"));
  try {
    return await serve(options, config, log);
  } finally {
    await flush(LOG_FLUSH_MS);
  }
}

/** TH7: a builder's halves part only on request. */
const mayPart = ({ builder, threads }: NodeConfig): boolean => builder === undefined || threads !== undefined;

async function serve(options: ValidatorProcessOptions, config: NodeConfig, log: Logger): Promise<number> {
  const crashed = watchForCrash(log);
  // Signals are handled from the beginning, so a stop requested during startup takes effect after it.
  const asked = nextSignal();
  const passphrase = await readPassphrase(config.passphraseEnv, options.passphraseFile);
  const { acceptMissingCounter, resumeSigning, parts, modules } = options;
  const vouched = { acceptMissingCounter, resumeSigning };
  const start = (port: number, vouchedFor: typeof vouched): Promise<RunningNode> =>
    startNode({ ...config, rpc: { ...config.rpc, port } }, { modules, passphrase, log, mayPart, ...vouchedFor, ...parts });
  await requireFreeSpace(config.dataDirectory);
  let node = await start(config.rpc.port, vouched);
  // SP22: before any flag changes, and long before a crash.
  saveCompileCache();
  tuneHeap();
  limitHeapGrowth(config.threads ?? defaultThreads(ownCores()));
  for (;;) {
    process.stdout.write(`${readyLine(node)}\n`);
    const end = await Promise.race([asked, node.ended, crashed]);
    if (typeof end === "string") {
      log.info({ signal: end }, "shutting down");
      await node.stop();
      log.info("stopped");
      return EXIT_CODES.ok;
    }
    // The node keeps its RPC port across an internal restart.
    const port = Number(new URL(node.rpcUrl).port);
    // The operator's confirmations apply to the first start. R17: only a resumption that is under way goes on.
    const remaining = { acceptMissingCounter: false, resumeSigning: node.isResuming() };
    const startAgain = (): Promise<RunningNode> => start(port, remaining);
    if (end.startsAgain) {
      node = await startAgain();
      continue;
    }
    const again = await startWithFreeSpace(end, { config, log, port, start: startAgain, until: Promise.race([asked, crashed]) });
    if (again === undefined) {
      log.fatal({ exitCode: end.exitCode, reason: end.reason }, "ended");
      return end.exitCode;
    }
    node = again;
  }
}

/** Restarts a node that a full disk stopped, as soon as there is free space. Undefined if it stopped for another reason, or is asked to
 *  stop meanwhile. */
async function startWithFreeSpace(
  end: NodeExit,
  given: {
    readonly config: NodeConfig;
    readonly log: Logger;
    readonly port: number;
    readonly start: () => Promise<RunningNode>;
    readonly until: Promise<unknown>;
  },
): Promise<RunningNode | undefined> {
  const { config, log, port, start } = given;
  const shutdown = new AbortController();
  void given.until.then(() => shutdown.abort());
  for (let path = end.waitsForSpaceOf; path !== undefined && !shutdown.signal.aborted; ) {
    await waitForFreeSpace({ path, dataDirectory: config.dataDirectory, rpc: { ...config.rpc, port }, log, signal: shutdown.signal });
    if (shutdown.signal.aborted) return undefined;
    log.info("the disk has free space again: starting from the store");
    try {
      return await start();
    } catch (error) {
      const full = fullDiskOf(error);
      if (full?.isWorthWaiting !== true) throw error;
      path = full.path ?? path;
    }
  }
  return undefined;
}

/** What a supervisor waits for on stdout. */
function readyLine({ rpcUrl, addresses, validator, builder, height, view }: RunningNode): string {
  return JSON.stringify({ type: "ready", rpc: rpcUrl, addresses, validator: validator ?? null, builder, height, view });
}

/** Z5: npm and Deno forward a Ctrl-C that the terminal has already sent to the whole group, so it arrives twice. Only the first counts,
 *  and none may kill us during shutdown, which has its own deadline. SIGQUIT is handled because it would leave a core dump with the keys
 *  in it. */
function nextSignal(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM", "SIGQUIT"] as const) process.on(signal, () => resolve(signal));
  });
}

/** An unhandled error is a bug. The state of the process is then unknown, so it does no further work. */
function watchForCrash(log: Logger): Promise<NodeExit> {
  return new Promise((resolve) => {
    const onCrash = (thrown: unknown): void => {
      const error = withReadFailure(thrown);
      log.fatal({ err: error }, error === thrown ? "crashed" : "halted");
      resolve({ exitCode: exitCodeOf(error), reason: messageOf(error), waitsForSpaceOf: undefined, startsAgain: false });
    };
    process.once("uncaughtException", onCrash);
    process.once("unhandledRejection", onCrash);
  });
}
