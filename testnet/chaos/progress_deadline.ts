/** CF6 A deadline that follows progress: it passes after a time without any, and after three times that time at the latest. */

export interface ProgressDeadline {
  /** A measure above all earlier ones is progress. */
  observe(measure: number): void;
  readonly isOver: boolean;
  /** By `performance.now()`. */
  readonly untilMs: number;
}

const EXTENSION_MAX = 3;

export function createProgressDeadline(stillMsMax: number, nowMs: () => number = () => performance.now()): ProgressDeadline {
  const latestMs = nowMs() + EXTENSION_MAX * stillMsMax;
  let untilMs = nowMs() + stillMsMax;
  let best: number | undefined;
  return {
    observe(measure) {
      if (best !== undefined && measure > best) untilMs = Math.min(latestMs, nowMs() + stillMsMax);
      best = Math.max(best ?? measure, measure);
    },
    get isOver() {
      return nowMs() >= untilMs;
    },
    get untilMs() {
      return untilMs;
    },
  };
}
