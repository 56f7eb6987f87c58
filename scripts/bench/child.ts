/** Runs another program to its end, and keeps the last lines that it printed. */

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";

export interface ChildPlan {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd: string;
  /** By default that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  readonly deadlineMs: number;
  /** Gets each line of standard error as it comes. */
  readonly onErrorLine?: (line: string) => void;
}

export interface ChildResult {
  /** Null if a signal ended it. */
  readonly exitCode: number | null;
  /** The last lines of standard output and of standard error. */
  readonly output: readonly string[];
  readonly errors: readonly string[];
}

const OUTPUT_LINES_MAX = 500;
const ERROR_LINES_MAX = 30;

/** The signal, the deadline and the exit of this process send SIGTERM: a terminated testnet stops its validators and removes its files,
 *  and a killed one could not. Resolves only when the program has ended. Rejects if it cannot start. */
export async function runChild({ command, args, cwd, env, signal, deadlineMs, onErrorLine }: ChildPlan): Promise<ChildResult> {
  signal.throwIfAborted();
  const child = spawn(command, args, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
  const [output, errors] = [lastLinesOf(child.stdout, OUTPUT_LINES_MAX), lastLinesOf(child.stderr, ERROR_LINES_MAX, onErrorLine)];
  const end = (): void => void child.kill("SIGTERM");
  const deadline = setTimeout(end, deadlineMs);
  signal.addEventListener("abort", end);
  process.once("exit", end);
  try {
    const exitCode = await new Promise<number | null>((resolve, reject) => {
      child.once("error", reject);
      child.once("close", resolve);
    });
    return { exitCode, output, errors };
  } finally {
    clearTimeout(deadline);
    signal.removeEventListener("abort", end);
    process.off("exit", end);
  }
}

function lastLinesOf(input: Readable, linesMax: number, onLine?: (line: string) => void): readonly string[] {
  const lines: string[] = [];
  createInterface({ input }).on("line", (line) => {
    onLine?.(line);
    if (lines.push(line) > linesMax) lines.shift();
  });
  return lines;
}
