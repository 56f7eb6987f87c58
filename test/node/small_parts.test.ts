/** Clock, histogram, tracker of transactions: parts without a file of tests of their own. */

import t from "tap";
import { createClock } from "../../node/driver/clock.ts";
import { createTransactionTracker } from "../../node/ingress/transaction_tracker.ts";
import { createHistogram, HISTOGRAM_BOUNDS_MS, quantileMs } from "../../node/rpc/readers/histogram.ts";
import { hashNamed as hash } from "../support/named_hash.ts";

const never = new AbortController().signal;

t.test("R14 createClock: one reading an hour ahead, durations and later readings know nothing of it", async (t) => {
  const source = { wall: 1_000, monotonic: 0 };
  const now = createClock({ wallMs: () => source.wall, monotonicMs: () => source.monotonic });
  const at = (wall: number, monotonic: number) => {
    Object.assign(source, { wall, monotonic });
    return now();
  };
  t.same(at(1_010.9, 10.9), { nowMs: 10, wallMs: 1_010 });
  t.same(at(3_601_020, 20), { nowMs: 20, wallMs: 3_601_020 });
  t.same(at(1_030, 30), { nowMs: 30, wallMs: 1_030 });
  t.same(at(-5, 40), { nowMs: 40, wallMs: 0 }, "a machine that believes in 1969 still runs");
});

t.test("createHistogram: known values, quantiles within one bucket and counts that add up", async (t) => {
  const one = createHistogram();
  const two = createHistogram();
  t.match(one.snapshot(), { count: 0, p50Ms: undefined, p99Ms: undefined });
  for (let value = 1; value <= 1_000; value++) (value % 2 === 0 ? one : two).record(value / 10);
  const parts = [one.snapshot(), two.snapshot()];
  t.same(
    parts.map(({ count }) => count),
    [500, 500],
  );
  const merged = HISTOGRAM_BOUNDS_MS.map((_, index) => parts.reduce((sum, { histogram }) => sum + (histogram.counts[index] ?? 0), 0));
  for (const [q, exact] of [
    [0.5, 50],
    [0.99, 99],
    [0.01, 1],
  ] as const) {
    const measured = quantileMs(merged, q) ?? 0;
    t.ok(measured >= exact && measured < exact * 1.1, `q ${q}: ${measured} for ${exact}`);
  }
});

t.test("createHistogram: values beyond both ends, land in the first and last bucket", async (t) => {
  const histogram = createHistogram();
  histogram.record(0);
  histogram.record(1e9);
  const { counts } = histogram.snapshot().histogram;
  t.equal(counts[0], 1);
  t.equal(counts.at(-1), 1);
});

t.test("createTransactionTracker: accepted then final, the latency is recorded once and waits end", async (t) => {
  const tracker = createTransactionTracker({ acceptedMax: 10, droppedMax: 10, waitersMax: 2 });
  const waiting = tracker.wait(hash("a"), { address: "", waitMs: 60_000, signal: never });
  tracker.noteAccepted(hash("a"), { atMs: 100, isSealed: false });
  tracker.noteFinal([hash("a"), hash("other")], 110);
  tracker.noteFinal([hash("a")], 500);
  await waiting;
  t.equal(tracker.finality.count, 1);
  t.ok((tracker.finality.p50Ms ?? 0) >= 10 && (tracker.finality.p50Ms ?? 0) < 11);
});

t.test("createTransactionTracker: too many waits, undefined; abort, deadline and drop each end one", async (t) => {
  const tracker = createTransactionTracker({ acceptedMax: 10, droppedMax: 10, waitersMax: 2 });
  const controller = new AbortController();
  const first = tracker.wait(hash("a"), { address: "", waitMs: 60_000, signal: controller.signal });
  const second = tracker.wait(hash("a"), { address: "", waitMs: 1, signal: never });
  t.equal(tracker.wait(hash("b"), { address: "", waitMs: 1, signal: never }), undefined);
  controller.abort();
  await Promise.all([first, second]);
  const third = tracker.wait(hash("c"), { address: "", waitMs: 60_000, signal: never });
  const refusal = { code: "expired", canRetry: false, advice: "sign again" };
  tracker.noteDropped(hash("c"), refusal);
  await third;
  t.same(tracker.droppedBecause(hash("c")), refusal);
  await tracker.wait(hash("d"), { address: "", waitMs: 60_000, signal: AbortSignal.abort() });
  t.ok(tracker.wait(hash("e"), { address: "", waitMs: 1, signal: never }), "all places are free again");
  tracker.stop();
});

t.test("createTransactionTracker: more than its bounds, the oldest are forgotten", async (t) => {
  const tracker = createTransactionTracker({ acceptedMax: 2, droppedMax: 1, waitersMax: 1 });
  for (const name of ["a", "b", "c"]) tracker.noteAccepted(hash(name), { atMs: 0, isSealed: false });
  tracker.noteFinal([hash("a"), hash("b"), hash("c")], 1);
  t.equal(tracker.finality.count, 2);
  for (const name of ["x", "y"]) tracker.noteDropped(hash(name), { code: name, canRetry: true, advice: "" });
  t.equal(tracker.droppedBecause(hash("x")), undefined);
  t.equal(tracker.droppedBecause(hash("y"))?.code, "y");
});
