/** SP23: the rule by which the testnet and the benchmarks end a warm-up. */

/** Two totals that only grow. Their quotient over a span is the speed that has to become steady. */
export interface Progress {
  readonly work: number;
  /** Elapsed time in a closed loop. Processor time under an offered load, whose rate says nothing about the code. */
  readonly time: number;
}

export interface Reading extends Progress {
  /** From the start of the warm-up. */
  readonly atMs: number;
}

export interface WarmUp {
  readonly ms: number;
  /** False if the bound ended it. */
  readonly isSteady: boolean;
}

export interface RunningLoad {
  read(): Progress | Promise<Progress>;
  /** The load runs meanwhile. Rejects to end the warm-up. */
  pause(ms: number): Promise<unknown>;
}

/** Shorter spans differ by more than the tolerance through chance alone. */
const SPAN_MS = 8_000;
const TOLERANCE = 0.05;
const READ_EVERY_MS = 2_000;

/** Whether the speed of the latest span is within the tolerance of the span before it. A span without work is not steady. */
export function isSteady(readings: readonly Reading[]): boolean {
  const spanBefore = (end: Reading | undefined) => end && readings.findLast(({ atMs }) => atMs <= end.atMs - SPAN_MS);
  const last = readings.at(-1);
  const middle = spanBefore(last);
  const first = spanBefore(middle);
  if (last === undefined || middle === undefined || first === undefined) return false;
  const speedOf = (from: Reading, to: Reading): number => (to.work - from.work) / (to.time - from.time);
  return Math.abs(speedOf(middle, last) / speedOf(first, middle) - 1) <= TOLERANCE;
}

/** Resolves when the speed of the load is steady, or else after `msMax`. */
export async function warmUp(
  load: RunningLoad,
  { msMax, nowMs }: { readonly msMax: number; readonly nowMs: () => number },
): Promise<WarmUp> {
  const startMs = nowMs();
  const readings: Reading[] = [];
  for (;;) {
    const progress = await load.read();
    const ms = nowMs() - startMs;
    readings.push({ ...progress, atMs: ms });
    if (isSteady(readings)) return { ms, isSteady: true };
    if (ms >= msMax) return { ms, isSteady: false };
    await load.pause(Math.min(READ_EVERY_MS, msMax - ms));
  }
}

export function describeWarmUp({ ms, isSteady }: WarmUp): string {
  return `${isSteady ? "steady" : "NOT STEADY"} after ${Math.round(ms / 1_000)} s of warm-up`;
}
