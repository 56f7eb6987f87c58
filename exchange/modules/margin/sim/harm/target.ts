/** X292 to X298: the goals of `simulate --profit` in a crash. */

import { z } from "zod";
import type { Goal, SearchTarget } from "../../../../../simulator/profit/target.ts";
import { assert } from "../../../../../types/assert.ts";
import { Outcomes } from "../outcomes/index.ts";
import { AuctionCheck } from "./auctions.ts";
import { BudgetCheck } from "./budget.ts";
import type { Check, Finding } from "./check.ts";
import { CloseCheck } from "./closes.ts";
import { CollapseCheck } from "./collapse.ts";
import { ExitCheck } from "./exits.ts";
import { checkHarm, HARM_PER_DOLLAR_MAX } from "./harm.ts";
import { LiquidationCheck } from "./liquidations.ts";
import { movesOf, type Outline, simplerSteps } from "./moves.ts";
import { checkPremium } from "./premium.ts";
import { Run } from "./run.ts";
import { describeStep, type Step, stepSchema } from "./steps.ts";
import { SCALED_SETTING, Venue } from "./venue.ts";

interface CrashGoal extends Goal {
  readonly outline: Outline;
  check(venue: Venue, plan: readonly Step[]): Finding & Pick<Run, "results">;
}

/** After its steps a plan runs on for longer than the time between two auctions. */
const TAIL_SECONDS = 6;

const inEveryBlock =
  (Kind: new (run: Run) => Check): CrashGoal["check"] =>
  (venue, plan) => {
    const run = new Run(venue, plan, { outcomes: new Outcomes(SCALED_SETTING) });
    const check = new Kind(run);
    const { results, violation } = run.play(TAIL_SECONDS, check);
    return violation === undefined || check.worst.score > 1 ? { ...check.worst, results } : { score: 2, summary: violation, results };
  };

const TRADING = ["position", "orders", "orders", "lossLimit", "auctions"] as const;

const GOALS: readonly CrashGoal[] = [
  {
    name: "budget",
    about: "orders use no more of a block's capacity than they brought or paid for",
    outline: { first: ["position"], common: TRADING, last: [] },
    check: inEveryBlock(BudgetCheck),
  },
  {
    name: "auction",
    about: "every auction ends",
    outline: { first: ["position", "auctions"], common: TRADING, last: [] },
    check: inEveryBlock(AuctionCheck),
  },
  {
    name: "exit",
    about: "stops, liquidations and closes reach a funded order",
    outline: {
      first: ["trader", "position"],
      common: ["position", "orders", "orders", "lossLimit"],
      last: ["price"],
      later: ["cap", "cap", "auctions"],
    },
    check: inEveryBlock(ExitCheck),
  },
  {
    name: "liquidation",
    about: "it closes no more than it must, and tries every position that has a market",
    outline: { first: ["trader"], common: ["trader", "book", "position", "auctions"], last: ["price"] },
    check: inEveryBlock(LiquidationCheck),
  },
  {
    name: "premium",
    about: "funding follows only orders that could trade for the whole second",
    outline: { first: ["book", "orders"], common: ["orders", "lossLimit", "lossLimit", "lossLimit", "lossLimit"], last: [] },
    check: checkPremium,
  },
  {
    name: "close",
    about: "no cancel or close is refused for lack of room, or for the trader's own orders",
    outline: { first: ["trader"], common: TRADING, last: ["close"] },
    check: inEveryBlock(CloseCheck),
  },
  {
    name: "harm",
    about: `an honest trader loses at most ${HARM_PER_DOLLAR_MAX} times the group's cost`,
    outline: { first: ["trader", "position"], common: TRADING, last: ["price"], later: ["cap"] },
    check: checkHarm,
  },
  {
    name: "collapse",
    about: "at any price level and in a depeg, only large moves take from funds and lenders",
    outline: { first: ["price"], common: ["position", "position", "withdraw", "post"], last: ["price"] },
    check: inEveryBlock(CollapseCheck),
  },
];

function goalOf(wanted: string): CrashGoal {
  const goal = GOALS.find(({ name }) => name === wanted);
  assert(goal !== undefined, "the command has checked the goal");
  return goal;
}

export function crashTarget(revision: number): SearchTarget<Step> {
  let venue: Venue | undefined;
  return {
    goals: GOALS.map(({ name, about }) => ({ name, about })),
    movesOf: (goal, stream) => movesOf(stream, goalOf(goal).outline),
    evaluate(goal, plan) {
      venue ??= new Venue(revision);
      const found = goalOf(goal).check(venue, plan);
      return { ...found, isViolation: found.score > 1 };
    },
    simpler: simplerSteps,
    describe: describeStep,
    mistakeOf(step) {
      const { error } = stepSchema.safeParse(step);
      return error && z.prettifyError(error);
    },
  };
}
