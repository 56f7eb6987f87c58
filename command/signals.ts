/** Signals that must neither end a process that holds keys nor open a debugger in it (Z5). */

import { constants } from "node:os";
import process from "node:process";
import { CommandFailure, messageOf } from "./failure.ts";
import { OWN_RUNTIME } from "./paths.ts";

/** By default each of these ends the process. Log rotation sends the first two, and a limit on the size of files sends SIGXFSZ: when that is handled, the
 *  write fails like any other. */
export const IGNORED_SIGNALS = (
  ["SIGHUP", "SIGUSR2", "SIGXFSZ", "SIGXCPU", "SIGALRM", "SIGVTALRM", "SIGIO", "SIGPWR", "SIGSTKFLT"] as const
).filter((signal) => signal in constants.signals);

const ignore = (): void => undefined;

/** For validators and builders, before their code is loaded. It may be called again. */
export function ignoreStraySignals(): void {
  disableDebuggerSignal();
  for (const signal of IGNORED_SIGNALS) if (!process.listeners(signal).includes(ignore)) process.on(signal, ignore);
}

/** On SIGUSR1 both runtimes open a debugger on a port that every user of the machine can reach. After this call it opens none.
 *  Throws CommandFailure "environment" if the runtime does not allow that. */
export function disableDebuggerSignal(): void {
  if (!("SIGUSR1" in constants.signals) || process.listeners("SIGUSR1").includes(ignore)) return;
  process.on("SIGUSR1", ignore);
  try {
    if (OWN_RUNTIME === "deno") ignoreInKernel(constants.signals.SIGUSR1);
  } catch (cause) {
    process.off("SIGUSR1", ignore);
    const message = `Sealstone cannot keep SIGUSR1 from opening a debugger, which shows keys to every local user (${messageOf(cause)}).`;
    throw new CommandFailure("environment", `${message} Give Deno --allow-ffi without a list of paths.`, { cause });
  }
}

/** For a command or a user's program that is about to hold keys. Node delivers no signal to a worker thread, so there only its flag helps. */
export async function disableDebuggerOfProgram(): Promise<void> {
  const { isMainThread } = await import("node:worker_threads");
  if (OWN_RUNTIME === "deno" || isMainThread) {
    disableDebuggerSignal();
    await closeUnaskedDebugger();
  } else if (!hasNodeFlag("--disable-sigusr1"))
    throw new CommandFailure(
      "environment",
      "A worker thread cannot keep SIGUSR1 from opening a debugger, which shows keys to every local user. " +
        "Call startNode on the main thread, or start Node with --disable-sigusr1.",
    );
}

function hasNodeFlag(...flags: readonly string[]): boolean {
  const words = [...process.execArgv, ...(process.env.NODE_OPTIONS ?? "").split(" ")];
  return words.some((word) => flags.includes(word.split("=")[0] ?? ""));
}

/** Deno does not tell a program its flags, and SIGUSR1 always opens this port. */
const DENO_SIGNAL_PORT = "9229";

/** A runtime can handle SIGUSR1 before it runs our first line. Closes a debugger that `--inspect` may not have requested. */
async function closeUnaskedDebugger(): Promise<void> {
  if (!process.features.inspector || hasNodeFlag("--inspect", "--inspect-brk", "--inspect-wait")) return;
  const { default: inspector } = await import("node:inspector");
  const url = inspector.url();
  if (url !== undefined && (OWN_RUNTIME === "node" || new URL(url).port === DENO_SIGNAL_PORT)) inspector.close();
}

interface ForeignFunctions {
  dlopen(library: string, symbols: object): { readonly symbols: { signal(signal: number, handler: number): unknown } };
}

const SIG_IGN = 1;

/** Deno opens its debugger although the signal has a listener, and has no option against that. It installs one handler for each signal, with the first
 *  listener, so this has to come after that listener. */
function ignoreInKernel(signal: number): void {
  const { Deno } = globalThis as unknown as { readonly Deno: ForeignFunctions };
  const library = process.platform === "darwin" ? "libSystem.B.dylib" : "libc.so.6";
  Deno.dlopen(library, { signal: { parameters: ["i32", "usize"], result: "usize" } }).symbols.signal(signal, SIG_IGN);
}
