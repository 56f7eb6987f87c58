/** Deadlines of validators that share one machine. */

import t from "tap";
import { crowdedLimits } from "../../../node/network/crowding.ts";
import { NETWORK_LIMITS } from "../../../p2p/limits.ts";

t.test("crowdedLimits: the usual ones up to 12 validators, then deadlines grow with the square, to eight times at most", async (t) => {
  t.equal(crowdedLimits(12), NETWORK_LIMITS);
  const longer = { handshakeDeadlineMs: 20_000, dialDeadlineMs: 20_000, dialYieldMs: 20_000, gapDelayMs: 4_000 };
  t.same(crowdedLimits(24), { ...NETWORK_LIMITS, ...longer });
  t.equal(crowdedLimits(100).handshakeDeadlineMs, 40_000);
});
