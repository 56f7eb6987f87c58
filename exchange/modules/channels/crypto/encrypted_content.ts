/** CH15: the content of a firm state, encrypted so that only the channel's two parties can read it. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { type StateContent, stateHashOf } from "./channel_state.ts";

export const CONTENT_BYTES = 64;

/** `secret` is what the two session keys share. */
export const encryptContent = (secret: Uint8Array, content: StateContent): Uint8Array =>
  masked(fromHex(content.net + content.salt), { secret, hash: stateHashOf(content) });

/** Undefined unless the bytes hold the content behind this hash. */
export function decryptContent(secret: Uint8Array, hash: string, encrypted: Uint8Array): StateContent | undefined {
  if (encrypted.length !== CONTENT_BYTES) return undefined;
  const hex = toHex(masked(encrypted, { secret, hash }));
  const content = { net: hex.slice(0, 64), salt: hex.slice(64) };
  return stateHashOf(content) === hash ? content : undefined;
}

/** What a party signs, so that nobody else can take the place of its copy in a tower. */
export const contentSigningBytes = (hash: string, encrypted: Uint8Array): Uint8Array =>
  concatBytes([TAGS.channelContent, fromHex(hash), encrypted]);

/** CH17: the version is signed too, so that a replayed request cannot displace a newer proposal. */
export function proposalSigningBytes({
  version,
  hash,
  encrypted,
}: {
  readonly version: number;
  readonly hash: string;
  readonly encrypted: Uint8Array;
}): Uint8Array {
  const suffix = new Uint8Array(8);
  new DataView(suffix.buffer).setBigUint64(0, BigInt(version));
  return concatBytes([contentSigningBytes(hash, encrypted), suffix]);
}

/** The hash is the nonce, so two different contents never share a mask. */
function masked(bytes: Uint8Array, { secret, hash }: { readonly secret: Uint8Array; readonly hash: string }): Uint8Array {
  const mask = concatBytes([0, 1].map((half) => sha256(concatBytes([TAGS.channelMask, secret, fromHex(hash), Uint8Array.of(half)]))));
  return mask.map((byte, at) => byte ^ (bytes[at] as number));
}
