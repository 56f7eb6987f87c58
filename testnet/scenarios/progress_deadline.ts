/** CF6 A deadline that follows progress: it passes after a time without any, and after three times that time at the latest. Its clock
 *  runs slower while the validators respond slowly (CF9). */

import { createPacedClock } from "./paced_clock.ts";

export interface ProgressDeadline {
  /** Call it after each poll. A measure above all earlier ones is progress. */
  observe(measure: number): void;
  readonly isOver: boolean;
  /** The last progress is more recent than the time that may pass without any. */
  readonly hasRecentProgress: boolean;
  /** By `performance.now()`, if the validators go on responding as they have. */
  readonly untilMs: number;
}

/** The pause between two polls. */
export const LOOK_INTERVAL_MS = 100;
const EXTENSION_MAX = 3;

export function createProgressDeadline(stillMsMax: number, nowMs: () => number = () => performance.now()): ProgressDeadline {
  const paced = createPacedClock(LOOK_INTERVAL_MS);
  const startMs = nowMs();
  let pacedMs = paced(startMs);
  let dueMs = stillMsMax;
  let best: number | undefined;
  let progressMs = Number.NEGATIVE_INFINITY;
  return {
    observe(measure) {
      pacedMs = paced(nowMs());
      if (best !== undefined && measure > best) {
        progressMs = pacedMs;
        dueMs = Math.min(EXTENSION_MAX * stillMsMax, pacedMs + stillMsMax);
      }
      best = Math.max(best ?? measure, measure);
    },
    get isOver() {
      return pacedMs >= dueMs;
    },
    get hasRecentProgress() {
      return pacedMs < progressMs + stillMsMax;
    },
    get untilMs() {
      return startMs + dueMs * (pacedMs === 0 ? 1 : (nowMs() - startMs) / pacedMs);
    },
  };
}
