/** Multiplies points of edwards25519 by tables of their multiples, without doublings. It runs in variable time, on public values (C3).
 *
 *  A table of P with windows of w bits has ⌈253 / w⌉ rows. Row i holds j · 2^(w·i) · P for j = 1 … 2^(w−1). A scalar n is written as
 *  Σ dᵢ · 2^(w·i) with −2^(w−1) < dᵢ ≤ 2^(w−1), so n · P is one entry of each row, added or subtracted. That sum is n as an integer, not
 *  modulo L, so the result is also right for a point of mixed order.
 *
 *  C4 bounds: each factor in this file is a product, a constant or a decoded y (magnitude 1.01), or the sum or difference of two of
 *  those (2.02). So two magnitudes multiply to at most 4.09. table_module.ts has the bounds of an entry's addition. The running sum that
 *  builds the tables reaches 3.03 · 4.04 = 12.3, in a doubling. */

import { assert } from "../../types/assert.ts";
import { type Coordinates, CURVE_D, createAddends, createRunningSum } from "../sealing/curve/edwards.ts";
import { createField, type Field, type Register, wordOf } from "../sealing/curve/field.ts";
import { LIMB_BYTES, LIMBS } from "../sealing/curve/field_module.ts";
import { PAGE_BYTES, type TableModule } from "./table_module.ts";

export interface Table {
  /** In the module's memory, at TABLES_START or above. */
  readonly address: number;
  readonly windowBits: number;
}

/** Sums are numbered from 0 to SUMS_MAX − 1. */
export interface TableArithmetic {
  /** Fills the table with the multiples of a point, given by its coordinates or by an encoding whose y is canonical. Returns false and
   *  changes nothing if the bytes are no point, or if its x is 0. */
  build(table: Table, point: Uint8Array | Coordinates): boolean;
  /** Sets a sum to the identity. */
  clear(sum: number): void;
  /** Adds sign · scalar · P. The scalar is 32 little-endian bytes, and below L. */
  addMultiple(sum: number, table: Table, scalar: Uint8Array, sign: 1 | -1): void;
  coordinatesOf(sum: number): Coordinates;
  /** The canonical encodings of the first `count` sums, for one inversion in all. The sums must be cleared before their next use. */
  encode(count: number): Uint8Array[];
}

export const SUMS_MAX = 64;
/** The first page holds the registers. */
export const TABLES_START = PAGE_BYTES;

export const bytesOfTable = (windowBits: number): number => rowsOf(windowBits) * rowLengthOf(windowBits) * ENTRY_BYTES;

const SCALAR_BITS = 253;
const ELEMENT_BYTES = LIMBS * LIMB_BYTES;
/** Where X, Y, Z and T are in a point. An entry holds y + x, y − x and 2dxy in the first three. */
const [X, Y, Z] = [0, ELEMENT_BYTES, 2 * ELEMENT_BYTES];
const SUM_BYTES = 4 * ELEMENT_BYTES;
const CACHE_LINE_BYTES = 64;
/** Three field elements, padded to two cache lines. */
const ENTRY_BYTES = 2 * CACHE_LINE_BYTES;
/** So many points share an inversion while a table is built. */
const INVERTED_MAX = 512;

const rowsOf = (windowBits: number): number => Math.ceil(SCALAR_BITS / windowBits);
const rowLengthOf = (windowBits: number): number => 1 << (windowBits - 1);

/** `module` is an instance that nothing else uses. */
export function createTableArithmetic(module: TableModule): TableArithmetic {
  const { addEntry, subtractEntry } = module;
  const field = createField(module);
  const { words } = field;
  const makeAffine = createNormalizer(field);
  const build = createBuilder(field, makeAffine);
  const scratch = allocateMany(field, 3);
  const sums = allocateMany(field, 4 * SUMS_MAX);
  assert(sums + SUMS_MAX * SUM_BYTES <= TABLES_START, "the registers end before the tables");
  const digits = new Int32Array(SCALAR_BITS);
  const prefetched = new Int32Array(1);

  function addMultiple(sum: number, { address, windowBits }: Table, scalar: Uint8Array, sign: 1 | -1): void {
    const rows = writeDigits(digits, scalar, windowBits);
    const rowLength = rowLengthOf(windowBits);
    const entryOf = (row: number): number => address + (row * rowLength + Math.abs(digits[row] as number) - 1) * ENTRY_BYTES;
    // Reading all entries first lets their cache misses overlap. What is read has no meaning.
    let bits = 0;
    for (let row = 0; row < rows; row++) {
      bits ^= (words[entryOf(row) >> 2] as number) ^ (words[(entryOf(row) + CACHE_LINE_BYTES) >> 2] as number);
    }
    prefetched[0] = bits;
    for (let row = 0; row < rows; row++) {
      const digit = digits[row] as number;
      if (digit === 0) continue;
      if (sign * digit > 0) addEntry(sums + sum * SUM_BYTES, entryOf(row), scratch);
      else subtractEntry(sums + sum * SUM_BYTES, entryOf(row), scratch);
    }
  }

  return {
    build,
    addMultiple,
    clear(sum) {
      assert(sum < SUMS_MAX, "the sum exists");
      const point = sums + sum * SUM_BYTES;
      words.fill(0, point / LIMB_BYTES, (point + SUM_BYTES) / LIMB_BYTES);
      words[(point + Y) / LIMB_BYTES] = 1;
      words[(point + Z) / LIMB_BYTES] = 1;
    },
    coordinatesOf(sum) {
      const first = (sums + sum * SUM_BYTES) / LIMB_BYTES;
      return words.slice(first, first + 4 * LIMBS) as Int32Array as Coordinates;
    },
    encode(count) {
      makeAffine({ first: sums, stride: SUM_BYTES, count });
      const encodings: Uint8Array[] = [];
      for (let point: number = sums; encodings.length < count; point += SUM_BYTES) {
        // RFC 8032 §5.1.2: y, with the lowest bit of x on top.
        const bytes = field.bytesOf((point + Y) as Register);
        if (field.isNegative((point + X) as Register)) bytes[31] = (bytes[31] as number) | 0x80;
        encodings.push(bytes);
      }
      return encodings;
    },
  };
}

/** Writes the signed digits of a scalar below L, lowest first, and returns their number. A window above 2^(w−1) becomes negative and
 *  carries 1 into the next.
 *
 *  The last window never carries. Below 2^252 its top bit is 0, so with a carry it is at most 2^(w−1). From 2^252 to L − 1, bits 125 to
 *  251 are 0, so no carry reaches it, and it is at most 2^(w−1) again. */
function writeDigits(digits: Int32Array, scalar: Uint8Array, windowBits: number): number {
  const [rows, half] = [rowsOf(windowBits), rowLengthOf(windowBits)];
  // Bits that are read from the scalar and are in no digit yet: fewer than w + 8.
  let [pending, pendingBits] = [0, 0];
  let [byte, carry] = [0, 0];
  for (let row = 0; row < rows; row++) {
    for (; pendingBits < windowBits && byte < scalar.length; pendingBits += 8) pending |= (scalar[byte++] as number) << pendingBits;
    const window = (pending & (2 * half - 1)) + carry;
    pending >>= windowBits;
    pendingBits -= windowBits;
    carry = window > half ? 1 : 0;
    digits[row] = window - 2 * half * carry;
  }
  assert(carry + pending === 0, "the digits add up to the scalar");
  return rows;
}

/** Points in memory, `stride` bytes apart. */
interface Points {
  readonly first: number;
  readonly stride: number;
  readonly count: number;
}

/** Returns a function that replaces X and Y of each point by X/Z and Y/Z, with one inversion (Montgomery's trick). The formulas are
 *  complete, so no Z is 0. */
function createNormalizer(field: Field): (points: Points) => void {
  const { multiply, allocate } = field;
  const [inverse, inverseOfZ] = [allocate(), allocate()];
  // Element i is Z₀ · … · Zᵢ₋₁.
  const products = allocate(1n);
  allocateMany(field, INVERTED_MAX);
  const productBefore = (index: number): Register => (products + index * ELEMENT_BYTES) as Register;

  return ({ first, stride, count }) => {
    assert(count <= INVERTED_MAX, "the products fit their registers");
    for (let index = 0; index < count; index++) multiply(productBefore(index + 1), productBefore(index), first + index * stride + Z);
    field.invert(inverse, productBefore(count));
    for (let index = count - 1; index >= 0; index--) {
      // Here `inverse` is 1 / (Z₀ · … · Zᵢ).
      const point = first + index * stride;
      multiply(inverseOfZ, inverse, productBefore(index));
      multiply(inverse, inverse, point + Z);
      multiply(point + X, point + X, inverseOfZ);
      multiply(point + Y, point + Y, inverseOfZ);
    }
  };
}

function createBuilder(field: Field, makeAffine: (points: Points) => void): TableArithmetic["build"] {
  const { words, multiply, square, add, subtract, allocate, zero, one } = field;
  const running = createRunningSum(field);
  const { x, y, t } = running.registers;
  const [u, v, root, curveD] = [allocate(), allocate(), allocate(), allocate(CURVE_D)];
  const rowBase = createAddends(1);

  /** RFC 8032 §5.1.3, into the running sum: x² = u/v with u = y² − 1 and v = dy² + 1, so x = ±u/√(uv). */
  function decode(encoding: Uint8Array): boolean {
    running.clear();
    field.read(y, encoding);
    square(u, y);
    multiply(v, u, curveD);
    add(v, v, one);
    subtract(u, u, one);
    multiply(v, u, v);
    if (!field.invertRoot(root, v)) return false;
    multiply(x, u, root);
    if (field.isNegative(x) !== (encoding[31] as number) >= 0x80) subtract(x, zero, x);
    multiply(t, x, y);
    return true;
  }

  /** Replaces x, y and Z by y + x, y − x and 2dxy. */
  function makeEntry(entry: number): void {
    multiply(u, entry + X, entry + Y);
    add(u, u, u);
    multiply(entry + Z, u, curveD);
    add(u, entry + Y, entry + X);
    subtract(entry + Y, entry + Y, entry + X);
    add(entry + X, u, zero);
  }

  return ({ address, windowBits }, point) => {
    const end = address + bytesOfTable(windowBits);
    assert(address >= TABLES_START && end <= words.byteLength, "the table is in its part of the memory");
    if (point instanceof Int32Array) running.load(point);
    else if (!decode(point)) return false;
    for (let entry = address; entry < end; running.double(1)) {
      // The running sum is 2^(w·i) · P at the start of row i, and 2^(w−1) times that at its end.
      running.saveAddend(rowBase, 0);
      for (let multiple = 1; multiple <= rowLengthOf(windowBits); multiple++, entry += ENTRY_BYTES) {
        if (multiple > 1) running.add(rowBase, 0);
        // X, Y and Z are adjacent.
        words.copyWithin(entry / LIMB_BYTES, wordOf(x), wordOf(x) + 3 * LIMBS);
      }
    }
    for (let first = address; first < end; first += INVERTED_MAX * ENTRY_BYTES) {
      makeAffine({ first, stride: ENTRY_BYTES, count: Math.min(INVERTED_MAX, (end - first) / ENTRY_BYTES) });
    }
    for (let entry = address; entry < end; entry += ENTRY_BYTES) makeEntry(entry);
    return true;
  };
}

/** The first of `count` adjacent registers. */
function allocateMany(field: Field, count: number): Register {
  const first = field.allocate();
  for (let index = 1; index < count; index++) field.allocate();
  return first;
}
