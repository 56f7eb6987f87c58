/** HO4: checks and combines validators' decryption shares with the proof of sealing, on arithmetic that needs no libsodium. */

import { createSealingBackend } from "../../../../crypto/sealing/backend.ts";
import type { Group } from "../../../../crypto/sealing/group.ts";
import { createLagrange } from "../../../../crypto/sealing/lagrange.ts";
import { nobleGroup } from "../../../../crypto/sealing/noble_group.ts";
import type { ValidatorIndex } from "../../../../types/ids.ts";
import type { SealingBackend } from "../../../../types/sealing/sealing.ts";
import { bases } from "./bases.ts";
import { validPoint } from "./commitments.ts";
import { decodePoint, encodePoint, isIdentity, type Point, plus, pointFromHash, sumOf } from "./points.ts";

const multiply = (point: Point, scalar: bigint): Point => sumOf([[point, scalar]]);
const multiplyBase = (scalar: bigint): Point => multiply(bases().first, scalar);

/** All of it runs in variable time, so a validator gives it no secret (C3). */
export const publicGroup: Group<Point, bigint> = {
  ...nobleGroup,
  name: "public",
  parsePoint: (bytes) => (isIdentity(bytes) ? undefined : decodePoint(bytes)),
  encodePoint,
  pointFromHash,
  add: plus,
  subtract: (left, right) => plus(left, multiply(right, -1n)),
  multiplyBase,
  multiply,
  fixPoint: (point) => point,
  multiplyBasePublic: multiplyBase,
  multiplyPublic: multiply,
  multiplyPairPublic: (point, scalar) => [multiplyBase(scalar), multiply(point, scalar)],
  multiplySmall: (point, factor) => multiply(point, BigInt(factor)),
  combinePublic: (points, scalars) => sumOf(points.map((point, index) => [point, scalars[index] as bigint])),
};

const lagrange = createLagrange(publicGroup);
let suite: SealingBackend | undefined;

/** Any bytes may stand for a share or a proof. */
export function verifyShares(given: Parameters<SealingBackend["verifyPointShares"]>[0]): boolean {
  suite ??= createSealingBackend(publicGroup);
  return suite.verifyPointShares(given);
}

/** x·U for each point, from the checked shares of as many different validators of one sharing as its threshold. */
export function combineShares(
  given: readonly { readonly validator: ValidatorIndex; readonly shares: readonly Uint8Array[] }[],
): Uint8Array[] {
  const weights = lagrange(given.map(({ validator }) => validator));
  return (given[0]?.shares ?? []).map((_, index) => {
    const points = given.map(({ shares }) => validPoint(shares[index] as Uint8Array));
    return encodePoint(publicGroup.combinePublic(points, weights));
  });
}
