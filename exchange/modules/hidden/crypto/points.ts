/** Points of ristretto255 without libsodium, so that the same code runs in a ledger, a worker or a browser. All of it runs in variable
 *  time. Validators give it public values only (C3); a prover also gives it secrets (ZK3). */

import { assembleFieldModule, type FieldModule } from "../../../../crypto/sealing/curve/field_module.ts";
import type { Brand } from "../../../../types/brand.ts";
import { type Arithmetic, createFastArithmetic, createPortableArithmetic, type SignedTerm } from "./arithmetic.ts";
import { GROUP_ORDER, reduce } from "./scalars.ts";

export type Point = Brand<object, "HiddenPoint">;
/** A point and its factor, which is any integer. */
export type Product = readonly [point: Point, factor: bigint];

export const POINT_BYTES = 32;

/** Returns undefined unless the bytes are a canonical encoding. The identity has one. */
export const decodePoint = (bytes: Uint8Array): Point | undefined => arithmetic().decode(bytes);

export const encodePoint = (point: Point): Uint8Array => arithmetic().encode(point);

export const isIdentity = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

/** Takes time by the factors' absolute values, so small negative ones are cheap too. */
export function sumOf(products: readonly Product[]): Point {
  const terms: SignedTerm<Point>[] = [];
  for (const [point, factor] of products) {
    const scalar = reduce(factor);
    if (scalar > GROUP_ORDER / 2n) terms.push({ point, size: GROUP_ORDER - scalar, sign: -1 });
    else if (scalar > 0n) terms.push({ point, size: scalar, sign: 1 });
  }
  return arithmetic().sum(terms);
}

export const plus = (left: Point, right: Point): Point => arithmetic().plus(left, right);

/** Maps 64 uniform bytes to a point whose discrete logarithm nobody knows (RFC 9496 §4.3.4). */
export const pointFromHash = (hash: Uint8Array): Point => arithmetic().fromHash(hash);

let chosen: Arithmetic<object> | undefined;

/** Chosen on first use, so a chain without hidden accounts compiles nothing. */
function arithmetic(): Arithmetic<Point> {
  if (chosen === undefined) {
    const module = instantiate();
    chosen = module === undefined ? createPortableArithmetic() : createFastArithmetic(module);
  }
  return chosen as Arithmetic<Point>;
}

function instantiate(): FieldModule | undefined {
  try {
    return new WebAssembly.Instance(new WebAssembly.Module(assembleFieldModule())).exports;
  } catch {
    // A page's content security policy may forbid it, as the dashboard's does.
    return undefined;
  }
}

/** A pure folder has the types of no runtime. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: FieldModule };
};
