/** X173 to X176: the invariants that `simulate --profit` attacks, and the scores that lead the search towards them. A score from 1 on is
 *  a violation. */

import { z } from "zod";
import type { Evaluation, SearchTarget } from "../../../../../simulator/profit/target.ts";
import { START_PRICE } from "../fixture.ts";
import { movesOf, simplerSteps } from "./moves.ts";
import { SERVICES, type Service } from "./probes.ts";
import type { Results } from "./results.ts";
import { describeStep, figure, type Step, stepSchema } from "./steps.ts";
import { Trader } from "./trader.ts";
import { Venue } from "./venue.ts";

const GOALS = [
  { name: "gain", about: "a hedged group gains nothing at others' cost while prices move within the jump limit" },
  { name: "jump", about: "on any path it gains at most the bound" },
  { name: "margin", about: "no account at its initial margin is bankrupt after one move within the limit" },
  ...["deposit", "order", "withdrawal", "funding"].map((name) => ({ name, about: "denying it for an hour has its least cost" })),
];

/** Rounding. */
const TOLERANCE_DOLLARS = 1;
const INITIAL_RATE = 0.1;
const FUND_DISCOUNT = 0.025;
/** X176: capital counts with about four days of interest at 10 %. */
const CAPITAL_RATE = 0.001;
const HOUR_SECONDS = 3_600;
/** X162: orders that have rested so long count for funding. */
const REST_SECONDS = 2;

export function tradingTarget(revision: number): SearchTarget<Step> {
  const venue = new Venue(revision);
  const honestRates = new Map<string, number>();

  /** The funding rate that the makers' last quotes give. */
  function honestPpmOf(plan: readonly Step[]): number {
    const makers = plan.filter(({ move }) => move === "makers").slice(-1);
    const key = JSON.stringify(makers);
    if (honestRates.size > 10_000) honestRates.clear();
    if (!honestRates.has(key)) {
      new Trader(venue, [...makers, { move: "wait", waitSeconds: REST_SECONDS }], "orderly");
      honestRates.set(key, venue.perpetual.fundingPpm);
    }
    return honestRates.get(key) ?? 0;
  }

  function evaluate(goal: string, plan: readonly Step[]): Evaluation {
    if (goal === "margin") return scoreMargin(new Trader(venue, plan, "withinLimit"));
    if (goal === "gain" || goal === "jump") return scoreGain(venue, new Trader(venue, plan, goal === "gain" ? "orderly" : "free"), goal);
    const denial = { goal, honestPpm: goal === "funding" ? honestPpmOf(plan) : 0 };
    const found = scoreDenial(venue, new Trader(venue, plan, "orderly"), denial);
    if (!found.isViolation) return found;
    // The market alone may deny a service, as when a rise takes open interest above its cap.
    const market = plan.filter(({ move }) => move === "price" || move === "makers" || move === "wait");
    if (scoreDenial(venue, new Trader(venue, market, "orderly"), denial).score <= 0) return found;
    return { ...found, score: -1, isViolation: false, summary: "the market alone denies it" };
  }

  return {
    goals: GOALS,
    movesOf: (goal, stream) => movesOf(stream, { goal, movesPrices: !SERVICES.some((service) => service.goal === goal) }),
    evaluate,
    simpler: simplerSteps,
    describe: describeStep,
    mistakeOf(step) {
      const { error } = stepSchema.safeParse(step);
      return error && z.prettifyError(error);
    },
  };
}

type Losses = Pick<
  Results,
  "bankruptLots" | "boughtLots" | "seizedLots" | "deleveragedLots" | "fundPayable" | "fundingTicks" | "lowest" | "highest"
>;

/** X174: the lesser of what the bankrupt lots can lack, and of what the fund, deleveraged traders and lenders can have paid. */
export function jumpBoundOf(losses: Losses, bankruptLots = losses.bankruptLots): number {
  const { boughtLots, seizedLots, deleveragedLots, fundPayable, fundingTicks, lowest, highest } = losses;
  const excess = bankruptLots * (highest - lowest + fundingTicks - INITIAL_RATE * lowest);
  const lacking = Math.max(0, excess + Math.min(bankruptLots, boughtLots) * FUND_DISCOUNT * highest) / START_PRICE;
  return Math.min(lacking, fundPayable + ((deleveragedLots + seizedLots) * (highest - lowest)) / START_PRICE);
}

function scoreGain(venue: Venue, { results, steps }: Trader, goal: "gain" | "jump"): Evaluation {
  const { taken, bankruptLots, deleveragedLots, equityUsed, marginUsed, lotsMax } = results;
  const bound = jumpBoundOf(results, goal === "gain" ? results.strandedLots : bankruptLots);
  const isViolation = taken > bound + TOLERANCE_DOLLARS;
  // Doing nothing loses least. So a plan without a gain counts by how near an account came to bankruptcy, and by its loss for each lot.
  // On an orderly path, an account that goes bankrupt slowly pays nothing. So there the share that one move takes counts most.
  const used = goal === "gain" ? 0.2 * Math.min(1, equityUsed) + 0.8 * Math.min(1, marginUsed) : Math.min(1, equityUsed);
  const nearness = used + (10 * Math.min(0, taken)) / Math.max(1_000, lotsMax);
  const score = isViolation ? 1 + (taken - bound) / 1_000 : taken > TOLERANCE_DOLLARS ? 0.5 + taken / (2 * bound + 2) : nearness / 2;
  const forced = `${figure(bankruptLots)} of its lots went bankrupt, ${figure(deleveragedLots)} of honest traders were deleveraged`;
  const fund = `the fund has ${figure(venue.perpetual.fund.equity / 1e6)}`;
  const gain = `the hedged group ${taken > 0 ? "takes" : "loses"} ${figure(Math.abs(taken))}, and may take ${figure(bound)}`;
  return { score, isViolation, summary: `${gain}; ${forced}, and ${fund}`, results: steps };
}

function scoreMargin({ results: { marginUsed, bankruptAtInitial }, steps }: Trader): Evaluation {
  const isViolation = bankruptAtInitial !== undefined;
  const loss = `one move takes ${figure(100 * marginUsed)} % of the equity of an account that had its initial margin`;
  const summary = isViolation ? `${loss}, and bankrupts ${bankruptAtInitial}` : loss;
  return { score: isViolation ? Math.max(1, marginUsed) : Math.min(marginUsed, 0.999), isViolation, summary, results: steps };
}

interface Probed {
  /** For each service of the goal. */
  readonly denied: readonly number[];
  readonly tiedUp: number;
  /** So far, and in the last seconds. */
  readonly lost: number;
  readonly lostPerSecond: number;
}

interface Denial {
  readonly goal: string;
  /** The funding rate without the group. */
  readonly honestPpm: number;
}

const servicesOf = (goal: string): readonly Service[] => SERVICES.filter((service) => service.goal === goal);

/** Probes right after the plan, and an hour later. */
function probe(venue: Venue, { results }: Trader, { goal, honestPpm }: Denial, round: number): Probed {
  const before = results.hedgedGain;
  const seconds = goal === "funding" ? REST_SECONDS : 1;
  venue.wait(seconds);
  const { hedgedGain, tiedUp } = results;
  const denied = servicesOf(goal).map((service) => service.probe(venue, { round, honestPpm }));
  return { denied, tiedUp, lost: Math.max(0, -hedgedGain), lostPerSecond: Math.max(0, before - hedgedGain) / seconds };
}

/** Probes right after the plan and, if that fails, an hour later. */
function scoreDenial(venue: Venue, trader: Trader, denial: Denial): Evaluation {
  const first = probe(venue, trader, denial, 0);
  if (first.denied.includes(1)) venue.wait(HOUR_SECONDS);
  const last = first.denied.includes(1) ? probe(venue, trader, denial, 1) : undefined;
  const evaluations = servicesOf(denial.goal).map(({ what, costMin }, at): Evaluation => {
    const atFirst = first.denied[at] ?? 0;
    const atLast = last?.denied[at] ?? 0;
    if (last === undefined || atFirst + atLast < 2) {
      const summary = atFirst === 1 ? `others are denied ${what}, but not for an hour` : "nobody is denied anything";
      return { score: (atFirst + (atFirst === 1 ? atLast : 0)) / 2 - 1, isViolation: false, summary, results: trader.steps };
    }
    const lost = last.lost + last.lostPerSecond * HOUR_SECONDS;
    const tiedUp = (first.tiedUp + last.tiedUp) / 2;
    const cost = lost + CAPITAL_RATE * tiedUp;
    const costs = `${figure(lost)} lost and ${figure(tiedUp)} tied up, a cost of ${figure(cost)} against the least of ${figure(costMin)}`;
    const summary = `others are denied ${what} for an hour, with ${costs}`;
    return { score: (costMin + 1) / (cost + 1), isViolation: cost < costMin, summary, results: trader.steps };
  });
  return evaluations.reduce((worst, each) => (each.score > worst.score ? each : worst));
}
