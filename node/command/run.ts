/** Runs a command to its end: gives it the arguments, tells what ended it on standard error, and leaves with its exit code. */

import process from "node:process";
import { reportFailure } from "./failure.ts";
import { disableDebuggerSignal } from "./signals.ts";

export interface Command {
  /** Stands before what a user did wrong: "testnet: --load must be …". */
  readonly name: string;
  /** Resolves to the exit code. */
  readonly run: (args: readonly string[]) => number | Promise<number>;
}

/** What shells show for a program that Ctrl-C ended. */
export const INTERRUPTED_EXIT_CODE = 130;
export const END_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Sockets or threads that a part left open do not keep the process: its exit code is what a supervisor waits for. */
export async function runCommand({ name, run }: Command): Promise<void> {
  // Many commands hold keys.
  disableDebuggerSignal();
  const fail = (error: unknown): void => end(reportFailure(error, name));
  // A running validator listens too, and then ends in its own way.
  for (const event of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(event, (error: unknown) => {
      if (process.listenerCount(event) === 1) fail(error);
    });
  }
  try {
    end(await run(givenArguments()));
  } catch (error) {
    fail(error);
  }
}

/** What is on its way to a pipe gets there first, if somebody still reads it. */
function end(exitCode: number): void {
  process.exitCode = exitCode;
  process.stdout.on("error", () => process.exit(exitCode));
  process.stdout.write("", () => process.exit(exitCode));
}

/** `deno task` hands on the `--` that `npm run` keeps for itself; the same line works with both. */
function givenArguments(): readonly string[] {
  const given = process.argv.slice(2);
  return given[0] === "--" ? given.slice(1) : given;
}
