/** ZK23: what an owner signs for a request to the operator. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { type OperatorRequest, requestSchema } from "../wire/operator.ts";

/** It covers every field but the signature, and so the rollup, the account and the challenge. */
export function requestSigningBytes(chainId: ChainId, { signature: _, ...request }: OperatorRequest): Uint8Array {
  // Reading puts the fields into the schema's order, so both sides hash one text.
  const ordered = requestSchema.read(requestSchema.write(request)) as OperatorRequest;
  return concatBytes([TAGS.operatorRequest, fromHex(chainId), sha256(asciiBytes(JSON.stringify(requestSchema.write(ordered))))]);
}
