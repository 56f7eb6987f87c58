/** Decodes and encodes elements of ristretto255 (RFC 9496 §4.3.1 and §4.3.2, with its names), in variable time. */

import { bytesEqual } from "../../../types/bytes.ts";
import { SEALING_SIZES } from "../../../types/sealing/sealing.ts";
import { type Coordinates, CURVE_D, type RunningSum } from "./edwards.ts";
import type { Field } from "./field.ts";

const INVSQRT_A_MINUS_D = 54469307008909316920995813868745141605393597292927456921205312896311721017578n;

/** The decoder returns undefined unless the bytes are the canonical encoding of an element. It accepts the identity. */
export function createDecoder(field: Field, sum: RunningSum): (bytes: Uint8Array) => Coordinates | undefined {
  const { multiply, square, add, subtract, allocate, zero, one } = field;
  const { x, y, t } = sum.registers;
  const [s, u1, u2, u2Squared] = [allocate(), allocate(), allocate(), allocate()];
  const [v, invsqrt, denX, scratch] = [allocate(), allocate(), allocate(), allocate()];
  const curveD = allocate(CURVE_D);

  return (bytes) => {
    if (bytes.length !== SEALING_SIZES.point) return undefined;
    field.read(s, bytes);
    if (!bytesEqual(field.bytesOf(s), bytes) || field.isNegative(s)) return undefined;
    square(scratch, s);
    subtract(u1, one, scratch);
    add(u2, one, scratch);
    square(u2Squared, u2);
    square(v, u1);
    multiply(v, v, curveD);
    add(v, v, u2Squared);
    subtract(v, zero, v);
    multiply(scratch, v, u2Squared);
    const wasSquare = field.invertRoot(invsqrt, scratch);
    multiply(denX, invsqrt, u2);
    sum.clear();
    add(x, s, s);
    multiply(x, x, denX);
    field.makeNonnegative(x);
    multiply(y, invsqrt, denX);
    multiply(y, y, v);
    multiply(y, y, u1);
    multiply(t, x, y);
    return wasSquare && !field.isNegative(t) && !field.isZero(y) ? sum.save() : undefined;
  };
}

export function createEncoder(field: Field, sum: RunningSum): (point: Coordinates) => Uint8Array {
  const { multiply, square, add, subtract, allocate, rootOfMinusOne } = field;
  const { x, y, z, t } = sum.registers;
  const [u1, u2, invsqrt, den1] = [allocate(), allocate(), allocate(), allocate()];
  const [den2, zInv, ix, iy, scratch] = [allocate(), allocate(), allocate(), allocate(), allocate()];
  const invsqrtAMinusD = allocate(INVSQRT_A_MINUS_D);

  return (point) => {
    sum.load(point);
    add(u1, z, y);
    subtract(scratch, z, y);
    multiply(u1, u1, scratch);
    multiply(u2, x, y);
    square(scratch, u2);
    multiply(scratch, scratch, u1);
    // This is a square for every element, or zero for the identity, whose encoding then comes out as zero.
    field.invertRoot(invsqrt, scratch);
    multiply(den1, invsqrt, u1);
    multiply(den2, invsqrt, u2);
    multiply(zInv, den1, den2);
    multiply(zInv, zInv, t);
    multiply(ix, x, rootOfMinusOne);
    multiply(iy, y, rootOfMinusOne);
    multiply(den1, den1, invsqrtAMinusD);
    multiply(scratch, t, zInv);
    const isRotated = field.isNegative(scratch);
    multiply(scratch, isRotated ? iy : x, zInv);
    if (field.isNegative(scratch)) add(scratch, z, isRotated ? ix : y);
    else subtract(scratch, z, isRotated ? ix : y);
    multiply(scratch, scratch, isRotated ? den1 : den2);
    field.makeNonnegative(scratch);
    return field.bytesOf(scratch);
  };
}

/** Encodes 2·P and 2·Q with one inversion and no square root, by the formulas of curve25519-dalek's `double_and_compress_batch`. Returns
 *  undefined if either is the identity. */
export function createDoubleEncoder(
  field: Field,
  sum: RunningSum,
): (first: Coordinates, second: Coordinates) => readonly [Uint8Array, Uint8Array] | undefined {
  const { multiply, square, add, subtract, allocate, zero, rootOfMinusOne } = field;
  const { x, y, z, t } = sum.registers;
  const allocateDouble = () => ({
    e: allocate(),
    f: allocate(),
    g: allocate(),
    h: allocate(),
    eg: allocate(),
    fh: allocate(),
    efgh: allocate(),
  });
  const [left, right] = [allocateDouble(), allocateDouble()];
  const [inverseOfBoth, zInv, tInv, scratch] = [allocate(), allocate(), allocate(), allocate()];
  const [curveD, invsqrtAMinusD] = [allocate(CURVE_D), allocate(INVSQRT_A_MINUS_D)];

  /** The double has the coordinates e/f and g/h. */
  function double({ e, f, g, h, eg, fh, efgh }: typeof left, point: Coordinates): void {
    sum.load(point);
    add(e, y, y);
    multiply(e, e, x);
    square(g, x);
    square(scratch, y);
    add(g, g, scratch);
    square(h, z);
    square(scratch, t);
    multiply(scratch, scratch, curveD);
    add(f, h, scratch);
    subtract(h, h, scratch);
    multiply(eg, e, g);
    multiply(fh, f, h);
    multiply(efgh, eg, fh);
  }

  function encode({ e, f, g, h, eg, fh }: typeof left, other: typeof left): Uint8Array {
    multiply(scratch, inverseOfBoth, other.efgh);
    multiply(zInv, eg, scratch);
    multiply(tInv, fh, scratch);
    multiply(scratch, eg, zInv);
    const isRotated = field.isNegative(scratch);
    const [rotatedE, rotatedG] = isRotated ? [g, e] : [e, g];
    if (isRotated) {
      subtract(e, zero, e);
      multiply(h, f, rootOfMinusOne);
    }
    multiply(scratch, h, rotatedE);
    multiply(scratch, scratch, zInv);
    if (field.isNegative(scratch)) subtract(rotatedG, zero, rotatedG);
    multiply(scratch, rotatedG, tInv);
    multiply(scratch, scratch, isRotated ? rootOfMinusOne : invsqrtAMinusD);
    subtract(h, h, rotatedG);
    multiply(scratch, scratch, h);
    field.makeNonnegative(scratch);
    return field.bytesOf(scratch);
  }

  return (first, second) => {
    double(left, first);
    double(right, second);
    multiply(scratch, left.efgh, right.efgh);
    if (field.isZero(scratch)) return undefined;
    field.invert(inverseOfBoth, scratch);
    return [encode(left, right), encode(right, left)];
  };
}
