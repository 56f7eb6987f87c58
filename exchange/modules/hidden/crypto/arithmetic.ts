/** The arithmetic on ristretto255 that hidden accounts need, twice: on the WebAssembly of sealing/curve/, and on noble for pages whose
 *  content security policy forbids WebAssembly. Both give the same bytes, and both run in variable time. */

import { type Coordinates, CURVE_D, createAddends, createRunningSum, type RunningSum } from "../../../../crypto/sealing/curve/edwards.ts";
import { createDecoder, createEncoder } from "../../../../crypto/sealing/curve/encoding.ts";
import { createField, type Field } from "../../../../crypto/sealing/curve/field.ts";
import type { FieldModule } from "../../../../crypto/sealing/curve/field_module.ts";
import { sumOfProducts } from "../../../../crypto/sealing/curve/multiplication.ts";
import { type NoblePoint, nobleGroup } from "../../../../crypto/sealing/noble_group.ts";
import { assert } from "../../../../types/assert.ts";
import { fromLittleEndian, reduce, toLittleEndian } from "./scalars.ts";

export interface SignedTerm<Point> {
  readonly point: Point;
  /** From 1 to ℓ/2. */
  readonly size: bigint;
  readonly sign: 1 | -1;
}

export interface Arithmetic<Point> {
  decode(bytes: Uint8Array): Point | undefined;
  encode(point: Point): Uint8Array;
  sum(terms: readonly SignedTerm<Point>[]): Point;
  plus(left: Point, right: Point): Point;
  fromHash(hash: Uint8Array): Point;
}

/** `module` is an instance that nothing else uses. */
export function createFastArithmetic(module: FieldModule): Arithmetic<Coordinates> {
  const field = createField(module);
  const running = createRunningSum(field);
  const addend = createAddends(1);
  const map = createMap(field, running);

  function plus(left: Coordinates, right: Coordinates): Coordinates {
    running.load(right);
    running.saveAddend(addend, 0);
    running.load(left);
    running.add(addend, 0);
    return running.save();
  }

  return {
    decode: createDecoder(field, running),
    encode: createEncoder(field, running),
    sum: (terms) =>
      sumOfProducts(
        running,
        terms.map(({ point, size, sign }) => ({ point, scalar: toLittleEndian(size, 32), sign })),
      ),
    plus,
    fromHash: (hash) => plus(map(hash.subarray(0, 32)), map(hash.subarray(32, 64))),
  };
}

/** About ten times slower. */
export function createPortableArithmetic(): Arithmetic<NoblePoint> {
  const identity = nobleGroup.multiplyBasePublic(0n);
  return {
    decode: (bytes) => (bytes.length === 32 && bytes.every((byte) => byte === 0) ? identity : nobleGroup.parsePoint(bytes)),
    encode: nobleGroup.encodePoint,
    sum(terms) {
      const points = terms.map(({ point, sign }) => (sign === 1 ? point : point.negate()));
      return terms.length === 0
        ? identity
        : nobleGroup.combinePublic(
            points,
            terms.map(({ size }) => size),
          );
    },
    plus: nobleGroup.add,
    fromHash: (hash) => nobleGroup.pointFromHash(hash.subarray(0, 64)),
  };
}

const P = 2n ** 255n - 19n;
const SQRT_M1 = 19681161376707505956807079304988542015446066515923890162744021073123829784752n;
const SQRT_AD_MINUS_ONE = 25063068953384623474111414158702152701244531502492656460079210482610430750235n;

/** MAP of RFC 9496 §4.3.4, with its names. Its inputs are fixed tags and their hashes, of which none gives a zero `u` or `v`. */
function createMap(field: Field, running: RunningSum): (bytes: Uint8Array) => Coordinates {
  const [radicand, inverseRoot] = [field.allocate(), field.allocate()];

  /** √(u/v) = u/√(uv), or undefined if there is none. */
  function rootOfRatio(u: bigint, v: bigint): bigint | undefined {
    field.read(radicand, fieldBytes(u * v));
    return field.invertRoot(inverseRoot, radicand) ? nonnegative(u * fromLittleEndian(field.bytesOf(inverseRoot))) : undefined;
  }

  return (bytes) => {
    const t = BigInt.asUintN(255, fromLittleEndian(bytes));
    const r = (SQRT_M1 * t * t) % P;
    const u = reduce((r + 1n) * (1n - CURVE_D * CURVE_D), P);
    const v = reduce((-1n - r * CURVE_D) * (r + CURVE_D), P);
    assert(u * v !== 0n, "a hash gives neither u nor v of zero");
    const root = rootOfRatio(u, v);
    const s = root ?? P - nonnegative((rootOfRatio(SQRT_M1 * u, v) ?? 0n) * t);
    const n = reduce((root === undefined ? r : -1n) * (r - 1n) * (CURVE_D - 1n) ** 2n - v, P);
    const [w0, w1, w2, w3] = [2n * s * v, n * SQRT_AD_MINUS_ONE, 1n - s * s, 1n + s * s];
    field.read(running.registers.x, fieldBytes(w0 * w3));
    field.read(running.registers.y, fieldBytes(w2 * w1));
    field.read(running.registers.z, fieldBytes(w1 * w3));
    field.read(running.registers.t, fieldBytes(w0 * w2));
    return running.save();
  };
}

function nonnegative(value: bigint): bigint {
  const reduced = reduce(value, P);
  return reduced % 2n === 0n ? reduced : P - reduced;
}

const fieldBytes = (value: bigint): Uint8Array => toLittleEndian(reduce(value, P), 32);
