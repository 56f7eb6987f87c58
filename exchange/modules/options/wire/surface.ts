/** X33: the volatility of a strike on a reported surface. Like black.ts, it gives the same bits on every runtime. */

import { ln, sqrt } from "./black.ts";
import { SURFACE_POINTS, YEAR_SECONDS } from "./series.ts";

const PPM = 1_000_000;
const MIDDLE = SURFACE_POINTS.indexOf(0);

export interface SurfacePosition {
  /** Both above 0, in one unit. */
  readonly forward: number;
  readonly strike: number;
  /** Until the expiry. */
  readonly years: number;
}

/** From the second of `timeMs` to the expiry; 0 after it. */
export const yearsUntil = (expiryMs: number, timeMs: number): number =>
  Math.max(0, expiryMs / 1_000 - Math.floor(timeMs / 1_000)) / YEAR_SECONDS;

/** In whole millionths, like `volatilities`: linear between SURFACE_POINTS, and flat beyond them. */
export function volatilityPpmAt(volatilities: readonly number[], { forward, strike, years }: SurfacePosition): number {
  const middle = volatilities[MIDDLE] as number;
  if (years <= 0) return middle;
  const x = ln(strike / forward) / ((middle / PPM) * sqrt(years));
  const above = SURFACE_POINTS.findIndex((point) => point > x);
  if (above <= 0) return volatilities.at(above) as number;
  const from = SURFACE_POINTS[above - 1] as number;
  const to = SURFACE_POINTS[above] as number;
  const low = volatilities[above - 1] as number;
  const high = volatilities[above] as number;
  return Math.floor(low + ((high - low) * (x - from)) / (to - from) + 0.5);
}
