/** DM15 Changes an operation so that a comparison of its handler goes another way. An operand often is the sender, a field, the time or the
 *  height, and the other operand then says what that should be (Aschermann and others, "Redqueen", 2019). */

import type { WorkloadOperation } from "../../../ledger/modules/chaos_definition.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Layout, ModuleApi } from "../../../types/modules/declaration.ts";
import type { Stream } from "../../trace/streams.ts";
import { type Comparison, isNumeric, type Operand } from "./trace.ts";

/** An operation, and the block in which it runs. */
export interface Attempt {
  readonly operation: WorkloadOperation;
  readonly timeMs: number;
  readonly height: number;
}

/** An attempt that has run. */
export interface Trial extends Attempt {
  readonly comparisons: readonly Comparison[];
}

export interface Steering {
  readonly api: ModuleApi;
  readonly stream: Stream;
  readonly canSend: (account: string) => boolean;
  /** Of the application's source. */
  readonly literals: readonly Operand[];
}

/** An operand, and a value in its place that changes the outcome. */
interface Wish {
  readonly own: Operand;
  readonly wanted: Operand;
}

/** The last comparison mostly decides a refusal. */
const LATER_CHANCE = 0.7;
const COMPUTED_CHANCE = 0.25;
const HEIGHTS_AHEAD_MAX = 128;
const AHEAD_MS_MAX = 10 * 365 * 86_400_000;

/** Undefined if no comparison suggests a change. */
export function steer(trial: Trial, steering: Steering): Attempt | undefined {
  const { stream } = steering;
  for (const comparison of trial.comparisons.toReversed()) {
    if (!stream.chance(LATER_CHANCE)) continue;
    const wishes = wishesOf(comparison, stream);
    const direct = wishes.flatMap((wish) => directChanges(trial, wish, steering));
    const isComputed = direct.length === 0 || stream.chance(COMPUTED_CHANCE);
    const changes = isComputed ? wishes.flatMap((wish) => computedChanges(trial, wish, steering)) : direct;
    if (changes.length > 0) return stream.pick(changes);
  }
  return undefined;
}

/** The same for an operand that an earlier operation has stored, such as a limit or a commitment. Returns each such change. */
export function steerEarlier(earlier: WorkloadOperation, comparison: Comparison, steering: Steering): readonly WorkloadOperation[] {
  return wishesOf(comparison, steering.stream).flatMap(({ own, wanted }) =>
    withField(earlier, (value) => (value === own ? wanted : undefined), steering),
  );
}

/** With a number or text of the source in one field, or as its sender. A handler may look those up in a list without a comparison. */
export function withLiteral(operation: WorkloadOperation, steering: Steering): WorkloadOperation | undefined {
  const { stream, literals, canSend } = steering;
  const literal: Operand | undefined = stream.pick(literals);
  const changes = withField(
    operation,
    (value) => ((typeof value === "string") === (typeof literal === "string") ? literal : undefined),
    steering,
  );
  return typeof literal === "string" && canSend(literal) ? { ...operation, sender: literal as AccountId } : stream.pick(changes);
}

/** With one number a little or much lower or higher. A handler that lacks a comparison suggests no value. */
export function withOtherNumber(operation: WorkloadOperation, steering: Steering): WorkloadOperation {
  const { stream } = steering;
  const otherThan = (value: bigint): bigint => stream.pick([1n, value / 2n, value - 1n, value + 1n, 2n * value]);
  const changes = withField(operation, (value) => (isNumeric(value) ? otherThan(integerOf(value)) : undefined), steering);
  return changes.length === 0 ? operation : stream.pick(changes);
}

function wishesOf([left, right]: Comparison, stream: Stream): readonly Wish[] {
  const sides = [
    [left, right],
    [right, left],
  ] as const;
  return sides.flatMap(([own, other]): Wish | [] => {
    if (typeof own === "string" || typeof other === "string") return own === other ? [] : { own, wanted: other };
    // Which of <, <= and === it was is not kept, so the value lands on the other one, or just beyond it.
    const beyond = own < other ? stream.pick([0, 1]) : own > other ? stream.pick([0, -1]) : stream.pick([-1, 1]);
    return { own, wanted: integerOf(other) + BigInt(beyond) };
  });
}

function directChanges(trial: Trial, { own, wanted }: Wish, steering: Steering): readonly Attempt[] {
  const { operation, timeMs, height } = trial;
  const operations = [...withField(operation, (value) => (value === own ? wanted : undefined), steering)];
  if (own === operation.sender && steering.canSend(wanted as string)) operations.push({ ...operation, sender: wanted as AccountId });
  return [
    ...operations.map((each) => ({ operation: each, timeMs, height })),
    ...(own === timeMs ? later(trial, { ms: Number(wanted) - timeMs }) : []),
    ...(own === height ? later(trial, { heights: Number(wanted) - height }) : []),
  ];
}

/** The operand may be a sum, a difference or a multiple of a field, or the time or the heights that have passed. */
function computedChanges(trial: Trial, { own, wanted }: Wish, steering: Steering): readonly Attempt[] {
  if (typeof own === "string" || typeof wanted !== "bigint") return [];
  const { operation, timeMs, height } = trial;
  const from = integerOf(own);
  const gap = wanted - from;
  const scaled = (value: bigint): bigint => (from === 0n ? wanted : (value * wanted + (gap > 0n ? from - 1n : 0n)) / from);
  const change = steering.stream.pick([(value: bigint) => value + gap, (value: bigint) => value - gap, scaled]);
  const operations = withField(
    operation,
    (value) => (typeof value === typeof own ? change(integerOf(value as number)) : undefined),
    steering,
  );
  const passed = typeof own === "number" ? [{ ms: Number(gap) }, { ms: 1_000 * Number(gap) }, { heights: Number(gap) }] : [];
  return [...operations.map((each) => ({ operation: each, timeMs, height })), ...passed.flatMap((each) => later(trial, each))];
}

function later({ operation, timeMs, height }: Attempt, { ms = 0, heights = 0 }): readonly Attempt[] {
  const isReachable = ms + heights > 0 && ms <= AHEAD_MS_MAX && heights <= HEIGHTS_AHEAD_MAX;
  return isReachable ? [{ operation, timeMs: timeMs + ms, height: height + heights }] : [];
}

/** One operation for each field for which `change` gives another value that it can hold. */
function withField(operation: WorkloadOperation, change: (value: unknown) => Operand | undefined, { api }: Steering): WorkloadOperation[] {
  return Object.entries((api.operations[operation.operation] as Layout).fields).flatMap(([name, field]) => {
    const old = operation.input[name];
    const given = change(old);
    if (given === undefined) return [];
    const value = typeof given === "string" ? given : typeof old === "bigint" ? integerOf(given) : Number(given);
    return value !== old && field.check(value) === undefined ? { ...operation, input: { ...operation.input, [name]: value } } : [];
  });
}

const integerOf = (value: number | bigint): bigint =>
  typeof value === "bigint" ? value : BigInt(Number.isFinite(value) ? Math.round(value) : 0);
