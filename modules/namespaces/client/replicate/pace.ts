/** SM7: measures how fast the machine applies this replica's own entries, and says how many it can still apply in time. The machine's time
 *  for other writers' entries counts too, so the replicas together stay within its rate. Pure: times come in as arguments. */

export interface Pace {
  /** Whether the machine has applied an own entry yet. */
  readonly isMeasured: boolean;
  /** How many own entries the machine applies in a third of the deadline. The rest of that is for the chain, and for the next batch. */
  readonly entriesMax: number;
  /** Whether a call that has waited so long would miss its deadline behind that many entries. */
  isTooLate(call: { readonly waitedMs: number; readonly entriesAhead: number }): boolean;
  /** A frame is sent while none is under way. `machineMs` is the machine's total time so far. */
  begin(machineMs: number): void;
  noteApplied(frame: { readonly entries: number; readonly machineMs: number; readonly nowMs: number }): void;
}

/** Before the first measurement. */
const FIRST_ENTRIES_MAX = 128;
/** The share of its deadline by which a call's result must be expected. */
const IN_TIME_SHARE = 0.8;

export function createPace(deadlineMs: number): Pace {
  const periodMs = deadlineMs / 3;
  let current = { fromMs: Number.NEGATIVE_INFINITY, entries: 0, machineMs: 0 };
  let previous = current;
  let countedMs = 0;
  const entries = (): number => previous.entries + current.entries;
  const msPerEntry = (): number => (previous.machineMs + current.machineMs) / Math.max(1, entries());

  return {
    get isMeasured() {
      return entries() > 0;
    },
    get entriesMax() {
      return entries() === 0 ? FIRST_ENTRIES_MAX : Math.floor(periodMs / msPerEntry()) + 1;
    },
    isTooLate: ({ waitedMs, entriesAhead }) => waitedMs + (entriesAhead + 1) * msPerEntry() > IN_TIME_SHARE * deadlineMs,
    begin(machineMs) {
      countedMs = machineMs;
    },
    noteApplied(frame) {
      if (frame.nowMs - current.fromMs > periodMs) {
        previous = current;
        current = { fromMs: frame.nowMs, entries: 0, machineMs: 0 };
      }
      current.entries += frame.entries;
      current.machineMs += frame.machineMs - countedMs;
      countedMs = frame.machineMs;
    },
  };
}
