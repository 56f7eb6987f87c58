/** Validators that share one machine also share its cores for their handshakes, of which there are n². With the usual deadlines, 32 of them on two cores
 *  give up most handshakes half-way, begin again, and never have a quorum of links. */

import { NETWORK_LIMITS, type NetworkLimits } from "../../p2p/limits.ts";

/** So many validators link on two cores within the usual deadlines. */
const ROOMY_VALIDATORS = 12;
/** Addresses of this machine may also be the near ends of tunnels. */
const STRETCH_MAX = 8;

/** The limits of the network for each of `validatorCount` validators on one machine. */
export function crowdedLimits(validatorCount: number): NetworkLimits {
  if (validatorCount <= ROOMY_VALIDATORS) return NETWORK_LIMITS;
  const stretched = (ms: number): number => Math.round(ms * Math.min(STRETCH_MAX, (validatorCount / ROOMY_VALIDATORS) ** 2));
  const { handshakeDeadlineMs, dialDeadlineMs, gapDelayMs } = NETWORK_LIMITS;
  return {
    ...NETWORK_LIMITS,
    handshakeDeadlineMs: stretched(handshakeDeadlineMs),
    dialDeadlineMs: stretched(dialDeadlineMs),
    // The other side's dial may take that long, and a second one would double the work.
    dialYieldMs: stretched(dialDeadlineMs),
    // Gossip around links that are still being made would take their time.
    gapDelayMs: stretched(gapDelayMs),
  };
}
