/** HC4 Searches for an order of calls that fits a model and real time. It is Lowe's just-in-time linearization ("Testing for
 *  linearizability", 2017): a walk through the ends of the calls, where a call takes effect only once an end needs it.
 *
 *  Most calls take effect in the order of their ends, and any other choice is a detour. The walk prefers few detours, as a limited
 *  discrepancy search does (Harvey and Ginsberg, 1995). Depth first, it would try every order of later calls before it mends an early one.
 *
 *  Two rules keep it small. A call that fits a state and can leave it alone no longer has to take effect, so reads cause no branch. And a
 *  configuration is skipped if an earlier one had the same state, owed no more and had used no more, so calls of unknown outcome seldom do. */

import type { Call, History } from "./history.ts";
import type { Budget, KnownState } from "./states.ts";

export interface SearchOptions {
  readonly first: KnownState;
  /** The states that the call can lead to. None if it cannot have its output in this state. */
  readonly step: (state: KnownState, call: Call) => readonly KnownState[];
  readonly budget: Budget;
  /** Whether a call that was ok must take effect. Any other may. */
  readonly isRequired: (call: Call) => boolean;
}

/** `last` is the first call at whose end no order is left. */
export type SearchResult = { readonly type: "ordered" | "unfinished" } | { readonly type: "impossible"; readonly last: Call };

/** The moment just before a call that was ok ends. */
export interface Moment {
  readonly ending: Entry;
  /** Calls that will be ok: those invoked since the last moment, and all that are open. */
  readonly arrivals: readonly Entry[];
  readonly open: readonly Entry[];
  /** The newest call of unknown outcome so far. They stay open forever. */
  readonly unknown: Entry | undefined;
}

interface Entry {
  readonly call: Call;
  /** No other call that is open at the same time has it. */
  readonly bit: bigint;
  /** For a call of unknown outcome: the one before it. */
  readonly previous?: Entry | undefined;
}

interface Configuration {
  /** The index of its moment. */
  readonly at: number;
  readonly state: KnownState;
  /** The open calls that must still take effect. */
  readonly owed: bigint;
  /** The open calls that have changed the state. */
  readonly used: bigint;
  /** The last one before it with the same moment and state. */
  earlier: Configuration | undefined;
  /** The lowest goes first: `DETOUR_MOMENTS` for each detour, less one for each moment. */
  rank: number;
  /** Its likeliest successor has been tried. */
  isTried: boolean;
}

/** A configuration stays in memory, so this makes the budget a limit of memory too. */
const CONFIGURATION_STEPS = 10;
const COMPARISONS_PER_STEP = 8;
const DETOUR_MOMENTS = 8;

/** Failed calls are left out. Calls overlap if one is invoked at the very number at which the other ends. Throws TypeError. */
export function momentsOf(history: History): readonly Moment[] {
  if (!history.every(({ outcome, invoked, ended }) => (outcome === "ok" ? invoked <= ended : invoked <= Number.MAX_VALUE)))
    throw new TypeError("each call needs the numbers invoked and ended, and cannot end before it is invoked");
  const invocations = history.filter(({ outcome }) => outcome !== "failed").sort((left, right) => right.invoked - left.invoked);
  const free: bigint[] = [];
  let bits = 0n;
  let open: readonly Entry[] = [];
  let unknown: Entry | undefined;
  const ends = history.filter(({ outcome }) => outcome === "ok").sort((left, right) => left.ended - right.ended);
  return ends.map((ended) => {
    const arrivals: Entry[] = [];
    while ((invocations.at(-1)?.invoked ?? Number.NaN) <= ended.ended) {
      const call = invocations.pop() as Call;
      const bit = free.pop() ?? 1n << bits++;
      if (call.outcome === "ok") arrivals.push({ call, bit });
      else unknown = { call, bit, previous: unknown };
    }
    const all = [...open, ...arrivals].sort((left, right) => right.call.ended - left.call.ended);
    const ending = all.at(-1) as Entry;
    open = all.slice(0, -1);
    free.push(ending.bit);
    return { ending, arrivals, open: all, unknown };
  });
}

export class Search {
  readonly #moments: readonly Moment[];
  readonly #options: SearchOptions;
  /** By moment and state, the newest configuration. */
  readonly #seen: Map<KnownState, Configuration>[] = [];
  /** By rank, those with successors to try. The newest goes first. */
  readonly #waiting = new Map<number, Configuration[]>();
  #waitingCount = 0;
  #lowestRank = 0;

  constructor(moments: readonly Moment[], options: SearchOptions) {
    this.#moments = moments;
    this.#options = options;
    this.#enter({ at: -1, state: options.first, owed: 0n, used: 0n, rank: 0 });
  }

  /** The latest end in the history that it has reached, before its result. */
  get reached(): number {
    return this.#moments[this.#seen.length - 1]?.ending.call.ended ?? 0;
  }

  /** Goes on until the budget is below `stepsLeft`, or below 0. */
  run(stepsLeft: number): SearchResult {
    const { budget } = this.#options;
    const floor = Math.max(0, stepsLeft);
    while (this.#seen.length <= this.#moments.length) {
      if (this.#waitingCount === 0) return { type: "impossible", last: (this.#moments[this.#seen.length - 1] as Moment).ending.call };
      if (budget.steps < floor) return { type: "unfinished" };
      this.#expand(this.#take());
    }
    return { type: "ordered" };
  }

  #expand(from: Configuration): void {
    const { ending, open, unknown } = this.#moments[from.at] as Moment;
    const isOwed = (from.owed & ending.bit) !== 0n;
    if (from.isTried) {
      // The call that ends next is tried first, and those of unknown outcome last.
      for (let entry = unknown; entry !== undefined; entry = entry.previous) this.#apply(from, entry);
      for (const entry of open) if (entry !== ending || !isOwed) this.#apply(from, entry);
      return;
    }
    const isUsed = (from.used & ending.bit) !== 0n;
    if (isOwed) this.#apply(from, ending);
    else this.#enter(isUsed ? { ...from, used: from.used ^ ending.bit } : from);
    // Once the ending call has taken effect, every other one can wait for the next moment.
    if (isUsed) return;
    from.isTried = true;
    from.rank += DETOUR_MOMENTS;
    this.#put(from);
  }

  #enter(from: Omit<Configuration, "earlier" | "isTried">): void {
    const { state, used } = from;
    const at = from.at + 1;
    let { owed } = from;
    for (const { call, bit } of this.#moments[at]?.arrivals ?? [])
      if (this.#options.isRequired(call) && !this.#fits(state, call)) owed |= bit;
    // The first to reach a moment is forgiven its detours, or a history that needs many would be searched breadth first.
    this.#visit({ at, state, owed, used, rank: at === this.#seen.length ? -at : from.rank - 1, earlier: undefined, isTried: false });
  }

  #apply(from: Configuration, { call, bit }: Entry): void {
    const { at, rank } = from;
    this.#options.budget.steps--;
    if ((from.used & bit) !== 0n) return;
    for (const state of this.#options.step(from.state, call)) {
      if (state === from.state) continue;
      let owed = from.owed ^ (from.owed & bit);
      for (const other of (this.#moments[at] as Moment).open)
        if ((owed & other.bit) !== 0n && this.#fits(state, other.call)) owed ^= other.bit;
      this.#visit({ at, state, owed, used: from.used | bit, rank, earlier: undefined, isTried: false });
    }
  }

  /** Whether the call can take effect and leave the state as it is. */
  #fits(state: KnownState, call: Call): boolean {
    return this.#options.step(state, call).includes(state);
  }

  #visit(next: Configuration): void {
    const { at, state, owed, used } = next;
    const { budget } = this.#options;
    const byState = this.#seen[at] ?? new Map<KnownState, Configuration>();
    next.earlier = byState.get(state);
    budget.steps--;
    for (let other = next.earlier, count = 1; other !== undefined; other = other.earlier, count++) {
      if ((other.owed & owed) === other.owed && (other.used & used) === other.used) return;
      if (count % COMPARISONS_PER_STEP === 0) budget.steps--;
    }
    budget.steps -= CONFIGURATION_STEPS;
    this.#seen[at] = byState.set(state, next);
    this.#put(next);
  }

  #put(configuration: Configuration): void {
    const { rank } = configuration;
    const others = this.#waiting.get(rank);
    if (others === undefined) this.#waiting.set(rank, [configuration]);
    else others.push(configuration);
    this.#lowestRank = this.#waitingCount++ === 0 ? rank : Math.min(this.#lowestRank, rank);
  }

  /** One must be waiting. */
  #take(): Configuration {
    for (this.#waitingCount--; ; this.#lowestRank++) {
      const configuration = this.#waiting.get(this.#lowestRank)?.pop();
      if (configuration !== undefined) return configuration;
    }
  }
}
