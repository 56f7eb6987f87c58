/** Structured logs with pino: one JSON object per line, on stderr. Stdout is for the `ready` line and command output. `info` has only
 *  events that an operator acts on or dates things by, never a line per block. */

import { type Logger, pino } from "pino";
import type { LogLevel } from "../config/config.ts";
import { LOG_WAITING_BYTES_MAX } from "../limits.ts";
import { createLogStream, type LogStream } from "./log_stream.ts";

export type { Logger };

const STDERR = 2;

/** `flush` before the process ends: the last line is the one that matters. */
export function createLogger(options: { readonly level: LogLevel; readonly name: string }): {
  readonly log: Logger;
  readonly flush: LogStream["flush"];
} {
  const stream = createLogStream({
    descriptor: STDERR,
    waitingBytesMax: LOG_WAITING_BYTES_MAX,
    onResumed: (lostLines) => log.warn({ lostLines }, "log lines were lost: the disk of the log was full, or nobody read them"),
  });
  const log = pino({ level: options.level, base: { node: options.name } }, stream);
  return { log, flush: stream.flush };
}
