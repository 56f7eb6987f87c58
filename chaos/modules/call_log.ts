/** DM5 A handler must be a function of its input, its context and what the context's functions return. This file records one call of a handler with
 *  everything that it asked and was answered, and replays the call against those responses. A handler that then acts differently depends on
 *  something else. A deterministic handler never does, whatever the tables hold by then. */

import { inspect } from "node:util";

/** A handler, bound to its input. */
export type BoundHandler<Context> = (context: Context) => unknown;

type Outcome = { readonly value: unknown } | { readonly thrown: unknown };

export interface RecordedCall<Context> {
  readonly context: Context;
  /** Calls of the context's functions, in order. */
  readonly steps: readonly { readonly request: string; readonly outcome: Outcome }[];
  readonly outcome: Outcome;
  /** The outcome in words. */
  readonly ending: string;
}

/** What the handler did at one point of the recorded call, and what it did there in the replay. */
export interface Divergence {
  readonly recorded: string;
  readonly replayed: string;
}

export function recordCall<Context>(handler: BoundHandler<Context>, context: Context): RecordedCall<Context> {
  const steps: RecordedCall<Context>["steps"][number][] = [];
  const watched = intercept(context, "", (request, perform) => {
    const outcome = outcomeOf(perform);
    steps.push({ request, outcome });
    return deliver(outcome);
  });
  const outcome = outcomeOf(() => handler(watched));
  return { context, steps, outcome, ending: describeOutcome(outcome) };
}

/** Touches no state: the context's functions give the recorded responses. Undefined if the handler acts as it did. */
export function replayCall<Context>(handler: BoundHandler<Context>, call: Omit<RecordedCall<Context>, "outcome">): Divergence | undefined {
  let position = 0;
  let divergence: Divergence | undefined;
  const compare = (replayed: string): void => {
    const recorded = call.steps[position]?.request ?? call.ending;
    if (recorded !== replayed) divergence ??= { recorded, replayed };
  };
  const stub = intercept(call.context, "", (request) => {
    compare(request);
    const step = call.steps[position++];
    if (divergence !== undefined || step === undefined) throw new Error("the replay has left the recorded call");
    return deliver(step.outcome);
  });
  compare(describeOutcome(outcomeOf(() => handler(stub))));
  return divergence;
}

/** On one line, with nothing left out. */
export const describeValue = (value: unknown): string =>
  inspect(value, {
    depth: 6,
    sorted: true,
    compact: true,
    breakLength: Number.POSITIVE_INFINITY,
    maxArrayLength: null,
    maxStringLength: null,
  });

const describeOutcome = (outcome: Outcome): string => ("thrown" in outcome ? "threw" : `returned ${describeValue(outcome.value)}`);

function outcomeOf(act: () => unknown): Outcome {
  try {
    return { value: act() };
  } catch (thrown) {
    return { thrown };
  }
}

/** Returns or throws what was recorded. A value is copied, since the receiver may change it. */
export function deliver(outcome: Outcome): unknown {
  if ("thrown" in outcome) throw outcome.thrown;
  return outcome.value instanceof Promise ? outcome.value : structuredClone(outcome.value);
}

/** A copy of a tree of plain objects in which every function and getter calls `onCall` instead. */
function intercept<Tree>(tree: Tree, path: string, onCall: (request: string, perform: () => unknown) => unknown): Tree {
  if (typeof tree === "function") {
    return ((...args: unknown[]) => onCall(`called ${path}(${args.map(describeValue).join(", ")})`, () => tree(...args))) as Tree;
  }
  if (typeof tree !== "object" || tree === null) return tree;
  if (tree instanceof Uint8Array) return tree.slice() as Tree;
  const copy = {};
  for (const [name, { get, value }] of Object.entries(Object.getOwnPropertyDescriptors(tree))) {
    const at = path === "" ? name : `${path}.${name}`;
    const access = get === undefined ? { value: intercept(value, at, onCall) } : { get: () => onCall(`read ${at}`, () => get.call(tree)) };
    Object.defineProperty(copy, name, { ...access, enumerable: true });
  }
  return copy as Tree;
}
