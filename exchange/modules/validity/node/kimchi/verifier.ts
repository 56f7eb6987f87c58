/** ZK1, ZK2: verifies batches with the pinned keys. It needs only the native backend, which may abort, so a node runs it in a child
 *  process. */

import { Buffer } from "node:buffer";
import { exampleOf } from "../../crypto/example.ts";
import { decodeProof } from "../../crypto/proof_codec.ts";
import { decodeJob, type Job } from "../../crypto/statement.ts";
import { type Circuit, MODULUS, SHAPES, type ShapeName, VERSIONS, type Version } from "../../wire/shapes.ts";
import { loadBackend, nativeProofOf, type VerifierIndex, verifierIndexOf } from "./backend.ts";
import { requireLibrary } from "./library.ts";
import * as full1 from "./pinned/full_1.ts";
import * as full2 from "./pinned/full_2.ts";
import * as proofs1 from "./pinned/proofs_1.ts";
import * as proofs2 from "./pinned/proofs_2.ts";
import * as small1 from "./pinned/small_1.ts";
import * as small2 from "./pinned/small_2.ts";

const PINNED = {
  1: { full: { key: full1.KEY, proof: proofs1.FULL }, small: { key: small1.KEY, proof: proofs1.SMALL } },
  2: { full: { key: full2.KEY, proof: proofs2.FULL }, small: { key: small2.KEY, proof: proofs2.SMALL } },
};

/** The verification key of a circuit, and a proof of its example. */
export const pinnedOf = ({ shape, version }: Circuit): { readonly key: Uint8Array; readonly proof: Uint8Array } => ({
  key: new Uint8Array(Buffer.from(PINNED[version][shape].key, "base64")),
  proof: new Uint8Array(Buffer.from(PINNED[version][shape].proof, "base64")),
});

/** Throws if o1js is missing, or does not work on this machine. The verifier throws only for a failure of the backend. */
export function createVerifier(): Promise<(job: Uint8Array) => boolean> {
  const backend = loadBackend(requireLibrary());
  // Now, because a validation result that takes longer than execution may lag holds up new blocks.
  const indicesOf = (shape: ShapeName): Record<Version, VerifierIndex> => {
    const [first, second] = [{ shape, version: 1 } as const, { shape, version: 2 } as const];
    const larger = verifierIndexOf(backend, second, pinnedOf(second).key);
    return { 1: verifierIndexOf(backend, first, pinnedOf(first).key, larger), 2: larger };
  };
  const indices = { full: indicesOf("full"), small: indicesOf("small") };

  function verify({ shape, version, inputs, proof }: Job): boolean {
    const parts = decodeProof(SHAPES[shape], proof);
    if (parts === undefined || inputs.some((input) => input >= MODULUS)) return false;
    return backend.caml_pasta_fp_plonk_proof_verify(indices[shape][version], nativeProofOf(backend, SHAPES[shape], parts, inputs));
  }

  // A backend that gave wrong validation results would take its node off the chain.
  for (const version of VERSIONS) {
    const circuit = { shape: "small", version } as const;
    const stored = { ...circuit, inputs: exampleOf(circuit).inputs, proof: pinnedOf(circuit).proof };
    if (!verify(stored) || verify({ ...stored, inputs: stored.inputs.with(0, 0n) }))
      throw new Error("the native backend of o1js gives a wrong verdict on the stored proof");
  }
  return Promise.resolve((bytes) => {
    const job = decodeJob(bytes);
    return job !== undefined && verify(job);
  });
}
