/** The arithmetic on public points: the field against bigint, the bound on limbs, and the group against libsodium, on seeded and on edge
 *  inputs. The published vectors and the whole suite run on it in the other files of this folder. */

import * as fc from "fast-check";
import t from "tap";
import { createSealingBackend } from "../../../crypto/sealing/backend.ts";
import { createRunningSum } from "../../../crypto/sealing/curve/edwards.ts";
import { createDoubleEncoder } from "../../../crypto/sealing/curve/encoding.ts";
import { createField, type Register, wordOf } from "../../../crypto/sealing/curve/field.ts";
import { bitsOfLimb, type FieldModule, LIMBS, MAGNITUDES_MAX, WRAP } from "../../../crypto/sealing/curve/field_module.ts";
import { FIXED_TABLES_MAX } from "../../../crypto/sealing/curve/fixed_points.ts";
import type { Group } from "../../../crypto/sealing/group.ts";
import { createSplitGroup } from "../../../crypto/sealing/split_group.ts";
import { instantiateFieldModule } from "../../../node/machine/sealing_backend.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import { bytesOf } from "../../support/arbitraries.ts";
import { holds } from "../../support/property.ts";
import { contextOf, counting, dealOf, freshKey, recipientsOf, sodium, sodiumGroup, split, splitGroup } from "./support.ts";

const P = 2n ** 255n - 19n;
const ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
const littleEndian = (value: bigint): Uint8Array => fromHex(value.toString(16).padStart(64, "0")).reverse();
const around = (value: bigint, reach: number): bigint[] => Array.from({ length: 2 * reach + 1 }, (_, at) => value + BigInt(at - reach));
const limbsOf = (limbOf: (limb: number) => number): number[] => Array.from({ length: LIMBS }, (_, limb) => limbOf(limb));
const sizeOf = (limb: number): number => 2 ** bitsOfLimb(limb);
const numberOf = (limbs: readonly number[]): bigint => limbs.reduceRight((sum, limb, at) => sum * BigInt(sizeOf(at)) + BigInt(limb), 0n);
const canonicalOf = (value: bigint): string => toHex(littleEndian(((value % P) + P) % P));
const magnitudeOf = (words: Int32Array, register: number): number =>
  Math.max(...limbsOf((limb) => Math.abs(words[wordOf(register as Register) + limb] as number) / sizeOf(limb)));
const PRODUCT_MAGNITUDE_MAX = 1.01;

const field = createField(instantiateFieldModule());
const [left, right, result] = [field.allocate(), field.allocate(), field.allocate()];

function isFieldRight(first: readonly number[], second: readonly number[]): boolean {
  field.words.set(first, wordOf(left));
  field.words.set(second, wordOf(right));
  const [a, b] = [numberOf(first), numberOf(second)];
  const gives = (operation: FieldModule["add"], expected: bigint, magnitudeMax: number): boolean => {
    operation(result, left, right);
    return toHex(field.bytesOf(result)) === canonicalOf(expected) && magnitudeOf(field.words, result) <= magnitudeMax;
  };
  const areProductsRight = gives(field.multiply, a * b, PRODUCT_MAGNITUDE_MAX) && gives(field.square, a * a, PRODUCT_MAGNITUDE_MAX);
  return areProductsRight && gives(field.add, a + b, 8) && gives(field.subtract, a - b, 8);
}

t.test("C4: the field: any limbs up to the bound, the results of bigint", async (t) => {
  const reach = Math.sqrt(MAGNITUDES_MAX);
  const limb = (size: number) =>
    fc.oneof(fc.integer({ min: -reach * size, max: reach * size }), fc.constantFrom(0, 1, -1, size - 1, reach * size, -reach * size));
  const element = fc.tuple(...limbsOf(sizeOf).map(limb));
  await holds(t, fc.property(element, element, isFieldRight), 1_000);
  const [highest, lowest] = [limbsOf((at) => reach * sizeOf(at)), limbsOf((at) => -reach * sizeOf(at))];
  t.ok(isFieldRight(highest, highest) && isFieldRight(highest, lowest) && isFieldRight(lowest, lowest), "the largest columns");
});

t.test("Field: values around multiples of p, canonical bytes", async (t) => {
  for (const multiple of [-2, -1, 0, 1, 2]) {
    for (let offset = -2 * WRAP; offset <= 2 * WRAP; offset++) {
      const limbs = limbsOf((limb) => multiple * (sizeOf(limb) - (limb === 0 ? WRAP : 1)) + (limb === 0 ? offset : 0));
      field.words.set(limbs, wordOf(left));
      const isRight = toHex(field.bytesOf(left)) === canonicalOf(BigInt(offset)) && field.isZero(left) === (offset === 0);
      if (!isRight) t.fail(`${multiple}·p + ${offset}`);
    }
  }
});

/** Every public operation on these inputs, in hex. */
function resultsOf<Point, Scalar>(group: Group<Point, Scalar>, hashes: readonly Uint8Array[], values: readonly bigint[]): string[] {
  const [p, q] = hashes.map((hash) => group.pointFromHash(hash)) as [Point, Point];
  const [a, b] = values.map((value) => group.parseScalar(littleEndian(value))) as [Scalar, Scalar];
  const [product, identity] = [group.multiplyPublic(p, a), group.subtract(p, p)];
  return [
    product,
    identity,
    ...(group.multiplyPairPublic?.(q, a) ?? [group.multiplyBase(a), group.multiply(q, a)]),
    group.subtract(group.multiplyBasePublic(b), product),
    group.add(product, product),
    group.combinePublic([p, q, identity, p], [a, b, a, b]),
    group.combinePublic([p, group.subtract(identity, p)], [a, a]),
  ].map((point) => toHex(group.encodePoint(point)));
}

// The double makes every product as large as one can be, and adds where it should subtract. So its limbs bound those of any real run.
t.test("C4: every product of every formula stays within the bound, whatever the inputs", async (t) => {
  const real = instantiateFieldModule();
  const words = new Int32Array(real.memory.buffer);
  let most = 0;
  const largest = limbsOf((limb) => Math.ceil(PRODUCT_MAGNITUDE_MAX * sizeOf(limb)));
  const multiply: FieldModule["multiply"] = (to, first, second) => {
    most = Math.max(most, Math.max(1, magnitudeOf(words, first)) * Math.max(1, magnitudeOf(words, second)));
    words.set(largest, wordOf(to as Register));
  };
  const square: FieldModule["square"] = (to, value) => multiply(to, value, value);
  const group = createSplitGroup(sodiumGroup, { memory: real.memory, multiply, square, add: real.add, subtract: real.add });
  // The formula runs to its end before the result.
  group.parsePoint(littleEndian(2n ** 255n - 20n));
  const coordinates = Int32Array.from([...largest, ...largest, ...largest, ...largest]);
  const point = { ...group.pointFromHash(counting(64, 0)), coordinates } as Parameters<typeof group.encodePoint>[0];
  group.encodePoint(group.subtract(group.multiplySmall(point, 0xbeef), point));
  const doubled = createField({ memory: real.memory, multiply, square, add: real.add, subtract: real.add });
  for (const isRotated of [false, true]) {
    const encodeDoubles = createDoubleEncoder({ ...doubled, isNegative: () => isRotated }, createRunningSum(doubled));
    t.ok(encodeDoubles(coordinates, coordinates));
  }
  t.ok(most > 12 && most <= MAGNITUDES_MAX, `${most}`);
});

const EDGE_SCALARS = [
  ...around(17n, 17),
  ...[63n, 64n, 2n ** 251n, ORDER / 2n, ...around(2n ** 252n, 1), ...around(ORDER - 9n, 8)],
  // Every window of a table just below, at and above its carry.
  ...[127n, 128n, 129n].map((window) => (window * (2n ** 248n - 1n)) / 255n),
];

t.test("SP15: public arithmetic: edge scalars and the identity, the bytes of libsodium", async (t) => {
  const hashes = [counting(64, 1), counting(64, 2)];
  for (const value of EDGE_SCALARS) {
    t.strictSame(resultsOf(splitGroup, hashes, [value, value]), resultsOf(sodiumGroup, hashes, [value, value]), `${value}`);
  }
});

t.test("SP15: public arithmetic: any points and scalars, the bytes of libsodium", async (t) => {
  const scalar = fc.bigInt({ min: 0n, max: ORDER - 1n });
  const inputs = fc.property(fc.tuple(bytesOf(64), bytesOf(64)), fc.tuple(scalar, scalar), (hashes, values) => {
    return resultsOf(splitGroup, hashes, values).join() === resultsOf(sodiumGroup, hashes, values).join();
  });
  await holds(t, inputs, 40);
});

t.test("SP15: fixed points: more of them than tables, in turn, the bytes of libsodium", async (t) => {
  const hashes = Array.from({ length: FIXED_TABLES_MAX + 1 }, (_, at) => counting(64, at));
  for (const [turn, hash] of [...hashes, ...hashes].entries()) {
    const key = splitGroup.fixPoint(splitGroup.pointFromHash(hash));
    for (const value of [0n, ORDER - 1n, EDGE_SCALARS.at(-1 - turn)]) {
      const scalar = littleEndian(value);
      const expected = [sodiumGroup.multiplyBase(scalar), sodiumGroup.multiply(sodiumGroup.pointFromHash(hash), scalar)];
      t.strictSame(splitGroup.multiplyPairPublic(key, scalar).map(splitGroup.encodePoint), expected);
      t.strictSame(splitGroup.encodePoint(splitGroup.multiplyPublic(key, scalar)), expected[1]);
    }
  }
});

t.test("SP15: parsePoint: edge encodings and any bytes, the result of libsodium, and a point encodes as it came", async (t) => {
  function isAlike(bytes: Uint8Array): boolean {
    const point = splitGroup.parsePoint(bytes);
    if (point === undefined) return sodiumGroup.parsePoint(bytes) === undefined;
    const again = splitGroup.encodePoint(splitGroup.multiplySmall(point, 1));
    return sodiumGroup.parsePoint(bytes) !== undefined && toHex(again) === toHex(bytes);
  }
  const rootOfMinusOne = numberOf([...field.words.subarray(wordOf(field.rootOfMinusOne), wordOf(field.rootOfMinusOne) + LIMBS)]);
  const edges = [...around(20n, 20), ...around(P, 60), ...around(2n ** 256n - 21n, 20), rootOfMinusOne, P - rootOfMinusOne];
  t.same(
    edges.filter((value) => !isAlike(littleEndian(value))),
    [],
  );
  const even = fc.bigInt({ min: 0n, max: P / 2n }).map((half) => littleEndian(2n * half));
  await holds(t, fc.property(fc.oneof(bytesOf(32), even), isAlike), 600);
});

t.test("SP15: check and isSeedOf: under keys in turn, and with a field zeroed or changed, the result of libsodium", async (t) => {
  const publicKey = new Uint8Array(32);
  const [label, seed] = [counting(20, 0), counting(32, 0)];
  for (const salt of [1, 2, 1]) {
    // The same buffer holds each key, so a remembered key must be a copy.
    publicKey.set(recipientsOf(sodium.suite, 1, salt).publicKeys[0] as Uint8Array);
    const good = sodium.suite.seal({ publicKey, label, message: label, randomness: counting(64, 0) });
    const damaged = [0, 32, 64, 96, 128].flatMap((at) => [good.slice().fill(0, at, at + 32), good.slice().fill(2, at, at + 1)]);
    const verdictsOf = ({ suite }: typeof split) =>
      [good, ...damaged].flatMap((sealed) => [
        suite.check({ publicKey, label, sealed }),
        suite.isSeedOf({ publicKey, label, sealed, seed }),
      ]);
    t.same(verdictsOf(split), verdictsOf(sodium));
    t.same(verdictsOf(split).slice(0, 2), [true, true]);
  }
});

t.test("C3: sealing, shares, proofs and deals pass no secret scalar to the public arithmetic", async (t) => {
  const seen = new Set<string>();
  const secrets = new Set<string>();
  const noted = (into: Set<string>, scalar: Uint8Array): Uint8Array => {
    into.add(toHex(scalar));
    return scalar;
  };
  const suite = createSealingBackend({
    ...splitGroup,
    multiply: (point, scalar) => splitGroup.multiply(point, noted(secrets, scalar)),
    multiplyBasePublic: (scalar) => splitGroup.multiplyBasePublic(noted(seen, scalar)),
    multiplyPublic: (point, scalar) => splitGroup.multiplyPublic(point, noted(seen, scalar)),
    multiplyPairPublic: (point, scalar) => splitGroup.multiplyPairPublic(point, noted(seen, scalar)),
    combinePublic: (points, scalars) =>
      splitGroup.combinePublic(
        points,
        scalars.map((scalar) => noted(seen, scalar)),
      ),
  });
  const { publicKey, secretShares } = freshKey(split.suite, 4);
  const secretShare = secretShares[0] as Uint8Array;
  const recipients = recipientsOf(suite, 4, 1);
  const sealed = suite.seal({ publicKey, label: counting(9, 0), message: counting(9, 1), randomness: counting(64, 2) });
  suite.shareOf(secretShare, sealed);
  const deal = dealOf(suite, { dealer: 0, round: "c3", threshold: 3, recipients, constant: secretShare });
  suite.receiveShare({
    deal,
    recipient: ValidatorIndex.of(0),
    secretKey: recipients.secretKeys[0] as Uint8Array,
    context: contextOf("c3", 0),
  });
  t.same([...seen], []);
  suite.proveShares({ secretShare, sealed: [sealed] });
  t.equal(seen.size, 1, "the weight of the proof");
  t.ok(secrets.has(toHex(secretShare)) && !seen.has(toHex(secretShare)));
});
