/** The client of the feed against a fan-out in memory, on a clock that the test moves. */

import t from "tap";
import { FeedClient } from "../../../client/feed/feed_client.ts";
import { BOOK, balanceOf, bookAt, createFanOut } from "./fixture.ts";

/** `work` is synchronous, so no other test sees the clock. */
function withClient(work) {
  const parts = createFanOut();
  const sockets = [];
  const values = [];
  function connect(url) {
    const listeners = {};
    const server = parts.fanOut.add({ unsentBytes: () => 0, send: (data) => listeners.message({ data }), close: () => undefined }, "");
    sockets.push(Object.assign(listeners, { url }));
    return { send: server.onMessage, close: server.onClose, addEventListener: (type, each) => Object.assign(listeners, { [type]: each }) };
  }
  const real = { setInterval, now: performance.now };
  const clock = { nowMs: 0, check: undefined };
  globalThis.setInterval = (check) => void Object.assign(clock, { check });
  performance.now = () => clock.nowMs;
  function pass(ms) {
    clock.nowMs += ms;
    clock.check();
  }
  try {
    const client = new FeedClient({ patienceMs: 2_500, connect });
    client.follow(BOOK, (value) => values.push(value));
    client.useNodes(["https://a.example/"]);
    work({ ...parts, client, sockets, values, pass });
  } finally {
    globalThis.setInterval = real.setInterval;
    performance.now = real.now;
  }
}

t.test("PF8: it gets every value, and after a short break a snapshot without polling", async (t) =>
  withClient(({ sockets, publish, values, pass }) => {
    const books = Array.from({ length: 25 }, (_, at) => bookAt(500 + at));
    sockets[0].open();
    for (const book of books) publish(BOOK, book);
    sockets[0].close();
    pass(1_000);
    sockets[1].open();
    publish(BOOK, bookAt(900));
    t.same([sockets[1].url, values], ["wss://a.example/v1/feed", [...books, bookAt(900)]]);
  }),
);

t.test("PF8: an older node is polled at once, and tried less and less often", async (t) =>
  withClient(({ sockets, values, pass }) => {
    sockets[0].error();
    t.same(values, [undefined]);
    for (let second = 0; second < 300; second++) {
      pass(1_000);
      sockets.at(-1).error();
    }
    t.ok(sockets.length >= 10 && sockets.length <= 16, `${sockets.length} tries`);
  }),
);

const FAULTS = {
  silence: ({ pass }) => [8_000, 2_500].map(pass),
  "a dropped topic": ({ fanOut, flush }) => [fanOut.drop(BOOK), flush()],
  "a malformed patch": ({ sockets }) => sockets[0].message({ data: JSON.stringify([[BOOK, [[0, 99]]]]) }),
};
for (const [name, cause] of Object.entries(FAULTS)) {
  t.test(`PF8: after ${name} it polls, and later follows again`, async (t) =>
    withClient((parts) => {
      const { sockets, publish, values, pass } = parts;
      sockets[0].open();
      publish(BOOK, "1");
      cause(parts);
      for (let second = 0; second < 60; second++) {
        pass(1_000);
        sockets.at(-1).open();
        parts.fanOut.keepAlive();
        publish(BOOK, "2");
        if (values.length === 3) break;
      }
      t.same(values, ["1", undefined, "2"]);
    }),
  );
}

t.test("PF7, PF8: it asks for many topics in turn, and holds nothing without a node", async (t) =>
  withClient(({ client, sockets, publish, fanOut }) => {
    for (let index = 0; index < 200; index++) client.follow(balanceOf(index), () => undefined);
    sockets[0].open();
    for (let index = 0; index < 200; index++) publish(balanceOf(index), "null");
    t.same([fanOut.size.topics, fanOut.totals.dropped], [201, 0]);
    client.useNodes([]);
    t.same(fanOut.size, { connections: 0, topics: 0, bytes: 0 });
  }),
);

t.test("PF10: on a new connection, books do not wait behind accounts", async (t) =>
  withClient(({ client, sockets, fanOut }) => {
    const later = BOOK.replace("s/1", "s/2");
    for (let index = 0; index < 200; index++) client.follow(balanceOf(index), () => undefined);
    client.follow(later, () => undefined);
    sockets[0].open();
    t.equal(fanOut.followerCountOf(later), 1);
  }),
);
