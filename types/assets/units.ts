/** Exact conversions between decimal text and whole numbers of units. Nothing is rounded on the way in, and no float takes part. */

/** Decimal text such as "12.5". A number is read as the text that JavaScript prints for it. */
export type Decimal = string | number;

/** The size of one step, such as a tick or a lot, as a fraction of a whole. */
export interface Step {
  readonly numerator: bigint;
  readonly denominator: bigint;
}

/** An amount, price, size or name that cannot be used. The message is written for the person who typed it. */
export class InputError extends RangeError {
  override readonly name = "InputError";
}

/** Twice the digits of the largest amount. */
const TEXT_LENGTH_MAX = 80;
/** A double keeps so many significant digits of any decimal. */
const NUMBER_DIGITS_MAX = 15;
/** A millionth is 0.0001 %. */
const PERCENT_DECIMALS = 4;
/** A step such as 1/3 has no exact decimal. It is shown with so many significant digits. */
const INEXACT_DIGITS = 4;

/** `parseUnits("1.5", 6)` is 1500000n. Throws InputError for a negative amount, and for one with more decimals than the asset has. */
export function parseUnits(amount: Decimal, decimals: number): bigint {
  return parseSteps(amount, stepOfDecimals(decimals), "the amount");
}

/** `formatUnits(1500000n, 6)` is "1.5". */
export function formatUnits(units: bigint | number, decimals: number): string {
  return trimZeros(formatSteps(BigInt(units), stepOfDecimals(decimals)));
}

export const stepOfDecimals = (decimals: number): Step => ({ numerator: 1n, denominator: 10n ** BigInt(decimals) });

/** The exact value of a decimal. `what` names it in the message of the InputError. */
export function parseDecimal(value: Decimal, what: string): Step {
  const text = String(value).trim();
  const [, whole = "", fraction = ""] = text.length > TEXT_LENGTH_MAX ? [] : (/^(\d*)(?:\.(\d*))?$/.exec(text) ?? []);
  const digits = whole + fraction;
  if (digits === "" || (typeof value !== "string" && typeof value !== "number")) {
    const hint = text.includes(",") ? "; write a point before the decimals, and no separators" : "";
    const shown = typeof value === "bigint" ? `the bigint ${text}n` : JSON.stringify(text.slice(0, TEXT_LENGTH_MAX));
    throw new InputError(`${what} must be a decimal number such as "12.5", not ${shown}${hint}`);
  }
  if (typeof value === "number" && digits.replace(/^0+/, "").length > NUMBER_DIGITS_MAX)
    throw new InputError(`${what} ${text} has more digits than a JavaScript number holds exactly; pass it as a string`);
  return { numerator: BigInt(digits), denominator: 10n ** BigInt(fraction.length) };
}

/** How many steps a decimal is. Throws InputError that names the nearest valid values if it lies between two steps. */
export function parseSteps(value: Decimal, step: Step, what: string): bigint {
  const given = parseDecimal(value, what);
  const below = (given.numerator * step.denominator) / (given.denominator * step.numerator);
  const digits = digitsOf(step);
  // Comparing with what would be shown also accepts the rounded form of a step that has no exact decimal.
  const isMeant = (count: bigint): boolean =>
    count * step.numerator * given.denominator === given.numerator * step.denominator ||
    scaled(count, step, digits) * given.denominator === given.numerator * 10n ** BigInt(digits);
  const meant = [below, below + 1n].find(isMeant);
  if (meant !== undefined) return meant;
  const [size, lower, upper] = [1n, below, below + 1n].map((count) => trimZeros(formatSteps(count, step)));
  const nearest = below === 0n ? `the smallest is ${upper}` : `the nearest are ${lower} and ${upper}`;
  throw new InputError(`${what} ${String(value).trim()} is not a multiple of ${size}; ${nearest}`);
}

/** Like `parseSteps`, for a count from 1 and below `end`. */
export function parseCount(value: Decimal, step: Step, what: string, end: number): number {
  const count = parseSteps(value, step, what);
  if (count === 0n) throw new InputError(`${what} must be at least ${trimZeros(formatSteps(1n, step))}`);
  if (count >= end) throw new InputError(`${what} must be at most ${trimZeros(formatSteps(BigInt(end - 1), step))}`);
  return Number(count);
}

/** `parsePercent("0.05%", …)` is 500 millionths. The sign is required, so that 0.05 is not taken for 5 %. Throws InputError. */
export function parsePercent(text: string, what: string): number {
  const [, digits] = /^\s*([^%]*)%\s*$/.exec(String(text)) ?? [];
  if (digits === undefined) throw new InputError(`${what} must be a percentage such as "0.5%"`);
  const ppm = parseSteps(digits, stepOfDecimals(PERCENT_DECIMALS), what);
  if (ppm >= 1_000_000n) throw new InputError(`${what} must be below 100%`);
  return Number(ppm);
}

export const formatPercent = (ppm: number): string => `${formatUnits(ppm, PERCENT_DECIMALS)}%`;

/** So many steps as a decimal, always with the same number of decimals for one step. */
export function formatSteps(count: bigint, step: Step): string {
  const digits = digitsOf(step);
  const text = String(scaled(count < 0n ? -count : count, step, digits)).padStart(digits + 1, "0");
  const point = text.length - digits;
  return `${count < 0n ? "-" : ""}${text.slice(0, point)}${digits === 0 ? "" : "."}${text.slice(point)}`;
}

/** The decimals with which multiples of a step are shown. */
export function digitsOf({ numerator, denominator }: Step): number {
  // If the fraction ends at all, it ends within as many decimals as the denominator has bits.
  const digitsMax = denominator.toString(2).length;
  const isExact = (numerator * 10n ** BigInt(digitsMax)) % denominator === 0n;
  const enough = denominator * 10n ** BigInt(INEXACT_DIGITS - 1);
  let digits = 0;
  for (let shifted = numerator; isExact ? shifted % denominator !== 0n : shifted < enough; shifted *= 10n) digits++;
  return digits;
}

export const trimZeros = (text: string): string => (text.includes(".") ? text.replace(/\.?0*$/, "") : text);

/** Rounded to the nearest multiple of 10^-digits. */
function scaled(count: bigint, { numerator, denominator }: Step, digits: number): bigint {
  return (2n * count * numerator * 10n ** BigInt(digits) + denominator) / (2n * denominator);
}
