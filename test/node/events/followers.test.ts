/** Many followers share the main thread with consensus. */

import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { createFollowers } from "../../../node/events/followers.ts";
import { followSocket } from "../../../node/events/socket.ts";
import { openStream, STREAM_FORMAT } from "../../../node/events/stream.ts";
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

t.test("createFollowers: a stream or WebSocket that accepts nothing for 30 s is ended, and one that reads slowly stays", async (t) => {
  let nowMs = 1_000_000;
  performance.now = () => nowMs;
  t.teardown(() => Reflect.deleteProperty(performance, "now"));
  const first = Height.of(1);
  let rounds = 0;
  let newest = 1_000;
  const followers = createFollowers({
    followersMax: 1_024,
    source: { eventsAt: (height) => [{ type: "block", height, json: "{}" }] },
    heights: () => ({ executedHeight: Height.of(++newest), oldestHeight: first }),
  });
  const filter = { types: ["block"], account: undefined, filters: [], after: undefined } as const;
  const join = (connection) => {
    const following = followers.add({ address: "", from: first, filter, format: STREAM_FORMAT, connection });
    t.teardown(following.leave);
    return following;
  };
  const [silent, slow] = [openStream(join).getReader(), openStream(join).getReader()];
  const closeCodes = [];
  followSocket({ send: () => undefined, on: () => undefined, close: (code) => closeCodes.push(code) }, join);
  // This follower is served last, so two writes to it enclose a whole round.
  join({ isReady: true, write: () => (rounds += 1) });
  async function countAfter(ms: number): Promise<number> {
    nowMs += ms;
    for (const before = rounds; rounds < before + 2;) await sleep(5);
    return followers.count;
  }
  await Promise.all([silent.read(), slow.read()]);
  t.equal(await countAfter(0), 4);
  t.equal(await countAfter(29_999), 4);
  await slow.read();
  t.equal(await countAfter(2), 2);
  t.same(closeCodes, [1013]);
  t.match(await silent.read(), { done: true });
  t.match(await slow.read(), { done: false });
});
