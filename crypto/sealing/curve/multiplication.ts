/** Scalar multiplication in variable time: sums of many products with shared doublings (Straus, with digits in width-5 non-adjacent
 *  form). Scalars are 32 little-endian bytes below 2^253. */

import { type Addends, type Coordinates, createAddends, type RunningSum } from "./edwards.ts";

export interface Term {
  readonly point: Coordinates;
  readonly scalar: Uint8Array;
  readonly sign: 1 | -1;
}

export function sumOfProducts(sum: RunningSum, terms: readonly Term[]): Coordinates {
  const prepared = terms.map(({ point, scalar, sign }) => {
    const digits = sparseDigitsOf(scalar);
    const digitMax = digits.reduce((most, digit) => Math.max(most, Math.abs(digit)), 0);
    return { digits, sign, multiples: oddMultiplesOf(sum, point, (digitMax + 1) >> 1) };
  });
  let doubledAt = prepared.reduce((most, { digits }) => Math.max(most, digits.length - 1), 0);
  sum.clear();
  for (let bit = doubledAt; bit >= 0; bit--) {
    for (const { digits, sign, multiples } of prepared) {
      const digit = bit < digits.length ? (digits[bit] as number) : 0;
      if (digit === 0) continue;
      sum.double(doubledAt - bit);
      doubledAt = bit;
      if (sign * digit > 0) sum.add(multiples, Math.abs(digit) >> 1);
      else sum.subtract(multiples, Math.abs(digit) >> 1);
    }
  }
  sum.double(doubledAt);
  return sum.save();
}

const SCALAR_BITS = 253;
const SPARSE_BITS = 5;

/** At most eight bits. Those beyond the scalar's end are zero. */
function bitsAt(scalar: Uint8Array, first: number, count: number): number {
  const index = first >> 3;
  const low = index < scalar.length ? (scalar[index] as number) : 0;
  const high = index + 1 < scalar.length ? (scalar[index + 1] as number) : 0;
  return ((low | (high << 8)) >> (first & 7)) & ((1 << count) - 1);
}

/** scalar = Σ digits[i]·2^i, where each digit is zero or odd from −15 to 15, and the last is not zero. */
function sparseDigitsOf(scalar: Uint8Array): number[] {
  const digits: number[] = [];
  for (let bit = 0, carry = 0; bit <= SCALAR_BITS;) {
    const window = bitsAt(scalar, bit, SPARSE_BITS) + carry;
    if ((window & 1) === 0) {
      bit++;
      continue;
    }
    carry = window >> (SPARSE_BITS - 1);
    while (digits.length < bit) digits.push(0);
    digits.push(window - (carry << SPARSE_BITS));
    bit += SPARSE_BITS;
  }
  return digits;
}

/** 1, 3, 5, … times the point, `count` of them. */
function oddMultiplesOf(sum: RunningSum, point: Coordinates, count: number): Addends {
  // One more entry holds twice the point.
  const multiples = createAddends(count + 1);
  sum.load(point);
  sum.double(1);
  sum.saveAddend(multiples, count);
  sum.load(point);
  for (let index = 0; index < count; index++) {
    if (index > 0) sum.add(multiples, count);
    sum.saveAddend(multiples, index);
  }
  return multiples;
}
