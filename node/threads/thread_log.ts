/** The log of a thread: JSON lines through a bounded queue. Lines that do not fit are counted in a warning (TH2). */

import { type LoggerOptions, pino } from "pino";
import type { Logger } from "../operator/logger.ts";
import type { Port } from "./port.ts";

const LOST_LINES_MS = 1_000;

/** Call `reportLostLines` once more before the thread ends. */
export function createThreadLog(
  lines: Port<string, never>,
  { thread, ...options }: LoggerOptions & { readonly thread: string },
): { readonly log: Logger; readonly reportLostLines: () => void } {
  const log = pino(options, { write });
  let lostLines = 0;

  function write(line: string): void {
    if (!lines.trySend(line, { bytes: line.length })) lostLines++;
  }

  function reportLostLines(): void {
    if (lostLines === 0 || !lines.hasRoom) return;
    log.warn({ thread, lostLines }, "log lines were lost: a thread wrote them faster than the main thread took them");
    lostLines = 0;
  }

  setInterval(reportLostLines, LOST_LINES_MS);
  return { log, reportLostLines };
}
