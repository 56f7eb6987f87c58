/** DM15 What the traced copy of an application has done in one block: which branches ran, and how near each comparison came to going the
 *  other way. A site is one branch or comparison in its source. */

import type { CallObserver } from "../../../node/modules/observed_handlers.ts";

export type Operand = number | bigint | string;

export type Comparison = readonly [left: Operand, right: Operand];

export interface TracedCall {
  /** Equal for calls that had the same outcomes at the same sites, in any order and however often. */
  readonly path: number;
  /** The last ones, oldest first. */
  readonly comparisons: readonly Comparison[];
}

/** The methods of `Trace` that stand for operators. */
export const COMPARING_METHODS: Readonly<Record<string, keyof Trace>> = {
  "<": "less",
  "<=": "atMost",
  ">": "greater",
  ">=": "atLeast",
  "===": "same",
  "!==": "other",
};

/** A comparison is less, equal or greater. A branch is taken or not, and its value may be missing. */
const OUTCOMES = 3;
const COMPARISONS_MAX = 16;
/** Up to here each distance counts, as a counter's from its limit. Beyond it only the order of magnitude does. */
const EXACT_DISTANCE_MAX = 16;

class Trace {
  /** By site and outcome, the least distance in this block. It is 0 for all but unequal numbers. */
  readonly distances = new Map<number, number>();
  /** The handlers of this block's operations. */
  readonly operations: TracedCall[] = [];
  /** The path through this block's hooks. */
  hooks = 0;
  /** By site and outcome, the number of the last call that had it. */
  readonly #lastCalls: number[] = [];
  #call = 0;
  #path = 0;
  #comparisons: Comparison[] | undefined;

  addSite(): number {
    return this.#lastCalls.push(...new Array<number>(OUTCOMES).fill(0)) - OUTCOMES;
  }

  beginBlock(): void {
    this.distances.clear();
    this.operations.length = 0;
    this.hooks = 0;
  }

  /** For `loadApplication`. */
  around(observe: CallObserver): CallObserver {
    return (call, run) => {
      const comparisons = call.context?.sender === undefined ? undefined : [];
      this.#call++;
      this.#path = 0;
      this.#comparisons = comparisons;
      try {
        return observe(call, run);
      } finally {
        if (comparisons !== undefined) this.operations.push({ path: this.#path, comparisons });
        else if (call.what.startsWith("the hook")) this.hooks = (this.hooks + this.#path) | 0;
      }
    };
  }

  branch<Value>(site: number, value: Value): Value {
    this.#note(site + (value === undefined || value === null ? 2 : value ? 1 : 0), 0);
    return value;
  }

  less(site: number, left: number, right: number): boolean {
    return this.#compared(site, left, right, left < right);
  }

  atMost(site: number, left: number, right: number): boolean {
    return this.#compared(site, left, right, left <= right);
  }

  greater(site: number, left: number, right: number): boolean {
    return this.#compared(site, left, right, left > right);
  }

  atLeast(site: number, left: number, right: number): boolean {
    return this.#compared(site, left, right, left >= right);
  }

  same(site: number, left: unknown, right: unknown): boolean {
    return this.#compared(site, left, right, left === right);
  }

  other(site: number, left: unknown, right: unknown): boolean {
    return this.#compared(site, left, right, left !== right);
  }

  #compared(site: number, left: unknown, right: unknown, result: boolean): boolean {
    if (isNumeric(left) && isNumeric(right)) {
      const distance = Math.abs(typeof left === typeof right ? Number((left as number) - (right as number)) : Number(left) - Number(right));
      const rounded = distance <= EXACT_DISTANCE_MAX ? Math.ceil(distance) : 2 ** Math.ceil(Math.log2(distance));
      this.#note(site + (left < right ? 0 : left > right ? 2 : 1), rounded);
    } else {
      // A row that is missing differs from one that holds another value.
      this.#note(site + (left === undefined ? 2 : result ? 1 : 0), 0);
      if (typeof left !== "string" || typeof right !== "string") return result;
    }
    if ((this.#comparisons?.push([left, right]) ?? 0) > COMPARISONS_MAX) this.#comparisons?.shift();
    return result;
  }

  #note(outcome: number, distance: number): void {
    if (distance < (this.distances.get(outcome) ?? Number.POSITIVE_INFINITY)) this.distances.set(outcome, distance);
    if (this.#lastCalls[outcome] === this.#call) return;
    this.#lastCalls[outcome] = this.#call;
    const word = Math.imul(outcome + 1, 0x9e37_79b1);
    this.#path = (this.#path + Math.imul(word ^ (word >>> 15), 0x85eb_ca6b)) | 0;
  }
}

/** One for each thread. */
export const TRACE = new Trace();

export const isNumeric = (value: unknown): value is number | bigint => typeof value === "bigint" || Number.isFinite(value);
