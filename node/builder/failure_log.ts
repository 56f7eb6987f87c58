/** BF5: logs why a user's file failed. A file may fail hundreds of times a second, so each kind of failure gets one line a second. */

import type { NotedFailure } from "../../engine/builder/file_builder.ts";
import type { Logger } from "../operator/logger.ts";

/** The field `code` of these log lines, by which the testnet finds them. */
export const FAILURE_CODE = "builderFileFailed";
const FAILURE_MESSAGE = "the builder's file failed, and made no bid";

const INTERVAL_MS = 1_000;

export function createFailureLog(log: Pick<Logger, "warn">, elapsedMs: () => number): (failure: NotedFailure) => void {
  const loggedMs = new Map<NotedFailure["kind"], number>();
  return ({ kind, message, height, count }) => {
    if (elapsedMs() - (loggedMs.get(kind) ?? Number.NEGATIVE_INFINITY) < INTERVAL_MS) return;
    loggedMs.set(kind, elapsedMs());
    log.warn({ code: FAILURE_CODE, height, kind, why: message, count }, FAILURE_MESSAGE);
  };
}

/** For a command that runs builders: says the first failure of each kind. */
export function createFailurePrinter(builder: string, say: (text: string) => void): (failure: NotedFailure) => void {
  const said = new Set<NotedFailure["kind"]>();
  return ({ kind, message, height }) => {
    if (!said.has(kind)) say(`${builder} made no bid at height ${height} (${kind}): ${message}`);
    said.add(kind);
  };
}
