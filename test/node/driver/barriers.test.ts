/** How long a client waits for a barrier of the replica. Timers are replaced, so that no test waits or measures. */

import t from "tap";
import { createBarriers } from "../../../node/driver/barriers.ts";

function openBarriers(t, distance) {
  const timers = t.capture(globalThis, "setTimeout", () => undefined);
  const submitted = [];
  const barriers = createBarriers({ submit: (input) => submitted.push(input) }, distance);
  return { barriers, submitted, waitsMs: () => timers().map(({ args }) => args[1]) };
}

t.test("EN6: a barrier that begins after the node has stopped ends at once", async (t) => {
  const { barriers, submitted } = openBarriers(t, { roundTripMs: 0 });
  const before = barriers.wait(30_000);
  barriers.stop();
  const after = barriers.wait(30_000);
  t.strictSame([await before, await Promise.race([after, "waits"]), submitted.length], ["noQuorum", "noQuorum", 1]);
});

t.test("CL75: the default wait grows with the present distance", async (t) => {
  const distance = { roundTripMs: 0 };
  const { barriers, waitsMs } = openBarriers(t, distance);
  void barriers.wait();
  distance.roundTripMs = 1_000;
  void barriers.wait();
  void barriers.wait(50);
  t.strictSame(waitsMs(), [2_000, 6_000, 50]);
});
