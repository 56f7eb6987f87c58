/** X34: the Greeks and the implied volatility of Black 1976. They serve clients and never enter the state. Like the price they use
 *  + − × ÷ alone, so they have the same bits on every runtime. Pure. */

import { type BlackInput, ln, normalCdf, normalDensity, price, priceAt, sqrt } from "./black.ts";

/** For one unit of the underlying, in the units that option venues show. */
export interface Greeks {
  /** The change of the price when the forward rises by 1. */
  readonly delta: number;
  /** The change of delta when the forward rises by 1. */
  readonly gamma: number;
  /** The change of the price when volatility rises by one point, as from 60 % to 61 %. */
  readonly vega: number;
  /** The change of the price in a day, at the present rate of decay. */
  readonly theta: number;
}

/** No price below its bound needs more of volatility · √years. */
const DEVIATION_MAX = 64;
const SEARCH_STEPS_MAX = 200;

/** At expiry and without volatility, they are those of the intrinsic value. */
export function greeks({ kind, forward, strike, volatility, years }: BlackInput): Greeks {
  const root = sqrt(years);
  const deviation = volatility * root;
  if (!(deviation > 0)) {
    const callDelta = forward > strike ? 1 : forward < strike ? 0 : 0.5;
    return { delta: kind === "call" ? callDelta : callDelta - 1, gamma: 0, vega: 0, theta: 0 };
  }
  const d1 = ln(forward / strike) / deviation + deviation / 2;
  const density = normalDensity(d1);
  return {
    delta: kind === "call" ? normalCdf(d1) : 0 - normalCdf(-d1),
    gamma: density / (forward * deviation),
    vega: (forward * density * root) / 100,
    theta: 0 - (forward * density * volatility) / (2 * root) / 365,
  };
}

/** The volatility at which the option has this price: 0 for the intrinsic value. Undefined at expiry, below the intrinsic value, and
 *  from the forward (a call) or the strike (a put) on. */
export function impliedVolatility(option: Omit<BlackInput, "volatility"> & { readonly price: number }): number | undefined {
  const { forward, strike, years } = option;
  const timeValue = option.price - price({ ...option, volatility: 0 });
  if (!(years > 0 && timeValue >= 0 && timeValue < Math.min(forward, strike))) return undefined;
  if (timeValue === 0) return 0;
  const outSign = forward > strike ? -1 : 1;
  const logRatio = ln(forward / strike);
  // Bisection, because Newton's method diverges where vega vanishes. It ends when no double lies between its bounds.
  let low = 0;
  let high = DEVIATION_MAX;
  for (let step = 0; step < SEARCH_STEPS_MAX; step++) {
    const middle = (low + high) / 2;
    if (middle === low || middle === high) break;
    if (priceAt(outSign, forward, strike, logRatio, middle) < timeValue) low = middle;
    else high = middle;
  }
  return high / sqrt(years);
}
