/** Arithmetic on the Feldman commitments A_k = a_k·G of deals. Commitments are public. */

import { assert } from "../../types/assert.ts";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Pieces } from "../../types/pieces.ts";
import type { KeyDeal, SealingBackend } from "../../types/sealing/sealing.ts";
import { type Group, parseAllEncoded } from "./group.ts";
import { evaluationPointOf, type LagrangeAtZero } from "./lagrange.ts";
import { hashToScalar, SEALING_TAGS, uint32Bytes } from "./transcript.ts";

/** A deal is read by up to four checks, and decoding its points costs more than most of them. */
const parsed = new WeakMap<KeyDeal["commitments"], { readonly group: object; readonly points: readonly unknown[] | undefined }>();

/** Undefined if one of them is no point. */
export function commitmentsOf<Point, Scalar>(group: Group<Point, Scalar>, { commitments }: KeyDeal): readonly Point[] | undefined {
  const known = parsed.get(commitments);
  if (known?.group === group) return known.points as readonly Point[] | undefined;
  const points = parseAllEncoded(group, commitments)?.map(({ point }) => point);
  parsed.set(commitments, { group, points });
  return points;
}

/** share·G = F(j + 1)·G? */
export function fitsCommitments<Point, Scalar>(
  group: Group<Point, Scalar>,
  given: { readonly share: Scalar; readonly commitments: readonly Point[]; readonly recipient: ValidatorIndex },
): boolean {
  const expected = evaluateCommitments(group, given.commitments, evaluationPointOf(given.recipient));
  return bytesEqual(group.encodePoint(group.multiplyBase(given.share)), group.encodePoint(expected));
}

/** KG9: checks all published shares s_j of one deal by one equation, (Σ_j r^j·s_j)·G = Σ_k (Σ_j r^j·x_j^k)·A_k. The challenge r is a hash
 *  of everything checked, so m shares with an error pass with a probability below m/ℓ. */
export function areDealtShares<Point, Scalar>(
  group: Group<Point, Scalar>,
  { deal, recipients, shares }: Parameters<SealingBackend["areDealtShares"]>[0],
): boolean {
  const commitments = commitmentsOf(group, deal);
  const scalars = shares.map((share) => group.parseScalar(share)).filter((scalar) => scalar !== undefined);
  if (commitments === undefined || commitments.length === 0) return false;
  if (shares.length !== recipients.length || scalars.length !== shares.length) return false;
  const checked = [deal.commitments, recipients.map(uint32Bytes), shares].map((list) => concatBytes(list));
  const challenge = hashToScalar(group, SEALING_TAGS.revealChallenge, checked);
  const factors = commitments.map(() => group.scalarOf(0));
  let [sum, weight] = [group.scalarOf(0), group.scalarOf(1)];
  for (const [index, recipient] of recipients.entries()) {
    const at = group.scalarOf(evaluationPointOf(recipient));
    let term = weight;
    for (const [degree, factor] of factors.entries()) {
      factors[degree] = group.addScalars(factor, term);
      term = group.multiplyScalars(term, at);
    }
    sum = group.addScalars(sum, group.multiplyScalars(weight, scalars[index] as Scalar));
    weight = group.multiplyScalars(weight, challenge);
  }
  return bytesEqual(group.encodePoint(group.multiplyBase(sum)), group.encodePoint(group.combinePublic(commitments, factors)));
}

export function* combineDeals<Point, Scalar>(
  group: Group<Point, Scalar>,
  lagrange: LagrangeAtZero<Scalar>,
  { deals, dealers, isResharing, recipients }: Parameters<SealingBackend["combineDeals"]>[0],
): Pieces<ReturnType<SealingBackend["combineDeals"]>> {
  assert(deals.length > 0, "a key comes from at least one deal");
  assert(deals.length === dealers.length, "each deal has its dealer");
  const lists: (readonly Point[])[] = [];
  for (const deal of deals) {
    const list = commitmentsOf(group, deal);
    assert(list !== undefined, "deals that count are well-formed");
    assert(list.length === (lists[0] ?? list).length, "all deals have the same threshold");
    lists.push(list);
    yield list.length;
  }
  const weights = isResharing ? lagrange(dealers) : undefined;
  const sums: Point[] = [];
  for (const degree of (lists[0] as readonly Point[]).keys()) {
    const points = lists.map((list) => list[degree] as Point);
    sums.push(weights === undefined ? points.reduce((sum, point) => group.add(sum, point)) : group.combinePublic(points, weights));
    yield points.length;
  }
  const shareKeys: Uint8Array[] = [];
  for (let index = 0; index < recipients; index++) {
    shareKeys.push(group.encodePoint(evaluateCommitments(group, sums, evaluationPointOf(index as ValidatorIndex))));
    yield sums.length;
  }
  return { publicKey: group.encodePoint(sums[0] as Point), shareKeys };
}

/** F(at)·G by Horner's rule; the factors are small. */
function evaluateCommitments<Point, Scalar>(group: Group<Point, Scalar>, commitments: readonly Point[], at: number): Point {
  return commitments.reduceRight((value, commitment) => group.add(group.multiplySmall(value, at), commitment));
}
