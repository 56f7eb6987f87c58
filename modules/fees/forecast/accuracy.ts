/** How well the forecast did between two moments, and on a recorded series (FE12). */

import { Forecaster, GATE_STEPS, NO_SCORE, type Score } from "./forecaster.ts";

/** The ratios are null where nothing was scored, or where the last value made no error. */
export interface Accuracy {
  readonly forecasts: number;
  /** The model's mean absolute error over that of the last value. */
  readonly errorRatio: number | null;
  /** The part of the forecasts whose upper bound held. */
  readonly covered: number | null;
  /** The part of the forecasts that were made while the gate was open. */
  readonly onPart: number | null;
  /** At the end. */
  readonly isOn: boolean;
}

export function accuracyOf({ from, to, isOn }: { readonly from: Score; readonly to: Score; readonly isOn: boolean }): Accuracy {
  const ratio = (part: keyof Score, whole: keyof Score): number | null =>
    to[whole] > from[whole] ? Math.round((1_000 * (to[part] - from[part])) / (to[whole] - from[whole])) / 1_000 : null;
  return {
    forecasts: to.count - from.count,
    errorRatio: ratio("error", "lastValueError"),
    covered: ratio("covered", "count"),
    onPart: ratio("on", "count"),
    isOn,
  };
}

/** Replays a series from an empty model. Only forecasts made after the first `skip` counts are scored. */
export function accuracyOnSeries(
  counts: readonly number[],
  { windowSteps, skip = GATE_STEPS }: { readonly windowSteps: number; readonly skip?: number },
): Accuracy {
  const forecaster = new Forecaster(windowSteps);
  let from = NO_SCORE;
  for (const [step, count] of counts.entries()) {
    forecaster.observe(count);
    if (step < skip + windowSteps) from = forecaster.score;
  }
  return accuracyOf({ from, to: forecaster.score, isOn: forecaster.latest.isOn });
}

export function describeAccuracy({ forecasts, errorRatio, covered, isOn }: Accuracy): string {
  if (covered === null) return "no forecast has been scored";
  const error = errorRatio === null ? "the last value made no error" : `error ${errorRatio} of the last value's`;
  return `${error}, upper bound held in ${(100 * covered).toFixed(1)} % of ${forecasts} forecasts; the gate is ${isOn ? "on" : "off"}`;
}
