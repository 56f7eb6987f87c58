/** X106: the surface that comes closest to the volatilities of a venue's options. It serves reporters, and is pure. */

import { ln, normalDensity, sqrt } from "./black.ts";
import { SURFACE_POINTS, VOLATILITY_PPM_MAX, VOLATILITY_PPM_MIN } from "./series.ts";

export interface QuotedVolatility {
  /** Both above 0, in one unit. */
  readonly forward: number;
  readonly strike: number;
  /** A fraction a year, such as 0.6. */
  readonly volatility: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

const PPM = 1_000_000;
const MIDDLE = SURFACE_POINTS.indexOf(0);
const EDGE = Math.max(...SURFACE_POINTS);
/** The positions of the strikes depend on the middle volatility, so the fit is repeated. */
const ROUNDS = 4;
const SWEEPS = 40;
/** How much a point is held to the quoted volatility at its own position. It decides only where no strike has vega. */
const PRIOR_WEIGHT = 1e-6;

/** The volatilities at SURFACE_POINTS in millionths, by least squares on the error of prices. Needs a quote, and `years` above 0. */
export function fitSurface(quotes: readonly QuotedVolatility[], years: number): number[] {
  const root = sqrt(years);
  const smile = quotes.map(({ forward, strike, volatility }) => ({ x: ln(strike / forward), y: volatility })).sort((a, b) => a.x - b.x);
  let fitted = SURFACE_POINTS.map(() => bounded(interpolate(smile, 0)));
  for (let round = 0; round < ROUNDS; round++) fitted = solve(smile, { root, deviation: (fitted[MIDDLE] as number) * root });
  return fitted.map((volatility) => Math.round(PPM * volatility));
}

/** Gauss-Seidel on the normal equations, in which only neighbouring points meet. */
function solve(smile: readonly Point[], { root, deviation }: Readonly<Record<"root" | "deviation", number>>): number[] {
  const rows = SURFACE_POINTS.map((point) => {
    const value = interpolate(smile, point * deviation);
    return { value, diagonal: PRIOR_WEIGHT, next: 0, sum: PRIOR_WEIGHT * value };
  });
  type Row = (typeof rows)[number];
  for (const { x, y } of smile) {
    const position = Math.min(EDGE, Math.max(-EDGE, x / deviation));
    const above = Math.max(
      1,
      SURFACE_POINTS.findIndex((point) => point >= position),
    );
    const from = SURFACE_POINTS[above - 1] as number;
    const to = SURFACE_POINTS[above] as number;
    const low = rows[above - 1] as Row;
    const high = rows[above] as Row;
    const share = (position - from) / (to - from);
    const vega = normalDensity(-x / (y * root) + (y * root) / 2);
    const weight = vega * vega;
    low.diagonal += weight * (1 - share) * (1 - share);
    low.next += weight * (1 - share) * share;
    low.sum += weight * (1 - share) * y;
    high.diagonal += weight * share * share;
    high.sum += weight * share * y;
  }
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    for (const [at, row] of rows.entries()) {
      const before = rows[at - 1];
      const after = rows[at + 1];
      row.value = bounded((row.sum - (before?.next ?? 0) * (before?.value ?? 0) - row.next * (after?.value ?? 0)) / row.diagonal);
    }
  }
  return rows.map(({ value }) => value);
}

/** Linear between the points, and flat beyond them. */
function interpolate(points: readonly Point[], x: number): number {
  const above = points.findIndex((point) => point.x > x);
  if (above <= 0) return (points.at(above) as Point).y;
  const low = points[above - 1] as Point;
  const high = points[above] as Point;
  return low.y + ((high.y - low.y) * (x - low.x)) / (high.x - low.x);
}

const bounded = (volatility: number): number => Math.min(VOLATILITY_PPM_MAX / PPM, Math.max(VOLATILITY_PPM_MIN / PPM, volatility));
