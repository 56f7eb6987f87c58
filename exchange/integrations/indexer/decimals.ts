/** Exact decimals as text, without zeros at their end. The SDK's `formatUnits` gives the same, but is too slow for every cell. */

import { digitsOf, formatSteps, type Step, trimZeros } from "../../../types/assets/units.ts";

const ZERO = 48;

/** `units` · 10^-`decimals`. A number must be a safe integer. */
export function decimalOf(units: bigint | number, decimals: number): string {
  if (units === 0 || units === 0n) return "0";
  if (units < 0) return `-${decimalOf(-units, decimals)}`;
  const digits = `${units}`.padStart(decimals + 1, "0");
  const point = digits.length - decimals;
  let end = digits.length;
  while (end > point && digits.charCodeAt(end - 1) === ZERO) end--;
  return end === point ? digits.slice(0, point) : `${digits.slice(0, point)}.${digits.slice(point, end)}`;
}

/** Returns what writes multiples of a step. A step without a finite decimal, such as 1/3, is rounded as the SDK rounds it. */
export function formatterOf(step: Step): (count: number) => string {
  const digits = digitsOf(step);
  const scaled = step.numerator * 10n ** BigInt(digits);
  const factor = scaled % step.denominator === 0n ? Number(scaled / step.denominator) : Number.NaN;
  return (count) =>
    Number.isSafeInteger(count * factor) ? decimalOf(count * factor, digits) : trimZeros(formatSteps(BigInt(count), step));
}

export function addDecimals(left: string, right: string): string {
  if (right === "0") return left;
  const parts = [left, right].map((text) => text.split("."));
  const decimals = Math.max(...parts.map(([, fraction = ""]) => fraction.length));
  const units = parts.reduce((sum, [whole, fraction = ""]) => sum + BigInt(`${whole}${fraction.padEnd(decimals, "0")}`), 0n);
  return decimalOf(units, decimals);
}

export const negated = (text: string): string => (text.startsWith("-") ? text.slice(1) : text === "0" ? text : `-${text}`);
