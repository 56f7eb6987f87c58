/** A reader's terminal: one bash whose directory and variables last, and the Node programs that are started from it. All of them append
 *  to one transcript file, so a command's output is complete when the command has ended. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { systemCodeOf } from "../../command/failure.ts";
import { assert } from "../../types/assert.ts";

export interface Job {
  /** Undefined while it runs. */
  exitCode: number | undefined;
}

export interface Script extends Job {
  /** Whether the program waits at a PAUSE. */
  isPaused: boolean;
  resume(): void;
}

export interface Terminal {
  /** A job that is not `isDetached` runs in the shell itself, and ends the shell if it fails. */
  shell(text: string, how: { readonly isDetached: boolean }): Job;
  /** Saves a program in the shell's current directory and runs it with the shell's environment. */
  script(name: string, text: string): Promise<Script>;
  directory(): Promise<string>;
  /** The current end of the transcript, for `printedSince`. */
  position(): number;
  printedSince(position: number): string;
  /** Ends every process that was started here and has not left its process group. */
  readonly close: () => Promise<void>;
}

/** A statement at which a script waits for `resume`. */
export const PAUSE = ';await new Promise((resume) => { globalThis.process.once("message", resume); globalThis.process.send("paused"); });';
/** Names the transcript in the environment, so that the `sealstone` command can treat it as a terminal. */
export const TRANSCRIPT_VARIABLE = "MANUAL_TRANSCRIPT";

const DEADLINE_MS = 240_000;
const SHUTDOWN_MS = 5_000;
const POLL_MS = 20;

/** Resolves to false if `isDone` does not hold before the deadline. */
export async function waitUntil(isDone: () => boolean, deadlineMs = DEADLINE_MS): Promise<boolean> {
  const endMs = performance.now() + deadlineMs;
  while (!isDone()) {
    if (performance.now() > endMs) return false;
    await sleep(POLL_MS);
  }
  return true;
}

/** `scratch` is a directory for the terminal's own files. */
export function openTerminal(place: { readonly cwd: string; readonly scratch: string; readonly env: NodeJS.ProcessEnv }): Terminal {
  const transcript = join(place.scratch, "transcript");
  const output = openSync(transcript, "a");
  const env = { ...place.env, [TRANSCRIPT_VARIABLE]: transcript };
  const bash = spawn("bash", ["--noprofile", "--norc"], { cwd: place.cwd, env, stdio: ["pipe", "pipe", output], detached: true });
  const { stdin, stdout } = bash;
  assert(stdin !== null && stdout !== null, "both are pipes");
  const children: ChildProcess[] = [bash];
  const jobs: Job[] = [];
  let hasEnded = false;
  let closing: Promise<void> | undefined;
  const endJobs = (exitCode: number | null): void => {
    hasEnded = true;
    for (const job of jobs) job.exitCode ??= exitCode || 1;
  };
  bash.once("exit", endJobs).once("error", () => endJobs(null));
  stdin.on("error", () => undefined).write("set -e -o pipefail\n");
  createInterface({ input: stdout }).on("line", (line) => {
    const [index = -1, exitCode] = line.split(" ").map(Number);
    const job = jobs[index];
    if (job !== undefined) job.exitCode = exitCode;
  });

  function shell(text: string, { isDetached }: { readonly isDetached: boolean }): Job {
    const job: Job = { exitCode: hasEnded ? 1 : undefined };
    const index = jobs.push(job) - 1;
    const file = join(place.scratch, `${index}.sh`);
    writeFileSync(file, text);
    const source = `source ${quote(file)} </dev/null >&2`;
    stdin?.write(isDetached ? `{ set +e; (set -e; ${source}); echo "${index} $?"; } &\n` : `${source}; echo "${index} 0"\n`);
    return job;
  }

  async function environment(): Promise<NodeJS.ProcessEnv> {
    const file = join(place.scratch, "environment");
    const job = shell(`env -0 >${quote(file)}\n`, { isDetached: false });
    await waitUntil(() => job.exitCode !== undefined);
    assert(job.exitCode === 0, "the shell reports its environment");
    const entries = readFileSync(file, "utf8").split("\0").slice(0, -1);
    return Object.fromEntries(entries.map((entry) => [entry.slice(0, entry.indexOf("=")), entry.slice(entry.indexOf("=") + 1)]));
  }

  async function script(name: string, text: string): Promise<Script> {
    const current = await environment();
    const cwd = current.PWD ?? place.cwd;
    writeFileSync(join(cwd, name), text);
    const child = spawn("node", [name], { cwd, env: current, stdio: ["ignore", output, output, "ipc"], detached: true });
    children.push(child);
    const started: Script = {
      exitCode: undefined,
      isPaused: false,
      resume() {
        started.isPaused = false;
        child.send("resume", () => undefined);
      },
    };
    child.on("message", () => Object.assign(started, { isPaused: true }));
    child.once("exit", (exitCode) => Object.assign(started, { exitCode: exitCode ?? 1 }));
    child.once("error", () => Object.assign(started, { exitCode: 1 }));
    return started;
  }

  async function close(): Promise<void> {
    for (const child of children) signalGroup(child, "SIGTERM");
    await waitUntil(() => !children.some((child) => signalGroup(child, 0)), SHUTDOWN_MS);
    for (const child of children) signalGroup(child, "SIGKILL");
    closeSync(output);
  }

  return {
    shell,
    script,
    directory: async () => (await environment()).PWD ?? place.cwd,
    position: () => statSync(transcript).size,
    printedSince: (position) => readFileSync(transcript).subarray(position).toString(),
    close() {
      closing ??= close();
      return closing;
    },
  };
}

export const quote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Returns whether the group still has a process. */
function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals | 0): boolean {
  try {
    return pid !== undefined && process.kill(-pid, signal);
  } catch (error) {
    if (systemCodeOf(error) !== "ESRCH") throw error;
    return false;
  }
}
