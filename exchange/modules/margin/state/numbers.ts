/** Exact arithmetic on integers in doubles (X90). Only rare cases fall back to BigInt. */

import { writeInteger } from "../../../../ledger/bank/amounts.ts";

export const PPM = 1_000_000;
export const WORD = 2 ** 32;
const HALF_WORD = 2 ** 16;
const EXACT_MAX = 2 ** 52;

/** ⌊a · b / d⌋ for a, b ≥ 0 and d > 0. Exact while all three and the result are below 2^53. */
export function mulDivFloor(a: number, b: number, d: number): number {
  if (a * b < EXACT_MAX) return Math.floor((a * b) / d);
  if (b * d >= EXACT_MAX) return Number((BigInt(a) * BigInt(b)) / BigInt(d));
  const whole = Math.floor(a / d);
  return whole * b + Math.floor(((a - whole * d) * b) / d);
}

/** ⌈amount · ppm / 1,000,000⌉ for an amount ≥ 0 and a rate of at most 100 %. */
export function rateCeil(amount: number, ppm: number): number {
  if (amount * ppm < EXACT_MAX) return Math.ceil((amount * ppm) / PPM);
  const whole = Math.floor(amount / PPM);
  return whole * ppm + Math.ceil(((amount - whole * PPM) * ppm) / PPM);
}

/** ⌈size · fraction / 2^32⌉, where both have any sign and a magnitude below 2^32. */
export function fractionCeil(size: number, fraction: number): number {
  const high = Math.floor(fraction / HALF_WORD);
  return Math.ceil((size * high + Math.ceil((size * (fraction - high * HALF_WORD)) / HALF_WORD)) / HALF_WORD);
}

/** Is a · b < c · d? */
export function isProductBelow(a: number, b: number, c: number, d: number): boolean {
  const left = a * b;
  const right = c * d;
  // Rounding keeps the order of the products, and can only make them equal.
  if (left !== right || Math.abs(left) < EXACT_MAX) return left < right;
  return BigInt(a) * BigInt(b) < BigInt(c) * BigInt(d);
}

/** The `count` smallest of these numbers, ascending. */
export function smallest(numbers: ArrayLike<number>, count: number): Float64Array {
  const items = new Float64Array(numbers);
  // Quickselect. After a few bad pivots the rest is left to the sort, so that chosen input cannot make it quadratic.
  let end = items.length;
  for (let start = 0, rounds = 0; end > 2 * count && rounds < 16; rounds++) {
    const pivot = items[(start + end) >>> 1] as number;
    let below = start;
    for (let index = start; index < end; index++) {
      const item = items[index] as number;
      if (item > pivot) continue;
      items[index] = items[below] as number;
      items[below++] = item;
    }
    if (below >= count) end = below;
    else start = below;
  }
  return items.subarray(0, end).sort().subarray(0, count);
}

/** The whole scaled base units of a funding sum, which has 128 bits in two's complement. */
export const readWhole = (words: Uint32Array, at: number): number => ((words[at + 2] as number) | 0) * WORD + (words[at + 1] as number);

export function writeSum(words: Uint32Array, at: number, { whole, fraction }: Record<"whole" | "fraction", number>): void {
  words[at] = fraction;
  writeInteger(words, at + 1, whole);
  words[at + 3] = whole < 0 ? -1 : 0;
}

export function sumOf(amounts: Iterable<number>): number {
  let sum = 0;
  for (const amount of amounts) sum += amount;
  return sum;
}
