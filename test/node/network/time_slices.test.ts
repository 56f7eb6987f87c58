/** How often long work gives way. The clock is the test's own, and turns of the event loop are counted. */

import t from "tap";
import { runInSlices, SLICE_MS } from "../../../node/network/time_slices.ts";

async function turnsDuring({ steps, stepMs }: { readonly steps: number; readonly stepMs: number }): Promise<number> {
  let [nowMs, turns] = [0, 0];
  const count = (): void => {
    turns++;
    next = setImmediate(count);
  };
  let next = setImmediate(count);
  function* work(): Generator<undefined, number, undefined> {
    for (let step = 0; step < steps; step++) {
      nowMs += stepMs;
      yield;
    }
    return turns;
  }
  return runInSlices(work(), () => nowMs).finally(() => clearImmediate(next));
}

t.test("runInSlices: many short steps share a turn of the event loop, and each long one has its own", async (t) => {
  t.equal(await turnsDuring({ steps: 128, stepMs: SLICE_MS / 32 }), 4);
  t.equal(await turnsDuring({ steps: 10, stepMs: 5 * SLICE_MS }), 10);
});
