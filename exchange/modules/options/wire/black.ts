/** X34: the price of a European option by Black 1976, undiscounted. Pure.
 *
 *  It uses doubles with + − × ÷ alone, whose results IEEE 754 fixes, so every runtime gives the same bits (L13). ECMAScript leaves the
 *  results of `Math.exp`, `Math.log` and `**` to the engine, so this file has its own. Reordering any arithmetic here changes marks, and
 *  needs a new version of the options module. */

export interface BlackInput {
  readonly kind: "call" | "put";
  /** Both above 0, in the unit of the price. */
  readonly forward: number;
  readonly strike: number;
  /** A fraction a year, such as 0.6. */
  readonly volatility: number;
  readonly years: number;
}

/** ln 2 in two parts, of which the first has so few bits that its multiples are exact (fdlibm). */
const LN2_HIGH = 0.6931471803691238;
const LN2_LOW = 1.9082149292705877e-10;
const SQRT_2PI = 2.5066282746310002;
const EXPONENT_MAX = 1_022;

/** 2^k at index k + EXPONENT_MAX. */
const POWERS = new Float64Array(2 * EXPONENT_MAX + 1);
for (let k = 0, power = 1; k <= EXPONENT_MAX; k++, power *= 2) {
  POWERS[EXPONENT_MAX + k] = power;
  POWERS[EXPONENT_MAX - k] = 1 / power;
}

/** Never below the intrinsic value, which it is at expiry and without volatility. */
export function price({ kind, forward, strike, volatility, years }: BlackInput): number {
  return priceAt(kind === "call" ? 1 : -1, forward, strike, ln(forward / strike), years > 0 ? volatility * sqrt(years) : 0);
}

/** `price` for a caller that prices many cases and keeps their common parts. `sign` is 1 for a call and −1 for a put, `logRatio` is
 *  ln(forward / strike), and `deviation` is volatility · √years. */
export function priceAt(sign: number, forward: number, strike: number, logRatio: number, deviation: number): number {
  const difference = sign * (forward - strike);
  const intrinsic = Math.max(difference, 0);
  if (!(deviation > 0)) return intrinsic;
  const d1 = logRatio / deviation + deviation / 2;
  // The option that is out of the money has the same time value, and no large terms cancel in its price.
  const outSign = forward > strike ? -1 : 1;
  const timeValue = outSign * (forward * normalCdf(outSign * d1) - strike * normalCdf(outSign * (d1 - deviation)));
  return timeValue > 0 ? intrinsic + timeValue : intrinsic;
}

/** Within 2 · 10^-16 of the standard normal distribution: Hart's approximation 5666 (Computer Approximations, 1968), and a continued
 *  fraction in the far tail. */
export function normalCdf(x: number): number {
  const z = x < 0 ? -x : x;
  if (z > 37) return x < 0 ? 0 : 1;
  const bell = exp((-z * z) / 2);
  let tail: number;
  if (z < 7.07106781186547) {
    const high = ((0.0352624965998911 * z + 0.700383064443688) * z + 6.37396220353165) * z + 33.912866078383;
    const numerator = ((high * z + 112.079291497871) * z + 221.213596169931) * z + 220.206867912376;
    const low = (((0.0883883476483184 * z + 1.75566716318264) * z + 16.064177579207) * z + 86.7807322029461) * z + 296.564248779674;
    tail = (bell * numerator) / (((low * z + 637.333633378831) * z + 793.826512519948) * z + 440.413735824752);
  } else tail = bell / (z + 1 / (z + 2 / (z + 3 / (z + 4 / (z + 0.65))))) / SQRT_2PI;
  return x > 0 ? 1 - tail : tail;
}

export const normalDensity = (x: number): number => exp((-x * x) / 2) / SQRT_2PI;

/** 0 below −708, and Infinity above 708. */
export function exp(x: number): number {
  if (x < -708) return 0;
  if (x > 708) return Infinity;
  const k = Math.floor(x * Math.LOG2E + 0.5);
  const r = x - k * LN2_HIGH - k * LN2_LOW;
  // Taylor's series to the 13th power, since |r| is at most ln 2 / 2.
  const high = 1 / 40_320 + r * (1 / 362_880 + r * (1 / 3_628_800 + r * (1 / 39_916_800 + r * (1 / 479_001_600 + r / 6_227_020_800))));
  const middle = 1 / 6 + r * (1 / 24 + r * (1 / 120 + r * (1 / 720 + r * (1 / 5_040 + r * high))));
  return (1 + (r + r * r * (0.5 + r * middle))) * powerOfTwo(k);
}

/** For x from 2^-1021 to 2^1021. */
export function ln(x: number): number {
  const k = exponentOf(x * Math.SQRT2);
  const mantissa = x * powerOfTwo(-k);
  // The series of 2 atanh s, where |s| is below 0.172.
  const s = (mantissa - 1) / (mantissa + 1);
  const q = s * s;
  const high = 1 / 13 + q * (1 / 15 + q * (1 / 17 + q * (1 / 19 + q / 21)));
  const rest = q * (1 / 3 + q * (1 / 5 + q * (1 / 7 + q * (1 / 9 + q * (1 / 11 + q * high)))));
  return k * LN2_HIGH + (2 * s + (2 * s * rest + k * LN2_LOW));
}

/** For x from 2^-1021 to 2^1021; 0 for 0 and less. */
export function sqrt(x: number): number {
  if (x <= 0) return 0;
  const half = exponentOf(x) >> 1;
  const mantissa = x * powerOfTwo(-2 * half);
  // The line is within 5 % of the root between 1 and 4, and each of Newton's steps doubles the correct digits.
  let root = 17 / 24 + mantissa / 3;
  for (let step = 0; step < 4; step++) root = (root + mantissa / root) / 2;
  return root * powerOfTwo(half);
}

const powerOfTwo = (k: number): number => POWERS[k + EXPONENT_MAX] ?? Number.NaN;

/** The greatest k with 2^k ≤ x. */
function exponentOf(x: number): number {
  let k = x < 1 ? -EXPONENT_MAX : 0;
  for (let step = 512; step > 0; step >>= 1) if (k + step <= EXPONENT_MAX && powerOfTwo(k + step) <= x) k += step;
  return k;
}
