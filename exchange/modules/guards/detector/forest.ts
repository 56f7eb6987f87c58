/** X128: an isolation forest (Liu, Ting and Zhou, 2008): random cuts separate an unusual point from the others sooner.
 *  The paper's trees score a point far outside the training data like one at its edge. Here each node knows the range of its points, and
 *  counts the chance that a cut would have separated the new point from all of them. */

import type { Random } from "./random.ts";

export type Point = readonly number[];

interface Node {
  readonly size: number;
  readonly lows: Point;
  readonly highs: Point;
  readonly cut?: { readonly feature: number; readonly at: number; readonly below: Node; readonly above: Node };
}

const TREES = 100;
const SAMPLE = 256;
const EULER = 0.5772156649;

export class IsolationForest {
  readonly #trees: readonly Node[];
  readonly #meanDepth: number;

  /** Needs at least two points. */
  constructor(points: readonly Point[], random: Random) {
    const size = Math.min(SAMPLE, points.length);
    const sample = (): Point[] => Array.from({ length: size }, () => points[Math.floor(random() * points.length)] as Point);
    this.#trees = Array.from({ length: TREES }, () => grow(sample(), Math.ceil(Math.log2(size)), random));
    this.#meanDepth = meanDepthOf(size);
  }

  /** From 0 to 1. Ordinary points are near 0.5 or below. */
  score(point: Point): number {
    return 2 ** (-this.#trees.reduce((sum, tree) => sum + depthOf(point, tree), 0) / TREES / this.#meanDepth);
  }
}

function grow(points: readonly Point[], depthLeft: number, random: Random): Node {
  const columns = (points[0] ?? []).map((_, feature) => points.map((point) => point[feature] ?? 0));
  const [lows, highs] = [columns.map((column) => Math.min(...column)), columns.map((column) => Math.max(...column))];
  const varying = columns.flatMap((_, feature) => (lows[feature] === highs[feature] ? [] : [feature]));
  const feature = varying[Math.floor(random() * varying.length)];
  const leaf = { size: points.length, lows, highs };
  if (feature === undefined || depthLeft === 0) return leaf;
  const [low = 0, high = 0] = [lows[feature], highs[feature]];
  const at = low + random() * (high - low);
  const side = (isBelow: boolean): Node =>
    grow(
      points.filter((point) => (point[feature] ?? 0) <= at === isBelow),
      depthLeft - 1,
      random,
    );
  return { ...leaf, cut: { feature, at, below: side(true), above: side(false) } };
}

/** The expected number of cuts that isolate the point. */
function depthOf(point: Point, node: Node): number {
  let [features, separated] = [0, 0];
  for (const [feature, value] of point.entries()) {
    const [low, high] = [node.lows[feature] ?? 0, node.highs[feature] ?? 0];
    const gap = Math.max(0, low - value, value - high);
    if (gap + high - low === 0) continue;
    features++;
    separated += gap / (gap + high - low);
  }
  const { cut } = node;
  const onward =
    cut === undefined ? meanDepthOf(node.size) : 1 + depthOf(point, (point[cut.feature] ?? 0) <= cut.at ? cut.below : cut.above);
  const chance = separated / Math.max(1, features);
  return chance + (1 - chance) * onward;
}

/** c(n) of the paper. */
const meanDepthOf = (size: number): number => (size <= 2 ? size - 1 : 2 * (Math.log(size - 1) + EULER) - (2 * (size - 1)) / size);
