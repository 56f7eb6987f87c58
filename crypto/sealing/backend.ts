/** The suite TDH2-R255-FO over any group: threshold encryption of Shoup and Gennaro with a Fujisaki–Okamoto seed, provable shares, and
 *  verifiable dealing. The security argument is in crypto/SEALING.md. It holds no secret, no key and no state but caches of public
 *  coefficients and commitments. */

import { assert } from "../../types/assert.ts";
import { SEALING_SIZES, type SealingBackend } from "../../types/sealing/sealing.ts";
import { createCiphertexts, splitSealed } from "./ciphertext.ts";
import { createDeals } from "./deals.ts";
import { DLEQ_PAIRS_MAX, type DleqStatement, proveDleq, verifyDleq } from "./dleq.ts";
import { type EncodedPoint, encoded, type Group, parseAllEncoded, parseEncoded } from "./group.ts";
import { createLagrange } from "./lagrange.ts";
import { DLEQ_CONTEXTS, hashInputs, hashToScalar, SEALING_TAGS } from "./transcript.ts";

export function createSealingBackend<Point, Scalar>(group: Group<Point, Scalar>): SealingBackend {
  const lagrange = createLagrange(group);

  const sharePoints: SealingBackend["sharePoints"] = ({ secretShare, points }) => {
    const secret = group.parseScalar(secretShare);
    assert(secret !== undefined, "a secret share is a scalar");
    const inputs = parseAllEncoded(group, points);
    assert(inputs !== undefined, "C1: shares are made of sealed parts that were checked");
    const outputs = inputs.map(({ point }) => encoded(group, group.multiply(point, secret)));
    const statement = shareStatement(group, { key: encoded(group, group.multiplyBase(secret)), inputs, outputs });
    const nonce = hashToScalar(group, SEALING_TAGS.shareNonce, [secretShare, statement.seed]);
    return { shares: outputs.map(({ bytes }) => bytes), proof: proveDleq(group, statement, { secret, nonce }) };
  };

  const verifyPointShares: SealingBackend["verifyPointShares"] = ({ shareKey, points, shares, proof }) => {
    if (points.length === 0 || points.length > DLEQ_PAIRS_MAX || points.length !== shares.length) return false;
    const key = parseEncoded(group, shareKey);
    const inputs = parseAllEncoded(group, points);
    const outputs = parseAllEncoded(group, shares);
    if (key === undefined || inputs === undefined || outputs === undefined) return false;
    return verifyDleq(group, shareStatement(group, { key, inputs, outputs }), proof);
  };

  return {
    name: group.name,
    suite: group.suite,
    ...createCiphertexts(group, lagrange),
    ...createDeals(group, lagrange),
    sharePoints,
    verifyPointShares,
    proveShares: ({ secretShare, sealed }) => sharePoints({ secretShare, points: pointsOfSealed(sealed) }).proof,
    verifyShares: ({ shareKey, sealed, shares, proof }) => verifyPointShares({ shareKey, points: pointsOfSealed(sealed), shares, proof }),
  };
}

/** The U of each sealed part; no bytes for one that has none. */
const pointsOfSealed = (sealed: readonly Uint8Array[]): Uint8Array[] =>
  sealed.map((bytes) => splitSealed(bytes)?.point ?? new Uint8Array(0));

/** The seed of the weights hashes all pairs and Y_i: no share can be chosen after its weight is known. */
function shareStatement<Point, Scalar>(
  group: Group<Point, Scalar>,
  given: Pick<DleqStatement<Point>, "key" | "inputs" | "outputs">,
): DleqStatement<Point> {
  const { key, inputs, outputs } = given;
  const seed = hashInputs(group, SEALING_TAGS.shareStatement, [key.bytes, joined(inputs), joined(outputs)]);
  return { context: DLEQ_CONTEXTS.share, seed, key, inputs, outputs };
}

function joined<Point>(points: readonly EncodedPoint<Point>[]): Uint8Array {
  const bytes = new Uint8Array(points.length * SEALING_SIZES.point);
  for (const [index, point] of points.entries()) bytes.set(point.bytes, index * SEALING_SIZES.point);
  return bytes;
}
