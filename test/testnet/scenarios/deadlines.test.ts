/** Deadlines that follow progress. Time is a number that the test sets. */

import t, { type Test } from "tap";
import { createPacedClock } from "../../../testnet/scenarios/paced_clock.ts";
import { createProgressDeadline } from "../../../testnet/scenarios/progress_deadline.ts";
import { checkUnjudged, settle } from "../../../testnet/scenarios/settling.ts";
import { createGoOnCheck } from "../../../testnet/scenarios/whole_quorum.ts";

t.test("CF6: createProgressDeadline: only a new high extends it, and only up to the limit", async (t) => {
  let nowMs = 0;
  const deadline = createProgressDeadline(100, () => nowMs);
  const steps = [10, 10, 11, 9, 11, 12, 13].map((measure, step) => {
    nowMs = 40 * step;
    deadline.observe(measure);
    return deadline.untilMs;
  });
  t.same(steps, [100, 100, 180, 180, 180, 300, 300]);
});

t.test("CF9: createProgressDeadline: slow polls extend it, at most fivefold", async (t) => {
  const overAtMs = (pollMs: number): number => {
    let nowMs = 0;
    const deadline = createProgressDeadline(1_200, () => nowMs);
    for (; !deadline.isOver; deadline.observe(0)) nowMs += pollMs;
    return deadline.untilMs;
  };
  t.same([100, 360, 2_000].map(overAtMs), [1_200, 3_600, 6_000]);
});

/** Each look takes 100 ms of a `settleMsMax` of 250 ms, and the chain gains a block. Resolves with the time at which the wait ended. */
async function settledAtMs(t: Test, heightAt: (look: number) => number, exempt: readonly number[] = []): Promise<number> {
  let looks = -1;
  const restore = t.capture(performance, "now", () => 100 * Math.max(0, looks)).restore;
  async function look() {
    looks++;
    return { finalHeight: 50 + looks, validators: [{ validator: 0, state: "up", finalHeight: heightAt(looks) }] };
  }
  await settle(
    { settleMsMax: 250, chaos: { exempt } },
    { isSettled: () => true, look, clients: { openCount: 0 }, signal: new AbortController().signal },
  );
  restore();
  return 100 * looks;
}

t.test("CF6: settle: waits for a validator that catches up, and not for one that is stuck or exempt", async (t) => {
  t.equal(await settledAtMs(t, (look) => 10 * look), 500);
  t.equal(await settledAtMs(t, () => 10), 300);
  t.equal(await settledAtMs(t, () => 10, [0]), 100);
});

t.test("CF6: settle: at its limit, a backlog that still shrinks is not judged, and one that stands is", async (t) => {
  async function unjudgedOf(stateAt: (look: number) => { chain: number; own: number; open: number }) {
    let looks = -1;
    const { restore } = t.capture(performance, "now", () => 100 * Math.max(0, looks));
    const clients = { openCount: 0 };
    async function look() {
      const { chain, own, open } = stateAt(++looks);
      clients.openCount = open;
      return { finalHeight: chain, validators: [{ validator: 0, state: "up", finalHeight: own }] };
    }
    const { unjudged } = await settle(
      { settleMsMax: 150, chaos: {} },
      { isSettled: () => false, look, clients, signal: new AbortController().signal },
    );
    restore();
    return checkUnjudged(unjudged).map(({ name, outcome, isRequired }) => [name, outcome, isRequired]);
  }
  const all = ["progress", "participation", "everyTransactionAnswered"].map((name) => [name, "unchecked", true]);
  t.same(await unjudgedOf((at) => ({ chain: 50 + at, own: at, open: 0 })), all, "a validator catches up");
  t.same(await unjudgedOf((at) => ({ chain: at, own: at, open: 50 - at })), all, "transactions get their outcomes");
  t.same(await unjudgedOf((at) => ({ chain: at, own: at, open: Math.max(1, 3 - at) })), [], "a transaction is lost");
  t.same(await unjudgedOf((at) => ({ chain: 50 + at, own: Math.min(at, 2), open: 50 - at })), [], "a validator gets stuck");
  t.same(await unjudgedOf((at) => ({ chain: 5, own: 5, open: 50 - at })), [], "the chain stands still");
});

t.test("CF6: createGoOnCheck: a quorum is not stalled while one of its validators catches up", async (t) => {
  const check = createGoOnCheck({ stillMsMax: 1_000, settleMsMax: 5_000 });
  const observe = (nowMs: number, finalHeight: number, behind: number): number => {
    const heights = [finalHeight, finalHeight, behind, null];
    check.observe({ states: ["up", "up", "up", "killed"], weights: [1, 1, 1, 1], faults: [], finalHeight, heights }, nowMs);
    return check.findings.length;
  };
  t.same([observe(0, 8, 1), observe(1, 9, 1), observe(900, 9, 2), observe(1_800, 9, 2), observe(2_000, 9, 2)], [0, 0, 0, 0, 1]);
});

t.test("CF9: createPacedClock: prompt polls count in full, slow ones less, and never less than a fifth", async (t) => {
  t.same([1_000, 1_110, 1_510, 3_510].map(createPacedClock(100)), [0, 110, 230, 630]);
});
