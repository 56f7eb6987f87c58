/** Checks that nothing new becomes final while no quorum can form. */

import type { Finding } from "../control/conclusion.ts";
import type { LiveStatus } from "../control/status.ts";

export type PartitionStatus = Pick<LiveStatus, "canDecide" | "finalHeight"> & {
  readonly validators: readonly Pick<LiveStatus["validators"][number], "state" | "finalHeight">[];
};

export interface PartitionCheck {
  /** `storedHeight` is that of the highest block that a validator has stored. */
  observe(status: PartitionStatus, nowMs: number, storedHeight?: number): void;
  /** One at most. */
  readonly findings: readonly Finding[];
}

/** Blocks in flight may still become final for `graceMs`. That period restarts when a process starts or resumes, and when it first
 *  responds, since it may then report blocks that were final earlier. A slow machine may take any time to finalize and execute the blocks
 *  that were stored by then. */
export function createPartitionCheck(graceMs: number): PartitionCheck {
  let cut: { sinceMs: number; readonly states: string; height: number; readonly answered: Set<number> } | undefined;
  let found: Finding | undefined;

  return {
    observe({ canDecide, finalHeight, validators }, nowMs, storedHeight = 0) {
      if (canDecide) {
        cut = undefined;
        return;
      }
      const states = validators.map(({ state }) => state).join();
      if (cut?.states !== states) cut = { sinceMs: nowMs, states, height: finalHeight, answered: new Set() };
      for (const [validator, { finalHeight: shown }] of validators.entries()) {
        if (shown === null || cut.answered.has(validator)) continue;
        cut.answered.add(validator);
        cut.sinceMs = nowMs;
        cut.height = Math.max(cut.height, finalHeight);
      }
      const ms = Math.round(nowMs - cut.sinceMs);
      if (ms <= graceMs) cut.height = Math.max(cut.height, storedHeight);
      if (finalHeight <= cut.height) return;
      if (ms > graceMs) {
        const detail = `height ${finalHeight} became final ${ms} ms after the faults had left no quorum; before, it was ${cut.height}`;
        found ??= { invariant: "noProgressWhenCut", kind: "safety", validators: [], detail };
      }
      cut.height = finalHeight;
    },
    get findings() {
      return found === undefined ? [] : [found];
    },
  };
}
