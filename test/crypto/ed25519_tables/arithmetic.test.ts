/** The arithmetic of tables: an entry's addition against bigint with limbs at their bounds, the bounds of all other products, and sums
 *  against noble for scalars that no hash would give. */

import * as fc from "fast-check";
import t from "tap";
import { isEd25519InputStrict } from "../../../crypto/ed25519_point.ts";
import { bytesOfTable, createTableArithmetic, TABLES_START, type Table } from "../../../crypto/ed25519_tables/arithmetic.ts";
import { instantiateTableModule, type TableModule } from "../../../crypto/ed25519_tables/table_module.ts";
import { createField, wordOf } from "../../../crypto/sealing/curve/field.ts";
import { bitsOfLimb, LIMB_BYTES, LIMBS, MAGNITUDES_MAX } from "../../../crypto/sealing/curve/field_module.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { createPrng } from "../../support/prng.ts";
import { holds } from "../../support/property.ts";
import { EDGE_SCALARS, littleEndian, ORDER, P, Point, pointOf, randomScalar, TORSIONS, toBigint, withBitFlipped } from "./support.ts";

type Element = readonly number[];

const PRODUCT = 1.01;
/** The magnitudes of X, Y, Z and T of a sum, and of y + x, y − x and 2dxy of an entry. */
const MAGNITUDES = [PRODUCT, PRODUCT, PRODUCT, PRODUCT, 2 * PRODUCT, 2 * PRODUCT, PRODUCT];
const ELEMENT_BYTES = LIMBS * LIMB_BYTES;

const limbsOf = <Each>(limbOf: (limb: number) => Each): Each[] => Array.from({ length: LIMBS }, (_, limb) => limbOf(limb));
const boundOf = (magnitude: number, limb: number): number => Math.floor(magnitude * 2 ** bitsOfLimb(limb));
const numberOf = (limbs: Element): bigint => limbs.reduceRight((sum, limb, at) => (sum << BigInt(bitsOfLimb(at))) + BigInt(limb), 0n);
const isWithin = (limbs: Element, magnitude: number): boolean => limbs.every((limb, at) => Math.abs(limb) <= boundOf(magnitude, at));
const elementAt = (words: Int32Array, address: number): Element => limbsOf((limb) => words[address / LIMB_BYTES + limb] as number);

const random = createPrng(1);
const module = instantiateTableModule(TABLES_START);
const words = new Int32Array(module.memory.buffer);

/** Both functions give the polynomials of RFC 8032 §5.1.4 modulo p, in limbs that are within the bound of a sum again. */
function isAdditionRight(elements: readonly Element[]): boolean {
  const [x = 0n, y = 0n, z = 0n, t = 0n, plus = 0n, minus = 0n, twiceDXY = 0n] = elements.map(numberOf);
  return [1n, -1n].every((sign) => {
    words.set(elements.flat());
    (sign === 1n ? module.addEntry : module.subtractEntry)(0, 4 * ELEMENT_BYTES, 7 * ELEMENT_BYTES);
    const [a, b, c] = [(y - x) * (sign === 1n ? minus : plus), (y + x) * (sign === 1n ? plus : minus), sign * t * twiceDXY];
    const [e, f, g, h] = [b - a, 2n * z - c, 2n * z + c, b + a];
    return [e * f, g * h, f * g, e * h].every((expected, index) => {
      const limbs = elementAt(words, index * ELEMENT_BYTES);
      return (numberOf(limbs) - expected) % P === 0n && isWithin(limbs, PRODUCT);
    });
  });
}

t.test("C4: addEntry and subtractEntry: all limbs at their bounds, with every combination of signs, the results of bigint", async (t) => {
  const extremes = Array.from({ length: 2 ** MAGNITUDES.length }, (_, signs) =>
    MAGNITUDES.map((magnitude, index) => limbsOf((limb) => ((signs >> index) & 1 ? -1 : 1) * boundOf(magnitude, limb))),
  );
  t.ok(extremes.every(isAdditionRight));
});

t.test("C4: addEntry and subtractEntry: a, b and c at their largest beside Z at its bound, the results of bigint", async (t) => {
  // With X = 0, Y = 1 and T = 1, the products a, b and c are the entry's elements.
  const [zero, one, full] = [limbsOf(() => 0), limbsOf((limb) => Number(limb === 0)), limbsOf((limb) => 2 ** bitsOfLimb(limb) - 1)];
  for (const sign of [1, -1]) {
    const z = limbsOf((limb) => sign * boundOf(PRODUCT, limb));
    const entries = Array.from({ length: 8 }, (_, bits) => [1, 2, 4].map((bit) => (bits & bit ? full : zero)));
    t.ok(entries.every((entry) => isAdditionRight([zero, one, z, one, ...entry])));
  }
});

t.test("C4: addEntry and subtractEntry: any limbs up to their bounds, the results of bigint", async (t) => {
  const limb = (bound: number) => fc.oneof(fc.integer({ min: -bound, max: bound }), fc.constantFrom(0, 1, -1, bound, -bound));
  const elements = MAGNITUDES.map((magnitude) => fc.tuple(...limbsOf((at) => limb(boundOf(magnitude, at)))));
  await holds(t, fc.property(fc.tuple(...elements), isAdditionRight), 300);
});

// Beside the real arithmetic, each address keeps the largest magnitude that any input could give it. So the bounds hold for all runs.
t.test("C4: building, adding and encoding: every product, entry and sum stays within its bound, whatever the inputs", async (t) => {
  const table: Table = { address: TABLES_START, windowBits: 3 };
  const real = instantiateTableModule(TABLES_START + bytesOfTable(table.windowBits));
  const bounds = new Map<number, number>();
  const boundAt = (address: number): number => bounds.get(address) ?? PRODUCT;
  const isZero = (address: number): boolean => address === 0;
  let [most, entryCount, areOperandsWithin] = [0, 0, true];
  const multiply: TableModule["multiply"] = (result, left, right) => {
    most = Math.max(most, boundAt(left) * boundAt(right));
    bounds.set(result, PRODUCT);
    real.multiply(result, left, right);
  };
  const linear = (name: "add" | "subtract") => (result: number, left: number, right: number) => {
    bounds.set(result, (isZero(left) ? 0 : boundAt(left)) + (isZero(right) ? 0 : boundAt(right)));
    real[name](result, left, right);
  };
  const ofEntry = (name: "addEntry" | "subtractEntry") => (sum: number, entry: number, scratch: number) => {
    const addressOf = (index: number): number => (index < 4 ? sum + index * ELEMENT_BYTES : entry + (index - 4) * ELEMENT_BYTES);
    areOperandsWithin &&= MAGNITUDES.every((magnitude, index) => boundAt(addressOf(index)) <= magnitude);
    entryCount += 1;
    real[name](sum, entry, scratch);
  };
  const arithmetic = createTableArithmetic({
    memory: real.memory,
    multiply,
    square: (result, value) => multiply(result, value, value),
    add: linear("add"),
    subtract: linear("subtract"),
    addEntry: ofEntry("addEntry"),
    subtractEntry: ofEntry("subtractEntry"),
  });
  // One of the two signs of x is negated when it is decoded.
  for (const encoding of [Point.BASE.toBytes(), Point.BASE.negate().toBytes()]) {
    t.ok(arithmetic.build(table, encoding));
    arithmetic.clear(0);
    arithmetic.addMultiple(0, table, littleEndian(randomScalar(random)), 1);
    arithmetic.encode(1);
  }
  t.ok(most > 12 && most < 12.3 && most <= MAGNITUDES_MAX, `${most}`);
  t.ok(entryCount > 100 && areOperandsWithin);
});

t.test("Field: invert, the inverse of small, large and random values", async (t) => {
  const field = createField(instantiateTableModule(TABLES_START));
  const result = field.allocate();
  t.equal(wordOf(field.zero), 0, "as the test above assumes");
  for (const value of [1n, 2n, P - 1n, P - 2n, randomScalar(random)]) {
    field.invert(result, field.allocate(value));
    t.equal((toBigint(field.bytesOf(result)) * value) % P, 1n);
  }
});

const arithmetic = createTableArithmetic(instantiateTableModule(TABLES_START + bytesOfTable(10)));

for (const windowBits of [6, 10]) {
  t.test(`ET1: addMultiple: windows of ${windowBits} bits, extreme scalars and a point of mixed order, noble's bytes`, async (t) => {
    const table = { address: TABLES_START, windowBits };
    const { scalar: secret, bytes } = pointOf(randomScalar(random), 3);
    t.ok(arithmetic.build(table, bytes));
    const multiples = EDGE_SCALARS.map((scalar) => pointOf(Point.Fn.mul(scalar, secret), Number((3n * scalar) % 8n)).bytes);
    for (const sign of [1, -1] as const) {
      for (const [sum, scalar] of EDGE_SCALARS.entries()) {
        arithmetic.clear(sum);
        arithmetic.addMultiple(sum, table, littleEndian(scalar), sign);
      }
      const expected = multiples.map((each, sum) => (sign === 1 || EDGE_SCALARS[sum] === 0n ? each : withBitFlipped(each, 255)));
      t.same(arithmetic.encode(EDGE_SCALARS.length).map(toHex), expected.map(toHex));
    }
  });
}

t.test("ET1: build: small, large and random y with either sign, a table exactly for the points of the curve", async (t) => {
  const table = { address: TABLES_START, windowBits: 2 };
  const ys = [2n, 3n, 4n, 5n, P - 2n, P - 3n, P - 4n, ...Array.from({ length: 8 }, () => randomScalar(random))];
  const encodings = ys.flatMap((y) => [y, y + 2n ** 255n].map(littleEndian));
  const decoded = encodings.map((bytes) => {
    if (!arithmetic.build(table, bytes)) return undefined;
    arithmetic.clear(0);
    arithmetic.addMultiple(0, table, littleEndian(3n), 1);
    return toHex(arithmetic.encode(1)[0] as Uint8Array);
  });
  const tripled = (bytes: Uint8Array): string | undefined => {
    try {
      return toHex(Point.fromBytes(bytes).multiplyUnsafe(3n).toBytes());
    } catch {
      return undefined;
    }
  };
  t.strictSame(decoded, encodings.map(tripled));
  t.ok(decoded.includes(undefined) && decoded.some(Boolean));
});

t.test("ET1: addMultiple: equal and opposite points, and sums that pass through each point of small order, noble's bytes", async (t) => {
  const table = { address: TABLES_START, windowBits: 2 };
  const { scalar: secret, bytes } = pointOf(randomScalar(random), 1);
  t.ok(arithmetic.build(table, bytes));
  // n·L·P runs through all eight points of small order. With each negative term, a point meets its opposite.
  const small = TORSIONS.map((count) => Array.from({ length: count }, () => [ORDER - 1n, 1n]).flat());
  const sums = [[1n, 1n], [-1n, -1n], [1n, -1n], [ORDER - 1n, 1n - ORDER], ...small, ...small.map((terms) => [...terms, -1n])];
  const expected = sums.map((terms, sum) => {
    arithmetic.clear(sum);
    for (const term of terms) arithmetic.addMultiple(sum, table, littleEndian(term < 0n ? -term : term), term < 0n ? -1 : 1);
    const total = terms.reduce((left, right) => left + right, 8n * ORDER);
    return toHex(pointOf((total * secret) % ORDER, Number(total % 8n)).bytes);
  });
  t.same(arithmetic.encode(sums.length).map(toHex), expected);
});

t.test("ET1: encode: a fault has set one Z to 0, no sum of that batch is an acceptable R, and the next batch is right", async (t) => {
  const table = { address: TABLES_START, windowBits: 2 };
  const real = instantiateTableModule(TABLES_START + bytesOfTable(table.windowBits));
  let additionsUntilFault = 2;
  const faulty = createTableArithmetic({
    ...real,
    addEntry(sum, entry, scratch) {
      real.addEntry(sum, entry, scratch);
      if (--additionsUntilFault === 0) new Uint8Array(real.memory.buffer, sum + 2 * ELEMENT_BYTES, ELEMENT_BYTES).fill(0);
    },
  });
  const base = Point.BASE.toBytes();
  t.ok(faulty.build(table, base));
  const encodeThree = (): Uint8Array[] => {
    for (const sum of [0, 1, 2]) {
      faulty.clear(sum);
      faulty.addMultiple(sum, table, littleEndian(1n), 1);
    }
    return faulty.encode(3);
  };
  const isAcceptable = (nonce: Uint8Array): boolean => isEd25519InputStrict(base, concatBytes([nonce, littleEndian(1n)]));
  t.same(encodeThree().map(isAcceptable), [false, false, false]);
  t.same(encodeThree().map(toHex), [base, base, base].map(toHex));
});
