/** How a node ends, as asked or by itself: its parts are taken down in the reverse order of their start, all within one deadline, whatever one
 *  of them does. */

import { fullDiskOf } from "../storage/files/full_disk.ts";
import { EXIT_CODES, exitCodeOf, messageOf } from "./command/failure.ts";
import type { Signer } from "./driver/signer.ts";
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
  /** The file that found no room on its disk; undefined when something else ended the node. */
  readonly waitsForSpaceOf: string | undefined;
  /** Its store has begun anew: the same node is to start from it at once. */
  readonly startsAgain: boolean;
}

export interface Shutdown {
  /** The node ends by itself because of `error`, and signs nothing from here on. Only the first call counts, and none after `stop`. */
  end(error: unknown): void;
  /** The node ends to start again from what is in its store now. */
  startAgain(reason: string): void;
  /** Resolves when the node ended by itself and everything is stopped. */
  readonly ended: Promise<NodeExit>;
  /** Stops everything in order; resolves when done, or when the deadline is over. */
  stop(): Promise<void>;
}

export function createShutdown(parts: {
  readonly log: Logger;
  /** Parts that are started later are added to this list. */
  readonly cleanups: Cleanup[];
  readonly signer: Pick<Signer, "stop"> | undefined;
  readonly dataDirectory: string;
}): Shutdown {
  const { log, cleanups, signer, dataDirectory } = parts;
  const ended = Promise.withResolvers<NodeExit>();
  let isEnding = false;

  return {
    end(error) {
      if (isEnding) return;
      isEnding = true;
      signer?.stop();
      const reason = messageOf(error);
      const full = fullDiskOf(error);
      const waitsForSpaceOf = full?.isWorthWaiting === true ? (full.path ?? dataDirectory) : undefined;
      log.fatal({ err: error }, "halted");
      void runCleanups(cleanups, log).then(() =>
        ended.resolve({ exitCode: exitCodeOf(error), reason, waitsForSpaceOf, startsAgain: false }),
      );
    },
    startAgain(reason) {
      if (isEnding) return;
      isEnding = true;
      signer?.stop();
      log.info({ reason }, "starting again");
      void runCleanups(cleanups, log).then(() =>
        ended.resolve({ exitCode: EXIT_CODES.ok, reason, waitsForSpaceOf: undefined, startsAgain: true }),
      );
    },
    ended: ended.promise,
    stop() {
      isEnding = true;
      return runCleanups(cleanups, log);
    },
  };
}

/** Runs and removes all cleanups, last first, or those that came `after` the one of this name. A part that fails or takes too long is named in the log and
 *  passed over. */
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
