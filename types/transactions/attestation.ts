/** SP11: a validator's statement that it has verified the signatures of a batch's open transactions. It is not signed, so it counts only on
 *  the direct link with that validator, and is never passed on. */

import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { type BatchId, Epoch } from "../ids.ts";

export interface Attestation {
  readonly epoch: Epoch;
  readonly batchId: BatchId;
}

export const attestationCodec: Codec<Attestation> = defineCodec({
  name: "Attestation",
  version: 1,
  type: ssz.container({ epoch: ssz.uint64, batchId: ssz.bytes(32) }, "Attestation"),
  bytesMax: 1 + 8 + 32,
  toSsz: ({ epoch, batchId }: Attestation) => ({ epoch, batchId: hashToBytes(batchId) }),
  fromSsz: ({ epoch, batchId }) => ({ epoch: Epoch.of(epoch), batchId: hashFromBytes<BatchId>(batchId) }),
});
