/** The arithmetic of the markets (X1 to X3). It uses integers in doubles, which is exact because balances, values and sums stay below
 *  2^52. */

import { writeAmount } from "../../../../ledger/bank/amounts.ts";

/** Rates are in millionths. */
export const PPM = 1_000_000;
const EXACT_MAX = 2 ** 52;

/** a · b / d, rounded down. Exact while a, b · d and the result are below 2^52: a quotient that is not whole differs from the next whole number by more than
 *  a double rounds. */
export function mulDivFloor(a: number, b: number, d: number): number {
  if (a * b < EXACT_MAX) return Math.floor((a * b) / d);
  const whole = Math.floor(a / d);
  return whole * b + Math.floor(((a - whole * d) * b) / d);
}

/** The same, rounded up. */
export function mulDivCeil(a: number, b: number, d: number): number {
  if (a * b < EXACT_MAX) return Math.ceil((a * b) / d);
  const whole = Math.floor(a / d);
  return whole * b + Math.ceil(((a - whole * d) * b) / d);
}

/** Writes scaled base units as an amount of the ledger: times 10^digits. False when that has more than 128 bits. */
export function writeGrains(
  target: Uint32Array,
  at: number,
  { grains, digits }: { readonly grains: number; readonly digits: number },
): boolean {
  const amount = BigInt(grains) * 10n ** BigInt(digits);
  if (amount >> 128n !== 0n) return false;
  writeAmount(target, at, amount);
  return true;
}
