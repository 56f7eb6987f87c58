/** Runs a command: passes it the arguments, reports any error on standard error, and exits with its exit code. */

import process from "node:process";
import { EXIT_CODES, reportFailure, usageFailure } from "./failure.ts";
import { useResolver } from "./names/resolver.ts";
import { exemptLoopbackFromProxy } from "./proxy.ts";
import { disableDebuggerOfProgram } from "./signals.ts";

export interface Command {
  /** The prefix of usage errors: "testnet: --load must be …". */
  readonly name: string;
  /** Resolves to the exit code. */
  readonly run: (args: readonly string[]) => number | Promise<number>;
  /** Its exit code 0 means that checks have held, and it may run a user's application in its own process. */
  readonly hasVerdict?: true;
}

/** What shells show for a program that Ctrl-C ended. */
export const INTERRUPTED_EXIT_CODE = 130;
export const END_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Exits even if sockets or threads were left open, because a supervisor waits for the exit code. */
export async function runCommand({ name, run, hasVerdict }: Command): Promise<void> {
  useResolver();
  exemptLoopbackFromProxy();
  if (hasVerdict) process.on("exit", failEarlyExit);
  const fail = (error: unknown): void => end(reportFailure(error, name));
  // A running validator also listens for these events, and shuts down in its own way.
  for (const event of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(event, (error: unknown) => {
      if (process.listenerCount(event) === 1) fail(error);
    });
  }
  try {
    // Many commands hold keys.
    await disableDebuggerOfProgram();
    end(await run(givenArguments()));
  } catch (error) {
    fail(error);
  }
}

/** Without this, `process.exit(0)` in an application would look like a run that has held. The stack shows the caller. */
function failEarlyExit(exitCode: number): void {
  if (exitCode !== EXIT_CODES.ok) return;
  const { stack } = new Error("the process was ended before the run, so there is no verdict; an application must not call process.exit");
  process.exitCode = reportFailure(usageFailure(`${stack}`));
}

/** Flushes pending output to a pipe first, if it still has a reader. */
function end(exitCode: number): void {
  process.off("exit", failEarlyExit);
  process.exitCode = exitCode;
  process.stdout.on("error", () => process.exit(exitCode));
  process.stdout.write("", () => process.exit(exitCode));
}

/** `deno task` passes on the `--` that `npm run` consumes. Dropping it makes the same line work with both. */
function givenArguments(): readonly string[] {
  const given = process.argv.slice(2);
  return given[0] === "--" ? given.slice(1) : given;
}
