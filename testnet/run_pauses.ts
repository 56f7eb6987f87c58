/** Waits of a run that end when it is asked to end. */

import { afterRunning, type RunningTimer } from "./running_time.ts";

type Ending = { readonly ending: AbortController };

/** The user asked the run to end. */
export class RunEnded extends Error {
  override readonly name = "RunEnded";
}

/** Resolves after `ms` (never, when undefined); rejects with RunEnded as soon as the run is asked to end. */
export function pause(context: Ending, ms: number | undefined): Promise<void> {
  const { signal } = context.ending;
  return new Promise((resolve, reject) => {
    const onAbort = (): void => {
      timer.cancel();
      reject(new RunEnded());
    };
    const onTime = (): void => {
      signal.removeEventListener("abort", onAbort);
      resolve();
    };
    const timer = ms === undefined ? keepAlive() : afterRunning(ms, onTime);
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
  });
}

/** With nothing else to wait for, a far timer keeps the process alive until it is interrupted. */
function keepAlive(): RunningTimer {
  const timer = setInterval(() => undefined, 60_000);
  return { cancel: () => clearInterval(timer) };
}

/** The promise, or RunEnded when the run is asked to end before. */
export async function untilEnded<T>(context: Ending, promise: Promise<T>): Promise<T> {
  const { signal } = context.ending;
  return Promise.race([
    promise,
    new Promise<never>((_, reject) => {
      if (signal.aborted) reject(new RunEnded());
      signal.addEventListener("abort", () => reject(new RunEnded()), { once: true });
    }),
  ]);
}
