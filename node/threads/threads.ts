/** Starts the parts of a node, each on a thread of its own or on the main thread (TH1). A thread that dies ends the node (TH3). */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Transferable, Worker } from "node:worker_threads";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { moduleFile } from "../../command/module_file.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { prebuiltWorker, THREAD_PROGRAM } from "../../command/prebuild.ts";
import { assert } from "../../types/assert.ts";
import { LOG_WAITING_BYTES_MAX, STOP_DEADLINE_MS, THREAD_RESOURCE_LIMITS } from "../limits.ts";
import type { ListedEntry } from "../modules/entry.ts";
import type { Logger } from "../operator/logger.ts";
import { BUSY_NOTE_MS, type BusyTimes, busySecondsOf, createBusyCell, noteBusyTime } from "./busy_time.ts";
import { defaultThreads, ownCores, THREAD_NAMES, type ThreadName } from "./count.ts";
import { errorFromData } from "./errors.ts";
import type { Part, RunningPart, ThreadData, ThreadReport } from "./interface.ts";
import { describeModules, requireSameCode } from "./module_list.ts";
import { createChannel, openPort, type Port, transferOf } from "./port.ts";

export interface PartOptions<Setup, ToPart, FromPart> {
  readonly name: ThreadName;
  /** Runs if the part gets no thread. A thread finds the same function by its name, in its program. */
  readonly part?: Part<Setup, ToPart, FromPart>;
  /** Plain data, if the part gets a thread. */
  readonly setup: Setup;
  readonly transfer?: readonly Transferable[];
  /** The bound of each direction. */
  readonly bytesMax: number;
}

export interface StartedPart<ToPart, FromPart> {
  /** Usable at once. */
  readonly port: Port<ToPart, FromPart>;
  /** Rejects if the part cannot start. */
  readonly started: Promise<void>;
  /** Lets the part handle what was sent, stops it, and ends its thread. */
  readonly stop: () => Promise<void>;
}

export interface Threads extends BusyTimes {
  hasOwn(name: ThreadName): boolean;
  start<Setup, ToPart, FromPart>(options: PartOptions<Setup, ToPart, FromPart>): StartedPart<ToPart, FromPart>;
  /** Resolves with the first failure of any part. The node must stop then. */
  readonly failed: Promise<unknown>;
  readonly fail: (error: unknown) => void;
  /** TH5: by the name of each thread, the cell in which it notes its processor time. */
  readonly busyCells: Map<string, BigInt64Array>;
}

export interface ThreadsOptions {
  /** Undefined: it follows the cores. */
  readonly count: number | undefined;
  readonly modules: readonly ListedEntry[];
  readonly log: Logger;
  /** A file that calls `runThread`. Default: that of the release. */
  readonly program?: URL | undefined;
  /** For a thread that starts threads: the `busyCells` of the main thread, so that both report all. */
  readonly busyCells?: Threads["busyCells"] | undefined;
}

export function createThreads(options: ThreadsOptions): Threads {
  const { count = defaultThreads(ownCores()), modules, log } = options;
  const failed = Promise.withResolvers<unknown>();
  const fail = failed.resolve;
  const busyCells = options.busyCells ?? new Map(["main", ...THREAD_NAMES].map((name) => [name, createBusyCell()]));
  const cellOf = (name: string) => busyCells.get(name) as BigInt64Array;
  const noteMain = (): void => {
    if (options.busyCells === undefined) noteBusyTime(cellOf("main"));
  };
  const hasOwn = (name: ThreadName): boolean => THREAD_NAMES.indexOf(name) < count;

  function start<Setup, ToPart, FromPart>(given: PartOptions<Setup, ToPart, FromPart>): StartedPart<ToPart, FromPart> {
    const { name, setup, bytesMax } = given;
    const [near, end] = createChannel<ToPart, FromPart>({ name, bytesMax, isLocal: !hasOwn(name) });
    const port = openPort(near, fail);

    async function run(): Promise<RunningPart> {
      if (hasOwn(name)) {
        const timer = setInterval(noteMain, BUSY_NOTE_MS).unref();
        const onExit = (): void => {
          clearInterval(timer);
          port.close();
        };
        return startWorker({ name, setup, end, busyUs: cellOf(name) }, { ...options, transfer: given.transfer ?? [], fail, onExit });
      }
      assert(given.part !== undefined, "a part without a thread runs here");
      const far = openPort(end, fail);
      const part = await given.part({ setup, port: far, log, hasOwnThread: false, loadModules: async () => modules, fail });
      return {
        async stop() {
          far.poll();
          await part.stop();
        },
      };
    }

    const running = run();
    const started = running.then(() => undefined);
    started.catch(fail);
    let stopped: Promise<void> | undefined;
    return { port, started, stop: () => (stopped ??= running.then((part) => part.stop(), fail).finally(() => port.close())) };
  }

  return {
    hasOwn,
    start,
    failed: failed.promise,
    fail,
    busyCells,
    busySeconds() {
      noteMain();
      return [...busyCells].map(([name, cell]) => [name, busySecondsOf(cell)] as const).filter(([, seconds]) => seconds > 0);
    },
  };
}

async function startWorker(
  data: Pick<ThreadData, "name" | "setup" | "end" | "busyUs">,
  options: ThreadsOptions & { readonly transfer: readonly Transferable[]; fail(error: unknown): void; onExit(): void },
): Promise<RunningPart> {
  const { name } = data;
  const { log, program = prebuiltWorker(THREAD_PROGRAM) ?? pathToFileURL(join(PROJECT_ROOT, moduleFile(THREAD_PROGRAM))) } = options;
  const modules = describeModules(options.modules);
  requireSameCode(modules);
  const [linesEnd, logEnd] = createChannel<never, string>({ name: "log", bytesMax: LOG_WAITING_BYTES_MAX, isLocal: false });
  const workerData: ThreadData = { ...data, logEnd, logLevel: log.level, modules };
  const transferList = [...transferOf(data.end), ...transferOf(logEnd), ...options.transfer];
  const worker = new Worker(program, { name, workerData, transferList, resourceLimits: THREAD_RESOURCE_LIMITS });
  const lines = openPort(linesEnd, onFailure);
  const started = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  let isStopping = false;

  function onFailure(cause: unknown): void {
    const message = `the ${name} thread died: ${messageOf(cause)}; start the node again, and report this message`;
    const error = cause instanceof CommandFailure ? cause : new CommandFailure("crash", message, { cause });
    // The node may be ending already, for a reason that is only a consequence of this one.
    log.error({ thread: name, reason: messageOf(cause) }, "a thread failed");
    started.reject(error);
    options.fail(error);
  }

  async function stop(): Promise<void> {
    isStopping = true;
    worker.postMessage("stop");
    const timer = setTimeout(ended.resolve, STOP_DEADLINE_MS);
    await ended.promise;
    clearTimeout(timer);
    lines.poll();
    lines.close();
    await worker.terminate();
  }

  lines.listen((line) => {
    const { level, msg, ...fields } = JSON.parse(line) as { level: number; msg?: string };
    log[log.levels.labels[level] as "info"](fields, msg);
  });
  worker.on("message", (report: ThreadReport) => {
    if (report.type === "failed") onFailure(errorFromData(report.error));
    else (report.type === "started" ? started : ended).resolve();
  });
  worker.on("error", onFailure).on("exit", (code) => {
    if (!isStopping) onFailure(`exit code ${code}`);
    options.onExit();
    ended.resolve();
  });
  await started.promise.catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { stop };
}
