/** Commitments C = m·B + r·Y and ciphertexts (HO3), as bytes, and the arithmetic that the chain and a wallet do on them. Every point
 *  that is passed in must be valid: it has passed `isPoint` or a proof, or was computed here. */

import { assert } from "../../../../types/assert.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { bases } from "./bases.ts";
import { decodePoint, encodePoint, POINT_BYTES, type Point, type Product, plus, sumOf } from "./points.ts";
import type { Opening } from "./range_proof.ts";
import { reduce } from "./scalars.ts";
import { HIDDEN_BYTES } from "./statements.ts";

export type { Opening } from "./range_proof.ts";
export { scalarFromBytes } from "./scalars.ts";

/** The commitment of a new account. */
export const IDENTITY: Uint8Array = new Uint8Array(POINT_BYTES);
export const EMPTY_OPENING: Opening = { amount: 0n, blinding: 0n };

/** The identity is a point. */
export const isPoint = (bytes: Uint8Array): boolean => decodePoint(bytes) !== undefined;

/** Σ factor·point + amount·B. */
export function combinePoints(terms: readonly { readonly point: Uint8Array; readonly factor: bigint }[], amount = 0n): Uint8Array {
  const products = terms.filter(({ factor }) => factor !== 0n).map(({ point, factor }): Product => [validPoint(point), factor]);
  return encodePoint(sumOf([...products, [bases().amount, amount]]));
}

/** The opening of what `combinePoints` makes of the commitments. */
export function combineOpenings(terms: readonly { readonly opening: Opening; readonly factor: bigint }[], amount = 0n): Opening {
  return {
    amount: terms.reduce((sum, { opening, factor }) => sum + factor * opening.amount, amount),
    blinding: reduce(terms.reduce((sum, { opening, factor }) => sum + factor * opening.blinding, 0n)),
  };
}

export const addPoints = (left: Uint8Array, right: Uint8Array): Uint8Array => encodePoint(plus(validPoint(left), validPoint(right)));

export const subtractPoints = (left: Uint8Array, right: Uint8Array): Uint8Array =>
  encodePoint(plus(validPoint(left), sumOf([[validPoint(right), -1n]])));

export const addAmount = (point: Uint8Array, amount: bigint): Uint8Array => combinePoints([{ point, factor: 1n }], amount);

/** amount·B. */
export const amountPoint = (amount: bigint): Uint8Array => combinePoints([], amount);

export const commit = (key: Uint8Array, { amount, blinding }: Opening): Uint8Array =>
  combinePoints([{ point: key, factor: blinding }], amount);

/** C ‖ U ‖ Ū. The blinding must not be zero. */
export function encrypt(key: Uint8Array, opening: Opening): Uint8Array {
  const { first, second } = bases();
  return concatBytes([commit(key, opening), ...[first, second].map((base) => encodePoint(sumOf([[base, opening.blinding]])))]);
}

/** Views of C, U and Ū. */
export interface CiphertextParts {
  readonly commitment: Uint8Array;
  readonly point: Uint8Array;
  readonly secondPoint: Uint8Array;
}

/** `bytes` are ciphertexts, one after another. */
export function splitCiphertext(bytes: Uint8Array, index = 0): CiphertextParts {
  const part = (position: number): Uint8Array => {
    const start = index * HIDDEN_BYTES.ciphertext + position * POINT_BYTES;
    return bytes.subarray(start, start + POINT_BYTES);
  };
  return { commitment: part(0), point: part(1), secondPoint: part(2) };
}

export function validPoint(bytes: Uint8Array): Point {
  const point = decodePoint(bytes);
  assert(point !== undefined, "a point was checked before it is computed with");
  return point;
}
