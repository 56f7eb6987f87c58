/** Verifies statements (HO20). Any bytes may stand for a point, a ciphertext or a proof: what is malformed is false, and nothing throws. */

import { unreachable } from "../../../../types/assert.ts";
import { verifyCiphertexts } from "./ciphertext_proof.ts";
import { bandClaim, type Claim, dealSideClaim, dealTranscript, orderClaim, rangeStatementOf, withdrawalClaim } from "./claims.ts";
import { isPoint, validPoint } from "./commitments.ts";
import type { Transcript } from "./merlin.ts";
import { isIdentity, POINT_BYTES } from "./points.ts";
import { verifyRange } from "./range_proof.ts";
import {
  type DealSide,
  type DealStatement,
  type DealTerms,
  HIDDEN_BYTES,
  ORDER_PRICES,
  type OrderStatement,
  type Statement,
} from "./statements.ts";

type RangeVerifier = typeof verifyRange;

/** HO12: only the simulator names another `range`. */
export function verifyStatement(statement: Statement, proof: Uint8Array, range: RangeVerifier = verifyRange): boolean {
  switch (statement.type) {
    case "withdrawal":
      return verifyClaim(withdrawalClaim(statement), proof, range);
    case "band":
      return verifyClaim(bandClaim(statement), proof, range);
    case "order":
      return verifyOrder(statement, proof, range);
    case "deal":
      return verifyDeal(statement, proof, range);
    default:
      return unreachable(statement);
  }
}

/** One side's part of a deal's proof. */
export function verifyDealSide(
  terms: DealTerms,
  given: { readonly role: "first" | "second"; readonly side: DealSide },
  proof: Uint8Array,
  range: RangeVerifier = verifyRange,
): boolean {
  return verifyClaim(dealSideClaim(terms, given.role, given.side), proof, range);
}

function verifyOrder(statement: OrderStatement, proof: Uint8Array, range: RangeVerifier): boolean {
  const { scope, buyCosts, ciphertexts } = statement;
  if (![1, ORDER_PRICES].includes(buyCosts.length) || ciphertexts.length !== 2 * buyCosts.length * HIDDEN_BYTES.ciphertext) return false;
  const claim = orderClaim(statement);
  return (
    areCiphertexts(claim.transcript.clone(), { key: scope.key, ciphertexts }, proof) &&
    verifyClaim(claim, proof.subarray(HIDDEN_BYTES.ciphertextProof), range)
  );
}

function verifyDeal({ terms, first, second }: DealStatement, proof: Uint8Array, range: RangeVerifier): boolean {
  const secondStart = HIDDEN_BYTES.ciphertextProof + HIDDEN_BYTES.bandProof;
  return (
    terms.size.length === HIDDEN_BYTES.ciphertext &&
    areCiphertexts(dealTranscript(terms), { key: terms.scope.key, ciphertexts: terms.size }, proof) &&
    verifyDealSide(terms, { role: "first", side: first }, proof.subarray(HIDDEN_BYTES.ciphertextProof, secondStart), range) &&
    verifyDealSide(terms, { role: "second", side: second }, proof.subarray(secondStart), range)
  );
}

/** HO3, by the first part of `proof`. */
function areCiphertexts(
  transcript: Transcript,
  given: { readonly key: Uint8Array; readonly ciphertexts: Uint8Array },
  proof: Uint8Array,
): boolean {
  const { key, ciphertexts } = given;
  if (!isProperPoint(key)) return false;
  for (let start = 0; start < ciphertexts.length; start += POINT_BYTES) {
    if (!isProperPoint(ciphertexts.subarray(start, start + POINT_BYTES))) return false;
  }
  return verifyCiphertexts(transcript, { key: validPoint(key), ciphertexts }, proof.subarray(0, HIDDEN_BYTES.ciphertextProof));
}

function verifyClaim(claim: Claim, proof: Uint8Array, range: RangeVerifier): boolean {
  return isProperPoint(claim.key) && claim.commitments.every(isPoint) && range(claim.transcript, rangeStatementOf(claim), proof);
}

const isProperPoint = (bytes: Uint8Array): boolean => !isIdentity(bytes) && isPoint(bytes);
