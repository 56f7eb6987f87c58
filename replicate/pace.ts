/** SM7: measures how fast the machine applies this replica's own entries, and says how many it can still apply in time. The machine's time
 *  for other writers' entries counts too, so the replicas together stay within its rate. Pure: times come in as arguments. */

export interface Pace {
  /** How many own entries the machine applies in a third of the deadline, at its mean rate. Infinite before the first measurement. */
  readonly backlogMax: number;
  /** How many own entries may be under way. The next ones may cost far more than those measured, so this at most doubles in a round trip. */
  inFlightMax(nowMs: number): number;
  /** Whether a call that has waited so long would miss its deadline behind that many entries. */
  isTooLate(call: { readonly waitedMs: number; readonly entriesAhead: number }): boolean;
  /** A frame is sent while none is under way. `machineMs` is the machine's total time so far. */
  begin(machineMs: number): void;
  noteApplied(frame: { readonly entries: number; readonly machineMs: number; readonly nowMs: number }): void;
}

/** Slow start begins with so many entries. */
const FIRST_ENTRIES_MAX = 4;
/** The share of its deadline by which a call's result must be expected. */
const IN_TIME_SHARE = 0.8;

export function createPace(deadlineMs: number): Pace {
  // The rest of the deadline is for the chain, and for the next batch.
  const periodMs = deadlineMs / 3;
  let current = { fromMs: Number.NEGATIVE_INFINITY, entries: 0, machineMs: 0 };
  let previous = current;
  let lastBatch = { entries: 0, machineMs: 0 };
  let countedMs = 0;
  const meanMs = (): number => msPerEntryOf(previous.machineMs + current.machineMs, previous.entries + current.entries);
  // Many cheap entries in the mean would hide that the present ones are costly.
  const expectedMs = (): number => Math.max(meanMs(), msPerEntryOf(lastBatch.machineMs, lastBatch.entries));
  const entriesInPeriod = (msPerEntry: number): number => Math.floor(periodMs / msPerEntry) + 1;

  return {
    get backlogMax() {
      return entriesInPeriod(meanMs());
    },
    inFlightMax(nowMs) {
      const recent = [previous, current].filter(({ fromMs }) => nowMs - fromMs <= 2 * periodMs);
      const applied = recent.reduce((sum, { entries }) => sum + entries, 0);
      return Math.min(FIRST_ENTRIES_MAX + applied, entriesInPeriod(expectedMs()));
    },
    isTooLate: ({ waitedMs, entriesAhead }) => waitedMs + (entriesAhead + 1) * expectedMs() > IN_TIME_SHARE * deadlineMs,
    begin(machineMs) {
      countedMs = machineMs;
    },
    noteApplied(frame) {
      if (frame.nowMs - current.fromMs > periodMs) {
        previous = current;
        current = { fromMs: frame.nowMs, entries: 0, machineMs: 0 };
      }
      const machineMs = frame.machineMs - countedMs;
      // The further frames of a batch add no time.
      if (machineMs > 0) lastBatch = { entries: 0, machineMs };
      lastBatch.entries += frame.entries;
      current.entries += frame.entries;
      current.machineMs += machineMs;
      countedMs = frame.machineMs;
    },
  };
}

const msPerEntryOf = (machineMs: number, entries: number): number => machineMs / Math.max(1, entries);
