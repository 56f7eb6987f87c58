/** Field elements modulo p = 2^255 − 19 in the memory of a FieldModule: their allocation, bytes, signs and square roots. Everything here
 *  runs in variable time, so it is for public values only (C3). */

import { assert } from "../../../types/assert.ts";
import type { Brand } from "../../../types/brand.ts";
import { bitsOfLimb, type FieldModule, LIMB_BYTES, LIMBS, WRAP } from "./field_module.ts";

/** The address of a field element. */
export type Register = Brand<number, "Register">;

export interface Field extends Omit<FieldModule, "memory"> {
  /** The whole memory. A register's first limb is at `wordOf(register)`. */
  readonly words: Int32Array;
  /** Allocates a register for good, directly after the previous one. `value` is below p. */
  allocate(value?: bigint): Register;
  readonly zero: Register;
  readonly one: Register;
  /** √−1. */
  readonly rootOfMinusOne: Register;
  /** Reads the low 255 bits of 32 little-endian bytes. */
  read(result: Register, bytes: Uint8Array): void;
  /** The canonical 32 bytes. */
  bytesOf(value: Register): Uint8Array;
  isZero(value: Register): boolean;
  /** RFC 9496 §4.1: the canonical value is odd. */
  isNegative(value: Register): boolean;
  makeNonnegative(value: Register): void;
  /** Sets `result`, which is another register, to 1/value. The inverse of zero is zero. */
  invert(result: Register, value: Register): void;
  /** Sets `result` to 1/√value, of either sign. Returns false if `value` is zero (then so is the result) or no square. */
  invertRoot(result: Register, value: Register): boolean;
}

export const wordOf = (register: Register): number => register / LIMB_BYTES;

const ELEMENT_BYTES = 32;
const SQRT_M1 = 19681161376707505956807079304988542015446066515923890162744021073123829784752n;

export function createField({ memory, multiply, square, add, subtract }: FieldModule): Field {
  const words = new Int32Array(memory.buffer);
  let allocated = 0;

  function allocate(value = 0n): Register {
    assert(allocated + LIMBS <= words.length, "the registers fit the memory");
    const register = (allocated * LIMB_BYTES) as Register;
    for (let limb = 0, rest = value; limb < LIMBS; rest >>= BigInt(bitsOfLimb(limb++))) {
      words[allocated++] = Number(BigInt.asUintN(bitsOfLimb(limb), rest));
    }
    return register;
  }

  const [zero, one, rootOfMinusOne] = [allocate(), allocate(1n), allocate(SQRT_M1)];
  const [cube, seventh, check, low, middle, high] = [allocate(), allocate(), allocate(), allocate(), allocate(), allocate()];
  const limbs = new Int32Array(LIMBS);

  /** Valid until the next call. */
  function canonical(value: Register): Int32Array {
    for (let limb = 0; limb < LIMBS; limb++) limbs[limb] = words[wordOf(value) + limb] as number;
    reduce(limbs);
    return limbs;
  }
  const isZero = (value: Register): boolean => canonical(value).every((limb) => limb === 0);
  const isNegative = (value: Register): boolean => ((canonical(value)[0] as number) & 1) === 1;

  /** result = value^(2^count) · factor, where `factor` is another register than `result`. */
  function shiftIn(result: Register, value: Register, count: number, factor: Register): void {
    square(result, value);
    for (let done = 1; done < count; done++) square(result, result);
    multiply(result, result, factor);
  }

  /** result = value^((p − 5) / 8) = value^(2^252 − 3). The comments count the ones of the exponent. */
  function raise(result: Register, value: Register): void {
    shiftIn(low, value, 1, value); // 2
    shiftIn(high, low, 2, low); // 4
    shiftIn(middle, high, 1, value); // 5
    shiftIn(low, middle, 5, middle); // 10
    shiftIn(middle, low, 10, low); // 20
    shiftIn(high, middle, 20, middle); // 40
    shiftIn(middle, high, 10, low); // 50
    shiftIn(low, middle, 50, middle); // 100
    shiftIn(high, low, 100, low); // 200
    shiftIn(high, high, 50, middle); // 250
    shiftIn(result, high, 2, value);
  }

  return {
    words,
    multiply,
    square,
    add,
    subtract,
    allocate,
    zero,
    one,
    rootOfMinusOne,
    read: (result, bytes) => unpack(bytes, words, wordOf(result)),
    bytesOf: (value) => pack(canonical(value)),
    isZero,
    isNegative,
    makeNonnegative(value) {
      if (isNegative(value)) subtract(value, zero, value);
    },
    invert(result, value) {
      // value^(p − 2), where p − 2 = 8 · (2^252 − 3) + 3.
      assert(result !== value, "the value is read after the result is written");
      shiftIn(cube, value, 1, value);
      raise(result, value);
      shiftIn(result, result, 3, cube);
    },
    invertRoot(result, value) {
      // SQRT_RATIO_M1(1, value) of RFC 9496 §4.2, without the cases that only the derivation of elements needs.
      assert(result !== value, "the value is read after the result is written");
      shiftIn(cube, value, 1, value);
      shiftIn(seventh, cube, 1, value);
      raise(result, seventh);
      multiply(result, result, cube);
      shiftIn(check, result, 1, value);
      subtract(low, check, one);
      if (isZero(low)) return true;
      multiply(result, result, rootOfMinusOne);
      add(low, check, one);
      return isZero(low);
    },
  };
}

/** Adds `amount` and brings all limbs into their range. Returns what is left above 2^255, which may be negative. */
function carry(limbs: Int32Array, amount: number): number {
  let carried = amount;
  for (let limb = 0; limb < LIMBS; limb++) {
    const value = (limbs[limb] as number) + carried;
    carried = value >> bitsOfLimb(limb);
    limbs[limb] = value & ((1 << bitsOfLimb(limb)) - 1);
  }
  return carried;
}

/** Reduces to the value from 0 to p − 1. */
function reduce(limbs: Int32Array): void {
  for (let above = carry(limbs, 0); above !== 0;) above = carry(limbs, WRAP * above);
  // The value is below 2^255 now. It is at least p exactly if adding 19 overflows, and then the rest is the value minus p.
  if (carry(limbs, WRAP) === 0) carry(limbs, -WRAP);
}

function unpack(bytes: Uint8Array, words: Int32Array, first: number): void {
  for (let limb = 0, bit = 0; limb < LIMBS; bit += bitsOfLimb(limb++)) {
    // No limb spans more than four bytes.
    let word = 0;
    for (let index = 0; index < 4; index++) word |= (bytes[(bit >> 3) + index] as number) << (8 * index);
    words[first + limb] = (word >>> (bit & 7)) & ((1 << bitsOfLimb(limb)) - 1);
  }
}

function pack(limbs: Int32Array): Uint8Array {
  const bytes = new Uint8Array(ELEMENT_BYTES);
  for (let limb = 0, bit = 0; limb < LIMBS; bit += bitsOfLimb(limb++)) {
    const word = (limbs[limb] as number) << (bit & 7);
    for (let index = 0; index < 4; index++) bytes[(bit >> 3) + index] = (bytes[(bit >> 3) + index] as number) | (word >>> (8 * index));
  }
  return bytes;
}
