/** X543 to X545: the goal of `simulate --profit` about a stolen key. A score above 1 is a violation. */

import { z } from "zod";
import type { Evaluation, SearchTarget } from "../../../../../simulator/profit/target.ts";
import { findExitError } from "./exit.ts";
import type { SdkOptions } from "./sdk.ts";
import { describeStep, movesOf, type Step, stepSchema, stolenKeyOf } from "./steps.ts";
import { CASES, Thief } from "./thief.ts";
import { type Entries, openVenue, type Venue } from "./venue.ts";

const GOAL = { name: "guards", about: "a stolen key loses no more than the bound, and the owner gets out", cases: Object.values(CASES) };

export function guardsTarget(revision: number, entries: Entries, sdk?: SdkOptions["sdk"]): SearchTarget<Step> {
  let venue: Venue | undefined;

  async function evaluate(_: string, plan: readonly Step[]): Promise<Evaluation> {
    venue ??= await openVenue(revision, entries);
    venue.restore();
    const thief = new Thief(venue, stolenKeyOf(plan));
    const results = plan.map((step) => thief.play(step));
    venue.background = undefined;
    const { share, text } = thief.books.worst;
    const exitError = share > 1 ? undefined : await findExitError(venue, thief, sdk);
    const score = exitError === undefined ? share : 2;
    return { score, isViolation: score > 1, summary: exitError ?? text, results, cases: [...thief.cases] };
  }

  return {
    goals: [GOAL],
    movesOf: (_, stream) => movesOf(stream),
    evaluate,
    simpler: () => [],
    describe: describeStep,
    mistakeOf(step) {
      const { error } = stepSchema.safeParse(step);
      return error && z.prettifyError(error);
    },
  };
}
