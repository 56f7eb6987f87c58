/** W8: tells whether a lane is flooded while the chain has urgent work. Time is an argument. */

export interface FloodWatch {
  /** Records admission control's verdict on so much work. */
  note(verdict: "admitted" | "refused", work: number): void;
  isReserving(nowMs: number): boolean;
}

/** Clients that keep to the pauses of W2 are refused less than this many times what is admitted, unless they ask for far too much. */
const REFUSED_FACTOR_MIN = 3;
/** A short burst is no flood. */
const REFUSED_WORK_MIN = 256;
/** Both sums halve in this time. */
const HALF_LIFE_MS = 1_000;
const URGENT_RECENT_MS = 5_000;

/** `urgentTotal` counts the transactions that have become urgent so far. */
export function createFloodWatch(urgentTotal: () => number): FloodWatch {
  const sums = { admitted: 0, refused: 0 };
  let halvedAtMs = Number.NEGATIVE_INFINITY;
  let urgentSeen = 0;
  let urgentAtMs = Number.NEGATIVE_INFINITY;
  let lookedAtMs = Number.NEGATIVE_INFINITY;
  return {
    note(verdict, work) {
      sums[verdict] += work;
    },
    isReserving(nowMs) {
      if (nowMs - halvedAtMs >= HALF_LIFE_MS) {
        const left = 2 ** ((halvedAtMs - nowMs) / HALF_LIFE_MS);
        sums.admitted *= left;
        sums.refused *= left;
        halvedAtMs = nowMs;
      }
      // What became urgent since the last look may be as old as that look.
      if (urgentTotal() !== urgentSeen) urgentAtMs = lookedAtMs;
      urgentSeen = urgentTotal();
      lookedAtMs = nowMs;
      return nowMs - urgentAtMs < URGENT_RECENT_MS && sums.refused >= Math.max(REFUSED_WORK_MIN, REFUSED_FACTOR_MIN * sums.admitted);
    },
  };
}
