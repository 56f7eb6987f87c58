/** DA8: sends each validator its run, and makes the certificate of the first quorum that signs. */

import { assert } from "../../../../types/assert.ts";
import type { BlsBackend } from "../../../../types/backends.ts";
import { type ChainId, ValidatorIndex } from "../../../../types/ids.ts";
import { isQuorum, Signers, totalWeightOf, type ValidatorSet, weightOfSigners } from "../../../../types/votes/validator_set.ts";
import type { ChunkTree } from "../crypto/chunk_tree.ts";
import { encodeRuns } from "../crypto/runs.ts";
import { blobSigningBytes, encodeCertificate } from "../wire/announcement.ts";
import { type Range, rangesOf } from "../wire/layout.ts";
import type { Blob } from "./chain.ts";
import type { Peers } from "./peers.ts";

export interface Dispersal {
  readonly chainId: ChainId;
  readonly blob: Blob;
  /** Over all chunks. */
  readonly tree: ChunkTree;
  readonly set: ValidatorSet;
  readonly bls: BlsBackend;
  readonly peers: Pick<Peers, "validator">;
}

/** Resolves with the certificate, or with why each validator that did not sign refused. The slower validators still get their runs. */
export function disperse({
  chainId,
  blob,
  tree,
  set,
  bls,
  peers,
}: Dispersal): Promise<Uint8Array | { readonly refusals: readonly string[] }> {
  const [message, ranges] = [blobSigningBytes(chainId, blob), rangesOf(set.validators)];
  const signatures = new Map<ValidatorIndex, Uint8Array>();
  const refusals: string[] = [];
  const hasQuorum = (): boolean => isQuorum(weightOfSigners(set, Signers.of(signatures.keys())), totalWeightOf(set));
  return new Promise((resolve, reject) => {
    const sent = set.validators.map(async ({ ed25519PublicKey, blsPublicKey }, index) => {
      const run = encodeRuns([tree.slice(ranges[index] as Range)]);
      const response = await peers.validator(ed25519PublicKey)({ type: "store", number: blob.number, run });
      if (hasQuorum()) return;
      if (typeof response === "string") refusals.push(`validator ${index}: ${response}`);
      else if (!bls.verify(blsPublicKey, message, response)) refusals.push(`validator ${index}: badSignature`);
      else signatures.set(ValidatorIndex.of(index), response);
      if (!hasQuorum()) return;
      const signature = bls.aggregate([...signatures.values()]);
      assert(signature !== undefined, "verified signatures can be aggregated");
      resolve(encodeCertificate({ message, signers: Signers.of(signatures.keys()), signature, set }));
    });
    Promise.all(sent).then(() => resolve({ refusals }), reject);
  });
}
