/** Addition and doubling on edwards25519, by the complete formulas of RFC 8032 §5.1.4, on one running sum in the field's memory. */

import type { Brand } from "../../../types/brand.ts";
import { type Field, type Register, wordOf } from "./field.ts";
import { LIMBS } from "./field_module.ts";

/** The limbs of a point's extended coordinates X, Y, Z and T. They are never changed. */
export type Coordinates = Brand<Int32Array, "Coordinates">;
/** A list of points in the form in which they are added: Y + X, Y − X, 2Z and 2dT of each. */
export type Addends = Brand<Int32Array, "Addends">;

export interface RunningSum {
  readonly registers: { readonly x: Register; readonly y: Register; readonly z: Register; readonly t: Register };
  /** Sets the sum to the identity. */
  clear(): void;
  load(point: Coordinates): void;
  save(): Coordinates;
  saveAddend(addends: Addends, index: number): void;
  add(addends: Addends, index: number): void;
  subtract(addends: Addends, index: number): void;
  /** Multiplies the sum by 2^count. */
  double(count: number): void;
}

/** The curve's constant d = −121665/121666. */
export const CURVE_D = 37095705934669439343138083508754565189542113879843219016388785533085940283555n;

const POINT_WORDS = 4 * LIMBS;

export const createAddends = (count: number): Addends => new Int32Array(count * POINT_WORDS) as Addends;

export function createRunningSum(field: Field): RunningSum {
  const { words, multiply, square, add, subtract, allocate } = field;
  // Each of these two groups is adjacent in memory, and is copied as a whole.
  const [x, y, z, t] = [allocate(), allocate(), allocate(), allocate()];
  const [plus, minus, twiceZ, twiceDT] = [allocate(), allocate(), allocate(), allocate()];
  const [a, b, c, d] = [allocate(), allocate(), allocate(), allocate()];
  const [e, f, g, h] = [allocate(), allocate(), allocate(), allocate()];
  const curveD = allocate(CURVE_D);
  const sumWords = words.subarray(wordOf(x), wordOf(x) + POINT_WORDS);
  const addendWords = words.subarray(wordOf(plus), wordOf(plus) + POINT_WORDS);

  /** Negating a point swaps Y + X with Y − X, and changes the sign of T. */
  function addSigned(addends: Addends, index: number, sign: 1 | -1): void {
    for (let word = 0; word < POINT_WORDS; word++) addendWords[word] = addends[index * POINT_WORDS + word] as number;
    subtract(a, y, x);
    multiply(a, a, sign === 1 ? minus : plus);
    add(b, y, x);
    multiply(b, b, sign === 1 ? plus : minus);
    multiply(c, t, twiceDT);
    multiply(d, z, twiceZ);
    subtract(e, b, a);
    subtract(sign === 1 ? f : g, d, c);
    add(sign === 1 ? g : f, d, c);
    add(h, b, a);
    multiply(x, e, f);
    multiply(y, g, h);
    multiply(z, f, g);
    multiply(t, e, h);
  }

  function double(count: number): void {
    for (let done = 0; done < count; done++) {
      square(a, x);
      square(b, y);
      square(c, z);
      add(c, c, c);
      add(h, a, b);
      add(e, x, y);
      square(e, e);
      subtract(e, h, e);
      subtract(g, a, b);
      add(f, c, g);
      multiply(x, e, f);
      multiply(y, g, h);
      multiply(z, f, g);
    }
    // Doubling does not read T, so only the last one computes it.
    if (count > 0) multiply(t, e, h);
  }

  return {
    registers: { x, y, z, t },
    clear() {
      sumWords.fill(0);
      words[wordOf(y)] = 1;
      words[wordOf(z)] = 1;
    },
    load: (point) => sumWords.set(point),
    save: () => sumWords.slice() as Int32Array as Coordinates,
    saveAddend(addends, index) {
      add(plus, y, x);
      subtract(minus, y, x);
      add(twiceZ, z, z);
      add(twiceDT, t, t);
      multiply(twiceDT, twiceDT, curveD);
      addends.set(addendWords, index * POINT_WORDS);
    },
    add: (addends, index) => addSigned(addends, index, 1),
    subtract: (addends, index) => addSigned(addends, index, -1),
    double,
  };
}
