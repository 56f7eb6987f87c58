/** HC4 Searches for an order of calls that fits a model and real time. It is Lowe's just-in-time linearization ("Testing for
 *  linearizability", 2017): a depth-first walk through the ends of the calls, where a call takes effect only once an end needs it.
 *
 *  Two rules keep it small. A call that fits a state and can leave it alone no longer has to take effect, so reads cause no branch. And a
 *  configuration is skipped if an earlier one had the same state, owed no more and had used no more, so calls of unknown outcome seldom do. */

import type { Call, History } from "./history.ts";

/** States with the same key are equal. */
export interface KeyedState {
  readonly key: string;
  readonly value: unknown;
}

export interface SearchOptions {
  readonly first: KeyedState;
  /** The states that the call can lead to. None if it cannot have its output in this state. */
  readonly step: (state: KeyedState, call: Call) => readonly KeyedState[];
  /** The search subtracts what it uses, and ends below 0. */
  readonly budget: { steps: number };
  /** Whether a call that was ok must take effect. Any other may. */
  readonly isRequired: (call: Call) => boolean;
}

/** `last` is the first call at whose end no order is left. */
export type SearchResult = { readonly type: "ordered" | "exhausted" } | { readonly type: "impossible"; readonly last: Call };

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
  readonly state: KeyedState;
  /** The open calls that must still take effect. */
  readonly owed: bigint;
  /** The open calls that have changed the state. */
  readonly used: bigint;
  /** Its likeliest successor has been tried. */
  isTried: boolean;
}

/** A configuration stays in memory, so this makes the budget a limit of memory too. */
const CONFIGURATION_STEPS = 10;

/** Failed calls are left out. */
export function momentsOf(history: History): readonly Moment[] {
  const invocations = history.filter(({ outcome }) => outcome !== "failed").sort((left, right) => right.invoked - left.invoked);
  const free: bigint[] = [];
  let bits = 0n;
  let open: readonly Entry[] = [];
  let unknown: Entry | undefined;
  const ends = history.filter(({ outcome }) => outcome === "ok").sort((left, right) => left.ended - right.ended);
  return ends.map((ended) => {
    const arrivals: Entry[] = [];
    while ((invocations.at(-1)?.invoked ?? ended.ended) < ended.ended) {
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

export function search(moments: readonly Moment[], { first, step, budget, isRequired }: SearchOptions): SearchResult {
  const seen: Map<string, Configuration[]>[] = [];
  const stack: Configuration[] = [];

  function visit(next: Omit<Configuration, "isTried">): void {
    const byState = seen[next.at] ?? new Map<string, Configuration[]>();
    const others = byState.get(next.state.key) ?? [];
    budget.steps -= 1 + (others.length >> 3);
    if (others.some(({ owed, used }) => (owed & next.owed) === owed && (used & next.used) === used)) return;
    const configuration = { at: next.at, state: next.state, owed: next.owed, used: next.used, isTried: false };
    budget.steps -= CONFIGURATION_STEPS;
    others.push(configuration);
    seen[next.at] = byState.set(next.state.key, others);
    stack.push(configuration);
  }

  /** The bits of those calls that do not fit the state as it is. */
  const unfitOf = (entries: readonly Entry[], state: KeyedState): bigint =>
    entries.reduce((bits, { call, bit }) => (step(state, call).some(({ key }) => key === state.key) ? bits : bits | bit), 0n);

  function enter({ at, state, owed, used }: Omit<Configuration, "isTried">): void {
    const required = moments[at]?.arrivals.filter(({ call }) => isRequired(call)) ?? [];
    visit({ at, state, owed: owed | unfitOf(required, state), used });
  }

  function apply(from: Configuration, { call, bit }: Entry): void {
    budget.steps--;
    if ((from.used & bit) !== 0n) return;
    for (const state of step(from.state, call)) {
      if (state.key === from.state.key) continue;
      const owing = (moments[from.at] as Moment).open.filter((other) => other.bit !== bit && (from.owed & other.bit) !== 0n);
      visit({ at: from.at, state, owed: unfitOf(owing, state), used: from.used | bit });
    }
  }

  enter({ at: 0, state: first, owed: 0n, used: 0n });
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const moment = moments[top.at];
    if (moment === undefined) return { type: "ordered" };
    if (budget.steps < 0) return { type: "exhausted" };
    const { ending, open, unknown } = moment;
    if (top.isTried) {
      stack.pop();
      // The stack tries the call that ends next first, and those of unknown outcome last.
      for (let entry = unknown; entry !== undefined; entry = entry.previous) apply(top, entry);
      for (const entry of open) apply(top, entry);
    } else if ((top.owed & ending.bit) === 0n) enter({ ...top, at: top.at + 1, used: top.used & ~ending.bit });
    else apply(top, ending);
    top.isTried = true;
  }
  return { type: "impossible", last: (moments[seen.length - 1] as Moment).ending.call };
}
