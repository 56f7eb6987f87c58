/** ZK1, ZK2: verifies batches with the pinned keys. It needs only the native backend, which may abort, so a node runs it in a child
 *  process. */

import { Buffer } from "node:buffer";
import { exampleOf } from "../../../../crypto/validity/example.ts";
import { decodeProof } from "../../../../crypto/validity/proof_codec.ts";
import { decodeJob, type Job } from "../../../../crypto/validity/statement.ts";
import { MODULUS, SHAPES, type ShapeName } from "../../../../types/validity/shapes.ts";
import { loadBackend, nativeProofOf, type VerifierIndex, verifierIndexOf } from "./backend.ts";
import { requireLibrary } from "./library.ts";
import * as full from "./pinned_full.ts";
import * as small from "./pinned_small.ts";

const PINNED = { full, small };

/** The verification key of a shape, and a proof of its example. */
export const pinnedOf = (shape: ShapeName): { readonly key: Uint8Array; readonly proof: Uint8Array } => ({
  key: new Uint8Array(Buffer.from(PINNED[shape].KEY, "base64")),
  proof: new Uint8Array(Buffer.from(PINNED[shape].PROOF, "base64")),
});

/** Throws if o1js is missing, or does not work on this machine. The verifier throws only for a failure of the backend. */
export function createVerifier(): Promise<(job: Uint8Array) => boolean> {
  const backend = loadBackend(requireLibrary());
  // Now, because a verdict that takes longer than execution may lag holds up new blocks.
  const indexOf = (shape: ShapeName): VerifierIndex => verifierIndexOf(backend, SHAPES[shape], pinnedOf(shape).key);
  const indices = { full: indexOf("full"), small: indexOf("small") };

  function verify({ shape, inputs, proof }: Job): boolean {
    const parts = decodeProof(SHAPES[shape], proof);
    if (parts === undefined || inputs.some((input) => input >= MODULUS)) return false;
    return backend.caml_pasta_fp_plonk_proof_verify(indices[shape], nativeProofOf(backend, SHAPES[shape], parts, inputs));
  }

  // A backend that gave wrong verdicts would take its node off the chain.
  const stored = { shape: "small", inputs: exampleOf("small").inputs, proof: pinnedOf("small").proof } as const;
  if (!verify(stored) || verify({ ...stored, inputs: stored.inputs.with(0, 0n) }))
    throw new Error("the native backend of o1js gives a wrong verdict on the stored proof");
  return Promise.resolve((bytes) => {
    const job = decodeJob(bytes);
    return job !== undefined && verify(job);
  });
}
