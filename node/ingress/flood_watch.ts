/** Detects floods of refused client transactions, and whether priority transactions such as cancels were seen lately. While both are
 *  present, admission control lowers the backlog bound for the flooding addresses, so that blocks stay small and priority transactions
 *  quick. Time is an argument (W8). */

/** A flood has refused work ≥ REFUSED_FACTOR_MIN × admitted work. Clients that obey `retryAfterMs` normally stay below that (W2). */
const REFUSED_FACTOR_MIN = 3;
/** The least refused work of a flood, so that a short burst is none. An address needs less, since a flood may come from many. */
const REFUSED_WORK_MIN = { lane: 256, address: 16 } as const;
/** Both sums halve in this time. */
const HALF_LIFE_MS = 1_000;
const PRIORITY_RECENT_MS = 5_000;

/** The work that was lately admitted and refused, of a lane or of one address. */
export class FloodWatch {
  readonly #refusedMin: number;
  #admitted = 0;
  #refused = 0;
  #halvedAtMs = Number.NEGATIVE_INFINITY;

  constructor(of: keyof typeof REFUSED_WORK_MIN) {
    this.#refusedMin = REFUSED_WORK_MIN[of];
  }

  /** Records admission control's result for so much work. */
  note(result: "admitted" | "refused", work: number): void {
    if (result === "admitted") this.#admitted += work;
    else this.#refused += work;
  }

  isFlooding(nowMs: number): boolean {
    if (nowMs - this.#halvedAtMs >= HALF_LIFE_MS) {
      const left = 2 ** ((this.#halvedAtMs - nowMs) / HALF_LIFE_MS);
      this.#admitted *= left;
      this.#refused *= left;
      this.#halvedAtMs = nowMs;
    }
    return this.#refused >= Math.max(this.#refusedMin, REFUSED_FACTOR_MIN * this.#admitted);
  }
}

/** Returns a function that tells whether a transaction has gained priority lately. `urgentTotal` counts all that ever have. */
export function createPriorityWatch(urgentTotal: () => number): (nowMs: number) => boolean {
  let prioritySeen = 0;
  let priorityAtMs = Number.NEGATIVE_INFINITY;
  let lookedAtMs = Number.NEGATIVE_INFINITY;
  return (nowMs) => {
    // What gained priority since the last look may be as old as that look.
    if (urgentTotal() !== prioritySeen) priorityAtMs = lookedAtMs;
    prioritySeen = urgentTotal();
    lookedAtMs = nowMs;
    return nowMs - priorityAtMs < PRIORITY_RECENT_MS;
  };
}
