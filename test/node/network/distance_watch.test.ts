/** The warning about validators that are further away than configured. */

import t from "tap";
import { createDistanceWatch } from "../../../node/network/distance_watch.ts";

const minuteOf = (ms: number) => Array(6).fill(ms);

t.test("LT6: a node warns once of a validator that stays further away than its setting", async (t) => {
  const cases = [
    ["close, without a setting", 0, minuteOf(25), []],
    ["as far as set", 300, minuteOf(310), []],
    ["slow pings under load", 0, [90, 90, 90, 90, 90, 2, 90, 90], []],
    ["distant, and then more so", 90, [...minuteOf(230), ...minuteOf(235), ...minuteOf(300)], [230, 300]],
  ];
  for (const [title, setting, pings, expected] of cases) {
    const warned = [];
    const sample = createDistanceWatch(setting, { warn: ({ measuredMs }) => warned.push(measuredMs) });
    for (const roundTripMs of pings) sample([{ validator: 1, roundTripMs }, { roundTripMs: 900 }]);
    t.same(warned, expected, title);
  }
});
