/** X150: a bound on what a portfolio loses in every move up to three times that of X40, at the present volatilities.
 *
 *  An option's price is convex in the forward. So between two points a sold option costs at most its chord, and a bought one is worth at
 *  least its tangents at both. That puts the portfolio's loss below two lines, one from each point, and so below their intersection. */

import { PPM } from "../../margin/state/service.ts";
import { DECAY_SECONDS } from "../limits.ts";
import type { Scenarios, Series, SeriesPrice } from "../state/series.ts";
import { normalCdf, priceAt, sqrt } from "../wire/black.ts";
import { YEAR_SECONDS } from "../wire/series.ts";
import { volatilityPpmAt } from "../wire/surface.ts";
import { scenarioPriceOf } from "./scenarios.ts";

/** For each point, a scenario with its move: −3, −1, −½, 0, ½, 1 and 3 moves. */
const POINTS = [10, 0, 2, 4, 6, 8, 11] as const;
const GAPS = POINTS.length - 1;
/** A curve has the loss at each point. Then come two numbers for each gap: how far the tangent at its start ends below the chord, and how
 *  far the tangent at its end starts below it. */
export const CURVE_LENGTH = POINTS.length + 2 * GAPS;

/** `losses` are those of one lot of a future or perpetual in the scenarios. */
export function addLinear(curve: Float64Array, size: number, losses: Float64Array): void {
  for (let at = 0; at < POINTS.length; at++) curve[at] = (curve[at] as number) + size * (losses[POINTS[at] as number] as number);
}

/** Call `lotLossesOf` with this price first. */
export function addOption(curve: Float64Array, size: number, series: Series, price: SeriesPrice): void {
  const known = price.scenarios as Scenarios;
  if (size > 0) known.bought ??= lotCurveOf(series, price, "bought");
  else known.sold ??= lotCurveOf(series, price, "sold");
  const lot = (size > 0 ? known.bought : known.sold) as readonly number[];
  for (let at = 0; at < lot.length; at++) curve[at] = (curve[at] as number) + size * (lot[at] as number);
}

/** The greatest loss that counts, or 0. Beyond one move that is a third. */
export function peakLossOf(curve: Float64Array): number {
  let worst = 0;
  for (let gap = 0; gap < GAPS; gap++) {
    const start = curve[gap] as number;
    const end = curve[gap + 1] as number;
    const early = curve[POINTS.length + 2 * gap] as number;
    const late = curve[POINTS.length + 2 * gap + 1] as number;
    const rise = end - start;
    let peak = rise > 0 ? end : start;
    if (rise + early > 0 && late > rise) peak = start + Math.ceil((rise + early) * (late / (early + late)));
    if (peak > worst) worst = gap === 0 || gap === GAPS - 1 ? Math.max(worst, Math.ceil(peak / 3)) : peak;
  }
  return worst;
}

/** The loss curve of one lot that is held long, in scaled base units. */
function lotCurveOf({ kind, strike, listing }: Series, price: SeriesPrice, side: "bought" | "sold"): number[] {
  const { movePpm, logRatios } = price.scenarios as Scenarios;
  const sign = kind === "call" ? 1 : -1;
  const deviation = side === "sold" ? (price.volatilityPpm / PPM) * sqrt(price.years) : boughtDeviationOf(strike, price, movePpm);
  const lot = new Array<number>(side === "bought" ? CURVE_LENGTH : POINTS.length).fill(Number.NaN);
  let lastForward = 0;
  let lastValue = 0;
  let lastDelta = 0;
  for (let at = 0; at < POINTS.length; at++) {
    const scenario = POINTS[at] as number;
    const forward = scenarioPriceOf(price.forward, movePpm, scenario);
    const logRatio = logRatios[scenario] as number;
    const value = priceAt(sign, forward, strike, logRatio, deviation);
    lot[at] = price.lotValue - rounded(value) * listing.tickValue;
    if (side === "sold") continue;
    const delta = sign * (deviation > 0 ? normalCdf(sign * (logRatio / deviation + deviation / 2)) : Number(value > 0));
    if (at > 0) {
      const width = forward - lastForward;
      lot[POINTS.length + 2 * at - 2] = rounded(value - lastValue - lastDelta * width) * listing.tickValue;
      lot[POINTS.length + 2 * at - 1] = rounded(delta * width - (value - lastValue)) * listing.tickValue;
    }
    lastForward = forward;
    lastValue = value;
    lastDelta = delta;
  }
  return lot;
}

/** A bought option is priced an hour later and a sold one now, which covers each time between. It also loses the higher volatility of a
 *  smile's wing as the forward comes nearer to its strike. */
function boughtDeviationOf(strike: number, { forward, volatilities, volatilityPpm, years }: SeriesPrice, movePpm: number): number {
  const nearest = Math.max(scenarioPriceOf(forward, movePpm, POINTS[1]), Math.min(strike, scenarioPriceOf(forward, movePpm, POINTS[5])));
  const lowestPpm = Math.min(volatilityPpm, volatilityPpmAt(volatilities, { forward: nearest, strike, years }));
  return (lowestPpm / PPM) * sqrt(years - DECAY_SECONDS / YEAR_SECONDS);
}

const rounded = (ticks: number): number => Math.max(0, Math.floor(ticks + 0.5));
