/** X480 to X486: the goals of `simulate --profit` about who bears a loss. A score from 1 on is a violation. */

import { z } from "zod";
import type { Evaluation, SearchTarget } from "../../../../../../simulator/profit/target.ts";
import { movesOf, simplerSteps } from "./moves.ts";
import { Player } from "./player.ts";
import { describeStep, type Step, stepSchema } from "./steps.ts";
import { type Terms, Venue } from "./venue.ts";
import { CASES } from "./verdict.ts";

const GOALS = [
  {
    name: "portfolio",
    about: "a bankruptcy moves only its deficit, debts stay within the pool, and cash can leave",
    cases: CASES.portfolio,
  },
  {
    name: "segregated",
    about: "what holds under portfolio margin, and options and loans cost no fund anything",
    cases: [...CASES.portfolio, ...CASES.segregated],
  },
];

export function lossesTarget(revision: number): SearchTarget<Step> {
  const venues = new Map<string, Venue>();

  function evaluate(goal: string, plan: readonly Step[]): Evaluation {
    const terms: Terms = { revision, margin: goal as Terms["margin"], isIsolated: plan.some(({ move }) => move === "isolate") };
    const key = JSON.stringify(terms);
    if (!venues.has(key)) venues.set(key, new Venue(terms));
    const { verdict, results } = new Player(venues.get(key) as Venue, terms, plan);
    const cases = [...verdict.cases];
    const violations = [...verdict.violations.values()].sort((left, right) => right.dollars - left.dollars);
    const [worst] = violations;
    if (worst !== undefined)
      return {
        score: 1 + worst.dollars / 1_000,
        isViolation: true,
        summary: violations.map(({ text }) => text).join("; "),
        results,
        cases,
      };
    // Nothing comes near to breaking these invariants, so the climb looks for plans that test many cases at once.
    const score = cases.length / (1 + CASES.portfolio.length + CASES.segregated.length);
    return { score, isViolation: false, summary: `all holds in ${cases.length} cases`, results, cases };
  }

  return {
    goals: GOALS,
    movesOf: (goal, stream) => movesOf(stream, { apartChance: goal === "segregated" ? 0.5 : 0.2 }),
    evaluate,
    simpler: simplerSteps,
    describe: describeStep,
    mistakeOf(step) {
      const { error } = stepSchema.safeParse(step);
      return error && z.prettifyError(error);
    },
  };
}
