/** Many followers share the main thread with consensus. */

import t from "tap";
import { createFollowers } from "../../../node/events/followers.ts";
import { STREAM_FORMAT } from "../../../node/events/stream.ts";
import { Height } from "../../../types/ids.ts";

t.test("createFollowers: writes that cost nothing until the turn ends, only a few are made in each turn, and all are served", async (t) => {
  const [first, count] = [Height.of(1), 300];
  const followers = createFollowers({
    followersMax: 1_024,
    source: { eventsAt: (height) => [{ type: "block", height, json: "{}" }] },
    heights: () => ({ executedHeight: first, oldestHeight: first }),
  });
  const filter = { types: ["block"], account: undefined, filters: [], after: undefined } as const;
  const served = new Set<number>();
  let [inTurn, inTurnMax] = [0, 0];
  await new Promise<void>((resolve) => {
    for (let follower = 0; follower < count; follower++) {
      const write = (): void => {
        inTurn += 1;
        inTurnMax = Math.max(inTurnMax, inTurn);
        queueMicrotask(() => (inTurn = 0));
        if (served.add(follower).size === count) resolve();
      };
      const connection = { isReady: true, write, keepAlive: () => undefined, end: () => t.fail("nobody is ended") };
      t.teardown(followers.add({ address: "", from: first, filter, format: STREAM_FORMAT, connection }).leave);
    }
  });
  t.ok(inTurnMax <= 32, `${inTurnMax} writes in one turn`);
});

t.test("createFollowers: a follower of a halted chain is served even if every step runs out of time", async (t) => {
  let nowMs = performance.now();
  performance.now = () => (nowMs += 5);
  t.teardown(() => Reflect.deleteProperty(performance, "now"));
  const first = Height.of(1);
  const followers = createFollowers({
    followersMax: 1_024,
    source: { eventsAt: (height) => [{ type: "block", height, json: "{}" }] },
    heights: () => ({ executedHeight: first, oldestHeight: first }),
  });
  const filter = { types: ["block"], account: undefined, filters: [], after: undefined } as const;
  const sent = await new Promise((resolve) => {
    const connection = { isReady: true, write: () => resolve("events"), keepAlive: () => resolve("nothing"), end: () => resolve("end") };
    t.teardown(followers.add({ address: "", from: first, filter, format: STREAM_FORMAT, connection }).leave);
  });
  t.equal(sent, "events");
});
