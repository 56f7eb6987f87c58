/** Points of ristretto255 on the arithmetic of sealing/curve/, which needs no libsodium and so runs in a ledger, a worker or a browser.
 *  All of it runs in variable time. Validators give it public values only (C3); a prover also gives it secrets (ZK3). */

import { type Coordinates, CURVE_D, createAddends, createRunningSum } from "../sealing/curve/edwards.ts";
import { createDecoder, createEncoder } from "../sealing/curve/encoding.ts";
import { createField } from "../sealing/curve/field.ts";
import { assembleFieldModule, type FieldModule } from "../sealing/curve/field_module.ts";
import { sumOfProducts, type Term } from "../sealing/curve/multiplication.ts";
import { fromLittleEndian, GROUP_ORDER, reduce, toLittleEndian } from "./scalars.ts";

export type Point = Coordinates;
/** A point and its factor, which is any integer. */
export type Product = readonly [point: Point, factor: bigint];

export const POINT_BYTES = 32;

/** Returns undefined unless the bytes are a canonical encoding. The identity has one. */
export const decodePoint = (bytes: Uint8Array): Point | undefined => curve().decode(bytes);

export const encodePoint = (point: Point): Uint8Array => curve().encode(point);

export const isIdentity = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

/** Takes time by the factors' absolute values, so small negative ones are cheap too. */
export function sumOf(products: readonly Product[]): Point {
  const terms: Term[] = [];
  for (const [point, factor] of products) {
    const scalar = reduce(factor);
    if (scalar === 0n) continue;
    const isNegative = scalar > GROUP_ORDER / 2n;
    terms.push({ point, scalar: toLittleEndian(isNegative ? GROUP_ORDER - scalar : scalar, 32), sign: isNegative ? -1 : 1 });
  }
  return sumOfProducts(curve().sum, terms);
}

export function plus(left: Point, right: Point): Point {
  const { sum, addend } = curve();
  sum.load(right);
  sum.saveAddend(addend, 0);
  sum.load(left);
  sum.add(addend, 0);
  return sum.save();
}

/** Maps 64 uniform bytes to a point whose discrete logarithm nobody knows (RFC 9496 §4.3.4). */
export const pointFromHash = (hash: Uint8Array): Point => plus(mapToPoint(hash.subarray(0, 32)), mapToPoint(hash.subarray(32, 64)));

const P = 2n ** 255n - 19n;
const SQRT_M1 = 19681161376707505956807079304988542015446066515923890162744021073123829784752n;
const SQRT_AD_MINUS_ONE = 25063068953384623474111414158702152701244531502492656460079210482610430750235n;

/** MAP of RFC 9496 §4.3.4, with its names. A hash gives a zero `u` or `v` with negligible probability, so those cases are left out. */
function mapToPoint(bytes: Uint8Array): Point {
  const { field, sum } = curve();
  const t = BigInt.asUintN(255, fromLittleEndian(bytes));
  const r = (SQRT_M1 * t * t) % P;
  const u = reduce((r + 1n) * (1n - CURVE_D * CURVE_D), P);
  const v = reduce((-1n - r * CURVE_D) * (r + CURVE_D), P);
  const root = rootOfRatio(u, v);
  const s = root ?? P - nonnegative((rootOfRatio(SQRT_M1 * u, v) ?? 0n) * t);
  const n = reduce((root === undefined ? r : -1n) * (r - 1n) * (CURVE_D - 1n) ** 2n - v, P);
  const [w0, w1, w2, w3] = [2n * s * v, n * SQRT_AD_MINUS_ONE, 1n - s * s, 1n + s * s];
  field.read(sum.registers.x, fieldBytes(w0 * w3));
  field.read(sum.registers.y, fieldBytes(w2 * w1));
  field.read(sum.registers.z, fieldBytes(w1 * w3));
  field.read(sum.registers.t, fieldBytes(w0 * w2));
  return sum.save();
}

/** √(u/v) = u/√(uv), or undefined if there is none. */
function rootOfRatio(u: bigint, v: bigint): bigint | undefined {
  const { field, radicand, root } = curve();
  field.read(radicand, fieldBytes(u * v));
  return field.invertRoot(root, radicand) ? nonnegative(u * fromLittleEndian(field.bytesOf(root))) : undefined;
}

function nonnegative(value: bigint): bigint {
  const reduced = reduce(value, P);
  return reduced % 2n === 0n ? reduced : P - reduced;
}

const fieldBytes = (value: bigint): Uint8Array => toLittleEndian(reduce(value, P), 32);

function createCurve() {
  const field = createField(new WebAssembly.Instance(new WebAssembly.Module(assembleFieldModule())).exports);
  const sum = createRunningSum(field);
  const [decode, encode] = [createDecoder(field, sum), createEncoder(field, sum)];
  return { field, sum, decode, encode, addend: createAddends(1), radicand: field.allocate(), root: field.allocate() };
}

let instance: ReturnType<typeof createCurve> | undefined;

/** Compiled on first use, so a chain without hidden accounts pays nothing. */
function curve(): ReturnType<typeof createCurve> {
  instance ??= createCurve();
  return instance;
}

/** A pure folder has the types of no runtime. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: FieldModule };
};
