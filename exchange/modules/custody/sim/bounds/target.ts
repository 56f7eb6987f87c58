/** CU131 to CU139: the goals of `simulate --profit` about a theft from custody. A score from 1 on is a violation. */

import { z } from "zod";
import type { SimulatedModule } from "../../../../../chaos/module_sim.ts";
import type { Evaluation, SearchTarget } from "../../../../../simulator/profit/target.ts";
import { assert } from "../../../../../types/assert.ts";
import { dollarsOf } from "./books.ts";
import { checkCover } from "./cover.ts";
import { movesOf } from "./moves.ts";
import { Player } from "./player.ts";
import { describeStep, type Step, stepSchema } from "./steps.ts";
import { THREATS, type Threat } from "./threats.ts";
import { Venue } from "./venue.ts";
import { checkWindDown } from "./wind_down.ts";

export function boundsTarget(revision: number, modules: readonly SimulatedModule[]): SearchTarget<Step> {
  let venue: Venue | undefined;

  function evaluate(goal: string, plan: readonly Step[]): Evaluation {
    const threat = threatOf(goal);
    venue ??= new Venue(modules, revision);
    const player = new Player(venue, threat);
    const results = plan.map((step) => player.play(step));
    const shortfall = checkWindDown(player);
    const cover = checkCover(player);
    const { violations } = player.books;
    const wanted = threat.cases ?? [];
    const cases = wanted.filter((each) => player.books.cases.has(each));
    if (violations.size > 0) return { score: 1, isViolation: true, summary: [...violations.values()].join("; "), results, cases };
    const bill = cover === undefined ? "no repair is possible" : `the venue covers ${dollarsOf(cover)}`;
    const summary = `a wind-down lacks ${dollarsOf(shortfall)}, and ${bill}`;
    // A plan may reach a bound without being near a fault, so the climb looks for plans that test many cases at once.
    return { score: cases.length / (1 + wanted.length), isViolation: false, summary, results, cases };
  }

  return {
    goals: THREATS.map(({ name, about, cases = [] }) => ({ name, about, cases })),
    movesOf: (goal, stream) => movesOf(stream, threatOf(goal)),
    evaluate,
    simpler: () => [],
    describe: describeStep,
    mistakeOf(step) {
      const { error } = stepSchema.safeParse(step);
      return error && z.prettifyError(error);
    },
  };
}

function threatOf(goal: string): Threat {
  const threat = THREATS.find(({ name }) => name === goal);
  assert(threat !== undefined, "the goal is one of this target's");
  return threat;
}
