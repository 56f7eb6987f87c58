/** Interprets the bytes of the generated WebAssembly for all inputs at once, and shares no code with its generator.
 *
 *  Each value has an interval, which shows that no 64-bit operation and no 32-bit store overflows. It also has a residue modulo p, in
 *  which inputs and carries are random: x >> k is any q, and x & (2^k − 1) is x − 2^k · q. If the result is right for random inputs and
 *  carries, it is right as a polynomial (Schwartz-Zippel), and so for the real carries of every input. */

import t from "tap";
import { assembleTableModule, PAGE_BYTES } from "../../../crypto/ed25519_tables/table_module.ts";
import { MAGNITUDES_MAX } from "../../../crypto/sealing/curve/field_module.ts";
import { assert } from "../../../types/assert.ts";
import { createPrng } from "../../support/prng.ts";
import { P, toBigint } from "./support.ts";

interface Value {
  readonly low: bigint;
  readonly high: bigint;
  readonly residue: bigint;
}
type Element = readonly Value[];

/** The exports, in the order of their bodies. */
const NAMES = ["multiply", "square", "add", "subtract", "addEntry", "subtractEntry"] as const;
const CODE_SECTION = 10;
const LIMB_BITS = [26, 25, 26, 25, 26, 25, 26, 25, 26, 25];
const ELEMENT_BYTES = 40;
const PRODUCT = 1.01;

const random = createPrng(1);
const anyResidue = (): bigint => toBigint(random.bytes(32));
const exactly = (value: bigint): Value => ({ low: value, high: value, residue: value });
const boundsOf = (magnitude: number): bigint[] => LIMB_BITS.map((bits) => BigInt(Math.floor(magnitude * 2 ** bits)));
const anyElement = (magnitude: number): Element => boundsOf(magnitude).map((high) => ({ low: -high, high, residue: anyResidue() }));
const residueOf = (element: Element): bigint =>
  element.reduceRight((sum, { residue }, limb) => (sum << BigInt(LIMB_BITS[limb] as number)) + residue, 0n);
const fits = ({ low, high }: Value, bound: bigint): boolean => -bound <= low && high <= bound;
const isElement = (element: Element, residue: bigint, magnitude: number): boolean =>
  (residueOf(element) - residue) % P === 0n && boundsOf(magnitude).every((bound, limb) => fits(element[limb] as Value, bound));

/** Reads bytes and LEB128 numbers. None of the module's numbers is negative. */
function readerOf(bytes: Uint8Array) {
  let at = 0;
  const byte = (): number => bytes[at++] as number;
  function number(): number {
    const first = byte();
    assert(first < 0x40 || first >= 0x80, "a signed reader gets the same number");
    return first < 0x80 ? first : first - 0x80 + 0x80 * number();
  }
  function take(length: number): Uint8Array {
    at += length;
    return bytes.subarray(at - length, at);
  }
  return { byte, number, take };
}

function readBodies(): Uint8Array[] {
  const module = readerOf(assembleTableModule(PAGE_BYTES).subarray(8));
  while (module.byte() !== CODE_SECTION) module.take(module.number());
  const section = readerOf(module.take(module.number()));
  return Array.from({ length: section.number() }, () => section.take(section.number()));
}

const bodies = readBodies();

function operate(opcode: number, [left, right]: readonly [Value, Value], carryOf: (value: Value, bits: number) => bigint): Value {
  switch (opcode) {
    case 0x7c: // i64.add
      return { low: left.low + right.low, high: left.high + right.high, residue: left.residue + right.residue };
    case 0x7d: // i64.sub
      return { low: left.low - right.high, high: left.high - right.low, residue: left.residue - right.residue };
    case 0x7e: {
      // i64.mul
      const corners = [left.low * right.low, left.low * right.high, left.high * right.low, left.high * right.high];
      corners.sort((one, other) => (one < other ? -1 : 1));
      return { low: corners[0] as bigint, high: corners[3] as bigint, residue: (left.residue * right.residue) % P };
    }
    case 0x83: {
      // i64.and
      const bits = right.high.toString(2).length;
      assert(right.low === 2n ** BigInt(bits) - 1n, "the mask is a constant of ones");
      return { low: 0n, high: right.low, residue: left.residue - (carryOf(left, bits) << BigInt(bits)) };
    }
    case 0x87: // i64.shr_s
      assert(right.low === right.high, "the shift is a constant");
      return { low: left.low >> right.low, high: left.high >> right.low, residue: carryOf(left, Number(right.low)) };
    default:
      throw new Error(`unknown instruction ${opcode}`);
  }
}

/** Returns the elements in memory after the call, whose arguments are their indices. Throws if a value may overflow, or if memory or a
 *  variable is read before it is written. */
function call(name: (typeof NAMES)[number], indices: readonly number[], elements: readonly Element[]): Element[] {
  const code = readerOf(bodies[NAMES.indexOf(name)] as Uint8Array);
  const memory = elements.flat();
  const locals = indices.map((index) => exactly(BigInt(index * ELEMENT_BYTES)));
  const stack: Value[] = [];
  const carries = new Map<string, bigint>();
  function carryOf({ residue }: Value, bits: number): bigint {
    const key = `${residue} >> ${bits}`;
    if (!carries.has(key)) carries.set(key, anyResidue());
    return carries.get(key) as bigint;
  }
  function pop(): Value {
    const value = stack.pop();
    if (value === undefined) throw new Error("a value is read before it is written");
    if (!fits(value, 2n ** 63n - 1n)) throw new Error("a 64-bit value overflows");
    return value;
  }
  function popWord(): number {
    // The alignment is only a hint.
    code.number();
    return (Number(pop().low) + code.number()) / 4;
  }
  // Each declaration of variables is a count and a type.
  code.take(2 * code.number());
  // The instructions are end, local.get, local.set, i64.const, i64.load32_s and i64.store32.
  for (let opcode = code.byte(); opcode !== 0x0b; opcode = code.byte()) {
    if (opcode === 0x20) stack.push(locals[code.number()] as Value);
    else if (opcode === 0x21) locals[code.number()] = pop();
    else if (opcode === 0x42) stack.push(exactly(BigInt(code.number())));
    else if (opcode === 0x34) stack.push(memory[popWord()] as Value);
    else if (opcode === 0x3e) {
      const value = pop();
      if (!fits(value, 2n ** 31n - 1n)) throw new Error("a 32-bit limb overflows");
      memory[popWord()] = value;
    } else {
      const right = pop();
      stack.push(operate(opcode, [pop(), right], carryOf));
    }
  }
  return Array.from({ length: memory.length / 10 }, (_, index) => memory.slice(10 * index, 10 * index + 10));
}

t.test("C4: multiply and square: all factors up to the bound, also in place, the product in limbs of magnitude 1.01", async (t) => {
  for (const magnitude of [1, 4, MAGNITUDES_MAX]) {
    const [left, right] = [anyElement(magnitude), anyElement(MAGNITUDES_MAX / magnitude)];
    const expected = residueOf(left) * residueOf(right);
    t.ok([0, 1, 2].every((result) => isElement(call("multiply", [result, 0, 1], [left, right])[result] as Element, expected, PRODUCT)));
  }
  const value = anyElement(Math.sqrt(MAGNITUDES_MAX));
  t.ok([0, 1].every((result) => isElement(call("square", [result, 0], [value])[result] as Element, residueOf(value) ** 2n, PRODUCT)));
  t.throws(() => call("multiply", [2, 0, 1], [anyElement(1), anyElement(MAGNITUDES_MAX + 1)]), /overflows/, "the bound is tight");
});

t.test("C4: add and subtract: in place, the magnitudes add up", async (t) => {
  const [left, right] = [anyElement(1), anyElement(2)];
  for (const result of [0, 1]) {
    t.ok(isElement(call("add", [result, 0, 1], [left, right])[result] as Element, residueOf(left) + residueOf(right), 3));
    t.ok(isElement(call("subtract", [result, 0, 1], [left, right])[result] as Element, residueOf(left) - residueOf(right), 3));
  }
});

// The sum has the same bounds after the call as before it, so they hold for any number of additions.
t.test("C4: addEntry and subtractEntry: all sums and entries up to their bounds, the polynomials of RFC 8032 §5.1.4", async (t) => {
  for (const sign of [1n, -1n]) {
    const before = [1, 1, 1, 1, 2, 2, 1].map((factor) => anyElement(factor * PRODUCT));
    const [x = 0n, y = 0n, z = 0n, xy = 0n, plus = 0n, minus = 0n, twiceDXY = 0n] = before.map(residueOf);
    const [a, b, c] = [(y - x) * (sign === 1n ? minus : plus), (y + x) * (sign === 1n ? plus : minus), sign * xy * twiceDXY];
    const [e, f, g, h] = [b - a, 2n * z - c, 2n * z + c, b + a];
    const after = call(sign === 1n ? "addEntry" : "subtractEntry", [0, 4, 7], before);
    t.ok([e * f, g * h, f * g, e * h].every((expected, index) => isElement(after[index] as Element, expected, PRODUCT)));
    t.strictSame([after.length, after.slice(4, 7)], [10, before.slice(4)], "only the sum and the scratch elements are written");
  }
});
