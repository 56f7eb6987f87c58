/** Shuts a node down, on request or after a failure. Its parts stop in the reverse order of their start, all within one deadline, even if
 *  one of them fails or hangs. */

import { EXIT_CODES, exitCodeOf, messageOf } from "../command/failure.ts";
import { fullDiskOf } from "../storage/files/full_disk.ts";
import type { Signer } from "./driver/signer.ts";
import { withReadFailure } from "./driver/store_errors.ts";
import { STOP_DEADLINE_MS } from "./limits.ts";
import type { Logger } from "./operator/logger.ts";

export interface Cleanup {
  readonly name: string;
  readonly run: () => Promise<void> | void;
}

/** Why a node ended by itself. */
export interface NodeExit {
  readonly exitCode: number;
  readonly reason: string;
  /** The file whose write failed on a full disk; undefined if the node stopped for another reason. */
  readonly waitsForSpaceOf: string | undefined;
  /** The store has adopted a snapshot, and the node must restart from it at once. */
  readonly startsAgain: boolean;
}

export interface Shutdown {
  /** Stops the node because of `error`; it signs nothing from now on. Only the first call counts, and none after `stop`. */
  end(error: unknown): void;
  /** Stops the node so that it restarts from the store's current contents. */
  startAgain(reason: string): void;
  /** Resolves when the node ended by itself and everything is stopped. */
  readonly ended: Promise<NodeExit>;
  /** Stops everything in order; resolves when done, or when the deadline is over. */
  stop(): Promise<void>;
  /** As `stop`, but the node signs nothing from now on. */
  halt(): Promise<void>;
}

const WAITS_FOR_SPACE = "the disk or a quota is full: free space, and this node goes on by itself";

export function createShutdown(parts: {
  readonly log: Logger;
  /** Parts that are started later are added to this list. */
  readonly cleanups: Cleanup[];
  readonly signer: Pick<Signer, "stop"> | undefined;
  readonly dataDirectory: string;
}): Shutdown {
  const { log, cleanups, signer, dataDirectory } = parts;
  const ended = Promise.withResolvers<NodeExit>();
  let isShuttingDown = false;

  return {
    end(given) {
      if (isShuttingDown) return;
      isShuttingDown = true;
      signer?.stop();
      const error = withReadFailure(given);
      const reason = messageOf(error);
      const full = fullDiskOf(error);
      const waitsForSpaceOf = full?.isWorthWaiting === true ? (full.path ?? dataDirectory) : undefined;
      // The error's own advice is for a node that ends.
      if (waitsForSpaceOf === undefined) log.fatal({ err: error }, "halted");
      else log.fatal({ reason: `${messageOf(firstCauseOf(error))}; ${WAITS_FOR_SPACE}`, path: waitsForSpaceOf }, "halted");
      void runCleanups(cleanups, log).then(() =>
        ended.resolve({ exitCode: exitCodeOf(error), reason, waitsForSpaceOf, startsAgain: false }),
      );
    },
    startAgain(reason) {
      if (isShuttingDown) return;
      isShuttingDown = true;
      signer?.stop();
      log.info({ reason }, "starting again");
      void runCleanups(cleanups, log).then(() =>
        ended.resolve({ exitCode: EXIT_CODES.ok, reason, waitsForSpaceOf: undefined, startsAgain: true }),
      );
    },
    ended: ended.promise,
    stop() {
      isShuttingDown = true;
      return runCleanups(cleanups, log);
    },
    halt() {
      isShuttingDown = true;
      signer?.stop();
      return runCleanups(cleanups, log);
    },
  };
}

/** Runs and removes cleanups in reverse order: all of them, or those added after the one named `after`. A part that fails or takes too
 *  long is logged and skipped. */
export async function runCleanups(cleanups: Cleanup[], log: Logger, after?: string): Promise<void> {
  const deadline = performance.now() + STOP_DEADLINE_MS;
  for (let cleanup = cleanups.at(-1); cleanup !== undefined && cleanup.name !== after; cleanup = cleanups.at(-1)) {
    cleanups.pop();
    try {
      await withDeadline(Promise.resolve(cleanup.run()), Math.max(100, deadline - performance.now()));
    } catch (error) {
      log.warn({ part: cleanup.name, reason: messageOf(error) }, "did not stop cleanly");
    }
  }
}

async function withDeadline(work: Promise<void>, deadlineMs: number): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not done within ${Math.round(deadlineMs)} ms`)), deadlineMs);
  });
  try {
    await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}

const firstCauseOf = (error: unknown): unknown =>
  error instanceof Error && error.cause instanceof Error ? firstCauseOf(error.cause) : error;
