/** The group that validators run: libsodium for everything that touches a secret, and `curve/` for arithmetic on public points. libsodium
 *  decodes and encodes its points in every call, and has no sums of products and no table but that of G.
 *  SP15 A public point is decoded at most once and encoded at most once, whatever is computed in between.
 *  C3 Secret scalars, and the points that they yield, go to libsodium only. */

import { assert } from "../../types/assert.ts";
import { type Coordinates, createAddends, createRunningSum } from "./curve/edwards.ts";
import { createDecoder, createDoubleEncoder, createEncoder } from "./curve/encoding.ts";
import { createField } from "./curve/field.ts";
import type { FieldModule } from "./curve/field_module.ts";
import { createFixedMultiplier } from "./curve/fixed_points.ts";
import { sumOfProducts, type Term } from "./curve/multiplication.ts";
import type { Group } from "./group.ts";

/** A point has bytes or coordinates. The other form is added when it is first needed. */
export interface SplitPoint {
  bytes: Uint8Array | undefined;
  coordinates: Coordinates | undefined;
  readonly isFixed: boolean;
}

/** `sodium` is the group of sodium_group.ts. `module` is an instance that nothing else uses. */
export function createSplitGroup(sodium: Group<Uint8Array, Uint8Array>, module: FieldModule): Group<SplitPoint, Uint8Array> {
  const field = createField(module);
  const sum = createRunningSum(field);
  const decode = createDecoder(field, sum);
  const encode = createEncoder(field, sum);
  const encodeDoubles = createDoubleEncoder(field, sum);
  const addend = createAddends(1);
  const [zero, one, half] = [sodium.scalarOf(0), sodium.scalarOf(1), sodium.invertScalar(sodium.scalarOf(2))];
  let multiplyFixed: ReturnType<typeof createFixedMultiplier> | undefined;

  function bytesOf(point: SplitPoint): Uint8Array {
    point.bytes ??= encode(point.coordinates as Coordinates);
    return point.bytes;
  }

  function coordinatesOf(point: SplitPoint): Coordinates {
    point.coordinates ??= decode(point.bytes as Uint8Array);
    assert(point.coordinates !== undefined, "libsodium returns canonical encodings");
    return point.coordinates;
  }

  function addSigned(left: SplitPoint, right: SplitPoint, operation: "add" | "subtract"): SplitPoint {
    const [first, second] = [coordinatesOf(left), coordinatesOf(right)];
    sum.load(second);
    sum.saveAddend(addend, 0);
    sum.load(first);
    sum[operation](addend, 0);
    return fromCoordinates(sum.save());
  }

  /** Lagrange coefficients are often small negative numbers, which need few doublings as such. */
  function termOf(point: SplitPoint, scalar: Uint8Array): Term {
    const isNearOrder = scalar[31] === 0x10;
    return { point: coordinatesOf(point), scalar: isNearOrder ? sodium.subtractScalars(zero, scalar) : scalar, sign: isNearOrder ? -1 : 1 };
  }

  function multiplyPublic(point: SplitPoint, scalar: Uint8Array): SplitPoint {
    if (!point.isFixed) return fromCoordinates(sumOfProducts(sum, [termOf(point, scalar)]));
    multiplyFixed ??= createFixedMultiplier();
    return fromCoordinates(multiplyFixed({ bytes: bytesOf(point), coordinates: coordinatesOf(point) }, scalar));
  }

  const base = fixPoint(fromBytes(sodium.multiplyBase(one)));
  return {
    ...sodium,
    name: "split",
    parsePoint(bytes) {
      const coordinates = bytes.some((byte) => byte !== 0) ? decode(bytes) : undefined;
      return coordinates && { bytes, coordinates, isFixed: false };
    },
    encodePoint: bytesOf,
    pointFromHash: (hash) => fromBytes(sodium.pointFromHash(hash)),
    multiplyBase: (scalar) => fromBytes(sodium.multiplyBase(scalar)),
    multiply: (point, scalar) => fromBytes(sodium.multiply(bytesOf(point), scalar)),
    add: (left, right) => addSigned(left, right, "add"),
    subtract: (left, right) => addSigned(left, right, "subtract"),
    fixPoint,
    multiplyBasePublic: (scalar) => multiplyPublic(base, scalar),
    multiplyPublic,
    multiplyPairPublic(point, scalar) {
      // A double is encoded without a square root, so half of each product is computed.
      const halved = sodium.multiplyScalars(scalar, half);
      const doubles = encodeDoubles(coordinatesOf(multiplyPublic(base, halved)), coordinatesOf(multiplyPublic(point, halved)));
      return doubles ? [fromBytes(doubles[0]), fromBytes(doubles[1])] : [multiplyPublic(base, scalar), multiplyPublic(point, scalar)];
    },
    multiplySmall: (point, factor) => multiplyPublic(point, sodium.scalarOf(factor)),
    combinePublic(points, scalars) {
      const terms = points.map((point, index) => termOf(point, scalars[index] as Uint8Array));
      return fromCoordinates(sumOfProducts(sum, terms));
    },
  };
}

const fromBytes = (bytes: Uint8Array): SplitPoint => ({ bytes, coordinates: undefined, isFixed: false });
const fromCoordinates = (coordinates: Coordinates): SplitPoint => ({ bytes: undefined, coordinates, isFixed: false });
const fixPoint = ({ bytes, coordinates }: SplitPoint): SplitPoint => ({ bytes, coordinates, isFixed: true });
