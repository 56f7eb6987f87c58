/** X128: the trained detector. Its threshold is fixed in training, and each alarm names its reasons. It only reads. */

import { type AccountWindow, FEATURES } from "./features.ts";
import { IsolationForest, type Point } from "./forest.ts";
import { seededRandom } from "./random.ts";

export interface Reason {
  readonly feature: (typeof FEATURES)[number];
  readonly value: number;
  /** The highest value in training. */
  readonly highest: number;
}

export interface Alarm extends Omit<AccountWindow, "values"> {
  readonly score: number;
  /** The weightiest first. */
  readonly reasons: readonly Reason[];
}

export interface Training {
  readonly seed: number;
  /** The part of the training rows that score above the threshold. */
  readonly alarmPart: number;
}

export const TRAINING_ROWS_MIN = 30;
const REASONS_MAX = 3;
/** A further reason must explain this part of what the first explains. */
const REASON_PART_MIN = 0.25;

/** The values span many orders of magnitude. */
const pointOf = (values: readonly number[]): Point => values.map(Math.log1p);

export class Detector {
  readonly threshold: number;
  readonly #forest: IsolationForest;
  readonly #medians: readonly number[];
  readonly #highest: readonly number[];

  /** `rows` are in order of time, and at least TRAINING_ROWS_MIN. The trees see only the first two thirds, so that the threshold also
   *  covers rows that are new to them. */
  constructor(rows: readonly AccountWindow[], { seed, alarmPart }: Training) {
    const points = rows.map(({ values }) => pointOf(values));
    this.#forest = new IsolationForest(points.slice(0, Math.ceil((2 * rows.length) / 3)), seededRandom(seed));
    const scores = Float64Array.from(points, (point) => this.#forest.score(point)).sort();
    this.threshold = scores.at(-1 - Math.floor(alarmPart * scores.length)) ?? 1;
    const columns = FEATURES.map((_, at) => Float64Array.from(rows, ({ values }) => values[at] ?? 0).sort());
    this.#medians = columns.map((column) => column[column.length >> 1] ?? 0);
    this.#highest = columns.map((column) => column.at(-1) ?? 0);
  }

  score(values: readonly number[]): number {
    return this.#forest.score(pointOf(values));
  }

  /** A reason is a value whose replacement by the median lowers the score. */
  alarmOf({ values, ...window }: AccountWindow): Alarm | undefined {
    const score = this.score(values);
    if (score <= this.threshold) return undefined;
    const ranked = FEATURES.map((feature, at) => ({
      reason: { feature, value: values[at] ?? 0, highest: this.#highest[at] ?? 0 },
      drop: score - this.score(values.with(at, this.#medians[at] ?? 0)),
    })).sort((a, b) => b.drop - a.drop);
    const weighty = ranked.filter(({ drop }, rank) => rank === 0 || drop > REASON_PART_MIN * Math.abs(ranked[0]?.drop ?? 0));
    return { ...window, score, reasons: weighty.slice(0, REASONS_MAX).map(({ reason }) => reason) };
  }
}
