/** Starts, watches, kills and stops the processes of one cluster (TN4, TN7). It signals only processes that it started, and none
 *  outlives it: `killAllNow` is synchronous, for exit handlers.
 *  Each child has its own process group, so that Ctrl-C reaches only the testnet, which then stops the children gracefully. Standard
 *  output is read for the `ready` line, and standard error goes to the child's log file. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { open } from "node:fs/promises";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure, EXIT_CODES, type FailureCode, systemCodeOf } from "../../command/failure.ts";
import { withPeerPlaces } from "../../command/peers.ts";
import type { CommandLine, RuntimeName } from "../../command/runtimes.ts";
import { readableLine, readableWithStack } from "../control/log_lines.ts";
import { afterRunning } from "./running_time.ts";

/** What a validator says on standard output once it serves. A signer's line has none of these fields. */
export interface ReadyLine {
  readonly rpc: string;
  readonly addresses: readonly string[];
  readonly validator: number;
  readonly height: number;
  readonly view: number;
}

export interface ProcessPlan {
  readonly index: number;
  /** For people: "validator 0". */
  readonly name: string;
  readonly runtime: RuntimeName;
  readonly commandLine: CommandLine;
  /** The line on standard input that makes the process start. */
  readonly input: string;
  readonly logPath: string;
}

export interface ProcessExit {
  readonly index: number;
  readonly name: string;
  readonly pid: number | undefined;
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** The last lines of the log, newest last. */
  readonly logTail: readonly string[];
}

export type ProcessState = "stopped" | "prepared" | "starting" | "ready" | "stopping";

export interface Supervisor {
  /** Starts process `index`, which loads its code and waits for its input. Not needed before `start`, but saves time. */
  prepare(index: number): void;
  /** Lets process `index` begin and resolves when it is ready. Rejects with ProcessEnded when it ends before. `input`: in place of the plan's. */
  start(index: number, readyDeadlineMs: number, input?: string): Promise<ReadyLine>;
  /** SIGKILL; resolves when the process is gone. */
  kill(index: number): Promise<void>;
  /** SIGTERM, and SIGKILL after the deadline; resolves when the process is gone. */
  stop(index: number, deadlineMs: number): Promise<void>;
  /** Sends SIGSTOP. The process stays suspended until `resume` or its end. */
  pause(index: number): void;
  resume(index: number): void;
  /** SIGTERM to all, SIGKILL to those that are still there after the deadline; resolves when all are gone. */
  stopAll(deadlineMs: number): Promise<void>;
  /** SIGKILL to all, at once, without waiting. For exit handlers. */
  killAllNow(): void;
  stateOf(index: number): ProcessState;
  /** The pid of process `index` while it runs. */
  pidOf(index: number): number | undefined;
}

/** A validator's exit code names its failure. Any other code is a crash. */
const FAILURE_OF_EXIT: ReadonlyMap<number | null, FailureCode> = new Map([
  [EXIT_CODES.environment, "environment"],
  [EXIT_CODES.safety, "safety"],
]);

/** A process exited unexpectedly. */
export class ProcessEnded extends CommandFailure {
  readonly exit: ProcessExit;

  constructor(exit: ProcessExit) {
    super(FAILURE_OF_EXIT.get(exit.exitCode) ?? "crash", describeExit(exit));
    this.exit = exit;
  }
}

const LOG_TAIL_LINES = 20;
const LOG_TAIL_BYTES = 16 * 1_024;
const STDOUT_LINE_BYTES_MAX = 64 * 1_024;

interface Running {
  readonly child: ChildProcess;
  readonly gone: Promise<ProcessExit>;
  state: Exclude<ProcessState, "stopped">;
}

/** `onCrash` is called for a process that ends after it was ready and without being asked to. */
export function createSupervisor(options: {
  readonly plans: readonly ProcessPlan[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly onCrash: (exit: ProcessExit) => void;
}): Supervisor {
  const running = new Map<number, Running>();
  const paused = new Set<Running>();

  function planOf(index: number): ProcessPlan {
    const plan = options.plans.find((candidate) => candidate.index === index);
    if (plan === undefined) throw new CommandFailure("crash", `there is no process ${index} to start`);
    return plan;
  }

  function launch(plan: ProcessPlan): Running {
    const log = openSync(plan.logPath, "a", 0o600);
    try {
      const child = spawn(plan.commandLine.command, plan.commandLine.args, {
        cwd: options.cwd,
        env: withPeerPlaces({ ...options.env, ...plan.commandLine.env }),
        stdio: ["pipe", "pipe", log],
        detached: true,
        windowsHide: true,
      });
      const entry: Running = { child, gone: goneOf(child, plan), state: "prepared" };
      running.set(plan.index, entry);
      // Writing to a process that has exited fails. Its exit is reported separately.
      child.stdin?.on("error", () => undefined);
      return entry;
    } finally {
      closeSync(log);
    }
  }

  function prepare(index: number): Running {
    const entry = launch(planOf(index));
    void entry.gone.then((exit) => {
      const before = entry.state;
      running.delete(index);
      paused.delete(entry);
      if (before === "ready") options.onCrash(exit);
    });
    return entry;
  }

  async function start(index: number, readyDeadlineMs: number, input = planOf(index).input): Promise<ReadyLine> {
    const known = running.get(index);
    if (known !== undefined && known.state !== "prepared") throw new CommandFailure("crash", `${planOf(index).name} is already running`);
    const entry = known ?? prepare(index);
    entry.state = "starting";
    // Standard input stays open. When it closes, the process knows that the testnet has exited.
    entry.child.stdin?.write(`${input}\n`);
    const deadline = deadlineOf(readyDeadlineMs);
    try {
      const first = await Promise.race([readyLineOf(entry.child), entry.gone.then((exit) => new ProcessEnded(exit)), deadline.passed]);
      if (first instanceof ProcessEnded) throw first;
      if (first === "deadline") {
        const tail = (await readLogTail(planOf(index).logPath)).map(readableLine).join("\n");
        throw new CommandFailure(
          "liveness",
          `${planOf(index).name} is not ready after ${readyDeadlineMs} ms; its last log lines:\n${tail}`,
        );
      }
      // The process was told to stop while its ready line was in transit, so its exit is not a crash.
      if (isStopping(entry)) throw new ProcessEnded(await entry.gone);
      entry.state = "ready";
      return first;
    } finally {
      deadline.cancel();
    }
  }

  async function kill(index: number): Promise<void> {
    const entry = running.get(index);
    if (entry === undefined) return;
    entry.state = "stopping";
    signalTo(entry, "SIGKILL");
    await entry.gone;
  }

  async function stopEach(entries: readonly Running[], deadlineMs: number): Promise<void> {
    for (const entry of entries) {
      entry.state = "stopping";
      signalTo(entry, "SIGTERM");
      if (paused.delete(entry)) signalTo(entry, "SIGCONT");
    }
    const deadline = deadlineOf(deadlineMs);
    const all = Promise.all(entries.map((entry) => entry.gone));
    await Promise.race([all, deadline.passed]);
    deadline.cancel();
    killNow(entries);
    await all;
  }

  /** A process that has exited gets no signal, because its pid may have been reused. */
  function killNow(entries: Iterable<Running>): void {
    const left = new Set(running.values());
    for (const entry of entries) {
      if (!left.has(entry)) continue;
      entry.state = "stopping";
      signalTo(entry, "SIGKILL");
    }
  }

  function signalPaused(index: number, signal: "SIGSTOP" | "SIGCONT"): void {
    const entry = running.get(index);
    if (entry === undefined) return;
    if (signal === "SIGSTOP") paused.add(entry);
    else paused.delete(entry);
    signalTo(entry, signal);
  }

  return {
    prepare(index) {
      prepare(index);
    },
    start,
    kill,
    async stop(index, deadlineMs) {
      const entry = running.get(index);
      if (entry !== undefined) await stopEach([entry], deadlineMs);
    },
    pause: (index) => signalPaused(index, "SIGSTOP"),
    resume: (index) => signalPaused(index, "SIGCONT"),
    stopAll: (deadlineMs) => stopEach([...running.values()], deadlineMs),
    killAllNow: () => killNow(running.values()),
    stateOf: (index) => running.get(index)?.state ?? "stopped",
    pidOf: (index) => running.get(index)?.child.pid,
  };
}

const isStopping = ({ state }: Running): boolean => state === "stopping";

/** Not `child.kill`: Deno's refuses a second signal to a child that survived the first. The pid is ours until its exit was seen. */
function signalTo(entry: Running, signal: "SIGTERM" | "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
  const { pid } = entry.child;
  if (pid === undefined) return;
  try {
    process.kill(pid, signal);
  } catch (error) {
    // It ended a moment ago and its exit is about to be reported; anything else is a real failure.
    if (systemCodeOf(error) !== "ESRCH") throw error;
  }
}

/** One sentence and the last log lines. */
export function describeExit(exit: ProcessExit): string {
  const how = exit.signal === null ? `with exit code ${exit.exitCode}` : `by ${exit.signal}`;
  const tail = exit.logTail.length === 0 ? "It logged nothing." : `Its last log lines:\n${exit.logTail.map(readableWithStack).join("\n")}`;
  return `${exit.name} (process ${exit.pid ?? "none"}) ended ${how}. ${tail}`;
}

/** The last lines of a log file; empty when there is none. */
export async function readLogTail(path: string): Promise<string[]> {
  const file = await open(path, "r").catch(() => undefined);
  if (file === undefined) return [];
  try {
    const { size } = await file.stat();
    const start = Math.max(0, size - LOG_TAIL_BYTES);
    const { bytesRead, buffer } = await file.read(new Uint8Array(LOG_TAIL_BYTES), 0, LOG_TAIL_BYTES, start);
    const lines = new TextDecoder().decode(buffer.subarray(0, bytesRead)).split("\n");
    const whole = start > 0 ? lines.slice(1) : lines;
    return whole.filter((line) => line.trim() !== "").slice(-LOG_TAIL_LINES);
  } finally {
    await file.close();
  }
}

/** Resolves when the process is gone, or could not be started at all. */
function goneOf(child: ChildProcess, plan: ProcessPlan): Promise<ProcessExit> {
  const { index, name, logPath } = plan;
  return new Promise((resolve) => {
    const finish = (exitCode: number | null, signal: string | null, extra: readonly string[]): void => {
      const settle = (tail: readonly string[]): void =>
        resolve({ index, name, pid: child.pid, exitCode, signal, logTail: [...tail, ...extra] });
      readLogTail(logPath).then(settle, () => settle([]));
    };
    child.once("error", (error) => finish(2, null, [`could not start ${plan.commandLine.command}: ${error.message}`]));
    child.once("exit", (exitCode, signal) => finish(exitCode, signal, []));
  });
}

/** Resolves with the ready line. Never rejects: a process that ends first is the business of `goneOf`. */
function readyLineOf(child: ChildProcess): Promise<ReadyLine> {
  return new Promise((resolve) => {
    if (child.stdout === null) return;
    const lines = createInterface({ input: child.stdout, crlfDelay: Number.POSITIVE_INFINITY });
    lines.on("line", (line) => {
      const ready = parseReadyLine(line);
      if (ready !== undefined) resolve(ready);
    });
    lines.on("error", () => lines.close());
  });
}

function parseReadyLine(line: string): ReadyLine | undefined {
  if (!line.startsWith("{") || line.length > STDOUT_LINE_BYTES_MAX) return undefined;
  try {
    const value: unknown = JSON.parse(line);
    const isReady = typeof value === "object" && value !== null && "type" in value && value.type === "ready";
    return isReady ? (value as unknown as ReadyLine) : undefined;
  } catch {
    // Other text on standard output is not ours to check.
    return undefined;
  }
}

function deadlineOf(afterMs: number): { readonly passed: Promise<"deadline">; readonly cancel: () => void } {
  const { promise: passed, resolve } = Promise.withResolvers<"deadline">();
  return { passed, cancel: afterRunning(afterMs, () => resolve("deadline")).cancel };
}
