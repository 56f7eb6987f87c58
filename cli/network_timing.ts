/** The option `--round-trip` of `network init`, and what that command says about the distance that a chain's timing suits. */

import { deltaMsMinFor } from "../consensus/distance.ts";
import { parseDuration } from "../node/command/duration.ts";
import { usageFailure } from "../node/command/failure.ts";
import type { GenesisTemplate } from "../node/config/genesis_template.ts";
import { timingFor } from "../testnet/regions.ts";

const ROUND_TRIP_MS_MAX = 2_000;
const EXAMPLES_MS = [90, 230, 300];

/** Throws CommandFailure "usage". */
export function roundTripMsOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text, "ms");
  if (ms >= 0 && ms <= ROUND_TRIP_MS_MAX) return ms;
  throw usageFailure(`--round-trip must be a duration of up to ${ROUND_TRIP_MS_MAX}ms, such as 230ms, not ${JSON.stringify(text)}`);
}

export function withRoundTrip(template: GenesisTemplate, roundTripMs: number | undefined): GenesisTemplate {
  return roundTripMs === undefined
    ? template
    : { ...template, parameters: { ...template.parameters, ...timingFor(template.parameters, roundTripMs) } };
}

export function describeTiming(deltaMsMin: number): string {
  const suited = Array.from({ length: ROUND_TRIP_MS_MAX + 1 }, (_, ms) => ms).findLast((ms) => deltaMsMinFor(ms) <= deltaMsMin);
  const distance = suited === undefined ? "only validators in one data centre" : `round trips of up to ${suited} ms between validators`;
  const head = `Its deltaMsMin of ${deltaMsMin} suits ${distance}.`;
  const further = EXAMPLES_MS.filter((ms) => deltaMsMinFor(ms) > deltaMsMin).map((ms) => `${ms}ms sets ${deltaMsMinFor(ms)}`);
  if (further.length === 0) return head;
  return `${head} Genesis fixes it.\nIf they are further apart, begin anew with --round-trip: ${further.join(", ")}.`;
}
