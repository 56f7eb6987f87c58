/** Prunes history to the configured size (E33), at most one step per second (E34), and removes expired evidence. */

import { messageOf } from "../../command/failure.ts";
import type { Store } from "../../storage/interface.ts";
import type { Logger } from "../operator/logger.ts";

export interface Pruner {
  /** Resolves when no step is under way. */
  stop(): Promise<void>;
}

const STEP_MS = 1_000;
/** The pause after a failure, or when there is nothing to prune. A segment takes longer than this to fill. */
const REST_MS = 2_000;
const GB = 1e9;
const EVIDENCE_KEPT_MS_MIN = 14 * 86_400_000;
const EVIDENCE_LOOK_MS = 3_600_000;

export function startPruner(options: {
  readonly store: Pick<Store, "prune" | "pruneEvidence">;
  readonly historyGb: number;
  /** E21: how long evidence stays valid after its epoch. Undefined on a chain without members. */
  readonly evidenceMs: number | undefined;
  /** Other data that is pruned to the same height: the history of accounts, and the files of modules. */
  readonly beside: readonly ({ readonly bytes: number | Promise<number> } | undefined)[];
  readonly log: Pick<Logger, "info" | "warn">;
}): Pruner {
  const { store, historyGb, beside, log } = options;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let step = Promise.resolve();
  let hasStopped = false;
  let complaint = "";
  let evidenceDueMs = 0;

  async function pruneEvidence(): Promise<void> {
    evidenceDueMs = performance.now() + EVIDENCE_LOOK_MS;
    const count = await store.pruneEvidence(Math.max(EVIDENCE_KEPT_MS_MIN, options.evidenceMs ?? 0));
    if (count > 0) log.info({ count }, "evidence pruned");
  }

  async function prune(): Promise<number> {
    try {
      if (performance.now() >= evidenceDueMs) await pruneEvidence();
      let besideBytes = 0;
      for (const part of beside) besideBytes += (await part?.bytes) ?? 0;
      const oldestHeight = await store.prune(Math.max(0, historyGb * GB - besideBytes));
      if (oldestHeight !== undefined) log.info({ oldestHeight }, "history pruned");
      return oldestHeight === undefined ? REST_MS : STEP_MS;
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== complaint && !hasStopped) log.warn({ reason }, "history is not pruned, and is tried again");
      complaint = reason;
      return REST_MS;
    }
  }

  function schedule(afterMs: number): void {
    if (hasStopped) return;
    timer = setTimeout(() => {
      step = prune().then(schedule);
    }, afterMs);
    timer.unref();
  }

  schedule(STEP_MS);
  return {
    stop() {
      hasStopped = true;
      clearTimeout(timer);
      return step;
    },
  };
}
