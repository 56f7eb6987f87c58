/** The round trip that a node measures, what follows from it, and the warning about a validator that is further away. */

import t from "tap";
import { createPacemaker } from "../../../consensus/pacemaker.ts";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { HEIGHT_DISTANCES, replicaConfig } from "../../../node/limits.ts";
import { createDistance } from "../../../node/network/distance_watch.ts";

const validators = [0, 1, 2, 3].map((index) => ({ ed25519PublicKey: `key ${index}`, weight: 1 }));
const times = (count: number, pings: readonly (number | undefined)[]) => Array(count).fill(pings);

/** Validator 0. A sample has its pings to validators 1 to 3, and a full node is far away. */
function nodeWith(settingMs?: number) {
  const warned = [];
  const distance = createDistance(settingMs, { warn: ({ measuredMs }) => warned.push(measuredMs) });
  function note(samples): void {
    for (const pings of samples)
      distance.note({ validators, peers: [...pings.map((roundTripMs, at) => ({ validator: at + 1, roundTripMs })), { roundTripMs: 900 }] });
  }
  return { distance, warned, note };
}

t.test("LT6: a node allows for the distance of over a third of the weight, and warns once of a validator beyond it", async (t) => {
  const cases = [
    ["close", undefined, times(3, [25, 25, 25]), 0, []],
    ["distant", undefined, times(3, [2, 200, 230]), 200, []],
    ["too few pings", undefined, times(2, [200, 200, 200]), 0, []],
    ["one validator delays its pongs", undefined, times(9, [2, 2, 1_500]), 0, [1_500]],
    ["load lengthens the pings", undefined, [[2, 2, 2], ...times(59, [90, 90, 90])], 0, []],
    ["the network has become slow", undefined, [[2, 2, 2], ...times(60, [90, 90, 90])], 90, []],
    ["the network has become fast", undefined, [...times(9, [90, 90, 90]), [2, 2, 2]], 0, []],
    ["a distant validator is down", undefined, [...times(3, [2, 200, 200]), ...times(99, [2, 200, undefined])], 200, []],
    ["beyond the largest setting", undefined, times(3, [2_100, 2_100, 2_100]), 2_000, []],
    ["as far as set", 300, times(3, [2, 2, 310]), 300, []],
    ["further than set, and then more so", 90, [230, 235, 300].flatMap((ms) => times(60, [ms, ms, ms])), 90, [230, 300]],
  ];
  for (const [title, settingMs, samples, ...expected] of cases) {
    const { distance, warned, note } = nodeWith(settingMs);
    note(samples);
    t.same([distance.roundTripMs, warned], expected, title);
  }
});

t.test("LT6: the timeouts of a running replica follow the measured round trip", async (t) => {
  const { distance, note } = nodeWith();
  const local = { pacing: { delayMs: 0 }, unproven: { delayMs: 0 }, distances: HEIGHT_DISTANCES, distance };
  const config = replicaConfig(DEFAULT_PARAMETERS, {}, local);
  const pacemaker = createPacemaker(config.consensus, [1, 1, 1, 1]);
  function timing(): readonly number[] {
    pacemaker.enterView({ nowMs: 0, view: 1, leader: 1, by: "start" });
    return [pacemaker.deltaMs, config.consensus.resendMs, config.pushedTransactionsMax];
  }
  t.same(timing(), [200, 500, 0]);
  note(times(3, [200, 200, 200]));
  t.same(timing(), [1_000, 1_000, 256]);
});
