/** ZK2: a Kimchi proof as a fixed list of points and scalars. Only what passes this decoder reaches the native verifier, which aborts its
 *  process on a number out of range. */

import { concatBytes } from "../../../../types/bytes.ts";
import { numberOfBytes } from "../wire/elements.ts";
import { ELEMENT_BYTES, MODULUS, PROOF_SCALARS, proofBytesOf, proofPointsOf, type Shape } from "../wire/shapes.ts";

/** A point of Vesta, y² = x³ + 5, with little-endian coordinates. The curve has prime order, and infinity has no such form. */
export interface Point {
  readonly x: Uint8Array;
  readonly y: Uint8Array;
}

export interface ProofParts {
  readonly points: readonly Point[];
  readonly scalars: readonly Uint8Array[];
}

export const COORDINATE_MODULUS = 0x40000000000000000000000000000000224698fc0994a8dd8c46eb2100000001n;

export const encodeProof = ({ points, scalars }: ProofParts): Uint8Array =>
  concatBytes([...points.flatMap(({ x, y }) => [x, y]), ...scalars]);

/** Undefined unless the length fits the shape, every number is canonical, and every point lies on the curve. */
export function decodeProof(shape: Shape, bytes: Uint8Array): ProofParts | undefined {
  if (bytes.length !== proofBytesOf(shape)) return undefined;
  const count = proofPointsOf(shape);
  const points = pointsIn(bytes, count);
  const scalars = Array.from({ length: PROOF_SCALARS }, (_, index) => elementAt(bytes, 2 * count + index));
  if (!scalars.every((scalar) => numberOfBytes(scalar) < MODULUS)) return undefined;
  return points.every(isOnCurve) ? { points, scalars } : undefined;
}

/** The first points of a proof or a key, unchecked. */
export const pointsIn = (bytes: Uint8Array, count: number): readonly Point[] =>
  Array.from({ length: count }, (_, index) => ({ x: elementAt(bytes, 2 * index), y: elementAt(bytes, 2 * index + 1) }));

export const elementAt = (bytes: Uint8Array, index: number): Uint8Array =>
  Uint8Array.from(bytes.subarray(ELEMENT_BYTES * index, ELEMENT_BYTES * (index + 1)));

function isOnCurve(point: Point): boolean {
  const [x, y] = [numberOfBytes(point.x), numberOfBytes(point.y)];
  return x < COORDINATE_MODULUS && y < COORDINATE_MODULUS && (x * x * x + 5n - y * y) % COORDINATE_MODULUS === 0n;
}
