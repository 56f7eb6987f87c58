/** X295: a taker could have earned the premium that sets the funding rate, in each block of the second before. */

import { BASE_PPM, CLAMP_PPM, IMPACT_DOLLARS } from "../outcomes/prices.ts";
import { figure } from "../profit/steps.ts";
import { type Finding, fillsOf, nameOf } from "./check.ts";
import { Run } from "./run.ts";
import { PHASES, type Step } from "./steps.ts";
import { type Contract, lotsOf, sum, type Venue } from "./venue.ts";

/** Rounding of lots, and a remainder below the least order. */
const TOLERANCE = 0.02;
const REST_SECONDS = 1;

export function checkPremium(venue: Venue, plan: readonly Step[]): Finding & Pick<Run, "results"> {
  const run = new Run(venue, plan).play(REST_SECONDS);
  const before = venue.contracts;
  for (let left = PHASES.length + 1; left > 0; left--) run.block();
  const moved = venue.contracts.filter(
    ({ status, mark, fundingPpm }, at) =>
      status === "live" && before[at]?.status === status && before[at].mark === mark && fundingPpm !== BASE_PPM,
  );
  let worst: Finding = { score: 0, summary: "no order moves the funding rate" };
  for (const contract of moved) {
    const { fundingPpm, market } = contract;
    const premium = Math.abs(fundingPpm + Math.sign(fundingPpm - BASE_PPM) * CLAMP_PPM);
    for (const [phase, name] of PHASES.entries()) {
      const earned = earnedBy(new Run(venue, plan).play(REST_SECONDS), contract, phase);
      const score = earned < (1 - TOLERANCE) * premium ? 2 - earned / premium : 0.5;
      const what = `funding in ${nameOf(market)} follows a premium of ${figure(premium)} ppm`;
      if (score > worst.score) worst = { score, summary: `${what}, and takers in the ${name} block of that second get ${figure(earned)}` };
    }
  }
  return { ...worst, results: run.results };
}

/** In ppm of the impact size. The taker would remove what it tests, so each trial has a run of its own. */
function earnedBy(run: Run, contract: Contract, phase: number): number {
  const { market, mark, fundingPpm } = contract;
  const sign = Math.sign(fundingPpm - BASE_PPM);
  const size = lotsOf(contract, IMPACT_DOLLARS);
  for (let left = phase; left > 0; left--) run.block();
  const taker = run.venue.order({ market, side: sign > 0 ? "sell" : "buy", size, price: Math.max(1, mark + sign) });
  const block = run.block([["dealer", taker]]);
  // Orders that were still trading when the block was full are no fault of the price.
  const isCutShort = block?.marketEvents.some((event) => event.type === "gone" && event.id === taker.id && event.why === "room");
  const fills = block === undefined ? [] : fillsOf(block).filter((fill) => fill.market === market && sign * (fill.price - mark) > 0);
  const lots =
    isCutShort && fills.length > 0
      ? Math.min(
          size,
          sum(fills, (fill) => fill.size),
        )
      : size;
  return (1e6 * sum(fills, (fill) => fill.size * sign * (fill.price - mark))) / (lots * mark);
}
