/** HC4 Checks a history against a user's sequential model. HC5 If no order fits, it finds the few calls that show it. */

import { messageOf } from "../../command/failure.ts";
import type { CheckerResult } from "./checker.ts";
import { stateKeyOf } from "./edn.ts";
import type { Call, History } from "./history.ts";
import { nodeUtil } from "./node_util.ts";
import { copyPlainData } from "./plain_data.ts";
import { type KeyedState, type Moment, momentsOf, type SearchOptions, search } from "./search.ts";

/** The state after a call, and the output that the call then has. */
interface Step<State, Output> {
  readonly state: State;
  readonly output?: Output | undefined;
}

/** What a correct system does when it gets one call at a time. States are plain data, and no function changes one. */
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

type Engine = Omit<SearchOptions, "isRequired">;

interface Failure {
  readonly moments: readonly Moment[];
  readonly last: Call;
}

const STEPS_MAX = 20_000_000;
/** A large state takes longer to compare, and more memory. */
const CHARACTERS_PER_STEP = 16;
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
    const engine = engineOf(model as Model<unknown>, stepsMax);
    const failures: Failure[] = [];
    let checked = 0;
    let isExhausted = false;
    // The small ones come first, so that one that uses up the budget hides the fewest.
    for (const part of partsOf(history, model as Model<unknown>).sort((left, right) => left.length - right.length)) {
      const moments = momentsOf(part);
      const result = search(moments, { ...engine, isRequired: () => true });
      if (result.type === "impossible") failures.push({ moments, last: result.last });
      if (result.type === "exhausted") isExhausted = true;
      else checked += moments.length;
    }
    const [failure] = failures.sort((left, right) => left.last.ended - right.last.ended);
    if (failure !== undefined) return { checked, ...explain(failure, engineOf(model as Model<unknown>, stepsMax)) };
    const advice = "give the model keyOf or a higher stepsMax, or use fewer clients";
    return { checked, ...(isExhausted && { incomplete: `the search used up its ${stepsMax} steps; ${advice}` }) };
  };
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

function engineOf(model: Model<unknown>, stepsMax: number): Engine {
  const budget = { steps: stepsMax };
  function keyed(value: unknown): KeyedState {
    try {
      const key = stateKeyOf(value);
      budget.steps -= 1 + Math.floor(key.length / CHARACTERS_PER_STEP);
      return { key, value };
    } catch (cause) {
      throw new TypeError(`the model's state cannot be compared: ${messageOf(cause)}`, { cause });
    }
  }
  function step(state: KeyedState, call: Call): readonly KeyedState[] {
    const result = model.step(state.value, call);
    const alternatives = (Array.isArray(result) ? result : result === undefined ? [] : [result]) as readonly Step<unknown, unknown>[];
    budget.steps -= Math.max(1, alternatives.length);
    if (typeof state.value === "object" && keyed(state.value).key !== state.key)
      throw new TypeError("step has changed its state, which the search still needs; return a changed copy");
    const states: KeyedState[] = [];
    for (const next of alternatives) {
      if (!("state" in Object(next))) throw new TypeError("step must return { state, output }, a list of those, or undefined");
      if (call.outcome === "ok" && !isSameOutput(next.output, call.output)) continue;
      states.push(next.state === state.value ? state : keyed(next.state));
    }
    return states;
  }
  return { first: keyed(model.init()), step, budget };
}

/** Prototypes do not count, since either value may come from another context. */
function isSameOutput(expected: unknown, recorded: unknown): boolean {
  if (Object(expected) !== expected || Object(recorded) !== recorded) return Object.is(expected, recorded);
  const { isDeepStrictEqual } = nodeUtil();
  return isDeepStrictEqual(expected, recorded) || isDeepStrictEqual(copyPlainData(expected), copyPlainData(recorded));
}

/** Leaving a call out could make a read of its value look wrong. So the calls outside the result stay, and only need not take effect.
 *  Each round finds the oldest call that is needed beside the newer ones, as QuickXplain does. */
function explain({ moments: all, last }: Failure, engine: Engine): Pick<CheckerResult, "violation" | "calls"> {
  const moments = all.filter(({ ending }) => ending.call.ended <= last.ended);
  const needed = [last];
  const before = moments.slice(0, -1).map(({ ending }) => ending.call);
  const settled = before.slice(0, -RECENT_CALLS);
  let candidates = before.slice(-RECENT_CALLS).reverse();
  /** Whether the needed calls and so many candidates have no order. */
  const suffices = (count: number): boolean => {
    const required = new Set([...settled, ...needed, ...candidates.slice(0, count)]);
    return search(moments, { ...engine, isRequired: (call) => required.has(call) }).type === "impossible";
  };
  while (candidates.length > 0) {
    let tooFew = -1;
    let enough = candidates.length;
    while (enough - tooFew > 1 && engine.budget.steps >= 0) {
      const count = Math.min(2 * (tooFew + 1), Math.floor((tooFew + enough) / 2));
      if (suffices(count)) enough = count;
      else tooFew = count;
    }
    candidates = candidates.slice(0, enough);
    if (engine.budget.steps < 0) break;
    needed.push(...candidates.splice(-1));
  }
  const calls = [...needed, ...candidates];
  const lead = calls.length === 1 ? "The model cannot explain this call" : `No order of these ${calls.length} calls fits the model`;
  const note = candidates.length === 0 ? "" : " Fewer may show it too, but the search used up its steps.";
  return { violation: `${lead}, whichever other ${settled.length === 0 ? "" : "recent "}calls took effect.${note}`, calls };
}
