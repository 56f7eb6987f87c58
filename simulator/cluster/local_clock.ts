/** One validator's clocks: the production ones over a simulated source that drifts and jumps. */

import { GENESIS_TIME_MS } from "../../chaos/workload/fixture.ts";
import { createClock } from "../../node/driver/clock.ts";
import type { Moment } from "../../types/ids.ts";

export interface LocalClock {
  now(): Moment;
  /** Simulated microseconds that a local duration takes. */
  durationUs(localMs: number): number;
  /** Offsets the wall clock from the true time. */
  skew(offsetMs: number): void;
  drift(partsPerMillion: number): void;
  /** EF2: how often the clock was read while it had an offset, and while it ran at another rate. */
  readonly changedReadings: { readonly clockSkew: number; readonly clockDrift: number };
}

export function createLocalClock(nowUs: () => number): LocalClock {
  let rate = 1;
  let offsetMs = 0;
  // Local time is piecewise linear.
  let chunkUs = 0;
  let chunkLocalMs = 0;
  const monotonicMs = (): number => chunkLocalMs + ((nowUs() - chunkUs) * rate) / 1_000;
  const changedReadings = { clockSkew: 0, clockDrift: 0 };
  function wallMs(): number {
    if (offsetMs !== 0) changedReadings.clockSkew++;
    if (rate !== 1) changedReadings.clockDrift++;
    return GENESIS_TIME_MS + monotonicMs() + offsetMs;
  }
  return {
    now: createClock({ wallMs, monotonicMs }),
    changedReadings,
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
