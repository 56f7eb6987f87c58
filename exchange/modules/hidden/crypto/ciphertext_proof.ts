/** HO3 A Schnorr proof that the prover knows one m and r behind U = r·G, Ū = r·Ḡ and C = m·B + r·Y of each ciphertext. Several share a
 *  proof: it is about their weighted sum, and the weights are drawn after all points. The proof is challenge ‖ two responses. */

import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import { bases } from "./bases.ts";
import { type CiphertextParts, splitCiphertext, validPoint } from "./commitments.ts";
import type { Transcript } from "./merlin.ts";
import { encodePoint, type Point, type Product, sumOf } from "./points.ts";
import { type Opening, secretsOf } from "./range_proof.ts";
import { encodeScalar, innerProduct, parseScalar } from "./scalars.ts";
import { HIDDEN_BYTES } from "./statements.ts";

/** The caller has checked all points, and has put the key into the transcript. */
export interface CiphertextStatement {
  readonly key: Point;
  readonly ciphertexts: Uint8Array;
}

export function proveCiphertexts(
  transcript: Transcript,
  statement: CiphertextStatement,
  { openings, randomness }: { readonly openings: readonly Opening[]; readonly randomness: Uint8Array },
): Uint8Array {
  const weights = begin(transcript, statement);
  const nonce = transcript.nonces(secretsOf(openings), randomness);
  const mask = { amount: nonce(), blinding: nonce() };
  const challenge = challengeOf(transcript, statement.key, mask, () => []);
  const respond = (field: keyof Opening): bigint => {
    const secrets = openings.map((opening) => opening[field]);
    return mask[field] + challenge * innerProduct(weights, secrets);
  };
  return concatBytes([challenge, respond("amount"), respond("blinding")].map(encodeScalar));
}

export function verifyCiphertexts(transcript: Transcript, statement: CiphertextStatement, proof: Uint8Array): boolean {
  if (proof.length !== HIDDEN_BYTES.ciphertextProof) return false;
  const [challenge, amount, blinding] = [0, 32, 64].map((start) => parseScalar(proof.subarray(start, start + 32)));
  if (challenge === undefined || amount === undefined || blinding === undefined) return false;
  const weights = begin(transcript, statement);
  const claimed = (part: keyof CiphertextParts): Product[] =>
    weights.map((weight, index) => [validPoint(splitCiphertext(statement.ciphertexts, index)[part]), -challenge * weight]);
  return challengeOf(transcript, statement.key, { amount, blinding }, claimed) === challenge;
}

/** Appends the ciphertexts, and returns their weights. */
function begin(transcript: Transcript, { ciphertexts }: CiphertextStatement): bigint[] {
  transcript.append("dom-sep", asciiBytes("ciphertexts v1"));
  transcript.append("ciphertexts", ciphertexts);
  return Array.from({ length: ciphertexts.length / HIDDEN_BYTES.ciphertext }, () => transcript.challenge("weight"));
}

/** Hashes the encryption of `opening`, with `added` on each of its three points. */
function challengeOf(transcript: Transcript, key: Point, opening: Opening, added: (part: keyof CiphertextParts) => Product[]): bigint {
  const { first, second, amount } = bases();
  transcript.append("C", encodePoint(sumOf([[amount, opening.amount], [key, opening.blinding], ...added("commitment")])));
  transcript.append("U", encodePoint(sumOf([[first, opening.blinding], ...added("point")])));
  transcript.append("Ubar", encodePoint(sumOf([[second, opening.blinding], ...added("secondPoint")])));
  return transcript.challenge("c");
}
