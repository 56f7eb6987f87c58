/** HO12 Tokens in place of range proofs, for simulated runs and tests. A token is a challenge of the transcript and the openings in the
 *  clear, so it holds exactly for a true statement and hides nothing. Transcripts and the proofs of HO3 are real. No node loads this file. */

import { sha256 } from "../../../../crypto/hashes.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import { asciiBytes, bytesEqual, concatBytes, toHex } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { encodePoint, isIdentity, type Product, sumOf } from "../crypto/points.ts";
import type { proveRange, verifyRange } from "../crypto/range_proof.ts";
import { encodeScalar, fromLittleEndian, powersOf } from "../crypto/scalars.ts";
import { verifyStatement } from "../crypto/verify.ts";
import { state as firstVersion } from "../earlier/version_1.ts";
import { state } from "../state/index.ts";
import { decodeJob } from "../state/jobs.ts";
import { decodeIntegers, encodeIntegers, INTEGER_BYTES, partsOf } from "../wire/lists.ts";

const MARK = asciiBytes("simulated token.");
const OPENING_BYTES = INTEGER_BYTES + 32;

/** As long as the real proof. */
export const proveToken: typeof proveRange = (transcript, { values }, { openings }) => {
  const bits = values.reduce((sum, each) => sum + each.bits, 0);
  const token = new Uint8Array(32 * (9 + 2 * Math.log2(bits)));
  const opened = openings.flatMap(({ amount, blinding }) => [encodeIntegers([amount]), encodeScalar(blinding)]);
  token.set(concatBytes([MARK, encodeScalar(transcript.challenge("token")), ...opened]));
  return token;
};

const verifyToken: typeof verifyRange = (transcript, { values, valueBase, blindingBase }, token) => {
  const challenge = transcript.challenge("token");
  const head = concatBytes([MARK, encodeScalar(challenge)]);
  const openings = partsOf(token.subarray(head.length), OPENING_BYTES);
  if (!bytesEqual(token.subarray(0, head.length), head) || openings.length < values.length) return false;
  const weights = powersOf(challenge, values.length);
  const products: Product[] = [];
  let [amounts, blindings] = [0n, 0n];
  for (const [index, { commitment, bits }] of values.entries()) {
    const [opening, weight] = [openings[index] as Uint8Array, weights[index] as bigint];
    const [amount = -1n] = decodeIntegers(opening);
    if (amount < 0n || amount >= 2n ** BigInt(bits)) return false;
    amounts += weight * amount;
    blindings += weight * fromLittleEndian(opening.subarray(INTEGER_BYTES));
    products.push([commitment, -weight]);
  }
  return isIdentity(encodePoint(sumOf([...products, [valueBase, amounts], [blindingBase, blindings]])));
};

/** Every node of a run asks for the same results. */
const results = createBoundedMap<string, boolean>(4_096);

/** Real proofs hold too, since the auditor of a run on real processes gets those. */
function verifyProof(job: Uint8Array): boolean {
  const name = toHex(sha256(job));
  const { statement, proof } = decodeJob(job);
  const hasToken = toHex(proof).includes(toHex(MARK));
  const result = results.get(name) ?? (hasToken ? verifyStatement(statement, proof, verifyToken) : verifyStatement(statement, proof));
  results.set(name, result);
  return result;
}

export const stateWithTokens: ModuleState = { ...state, verifyProof };
export const firstVersionWithTokens: ModuleState = { ...firstVersion, verifyProof };
