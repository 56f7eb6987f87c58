/** E29: how busy the machine has lately been. */

import t from "tap";
import { createBusyShare } from "../../../node/driver/busy_share.ts";

t.test("E29: createBusyShare: settles at the share of the turns, short or long, and fades when they end", async (t) => {
  for (const turnMs of [1, 20]) {
    const busy = createBusyShare();
    t.equal(busy.at(0), 0);
    for (let nowMs = 0; nowMs <= 8_000; nowMs += 4 * turnMs) busy.note(turnMs, nowMs);
    t.ok(Math.abs(busy.at(8_000) - 0.25) < 0.01, `${busy.at(8_000)} with turns of ${turnMs} ms`);
    t.ok(busy.at(12_000) < 0.01);
  }
});
