/** What the search for profit needs to know of its subject: the trading modules, or a user's application. */

import type { Stream } from "../../chaos/trace/streams.ts";

export interface Goal {
  readonly name: string;
  /** The invariant, in one line. */
  readonly about: string;
  /** X486: what some plan must have put to the test, or the search is inconclusive. */
  readonly cases?: readonly string[];
}

export interface Evaluation {
  /** The search raises it. Of two violations, the worse has the higher score, and both are above 0. */
  readonly score: number;
  readonly isViolation: boolean;
  /** The outcome in one line, with its figures. */
  readonly summary: string;
  /** For each step, its kind and what became of it. */
  readonly results: readonly StepResult[];
  /** Those of the goal's cases that the plan has put to the test. */
  readonly cases?: readonly string[];
}

export interface StepResult {
  readonly kind: string;
  readonly isAccepted: boolean;
  readonly text: string;
}

/** The random choices of one climb. */
export interface Moves<Step> {
  /** The climb starts from the best of so many random plans. */
  readonly firstPlans: number;
  samplePlan(): readonly Step[];
  /** A step to add to this plan. */
  sampleStep(plan: readonly Step[]): Step;
  /** A plan that differs in the arguments of the step at this position. */
  vary(plan: readonly Step[], at: number): readonly Step[];
}

/** Steps are JSON values. */
export interface SearchTarget<Step = unknown> {
  readonly goals: readonly Goal[];
  movesOf(goal: string, stream: Stream): Moves<Step>;
  /** Runs a plan from the same first state, so the same plan has the same result. */
  evaluate(goal: string, plan: readonly Step[]): Evaluation | Promise<Evaluation>;
  /** Steps that are plainer than this one. Repeating it must come to an end. */
  simpler(step: Step): readonly Step[];
  describe(step: Step): string;
  /** What is wrong with a step of a file; undefined if nothing is. */
  mistakeOf(step: unknown): string | undefined;
}
