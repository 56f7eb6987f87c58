/** What a validator signs for its links: the proofs of the handshake, and its address record (PX1). The network and the remote signer
 *  both build these bytes. */

import { asciiBytes, concatBytes, fromHex } from "../bytes.ts";
import { ssz } from "../codec.ts";
import type { AccountId, ChainId, Epoch, ValidatorIndex, ValidatorSetHash } from "../ids.ts";
import { TAGS } from "../votes/signing.ts";

export const RECORD_ADDRESSES_MAX = 4;
export const ADDRESS_BYTES_MAX = 256;

export interface ProofParts {
  readonly chainId: ChainId;
  readonly epoch: Epoch;
  readonly validatorSetHash: ValidatorSetHash;
  readonly signer: Uint8Array;
  readonly verifier: Uint8Array;
  readonly challenge: Uint8Array;
  readonly session: Uint8Array;
}

/** What a validator's proof signs. `signer` and `verifier` are node keys. */
export function handshakeSigningBytes(parts: ProofParts & { readonly validator: ValidatorIndex }): Uint8Array {
  const index = new Uint8Array(2);
  new DataView(index.buffer).setUint16(0, parts.validator, true);
  return proofBytes(TAGS.handshake, parts, index);
}

/** What a builder's proof signs. */
export function builderHandshakeSigningBytes(parts: ProofParts & { readonly builder: AccountId }): Uint8Array {
  return proofBytes(TAGS.builderHandshake, parts, fromHex(parts.builder));
}

function proofBytes(tag: Uint8Array, parts: ProofParts, claim: Uint8Array): Uint8Array {
  const epoch = new Uint8Array(8);
  new DataView(epoch.buffer).setBigUint64(0, BigInt(parts.epoch), true);
  return concatBytes([
    tag,
    fromHex(parts.chainId),
    epoch,
    fromHex(parts.validatorSetHash),
    parts.signer,
    parts.verifier,
    parts.challenge,
    claim,
    parts.session,
  ]);
}

interface AddressClaim {
  /** The index in genesis. */
  readonly validator: ValidatorIndex;
  readonly sequence: number;
  readonly addresses: readonly string[];
}

export const addressClaimFields = {
  validator: ssz.uint16,
  sequence: ssz.uint64,
  addresses: ssz.list(ssz.byteList(ADDRESS_BYTES_MAX), RECORD_ADDRESSES_MAX),
};
const claimType = ssz.container(addressClaimFields, "AddressClaim");

export function addressSigningBytes(chainId: ChainId, { validator, sequence, addresses }: AddressClaim): Uint8Array {
  return concatBytes([
    TAGS.addresses,
    fromHex(chainId),
    claimType.serialize({ validator, sequence, addresses: addresses.map(asciiBytes) }),
  ]);
}
