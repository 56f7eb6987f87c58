/** Runs long work in slices on the event loop. It yields by elapsed time, not by work done: on a busy node each turn of the loop takes
 *  tens of milliseconds, so a hundred short slices would take seconds. */

/** One slice delays a vote about as long as verifying a certificate does. */
export const SLICE_MS = 2;

/** Runs `work` to its end; where it yields, the event loop may have its turn. `onSlice` gets the duration of each slice. */
export async function runInSlices<Result>(
  work: Generator<undefined, Result, undefined>,
  nowMs = () => performance.now(),
  onSlice?: (ms: number) => void,
): Promise<Result> {
  let beganMs = nowMs();
  for (let step = work.next(); ; step = work.next()) {
    const ms = nowMs() - beganMs;
    if (step.done !== true && ms < SLICE_MS) continue;
    onSlice?.(ms);
    if (step.done === true) return step.value;
    await new Promise((resolve) => setImmediate(resolve));
    beganMs = nowMs();
  }
}
