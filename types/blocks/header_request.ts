/** CL32: a node's request for a header that names this height as executed. It is not signed, since anybody may ask. */

import { type Codec, defineCodec, ssz } from "../codec.ts";
import { Height } from "../ids.ts";

export interface HeaderRequest {
  readonly height: Height;
}

export const headerRequestCodec: Codec<HeaderRequest> = defineCodec({
  name: "HeaderRequest",
  version: 1,
  type: ssz.container({ height: ssz.uint64 }, "HeaderRequest"),
  bytesMax: 1 + 8,
  toSsz: ({ height }: HeaderRequest) => ({ height }),
  fromSsz: ({ height }) => ({ height: Height.of(height) }),
});
