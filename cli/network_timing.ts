/** The option `--round-trip` of `network init`, and what that command says about the distance that a chain's timing suits. */

import { parseDuration } from "../command/duration.ts";
import { usageFailure } from "../command/failure.ts";
import { NEAR_ROUND_TRIP_MS, PLANNED_ROUND_TRIP_MS_MAX } from "../consensus/distance.ts";

/** Throws CommandFailure "usage". */
export function roundTripMsOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text, "ms");
  if (ms >= 0 && ms <= PLANNED_ROUND_TRIP_MS_MAX) return Math.ceil(ms);
  throw usageFailure(`--round-trip must be a duration of up to ${PLANNED_ROUND_TRIP_MS_MAX}ms, such as 230ms, not ${JSON.stringify(text)}`);
}

export function describeTiming(roundTripMs: number): string {
  if (roundTripMs === 0) return "Its timeouts follow the round trips that the validators measure.";
  return `Its timeouts suit round trips of up to ${Math.max(NEAR_ROUND_TRIP_MS, roundTripMs)} ms between validators.`;
}
