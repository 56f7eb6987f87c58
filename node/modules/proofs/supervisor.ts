/** NM9: the thread that runs a verifier's process and restarts it. It is a thread so that the node can also block on a validation
 *  result. */

import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { parentPort, workerData } from "node:worker_threads";
import { toHex } from "../../../types/bytes.ts";
import { FAILED, JOBS_IN_FLIGHT_MAX, SHARED, type SupervisorOptions, VERDICT_LINES } from "./protocol.ts";

const DEATHS_MAX = 2;
const STDERR_LENGTH_KEPT = 600;

const { shared, command, args, deadlineMs } = workerData as SupervisorOptions;
const words = new Int32Array(shared);
/** The unanswered jobs as lines, oldest first. */
const lines: string[] = [];
let child: ChildProcess | undefined;
let deadline: ReturnType<typeof setTimeout> | undefined;
/** `deaths` counts those on the oldest job. */
let [answered, deaths, isStopped] = [0, 0, false];

function publish(count: number): void {
  Atomics.store(words, SHARED.answered, count);
  Atomics.notify(words, SHARED.answered);
  parentPort?.postMessage(count);
}

function restartDeadline(): void {
  clearTimeout(deadline);
  if (lines.length > 0) deadline = setTimeout(() => child?.kill("SIGKILL"), deadlineMs);
}

function onLine(line: string): void {
  const result = VERDICT_LINES.indexOf(line as (typeof VERDICT_LINES)[number]);
  if (result < 0 || lines.shift() === undefined) return;
  deaths = 0;
  words[SHARED.verdicts + (answered % JOBS_IN_FLIGHT_MAX)] = result;
  publish(++answered);
  restartDeadline();
}

/** A process that ends while it is idle starts again with the next job. */
function onEnded(reason: string): void {
  child = undefined;
  clearTimeout(deadline);
  if (isStopped) return parentPort?.close();
  if (lines.length === 0) return;
  if (++deaths < DEATHS_MAX) return start();
  isStopped = true;
  new Uint8Array(shared, 4 * SHARED.reason).set(new TextEncoder().encode(reason).subarray(0, 4 * (SHARED.words - SHARED.reason)));
  publish(FAILED);
}

function start(): void {
  const started = spawn(command, args, { stdio: "pipe" });
  let stderr = "";
  child = started;
  // "close" follows both of these.
  started.on("error", ({ message }) => (stderr += message));
  started.stdin.on("error", () => undefined);
  started.stderr.on("data", (chunk) => (stderr = `${stderr}${chunk}`.slice(-STDERR_LENGTH_KEPT)));
  createInterface({ input: started.stdout }).on("line", onLine);
  started.on("close", (code, signal) => onEnded(`${signal ?? `exit code ${code}`}; ${stderr.trim() || "it printed no error"}`));
  for (const line of lines) started.stdin.write(line);
  restartDeadline();
}

parentPort?.on("message", (job: Uint8Array | "stop") => {
  if (job === "stop") {
    isStopped = true;
    return child === undefined ? parentPort?.close() : void child.kill("SIGKILL");
  }
  if (isStopped) return;
  const line = `${toHex(job)}\n`;
  lines.push(line);
  if (child === undefined) return start();
  child.stdin?.write(line);
  if (lines.length === 1) restartDeadline();
});
start();
