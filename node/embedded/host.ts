/** The program's side of an embedded node: starts the node's thread, passes its log on, and ends it. It loads no package and none of the
 *  node's code, which would change globals of the program (EN1). */

import process from "node:process";
import { Worker, workerData } from "node:worker_threads";
import { CommandFailure, EXIT_CODES, failureOf, messageOf, usageFailure } from "../../command/failure.ts";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { nodeProgramFile } from "../../command/prebuild.ts";
import { disableDebuggerOfProgram } from "../../command/signals.ts";
import { LOG_WAITING_BYTES_MAX, STOP_DEADLINE_MS, THREAD_RESOURCE_LIMITS } from "../limits.ts";
import { errorFromData } from "../threads/errors.ts";
import { createChannel, openPort, transferOf } from "../threads/port.ts";
import { type AskNode, createProgramEnd } from "./channel.ts";
import type { EmbeddedOptions, NodeEnd, NodeFacts, NodeLogger, NodeReport, NodeSetup, NodeThreadData } from "./interface.ts";
import { setupOf } from "./setup.ts";

export interface HostedNode extends NodeFacts {
  /** Resolves when the node has ended, by `stop` or by itself, and its ports and data directory are free. It never rejects. */
  readonly ended: Promise<NodeEnd>;
  /** Stops the node in order, and resolves with `ended`. It may be called again. */
  stop(): Promise<void>;
}

/** The node's parts have their own deadline, so only a thread that hangs reaches this one. */
const THREAD_STOP_MS = 2 * STOP_DEADLINE_MS;
const START_AGAIN = "its data stays valid, so start the node again";
const MAY_HOLD = "it may hold its ports and data directory until this process ends";
/** Deno's `terminate` interrupts no running code (TH13). */
const AFTER_HANG = OWN_RUNTIME === "deno" ? MAY_HOLD : START_AGAIN;
const BLOCKED = `a thread is blocked in a system call, as by a hung disk, so ${MAY_HOLD}, which may take SIGKILL`;
const FATAL_LEVEL = 60;

/** Resolves when the node serves. Throws CommandFailure when it cannot; its thread has ended then. */
export async function hostNode(options: EmbeddedOptions): Promise<HostedNode & { readonly ask: AskNode }> {
  if (Object.hasOwn(Object(workerData), "sealstoneNode"))
    throw usageFailure("it calls startNode while a node imports it; give the application a file of its own");
  await disableDebuggerOfProgram();
  const { worker, closeLog } = startThread(setupOf(options), options.logger);
  const channel = createProgramEnd((message) => worker.postMessage(message));
  const ready = Promise.withResolvers<NodeFacts>();
  const outcome = Promise.withResolvers<NodeEnd | CommandFailure>();
  const fail = (what: string, cause?: unknown): void =>
    outcome.resolve(new CommandFailure("crash", `the node's thread ${what}`, { cause }));
  let deadline: ReturnType<typeof setTimeout> | undefined;
  let isStopping = false;
  let logFields: object | undefined;

  worker.on("message", (report: NodeReport) => {
    if (report.type === "response") channel.receive(report);
    else if (report.type === "ready") {
      logFields = report.logFields;
      ready.resolve(report.facts);
    } else outcome.resolve(report.type === "ended" ? report.end : failureOf(errorFromData(report.error)));
  });
  worker.on("error", (error) => fail(`died: ${messageOf(error)}; ${START_AGAIN}`, error));
  worker.on("exit", (code) => fail(`exited with code ${code}; ${START_AGAIN}`));

  const ended = outcome.promise.then(async (end): Promise<NodeEnd> => {
    isStopping = true;
    clearTimeout(deadline);
    channel.close();
    closeLog();
    const isBlocked = !(await terminate(worker));
    const hasFailed = end instanceof CommandFailure;
    if (hasFailed) ready.reject(end);
    else if (!isBlocked) return end;
    const cause = hasFailed ? end.message : end.reason;
    const last = { exitCode: end.exitCode || EXIT_CODES.environment, reason: isBlocked ? `${BLOCKED}. Before that: ${cause}` : cause };
    // The thread has not logged this end, and the program may never read `ended` (EN3).
    if (logFields !== undefined)
      passOn(JSON.stringify({ level: FATAL_LEVEL, time: Date.now(), ...logFields, ...last, msg: "ended" }), options.logger);
    return last;
  });

  async function stop(): Promise<void> {
    if (!isStopping) {
      isStopping = true;
      worker.postMessage("stop");
      deadline = setTimeout(() => fail(`did not stop within ${THREAD_STOP_MS} ms; ${AFTER_HANG}`), THREAD_STOP_MS);
    }
    await ended;
  }

  return { ...(await ready.promise), ended, stop, ask: channel.ask };
}

/** False if the thread does not end in time. No runtime interrupts a system call (EN2). */
function terminate(worker: Worker): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), STOP_DEADLINE_MS);
  void Promise.resolve(worker.terminate()).then(() => resolve(true));
  return promise.finally(() => clearTimeout(timer));
}

function startThread(setup: NodeSetup, logger: NodeLogger | undefined): { readonly worker: Worker; readonly closeLog: () => void } {
  const [linesEnd, logEnd] = createChannel<never, string>({ name: "log", bytesMax: LOG_WAITING_BYTES_MAX, isLocal: false });
  const data: NodeThreadData = { sealstoneNode: setup, logEnd };
  const worker = new Worker(nodeProgramFile(), {
    name: "sealstone",
    workerData: data,
    transferList: transferOf(logEnd),
    resourceLimits: THREAD_RESOURCE_LIMITS,
    // A thread inherits the program's flags, and loads no file with this one.
    ...(process.execArgv.some((flag) => flag.startsWith("--input-type")) && { execArgv: [] }),
  });
  const lines = openPort(linesEnd, () => undefined);
  lines.listen((line) => passOn(line, logger));
  return {
    worker,
    closeLog() {
      lines.poll();
      lines.close();
    },
  };
}

/** By pino's numbers, fatal counts as error, and trace as debug. */
const methodOf = (level: number): keyof NodeLogger => (level >= 50 ? "error" : level >= 40 ? "warn" : level >= 30 ? "info" : "debug");

function passOn(line: string, logger: NodeLogger | undefined): void {
  try {
    // Unlike a write to the stream, the console survives a reader that has gone.
    if (logger === undefined) console.error("%s", line.trimEnd());
    else {
      const { level, time: _time, msg = "", ...fields } = JSON.parse(line) as { level: number; time: number; msg?: string };
      // An async method would end the program with its rejection.
      Promise.resolve(logger[methodOf(level)](fields, msg)).catch(() => undefined);
    }
  } catch {
    // A logger that throws loses its line, as a full disk does. The node and the program go on (EN3).
  }
}
