/** X40: what one lot loses in each of the twelve scenarios. */

import { type Contract, PPM, type Price } from "../../margin/state/service.ts";
import { FALL_PPM_MAX, MOVE_PPM_MIN } from "../limits.ts";
import type { Series, SeriesPrice } from "../state/series.ts";
import { ln, priceAt, sqrt } from "../wire/black.ts";

/** The move of each scenario in halves of the underlying's move, and the factor of its volatility. */
const HALVES = [-2, -2, -1, -1, 0, 0, 1, 1, 2, 2, -6, 6] as const;
const FACTORS = [0.75, 1.5, 0.75, 1.5, 0.75, 1.5, 0.75, 1.5, 0.75, 1.5, 1.5, 1.5] as const;
export const SCENARIOS = HALVES.length;
/** From this scenario on, a third of the loss counts. */
const EXTREME_FIRST = 10;

const linear = new Float64Array(SCENARIOS);

/** The size of one move. It is never below the initial rate, or one option would lower the margin of a volatile perpetual. */
export const movePpmOf = ({ listing }: Contract): number => Math.max(MOVE_PPM_MIN, listing.initialPpm);

/** The loss of one bought lot in each scenario, in scaled base units. The result for a perpetual or future holds until the next call. */
export function lotLossesOf(contract: Contract, price: Price): Float64Array {
  const movingPpm = contract.rules === undefined ? PPM : (price as SeriesPrice).movingPpm;
  const movePpm = Math.floor((movePpmOf(contract) * movingPpm) / PPM);
  if (contract.isOption) return optionLossesOf(contract as Series, price as SeriesPrice, movePpm);
  for (let at = 0; at < SCENARIOS; at++) linear[at] = (price.mark - scenarioPriceOf(price.mark, movePpm, at)) * contract.listing.tickValue;
  return linear;
}

/** The greatest loss that counts if `losses` are multiplied by `sign`, or 0. */
export function worstLossOf(losses: Float64Array, sign: number): number {
  let worst = 0;
  for (let at = 0; at < SCENARIOS; at++) {
    const loss = sign * (losses[at] as number);
    worst = Math.max(worst, at < EXTREME_FIRST ? loss : Math.ceil(loss / 3));
  }
  return worst;
}

function optionLossesOf({ kind, strike, listing }: Series, price: SeriesPrice, movePpm: number): Float64Array {
  if (price.scenarios?.movePpm === movePpm) return price.scenarios.losses;
  const losses = new Float64Array(SCENARIOS);
  const logRatios: number[] = [];
  const deviation = (price.volatilityPpm / PPM) * sqrt(price.years);
  for (let at = 0; at < SCENARIOS; at++) {
    const forward = scenarioPriceOf(price.forward, movePpm, at);
    const logRatio = at > 0 && HALVES[at] === HALVES[at - 1] ? (logRatios[at - 1] as number) : ln(forward / strike);
    logRatios.push(logRatio);
    const value = priceAt(kind === "call" ? 1 : -1, forward, strike, logRatio, deviation * (FACTORS[at] as number));
    losses[at] = (price.mark - Math.floor(value + 0.5)) * listing.tickValue;
  }
  price.scenarios = { movePpm, losses, logRatios, bought: undefined, sold: undefined };
  return losses;
}

export function scenarioPriceOf(ticks: number, movePpm: number, scenario: number): number {
  const halves = Math.max(-2 * FALL_PPM_MAX, (HALVES[scenario] as number) * movePpm);
  return Math.max(1, Math.floor((ticks * (2 * PPM + halves)) / (2 * PPM)));
}
