/** Waits that are interrupted when the run is asked to end. */

import { afterRunning, type RunningTimer } from "../processes/running_time.ts";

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

/** A distant timer keeps an otherwise idle process alive until it is interrupted. */
function keepAlive(): RunningTimer {
  const timer = setInterval(() => undefined, 60_000);
  return { cancel: () => clearInterval(timer) };
}

/** Returns the promise's result, or rejects with RunEnded if the run is asked to end first. */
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
