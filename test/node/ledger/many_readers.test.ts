/** TH2, TH10: many clients read blocks from the engine's thread at once. */

import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { Hono } from "hono";
import t from "tap";
import { createReadAhead } from "../../../node/events/read_ahead.ts";
import { mountRoutes } from "../../../node/rpc/http/serve.ts";
import { historyRoutes } from "../../../node/rpc/routes/history.ts";
import { fewAtATime, withQuestion } from "../../../node/threads/ask.ts";

t.test("TH2: a request for history holds no block while it waits for the next", async (t) => {
  const requestCount = 200;
  const copies = [];
  const allWait = Promise.withResolvers();
  const resumed = Promise.withResolvers();
  async function copyOf(height) {
    await setImmediate();
    if (height === 1) {
      allWait.resolve();
      await resumed.promise;
    }
    const stored = { block: {} };
    copies.push(new WeakRef(stored));
    return stored;
  }
  const blockAt = withQuestion(() => t.fail("blocked"), fewAtATime(8, copyOf));
  const history = { height: 2, find: () => [2, 1].map((height) => ({ height, index: 0 })) };
  const app = new Hono();
  mountRoutes(app, historyRoutes({ blockAt, history, proofs: { whenStored: () => undefined }, contents: () => undefined }));
  const statusOf = async () => (await app.request(`/v1/accounts/${"a".repeat(64)}/history`)).status;
  const statuses = Array.from({ length: requestCount }, statusOf);
  await allWait.promise;
  await setImmediate();
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  const heldCount = copies.filter((copy) => copy.deref() !== undefined).length;
  t.equal(copies.length, requestCount);
  t.ok(heldCount <= 8, `${heldCount} blocks are held`);
  resumed.resolve();
  t.same([...new Set(await Promise.all(statuses))], [200]);
});

t.test("TH10: streams advance although a round lasts longer than fetched blocks are kept", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const blockAt = withQuestion(
    (height) => ({ operation: height }),
    async (height) => ({ operation: height }),
  );
  const read = createReadAhead({ blockAt, replica: { provenHeight: 1_000 } }, { isKnown: () => false, onArrival: () => undefined });
  const streams = [100, 200, 300, 400].map((from) => ({ from, count: 0 }));
  for (let round = 0; round < 5; round++) {
    for (const stream of streams) {
      if (read(stream.from + stream.count) !== undefined) stream.count++;
      await setImmediate();
      nowMs += 700;
    }
  }
  t.same(
    streams.map(({ count }) => count),
    [4, 4, 4, 4],
  );
});
