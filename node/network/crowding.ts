/** Stretches network deadlines for validators on one machine, whose n² handshakes share its cores. With the usual deadlines, 32
 *  validators on two cores abort most handshakes, retry, and never reach a quorum of links. */

import { NETWORK_LIMITS, type NetworkLimits } from "../../p2p/limits.ts";

/** This many validators connect on two cores within the usual deadlines. */
const UNCROWDED_VALIDATORS = 12;
/** The factor is capped, because local addresses may also be tunnels to other machines. */
const STRETCH_MAX = 8;

/** The limits of the network for each of `validatorCount` validators on one machine. */
export function crowdedLimits(validatorCount: number): NetworkLimits {
  if (validatorCount <= UNCROWDED_VALIDATORS) return NETWORK_LIMITS;
  const stretched = (ms: number): number => Math.round(ms * Math.min(STRETCH_MAX, (validatorCount / UNCROWDED_VALIDATORS) ** 2));
  const { handshakeDeadlineMs, dialDeadlineMs, gapDelayMs } = NETWORK_LIMITS;
  return {
    ...NETWORK_LIMITS,
    handshakeDeadlineMs: stretched(handshakeDeadlineMs),
    dialDeadlineMs: stretched(dialDeadlineMs),
    // The other side's dial may take that long, and a second dial would double the work.
    dialYieldMs: stretched(dialDeadlineMs),
    // Gossiping around links that are still being set up would slow them down.
    gapDelayMs: stretched(gapDelayMs),
  };
}
