/** Child processes of the gate: each in a process group of its own, with a deadline, its whole output kept.
 *  When a process is over, whatever it left running in its group is ended too. */

import { type ChildProcess, spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";

export interface ProcessPlan {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd: string;
  /** Added to the environment of this process. Undefined removes a variable. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly deadlineMs: number;
  /** At its deadline it first gets SIGTERM, and a moment to undo its work. */
  readonly isEndedGently?: true;
}

export interface ProcessResult {
  /** Undefined when it was ended by a signal or could not be started. */
  readonly exitCode: number | undefined;
  readonly isOverdue: boolean;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}

/** Output beyond this many characters per stream is dropped: a test in a printing loop must not take the gate with it. */
const OUTPUT_CHARACTERS_MAX = 16 * 1_024 * 1_024;

const SHUTDOWN_MS = 10_000;
const SHUTDOWN_POLL_MS = 50;

const running = new Set<ChildProcess>();

/** Runs to the end or to the deadline. Never rejects. */
export function runProcess(plan: ProcessPlan): Promise<ProcessResult> {
  const startedMs = performance.now();
  const child = spawn(plan.command, plan.args, {
    cwd: plan.cwd,
    env: { ...process.env, ...plan.env },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  running.add(child);
  const stdout = collectText(child.stdout);
  const stderr = collectText(child.stderr);
  let isOverdue = false;
  let deadline = setTimeout(() => {
    isOverdue = true;
    endGroup(child, plan.isEndedGently ? "SIGTERM" : "SIGKILL");
    if (plan.isEndedGently) deadline = setTimeout(() => endGroup(child), SHUTDOWN_MS);
  }, plan.deadlineMs);
  return new Promise((resolve) => {
    const finish = (exitCode: number | undefined, note: string): void => {
      clearTimeout(deadline);
      running.delete(child);
      resolve({ exitCode, isOverdue, stdout: stdout(), stderr: stderr() + note, durationMs: performance.now() - startedMs });
    };
    child.once("error", (error) => finish(undefined, `could not start ${plan.command}: ${error.message}\n`));
    // A child that our child left behind may hold the pipes open: end the group first, then the pipes close.
    child.once("exit", () => endGroup(child));
    child.once("close", (exitCode) => finish(exitCode ?? undefined, ""));
  });
}

/** Ends all running processes, for Ctrl-C. They get a moment to stop the testnets that they have started in groups of their own. */
export async function endAllProcesses(): Promise<void> {
  for (const child of running) endGroup(child, "SIGTERM");
  const endMs = performance.now() + SHUTDOWN_MS;
  while (running.size > 0 && performance.now() < endMs) await sleep(SHUTDOWN_POLL_MS);
  for (const child of running) endGroup(child);
}

/** Runs `jobs` with at most `parallel` at a time, started in order; results in order. */
export async function runBounded<T>(jobs: readonly (() => Promise<T>)[], parallel: number): Promise<T[]> {
  const results: T[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < jobs.length) {
      const index = next++;
      const job = jobs[index];
      if (job !== undefined) results[index] = await job();
    }
  };
  await Promise.all(Array.from({ length: parallel }, worker));
  return results;
}

function collectText(stream: NodeJS.ReadableStream): () => string {
  const chunks: string[] = [];
  let characters = 0;
  stream.setEncoding("utf8");
  stream.on("data", (chunk: string) => {
    characters += chunk.length;
    if (characters <= OUTPUT_CHARACTERS_MAX) chunks.push(chunk);
  });
  return () => chunks.join("");
}

function endGroup(child: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, signal);
  } catch (error) {
    const isGone = error instanceof Error && "code" in error && error.code === "ESRCH";
    if (!isGone) throw error;
  }
}
