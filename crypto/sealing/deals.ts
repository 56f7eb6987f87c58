/** Verifiable secret sharing without a trusted dealer: Feldman commitments, with shares encrypted by hashed ElGamal. The on-chain DKG
 *  builds on it; phases, blocks and qualification are not handled here.
 *  D1 A deal proves, under its context, that its dealer knows the ephemeral secret e and the constant a_0. A complaint discloses x_j·E,
 *  so a dealer that could copy another's E could make j's own complaint decrypt any share addressed to j.
 *  D2 The context names chain, round, epoch and dealer, and goes into the mask, the proof and the coefficients. */

import { assert } from "../../types/assert.ts";
import { bytesEqual, concatBytes } from "../../types/bytes.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { runAll } from "../../types/pieces.ts";
import { type KeyDeal, SEALING_SIZES, type SealingBackend } from "../../types/sealing/sealing.ts";
import { areDealtShares, combineDeals, commitmentsOf, fitsCommitments } from "./commitments.ts";
import { type DleqStatement, proveDleq, verifyDleq } from "./dleq.ts";
import { type EncodedPoint, encoded, type Group, parseEncoded } from "./group.ts";
import { evaluationPointOf, type LagrangeAtZero } from "./lagrange.ts";
import { DLEQ_CONTEXTS, hashInputs, hashToScalar, SEALING_TAGS, uint32Bytes } from "./transcript.ts";

export type Deals = Pick<
  SealingBackend,
  | "deriveSecretKey"
  | "publicKeyOf"
  | "isPublicKey"
  | "deal"
  | "isDealWellFormed"
  | "receiveShare"
  | "dealtShareOf"
  | "areDealtShares"
  | "discloseShare"
  | "validateDisclosure"
  | "combineDeals"
  | "combineDealsInPieces"
  | "combineReceived"
  | "isDealOfShare"
>;

const SECRET_SEED_BYTES_MIN = 32;

export function createDeals<Point, Scalar>(group: Group<Point, Scalar>, lagrange: LagrangeAtZero<Scalar>): Deals {
  const secretScalar = (secretKey: Uint8Array): Scalar => {
    const scalar = group.parseScalar(secretKey);
    assert(scalar !== undefined, "a secret is a canonical scalar");
    return scalar;
  };
  const publicKeyOf = (secretKey: Uint8Array): Uint8Array => group.encodePoint(group.multiplyBase(secretScalar(secretKey)));

  /** Decrypts the recipient's share with its secret key, and also returns the shared point. Undefined if the deal has no readable share
   *  for it. */
  function unmask(
    given: MaskInput<Point> & { readonly deal: KeyDeal },
  ): { readonly share: Scalar; readonly commitments: readonly Point[] } | undefined {
    const masked = group.parseScalar(given.deal.sealedShares[given.recipient] ?? new Uint8Array(0));
    const commitments = commitmentsOf(group, given.deal);
    if (masked === undefined || commitments === undefined || commitments.length === 0) return undefined;
    return { share: group.subtractScalars(masked, maskOf(group, given)), commitments };
  }

  return {
    deriveSecretKey(seed) {
      assert(seed.length >= SECRET_SEED_BYTES_MIN, "a secret seed has at least 32 bytes");
      return group.encodeScalar(hashToScalar(group, SEALING_TAGS.secretKey, [seed]));
    },
    publicKeyOf,
    isPublicKey: (publicKey) => group.parsePoint(publicKey) !== undefined,
    deal: (given) => makeDeal(group, given),
    isDealWellFormed: (given) => isDealWellFormed(group, given),

    receiveShare({ deal, recipient, secretKey, context }) {
      const ephemeral = parseEncoded(group, deal.ephemeral);
      if (ephemeral === undefined) return undefined;
      const shared = encoded(group, group.multiply(ephemeral.point, secretScalar(secretKey)));
      const own = unmask({ deal, shared, ephemeral, recipientKey: publicKeyOf(secretKey), recipient, context });
      if (own === undefined || !fitsCommitments(group, { ...own, recipient })) return undefined;
      return group.encodeScalar(own.share);
    },

    dealtShareOf({ recipient, ...given }) {
      const { coefficients } = dealSecretsOf(group, given);
      return group.encodeScalar(evaluate(group, coefficients, evaluationPointOf(recipient)));
    },

    areDealtShares: (given) => areDealtShares(group, given),

    discloseShare({ deal, secretKey, context }) {
      const [threshold, recipients] = [deal.commitments.length, deal.sealedShares.length];
      assert(
        isDealWellFormed(group, { deal, threshold, recipients, context }),
        "D1: shares are disclosed only of deals that prove themselves",
      );
      const secret = secretScalar(secretKey);
      const ephemeral = parseEncoded(group, deal.ephemeral);
      assert(ephemeral !== undefined, "a deal that proves itself has an ephemeral point");
      const shared = encoded(group, group.multiply(ephemeral.point, secret));
      const statement = disclosureStatement(group, { key: encoded(group, group.multiplyBase(secret)), ephemeral, shared });
      const nonce = hashToScalar(group, SEALING_TAGS.disclosureNonce, [secretKey, statement.seed]);
      return { sharedPoint: shared.bytes, proof: proveDleq(group, statement, { secret, nonce }) };
    },

    validateDisclosure({ deal, recipient, recipientKey, disclosure, context }) {
      const key = parseEncoded(group, recipientKey);
      const ephemeral = parseEncoded(group, deal.ephemeral);
      const shared = parseEncoded(group, disclosure.sharedPoint);
      if (key === undefined || ephemeral === undefined || shared === undefined) return "invalid";
      if (!verifyDleq(group, disclosureStatement(group, { key, ephemeral, shared }), disclosure.proof)) return "invalid";
      const own = unmask({ deal, shared, ephemeral, recipientKey, recipient, context });
      if (own === undefined) return "invalid";
      return fitsCommitments(group, { ...own, recipient }) ? "groundless" : "dealerCheated";
    },

    combineDeals: (given) => runAll(combineDeals(group, lagrange, given)),
    combineDealsInPieces: (given) => combineDeals(group, lagrange, given),

    combineReceived({ shares, dealers, isResharing }) {
      assert(shares.length > 0, "a share comes from at least one deal");
      assert(shares.length === dealers.length, "each share has its dealer");
      const weights = isResharing ? lagrange(dealers) : undefined;
      const terms = shares.map((share, index) => {
        const scalar = secretScalar(share);
        return weights === undefined ? scalar : group.multiplyScalars(scalar, weights[index] as Scalar);
      });
      return group.encodeScalar(terms.reduce((sum, term) => group.addScalars(sum, term)));
    },

    isDealOfShare(deal, shareKey) {
      const [constant] = deal.commitments;
      return constant !== undefined && bytesEqual(constant, shareKey);
    },
  };
}

/** What a mask depends on. `shared` is e·X_j = x_j·E. */
interface MaskInput<Point> {
  readonly shared: EncodedPoint<Point>;
  readonly ephemeral: EncodedPoint<Point>;
  readonly recipientKey: Uint8Array;
  readonly recipient: ValidatorIndex;
  readonly context: Uint8Array;
}

function maskOf<Point, Scalar>(group: Group<Point, Scalar>, given: MaskInput<Point>): Scalar {
  const { shared, ephemeral, recipientKey, recipient, context } = given;
  return hashToScalar(group, SEALING_TAGS.dealMask, [shared.bytes, ephemeral.bytes, recipientKey, context, uint32Bytes(recipient)]);
}

interface DealSecrets<Scalar> {
  readonly coefficients: readonly Scalar[];
  /** Derives the deal's other secrets. */
  readonly secretOf: (purpose: Uint8Array, index: number) => Scalar;
}

/** Derives all secrets from one root that is bound to the deal's whole content, so different deals have different coefficients and
 *  nonces. */
function dealSecretsOf<Point, Scalar>(
  group: Group<Point, Scalar>,
  { seed, constant, threshold, recipients, context }: Parameters<SealingBackend["deal"]>[0],
): DealSecrets<Scalar> {
  assert(seed.length >= SECRET_SEED_BYTES_MIN, "a dealer's seed has at least 32 bytes");
  assert(threshold >= 1, "a threshold is at least one");
  assert(threshold <= recipients.length, "a threshold is at most the number of recipients");
  const root = hashInputs(group, SEALING_TAGS.dealRoot, [
    seed,
    context,
    uint32Bytes(threshold),
    concatBytes(recipients),
    constant ?? new Uint8Array(0),
  ]);
  const secretOf = (purpose: Uint8Array, index: number): Scalar => hashToScalar(group, purpose, [root, uint32Bytes(index)]);
  const coefficients = Array.from({ length: threshold }, (_, degree) => secretOf(SEALING_TAGS.dealCoefficient, degree));
  if (constant !== undefined) {
    const replaced = group.parseScalar(constant);
    assert(replaced !== undefined, "a constant is a canonical scalar");
    coefficients[0] = replaced;
  }
  return { coefficients, secretOf };
}

function makeDeal<Point, Scalar>(group: Group<Point, Scalar>, given: Parameters<SealingBackend["deal"]>[0]): KeyDeal {
  const { recipients, context } = given;
  const { coefficients, secretOf } = dealSecretsOf(group, given);
  const ephemeralSecret = secretOf(SEALING_TAGS.dealEphemeral, 0);
  const ephemeral = encoded(group, group.multiplyBase(ephemeralSecret));
  const sealedShares = recipients.map((recipientKey, index) => {
    const key = group.parsePoint(recipientKey);
    assert(key !== undefined, "a recipient's key is a point");
    const recipient = index as ValidatorIndex;
    const shared = encoded(group, group.multiply(key, ephemeralSecret));
    const mask = maskOf(group, { shared, ephemeral, recipientKey, recipient, context });
    return group.encodeScalar(group.addScalars(evaluate(group, coefficients, evaluationPointOf(recipient)), mask));
  });
  const commitments = coefficients.map((coefficient) => group.encodePoint(group.multiplyBase(coefficient)));
  const nonces = [secretOf(SEALING_TAGS.dealNonce, 0), secretOf(SEALING_TAGS.dealNonce, 1)] as const;
  const challenge = dealChallenge(group, {
    deal: { commitments, ephemeral: ephemeral.bytes, sealedShares },
    context,
    nonceCommitments: [group.multiplyBase(nonces[0]), group.multiplyBase(nonces[1])],
  });
  const respond = (nonce: Scalar, secret: Scalar): Uint8Array =>
    group.encodeScalar(group.addScalars(nonce, group.multiplyScalars(challenge, secret)));
  const responses = [respond(nonces[0], coefficients[0] as Scalar), respond(nonces[1], ephemeralSecret)];
  return { commitments, ephemeral: ephemeral.bytes, sealedShares, proof: concatBytes([group.encodeScalar(challenge), ...responses]) };
}

/** Schnorr for two secrets under one challenge over the whole deal and its context. */
function dealChallenge<Point, Scalar>(
  group: Group<Point, Scalar>,
  given: {
    readonly deal: Omit<KeyDeal, "proof">;
    readonly context: Uint8Array;
    readonly nonceCommitments: readonly [Point, Point];
  },
): Scalar {
  const { deal, context, nonceCommitments } = given;
  return hashToScalar(group, SEALING_TAGS.dealChallenge, [
    context,
    concatBytes(deal.commitments),
    deal.ephemeral,
    concatBytes(deal.sealedShares),
    group.encodePoint(nonceCommitments[0]),
    group.encodePoint(nonceCommitments[1]),
  ]);
}

function isDealWellFormed<Point, Scalar>(
  group: Group<Point, Scalar>,
  { deal, threshold, recipients, context }: Parameters<SealingBackend["isDealWellFormed"]>[0],
): boolean {
  if (deal.commitments.length !== threshold || deal.sealedShares.length !== recipients) return false;
  if (deal.proof.length !== SEALING_SIZES.dealProof) return false;
  if (deal.sealedShares.some((share) => group.parseScalar(share) === undefined)) return false;
  const commitments = commitmentsOf(group, deal);
  const ephemeral = group.parsePoint(deal.ephemeral);
  const challenge = group.parseScalar(deal.proof.subarray(0, 32));
  const responses = [group.parseScalar(deal.proof.subarray(32, 64)), group.parseScalar(deal.proof.subarray(64))] as const;
  const constant = commitments?.[0];
  if (constant === undefined || ephemeral === undefined || challenge === undefined) return false;
  if (responses[0] === undefined || responses[1] === undefined) return false;
  const commitmentOf = (response: Scalar, point: Point): Point =>
    group.subtract(group.multiplyBase(response), group.multiplyPublic(point, challenge));
  const nonceCommitments = [commitmentOf(responses[0], constant), commitmentOf(responses[1], ephemeral)] as const;
  const expected = dealChallenge(group, { deal, context, nonceCommitments });
  return bytesEqual(group.encodeScalar(expected), group.encodeScalar(challenge));
}

function disclosureStatement<Point, Scalar>(
  group: Group<Point, Scalar>,
  given: { readonly key: EncodedPoint<Point>; readonly ephemeral: EncodedPoint<Point>; readonly shared: EncodedPoint<Point> },
): DleqStatement<Point> {
  const { key, ephemeral, shared } = given;
  const seed = hashInputs(group, SEALING_TAGS.disclosureStatement, [key.bytes, ephemeral.bytes, shared.bytes]);
  return { context: DLEQ_CONTEXTS.disclosure, seed, key, inputs: [ephemeral], outputs: [shared] };
}

/** F(at) by Horner's rule. */
function evaluate<Point, Scalar>(group: Group<Point, Scalar>, coefficients: readonly Scalar[], at: number): Scalar {
  const factor = group.scalarOf(at);
  return coefficients.reduceRight((value, coefficient) => group.addScalars(group.multiplyScalars(value, factor), coefficient));
}
