/** HC4 Checks a history against a user's sequential model. HC5 If no order fits, it finds the few calls that show it. */

import type { CheckerResult } from "./checker.ts";
import type { Call, History } from "./history.ts";
import { nodeUtil } from "./node_util.ts";
import { copyPlainData } from "./plain_data.ts";
import { type Moment, momentsOf, Search, type SearchOptions } from "./search.ts";
import { type Budget, isSame, type KnownState, States } from "./states.ts";

/** The state after a call, and the output that the call then has. */
interface Step<State, Output> {
  readonly state: State;
  readonly output?: Output | undefined;
}

/** What a correct system does when it gets one call at a time. States are plain data, and no function changes one. States are equal
 *  whatever the order of their sets, maps and objects, so no function may depend on that order. */
export interface Model<State, Input = unknown, Output = unknown> {
  init(): State;
  /** The next state and the output that the call must have, or undefined if it cannot take effect in this state. Where several are right,
   *  return a list of them all. The output is not compared if the call's outcome is unknown. */
  step(state: State, call: Call<Input, Output>): Step<State, Output> | readonly Step<State, Output>[] | undefined;
  /** Calls with different keys do not affect each other, so each key has a state and a search of its own. That is much faster. */
  keyOf?(call: Call<Input, Output>): string | number;
  /** The budget of the search. Beyond it the check is unchecked. Defaults to 20 million, which take some seconds. */
  readonly stepsMax?: number | undefined;
}

type Engine = Omit<SearchOptions, "isRequired"> & { readonly states: States };

/** The search of one key. */
interface Part {
  readonly moments: readonly Moment[];
  readonly states: States;
  readonly search: Search;
  /** What its search has used. */
  steps: number;
}

const STEPS_MAX = 20_000_000;
const TURN_STEPS = 2_000;
const FAIR_TURN_EVERY = 8;
/** A search for fewer calls may take twice the steps that showed the violation, or so many. Optional calls can make it endless. */
const EXPLAINING_STEPS = 100_000;
/** Only so many calls before the last one are tried as optional, since the search grows with the square of their number. */
const RECENT_CALLS = 100;

/** Returns a checker for `runScenario`, which holds if the calls have one order that fits the model and real time. */
export function linearizable<State, Input = unknown, Output = unknown>(
  model: Model<State, Input, Output>,
): (history: History<Input, Output>) => CheckerResult {
  const { stepsMax = STEPS_MAX } = model ?? {};
  if (typeof model?.init !== "function" || typeof model.step !== "function" || !(Number.isSafeInteger(stepsMax) && stepsMax > 0))
    throw new TypeError("linearizable takes { init, step }, and optionally keyOf and a whole number stepsMax");
  return (history) => {
    const budget = { steps: stepsMax };
    let checked = 0;
    // The small ones come first, so that a search that uses up the budget hides the fewest.
    const fresh = partsOf(history, model as Model<unknown>).sort((left, right) => right.length - left.length);
    const begun = new Set<Part>();
    for (let turn = 1; fresh.length + begun.size > 0 && budget.steps >= 0; turn++) {
      const calls = fresh.pop();
      const part = calls === undefined ? nextOf([...begun], turn) : begin(calls, model as Model<unknown>, budget);
      const { steps } = budget;
      const result = part.search.run(steps - TURN_STEPS);
      part.steps += steps - budget.steps;
      begun.add(part);
      if (result.type === "unfinished") continue;
      begun.delete(part);
      part.states.checkAllUnchanged();
      checked += part.moments.length;
      if (result.type === "impossible")
        return { checked, ...explain(part, result.last, engineOf(model as Model<unknown>, { steps: stepsMax })) };
    }
    for (const { states } of begun) states.checkAllUnchanged();
    const advice = "give the model keyOf or a higher stepsMax, or use fewer clients";
    return { checked, ...(fresh.length + begun.size > 0 && { incomplete: `the search used up its ${stepsMax} steps; ${advice}` }) };
  };
}

function begin(calls: History, model: Model<unknown>, budget: Budget): Part {
  const moments = momentsOf(calls);
  const { states, ...engine } = engineOf(model, budget);
  return { moments, states, steps: 0, search: new Search(moments, { ...engine, isRequired: () => true }) };
}

/** Most turns go to the key that is furthest behind in the history, since the earliest violation explains most. The others go round, so
 *  that a hard key does not hide the failure of another. */
function nextOf(parts: readonly Part[], turn: number): Part {
  const rankOf = ({ search, steps }: Part): number => (turn % FAIR_TURN_EVERY === 0 ? steps : search.reached);
  return parts.reduce((best, part) => (rankOf(part) < rankOf(best) ? part : best));
}

function partsOf(history: History, model: Model<unknown>): History[] {
  if (model.keyOf === undefined) return [history];
  const parts = Map.groupBy(history, (call) => {
    const key = model.keyOf?.(call);
    // Objects are never equal, and calls that are alone in their parts would hide every anomaly.
    if (typeof key !== "string" && typeof key !== "number") throw new TypeError("keyOf must return a string or a number");
    return key;
  });
  return [...parts.values()];
}

function engineOf(model: Model<unknown>, budget: Budget): Engine {
  const states = new States(budget);
  function step(state: KnownState, call: Call): readonly KnownState[] {
    const result = model.step(state, call);
    const alternatives = (Array.isArray(result) ? result : result === undefined ? [] : [result]) as readonly Step<unknown, unknown>[];
    budget.steps -= Math.max(1, alternatives.length);
    states.checkUnchanged(state);
    const found: KnownState[] = [];
    for (const next of alternatives) {
      if (typeof next !== "object" || next === null || !("state" in next))
        throw new TypeError("step must return { state, output }, a list of those, or undefined");
      if (call.outcome === "ok" && !isSameOutput(next.output, call.output)) continue;
      found.push(next.state === state ? state : states.find(next.state, state));
    }
    return found;
  }
  return { first: states.find(model.init()), step, budget, states };
}

/** Prototypes do not count, since either value may come from another context. 0 and -0 are one output, as they are one state. */
function isSameOutput(expected: unknown, recorded: unknown): boolean {
  if (Object(expected) !== expected || Object(recorded) !== recorded) return isSame(expected, recorded);
  const { isDeepStrictEqual } = nodeUtil();
  return isDeepStrictEqual(expected, recorded) || isDeepStrictEqual(copyPlainData(expected), copyPlainData(recorded));
}

/** Leaving a call out could make a read of its value look wrong. So the calls outside the result stay, and only need not take effect.
 *  Each round finds the oldest call that is needed beside the newer ones, as QuickXplain does. */
function explain({ moments: all, steps }: Part, last: Call, engine: Engine): Pick<CheckerResult, "violation" | "calls"> {
  const moments = all.slice(0, all.findIndex(({ ending }) => ending.call === last) + 1);
  const needed = [last];
  const before = moments.slice(0, -1).map(({ ending }) => ending.call);
  const settled = before.slice(0, -RECENT_CALLS);
  let candidates = before.slice(-RECENT_CALLS).reverse();
  let isOver = false;
  /** Whether the needed calls and so many candidates have no order. */
  const suffices = (count: number): boolean => {
    const required = new Set([...settled, ...needed, ...candidates.slice(0, count)]);
    const search = new Search(moments, { ...engine, isRequired: (call) => required.has(call) });
    const { type } = search.run(engine.budget.steps - Math.max(2 * steps, EXPLAINING_STEPS));
    isOver = type === "unfinished";
    return type === "impossible";
  };
  while (candidates.length > 0) {
    let tooFew = -1;
    let enough = candidates.length;
    while (enough - tooFew > 1 && !isOver) {
      const count = Math.min(2 * (tooFew + 1), Math.floor((tooFew + enough) / 2));
      if (suffices(count)) enough = count;
      else tooFew = count;
    }
    candidates = candidates.slice(0, enough);
    if (isOver) break;
    needed.push(...candidates.splice(-1));
  }
  engine.states.checkAllUnchanged();
  const calls = [...needed, ...candidates];
  const lead = calls.length === 1 ? "The model cannot explain this call" : `No order of these ${calls.length} calls fits the model`;
  const note = candidates.length === 0 ? "" : " Fewer may show it too, but the search used up its steps.";
  return { violation: `${lead}, whichever other ${settled.length === 0 ? "" : "recent "}calls took effect.${note}`, calls };
}
