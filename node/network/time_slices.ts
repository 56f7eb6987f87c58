/** Long work beside the event loop. It gives way by the time that it has taken, not by what it has done: on a busy node each turn of the loop is tens of
 *  milliseconds, so a hundred short slices would take seconds. */

/** Holds up a vote about as long as checking a certificate does. */
export const SLICE_MS = 2;

/** Runs `work` to its end; where it yields, the event loop may have its turn. */
export async function runInSlices<Result>(work: Generator<undefined, Result, undefined>, nowMs = () => performance.now()): Promise<Result> {
  let beganMs = nowMs();
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    if (nowMs() - beganMs < SLICE_MS) continue;
    await new Promise((resolve) => setImmediate(resolve));
    beganMs = nowMs();
  }
}
