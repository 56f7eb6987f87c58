/** TH10: how the halves of a node avoid waiting for each other. thread.test.ts has a real node. */

import { setImmediate } from "node:timers/promises";
import t from "tap";
import { createDriver } from "../../../node/driver/driver.ts";
import { createInputQueue } from "../../../node/driver/input_queue.ts";
import { createReadAhead } from "../../../node/events/read_ahead.ts";
import { INPUT_QUEUE_LIMITS } from "../../../node/limits.ts";
import { ask, fewAtATime, withQuestion } from "../../../node/threads/ask.ts";
import { createPrefetcher } from "../../../node/threads/prefetch.ts";

t.test("TH10: only a first run blocks, and readers share no question that was sent before they came", async (t) => {
  const engine = { height: 1, blocked: 0, answers: [] };
  const readHeight = () => {
    engine.blocked++;
    return engine.height;
  };
  const prefetched = createPrefetcher({
    askAll(list) {
      const results = list.map(() => engine.height);
      return new Promise((resolve) => engine.answers.push(() => resolve(results)));
    },
    intercept: (read, interceptor) => read(interceptor(["height", []], readHeight)),
  });
  const read = () => prefetched((height) => height);
  const reads = [];
  for (const readers of [1, 1, 3]) {
    for (let reader = 0; reader < readers; reader++) reads.push(read());
    await setImmediate();
    if (reads.length !== 2) engine.answers.at(-1)();
    await setImmediate();
    engine.height++;
  }
  engine.answers.at(-1)();
  t.same([await Promise.all(reads), engine.blocked, engine.answers.length], [[1, 2, 3, 3, 3], 1, 3]);
});

t.test("TH2: large results are asked for a few at a time, also after a failure", async (t) => {
  const open = [];
  const call = fewAtATime(2, () => open[open.push(Promise.withResolvers()) - 1].promise);
  const [first] = [1, 2, 3, 4].map(call);
  await setImmediate();
  t.equal(open.length, 2);
  open[0].reject(new Error("damaged"));
  await t.rejects(first, /damaged/);
  await setImmediate();
  t.equal(open.length, 3);
});

t.test("TH10: streams fetch blocks ahead, and block only when they are at too many heights", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const blockAt = withQuestion(
    () => "blocked",
    async (height) => ({ operation: height }),
  );
  t.equal(ask({ blockAt: (height) => height }, "blockAt", 1), 1, "without a thread there is no promise");
  let arrivals = 0;
  const read = createReadAhead({ blockAt, replica: { provenHeight: 100 } }, { isKnown: () => false, onArrival: () => arrivals++ });
  t.equal(read(98), undefined);
  await setImmediate();
  t.same([arrivals, [98, 99, 100].map((height) => read(height).operation)], [3, [98, 99, 100]]);
  t.strictSame([10, 20, 30, 40, 50].map(read), [undefined, undefined, undefined, undefined, "blocked"]);
  await setImmediate();
  nowMs += 3_000;
  t.equal(read(50), undefined, "blocks that nobody took have made room");
});

t.test("R9: an input that a turn collects from another thread starts no second turn during its write", async (t) => {
  const inputs = createInputQueue({ ...INPUT_QUEUE_LIMITS, isFollower: () => false });
  const written = Promise.withResolvers();
  const polled = [{ type: "ledger" }];
  const performed = [];
  let count = 0;
  const driver = createDriver({
    inputs,
    replica: { step: () => ({ durable: count === 0 ? {} : undefined, effects: [++count] }) },
    store: { save: () => written.promise },
    now: () => ({ nowMs: 0 }),
    onRound: () => polled.splice(0).map((input) => inputs.submit(input)),
    perform: (effect) => void performed.push(effect),
    onHalt: t.threw,
  });
  driver.start();
  await setImmediate();
  inputs.submit({ type: "ledger" });
  await setImmediate();
  t.same([count, performed], [2, []]);
  written.resolve();
  await setImmediate();
  await driver.stop();
  t.same(performed, [1, 2, 3]);
});
