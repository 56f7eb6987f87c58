/** One validator's clocks: the production ones over a simulated source that drifts and jumps. */

import { createClock } from "../../node/driver/clock.ts";
import type { Moment } from "../../types/ids.ts";
import { GENESIS_TIME_MS } from "./fixture.ts";

export interface LocalClock {
  now(): Moment;
  /** Simulated microseconds that a local duration takes. */
  durationUs(localMs: number): number;
  /** Offsets the wall clock from the true time. */
  skew(offsetMs: number): void;
  drift(partsPerMillion: number): void;
}

export function createLocalClock(nowUs: () => number): LocalClock {
  let rate = 1;
  let offsetMs = 0;
  // Local time is piecewise linear.
  let chunkUs = 0;
  let chunkLocalMs = 0;
  const monotonicMs = (): number => chunkLocalMs + ((nowUs() - chunkUs) * rate) / 1_000;
  return {
    now: createClock({ wallMs: () => GENESIS_TIME_MS + monotonicMs() + offsetMs, monotonicMs }),
    durationUs: (localMs) => (localMs * 1_000) / rate,
    skew(offset) {
      offsetMs = offset;
    },
    drift(partsPerMillion) {
      chunkLocalMs = monotonicMs();
      chunkUs = nowUs();
      rate = 1 + partsPerMillion / 1_000_000;
    },
  };
}
