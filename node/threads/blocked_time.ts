/** TH9: the time that this thread has waited for others. Work that paces itself must not take that for its own. */

/** A step may wait this long for other threads, beside its work. */
const STEP_BLOCKED_MS = 20;

let totalMs = 0;

/** Since the thread began. */
export const blockedMs = (): number => totalMs;

/** A step is over after `workMs` of its own work. It then rests for restFactor × work + wait. */
export function startStep({ workMs, restFactor }: { readonly workMs: number; readonly restFactor: number }): {
  isOver(): boolean;
  restMs(): number;
} {
  const startMs = performance.now();
  const blockedBeforeMs = totalMs;
  const waitedMs = (): number => totalMs - blockedBeforeMs;
  const workedMs = (): number => performance.now() - startMs - waitedMs();
  return {
    isOver: () => workedMs() >= workMs || waitedMs() >= STEP_BLOCKED_MS,
    restMs: () => restFactor * workedMs() + waitedMs(),
  };
}

/** `Atomics.wait`, counted. */
export function blockOn(cells: Int32Array, index: number, value: number, timeoutMs: number): ReturnType<typeof Atomics.wait> {
  const startMs = performance.now();
  const outcome = Atomics.wait(cells, index, value, timeoutMs);
  totalMs += performance.now() - startMs;
  return outcome;
}
