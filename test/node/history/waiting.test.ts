/** HK10: background work on a clock that only the test moves. */

import t from "tap";
import { createBackgroundWork } from "../../../node/history/background.ts";

/** Each piece of work takes 1 ms. */
function start(t) {
  const state = { nowMs: 0, left: 0, timer: undefined };
  t.capture(performance, "now", () => state.nowMs);
  t.capture(globalThis, "setTimeout", (run, afterMs) => {
    state.timer = { run, afterMs, unref: () => undefined };
    return state.timer;
  });
  t.capture(globalThis, "clearTimeout", () => {
    state.timer = undefined;
  });
  function proceed(): boolean {
    if (state.left === 0) return false;
    state.left--;
    state.nowMs++;
    return true;
  }
  const work = createBackgroundWork({ proceed, onFailure: t.fail });
  /** Returns the wait before the work. */
  function finish(pieces: number): number {
    state.left = pieces;
    work.noteMore();
    const waitMs = state.timer.afterMs;
    while (state.timer !== undefined) {
      state.nowMs += state.timer.afterMs;
      state.timer.run();
    }
    return waitMs;
  }
  return { state, work, finish };
}

t.test("HK10: light work waits for a second, and heavier work for less", async (t) => {
  const { finish } = start(t);
  t.same([finish(3), finish(3)], [1_000, 1_000]);
  finish(2_000);
  t.ok(finish(3) < 1_000);
  t.equal(finish(3), 1_000);
});

t.test("HK10: a read ends the wait, and nothing is left for the timer", async (t) => {
  const { state, work } = start(t);
  state.left = 10;
  work.noteMore();
  state.nowMs += 500;
  work.catchUp();
  t.same([state.left, state.timer], [0, undefined]);
});

t.test("HK10: a read after the first step still gets the time of the wait, and further reads get none", async (t) => {
  const { state, work } = start(t);
  state.left = 100;
  work.noteMore();
  state.nowMs += 600;
  state.timer.run();
  t.equal(state.left, 98);
  for (let read = 0; read < 5; read++) work.catchUp();
  t.equal(state.left, 98 - 2 - 600 / 20);
  t.ok(state.timer, "the timer does the rest");
});
