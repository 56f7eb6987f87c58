/** CL75: the messages of a barrier. They are not signed, and count only from a validator's own link. */

import { type Codec, defineCodec, ssz } from "../codec.ts";
import { Epoch, Height } from "../ids.ts";

export interface BarrierRequest {
  readonly epoch: Epoch;
  /** The sender has never used it before, also not before a restart. */
  readonly id: number;
}

export interface BarrierResponse extends BarrierRequest {
  /** The sender has helped no block above this height to become final. */
  readonly height: Height;
}

export type BarrierMessage =
  ({ readonly type: "barrierRequest" } & BarrierRequest) | ({ readonly type: "barrierResponse" } & BarrierResponse);

export const barrierRequestCodec: Codec<BarrierRequest> = defineCodec({
  name: "BarrierRequest",
  version: 1,
  type: ssz.container({ epoch: ssz.uint64, id: ssz.uint64 }, "BarrierRequest"),
  bytesMax: 1 + 16,
  toSsz: ({ epoch, id }: BarrierRequest) => ({ epoch, id }),
  fromSsz: ({ epoch, id }) => (Number.isSafeInteger(id) ? { epoch: Epoch.of(epoch), id } : undefined),
});

export const barrierResponseCodec: Codec<BarrierResponse> = defineCodec({
  name: "BarrierResponse",
  version: 1,
  type: ssz.container({ epoch: ssz.uint64, id: ssz.uint64, height: ssz.uint64 }, "BarrierResponse"),
  bytesMax: 1 + 24,
  toSsz: ({ epoch, id, height }: BarrierResponse) => ({ epoch, id, height }),
  fromSsz: ({ epoch, id, height }) => (Number.isSafeInteger(id) ? { epoch: Epoch.of(epoch), id, height: Height.of(height) } : undefined),
});
