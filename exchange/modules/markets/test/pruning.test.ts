/** E33: what counts against the room that the configuration gives to history. */

import t from "tap";
import { startPruner } from "../../../../node/history/pruner.ts";
import { IDENTITY } from "../../../../test/storage/fixtures.ts";
import { Height, TimestampMs } from "../../../../types/ids.ts";
import { type CandleSpan, MarketEvents } from "../node/event_store.ts";

t.test("E33: startPruner: the events of markets count while they are kept, beside the history of accounts", async (t) => {
  const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: IDENTITY.chainId });
  const root = new Uint8Array(32);
  const block = { timeMs: TimestampMs.of(1), events: new Uint8Array(100_000), eventsRoot: root, receiptsRoot: root, names: [], trades: [] };
  events.write(Array.from({ length: 20 }, (_, index) => ({ ...block, height: Height.of(index + 1) })));
  const roomsMB: number[] = [];
  const { promise: twoSteps, resolve } = Promise.withResolvers<void>();
  const prune = async (bytesMax: number): Promise<Height> => {
    if (roomsMB.push(Math.round(bytesMax / 1e6)) === 2) resolve();
    events.forgetSome(Height.of(11));
    return Height.of(11);
  };
  const log = { info: () => undefined, warn: () => t.fail("nothing goes wrong") };
  const pruner = startPruner({
    store: { prune, pruneEvidence: async () => 0 },
    historyGb: 0.25,
    evidenceMs: undefined,
    beside: [{ bytes: 30e6 }, undefined, events],
    log,
  });
  // The pruner's own timer keeps no process alive.
  const alive = setInterval(() => undefined, 1_000);
  await twoSteps;
  clearInterval(alive);
  await pruner.stop();
  events.close();
  t.same(roomsMB, [250 - 30 - 2, 250 - 30 - 1]);
});

t.test("E33: forgetSome: candles of one second go with their blocks in every market, and longer ones stay", async (t) => {
  const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: IDENTITY.chainId });
  t.teardown(() => events.close());
  const root = new Uint8Array(32);
  const trades = [0, 7].map((market) => ({ market, open: 5, high: 5, low: 5, close: 5, size: 1, value: 5, trades: 1 }));
  const block = { events: new Uint8Array(0), eventsRoot: root, receiptsRoot: root, names: [], trades };
  const timesMs = [1_000, 1_500, 2_000, 3_000, 3_500, 4_000];
  events.write(timesMs.map((ms, index) => ({ ...block, height: Height.of(index + 1), timeMs: TimestampMs.of(ms) })));
  events.forgetSome(Height.of(5));
  for (const { market } of trades) {
    const kept = (span: CandleSpan): readonly string[] =>
      events.candles({ market, span, beforeMs: 9_000, count: 9 }).map(({ startMs, size }) => `${startMs}: ${size}`);
    t.same(kept("1s"), ["3000: 2", "4000: 1"], "a second of which a block is kept stays whole");
    t.same(kept("1m"), ["0: 6"]);
  }
});

t.test("E33: startPruner: evidence is kept for 14 days, and longer where it counts longer", async (t) => {
  const dayMs = 86_400_000;
  const alive = setInterval(() => undefined, 1_000);
  t.teardown(() => clearInterval(alive));
  const keptDays = [undefined, dayMs, 30 * dayMs].map(async (evidenceMs) => {
    const { promise, resolve } = Promise.withResolvers<number>();
    const pruneEvidence = async (keptMs: number): Promise<number> => {
      resolve(keptMs / dayMs);
      return 0;
    };
    const log = { info: () => undefined, warn: () => t.fail("nothing goes wrong") };
    const pruner = startPruner({ store: { prune: async () => undefined, pruneEvidence }, historyGb: 1, evidenceMs, beside: [], log });
    return promise.finally(() => pruner.stop());
  });
  t.same(await Promise.all(keptDays), [14, 14, 30]);
});
