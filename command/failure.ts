/** How a command fails: an exit code for scripts and supervisors, and a message for people. The message says what happened, who has to
 *  act, and what to do next. */

import process from "node:process";
import { MissingModulesError } from "../types/modules/missing_modules.ts";

/** usage: bad arguments, configuration or input files. environment: disk, ports, missing native addons. crash: a bug. liveness: the chain
 *  makes no progress. safety: continuing could make a validator contradict itself or the chain; a supervisor must not restart such a
 *  process in a loop. */
export const EXIT_CODES = { ok: 0, usage: 1, environment: 2, crash: 127, liveness: 128, safety: 129 } as const;

export type FailureCode = Exclude<keyof typeof EXIT_CODES, "ok">;

export class CommandFailure extends Error {
  override readonly name = "CommandFailure";
  readonly code: FailureCode;

  constructor(code: FailureCode, message: string, options: ErrorOptions = {}) {
    super(message, options);
    this.code = code;
  }

  get exitCode(): number {
    return EXIT_CODES[this.code];
  }
}

/** A mistake in what the user gave. */
export const usageFailure = (message: string): CommandFailure => new CommandFailure("usage", message);

/** Converts any thrown value to a failure. Anything but a CommandFailure is a bug, and is reported with its stack. */
export function failureOf(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  if (error instanceof MissingModulesError) return new CommandFailure("usage", error.message, { cause: error });
  const text = isError(error) ? (error.stack ?? error.message) : String(error);
  return new CommandFailure("crash", `the program itself failed: ${text}`, { cause: error });
}

/** Also true for an error of another context. Under Jest, all errors of the runtime are such. */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || Object.prototype.toString.call(value) === "[object Error]";

/** A short text for any thrown value. */
export function messageOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

/** The `code` that the runtime puts on system errors ("ENOENT", "EADDRINUSE"); undefined on anything else. */
export function systemCodeOf(error: unknown): string | undefined {
  if (!isError(error) || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Text from users, files and nodes must not control the terminal or reorder a line. Line feeds and tabs stay, and JSON keeps its value. */
export const escapeControls = (text: string): string =>
  text.replace(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** The exit code for whatever ended a command. */
export const exitCodeOf = (error: unknown): number => failureOf(error).exitCode;

/** Prints the error that ended a command on standard error, and returns its exit code. */
export function reportFailure(error: unknown, name?: string): number {
  const { code, message, exitCode } = failureOf(error);
  process.stderr.write(`${name !== undefined && code === "usage" ? `${name}: ` : ""}${escapeControls(message)}\n`);
  return exitCode;
}
