/** The driver's two clocks, in whole milliseconds. The monotonic clock measures durations. The wall clock only dates blocks (R14). It is
 *  read afresh each time, so a wrong reading has no lasting effect. */

import { type Moment, MonotonicMs, TimestampMs } from "../../types/ids.ts";

export interface ClockSource {
  wallMs(): number;
  monotonicMs(): number;
}

export const systemClockSource: ClockSource = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };

/** Returns a function that reads both clocks. */
export function createClock(source: ClockSource): () => Moment {
  return () => ({
    nowMs: MonotonicMs.of(Math.floor(source.monotonicMs())),
    wallMs: TimestampMs.of(Math.max(0, Math.floor(source.wallMs()))),
  });
}
