/** ZK13: what stands in for a proof in simulated clusters. A token is the circuit's secrets in the clear, and it holds if they satisfy the
 *  circuit on plain numbers. No node loads this file, and nothing selects it on a real chain. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import { type CircuitValues, isSatisfied, secretCountOf } from "../crypto/circuit.ts";
import { elementAt } from "../crypto/proof_codec.ts";
import { decodeJob } from "../crypto/statement.ts";
import { bytesOfElement, numberOfBytes, reduce } from "../wire/elements.ts";
import { proofBytesOf, SHAPES } from "../wire/shapes.ts";

/** Every node of a cluster asks for the same validation result. */
const results = createBoundedMap<string, boolean>(256);

/** Of the small shape, since the secrets of the full one are longer than a proof. */
export function tokenOf({ secrets }: Pick<CircuitValues, "secrets">): Uint8Array {
  const token = new Uint8Array(proofBytesOf(SHAPES.small));
  token.set(concatBytes(secrets.map(bytesOfElement)));
  return token;
}

export const secretsIn = (token: Uint8Array): readonly bigint[] =>
  Array.from({ length: secretCountOf(SHAPES.small) }, (_, index) => reduce(numberOfBytes(elementAt(token, index))));

export function verifyToken(bytes: Uint8Array): boolean {
  const [key, job] = [toHex(sha256(bytes)), decodeJob(bytes)];
  const result = results.get(key) ?? (job?.shape === "small" && isSatisfied(job, { ...job, secrets: secretsIn(job.proof) }));
  results.set(key, result);
  return result;
}
