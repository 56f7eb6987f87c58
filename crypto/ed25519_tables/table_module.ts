/** Assembles the field module with two more functions, which add a table's entry to a point or subtract it. They are the addition of
 *  RFC 8032 §5.1.4 for an addend with Z = 1, in seven products. The formula is complete: it holds for any two points of the curve.
 *
 *  C4 bounds, as magnitudes (field_module.ts). Every coordinate of the sum is a product, 0 or 1, so it is below 1.01 before and after.
 *
 *    value                   magnitude    product                     magnitudes multiplied, at most 16
 *    X, Y, Z, T, a, b, c     1.01         a = (Y − X) · (y − x)       4.09
 *    entry: y + x, y − x     2.02         b = (Y + X) · (y + x)       4.09
 *    entry: 2dxy             1.01         c = T · 2dxy                1.03
 *    e = b − a, h = b + a    2.02         X = e · f, Y = g · h        6.13
 *    f = 2Z − c, g = 2Z + c  3.03         T = e · h                   4.09
 *                                         Z = f · g                   9.19
 *
 *  Sums and differences stay in 64-bit variables, and only products are stored. */

import {
  assembleFieldModule,
  type Code,
  differenceOf,
  type FieldModule,
  type Limbs,
  limbsAt,
  type Operand,
  productTo,
  sumOf,
} from "../sealing/curve/field_module.ts";

/** The arguments are byte addresses of adjacent field elements: X, Y, Z and T of the sum; y + x, y − x and 2dxy of the entry; and three
 *  that are overwritten. The three ranges do not overlap. */
export interface TableModule extends FieldModule {
  readonly addEntry: (sum: number, entry: number, scratch: number) => void;
  readonly subtractEntry: (sum: number, entry: number, scratch: number) => void;
}

export const PAGE_BYTES = 65_536;

/** An instance with at least `bytes` of memory, which never grows. A page becomes resident when it is first written. */
export function instantiateTableModule(bytes: number): TableModule {
  return new WebAssembly.Instance(new WebAssembly.Module(assembleTableModule(bytes))).exports;
}

/** The module in the binary format. */
export function assembleTableModule(bytes: number): Uint8Array<ArrayBuffer> {
  const functions = [
    { name: "addEntry", addresses: 3, code: entryCode(1) },
    { name: "subtractEntry", addresses: 3, code: entryCode(-1) },
  ];
  return assembleFieldModule({ pages: Math.ceil(bytes / PAGE_BYTES), functions });
}

const PARAMETERS = { sum: 0, entry: 1, scratch: 2 } as const;

/** Negating the entry swaps y + x with y − x, and changes the sign of c, which swaps f with g. */
function entryCode(sign: 1 | -1): Code {
  const at = (parameter: number, element: number): Operand => ({ parameter, element });
  const [x, y, z, t] = [at(PARAMETERS.sum, 0), at(PARAMETERS.sum, 1), at(PARAMETERS.sum, 2), at(PARAMETERS.sum, 3)];
  const [yPlusX, yMinusX, twiceDXY] = [at(PARAMETERS.entry, 0), at(PARAMETERS.entry, 1), at(PARAMETERS.entry, 2)];
  const [a, b, c] = [at(PARAMETERS.scratch, 0), at(PARAMETERS.scratch, 1), at(PARAMETERS.scratch, 2)];
  const signed = (left: Limbs, right: Limbs): readonly [Limbs, Limbs] => (sign === 1 ? [left, right] : [right, left]);

  const [plus, minus] = signed(limbsAt(yPlusX), limbsAt(yMinusX));
  const twiceZ = sumOf(limbsAt(z), limbsAt(z));
  const [e, h] = [differenceOf(limbsAt(b), limbsAt(a)), sumOf(limbsAt(b), limbsAt(a))];
  const [f, g] = signed(differenceOf(twiceZ, limbsAt(c)), sumOf(twiceZ, limbsAt(c)));
  return [
    ...productTo(a, differenceOf(limbsAt(y), limbsAt(x)), minus),
    ...productTo(b, sumOf(limbsAt(y), limbsAt(x)), plus),
    ...productTo(c, limbsAt(t), limbsAt(twiceDXY)),
    ...productTo(x, e, f),
    ...productTo(y, g, h),
    ...productTo(t, e, h),
    // Z is last, because f and g read the old Z.
    ...productTo(z, f, g),
  ];
}

/** A pure folder has the types of no runtime. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: TableModule };
};
