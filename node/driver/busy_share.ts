/** E29: measures the share of about the last second in which the replica kept the main thread busy. It reads no clock. */

export interface BusyShare {
  /** Records a driver turn of `ms` that has just ended. */
  note(ms: number, nowMs: number): void;
  /** From 0 to about 1. */
  at(nowMs: number): number;
}

const MEMORY_MS = 1_000;

export function createBusyShare(): BusyShare {
  let share = 0;
  let notedMs = Number.NEGATIVE_INFINITY;
  const at = (nowMs: number): number => share * Math.exp((notedMs - nowMs) / MEMORY_MS);
  return {
    note(ms, nowMs) {
      share = at(nowMs) + 1 - Math.exp(-ms / MEMORY_MS);
      notedMs = nowMs;
    },
    at,
  };
}
