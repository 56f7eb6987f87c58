/** Ed25519 by libsodium (native, Node and Deno): the verifier that validators run. The checks of ed25519_point.ts run first. */

import sodium from "sodium-native";
import { assert } from "../types/assert.ts";
import type { VerifyEd25519 } from "../types/backends.ts";
import { ED25519_PUBLIC_KEY_BYTES, ED25519_SEED_BYTES, ED25519_SIGNATURE_BYTES, isEd25519InputStrict } from "./ed25519_point.ts";

/** Views of a SharedArrayBuffer are copied first, so another thread cannot change them between the encoding checks and verification. */
export const verifyEd25519: VerifyEd25519 = (publicKey, message, signature) => {
  const key = unshared(publicKey);
  const proof = unshared(signature);
  if (!isEd25519InputStrict(key, proof)) return false;
  const outcome: unknown = sodium.crypto_sign_verify_detached(asBuffer(proof), asBuffer(unshared(message)), asBuffer(key));
  assert(typeof outcome === "boolean", "the native verifier answered");
  return outcome;
};

/** Signs with a 32-byte seed (RFC 8032 private key); 64 bytes. */
export function signEd25519(seed: Uint8Array, message: Uint8Array): Uint8Array {
  return createEd25519Signer(seed)(message);
}

/** Signs many messages with one seed: the key pair is derived once. */
export function createEd25519Signer(seed: Uint8Array): (message: Uint8Array) => Uint8Array {
  const { secretKey } = keyPairOf(seed);
  return (message) => {
    const signature = new Uint8Array(ED25519_SIGNATURE_BYTES);
    sodium.crypto_sign_detached(asBuffer(signature), asBuffer(unshared(message)), asBuffer(secretKey));
    return signature;
  };
}

export function ed25519PublicKeyOf(seed: Uint8Array): Uint8Array {
  return keyPairOf(seed).publicKey;
}

/** Writes SHA-512(bytes) mod L into the 32 bytes of `result`, as verification computes its k. Neither is a view of shared memory. */
export function hashToScalar(result: Uint8Array, bytes: Uint8Array): void {
  sodium.crypto_hash_sha512(asBuffer(digest), asBuffer(bytes));
  sodium.crypto_core_ed25519_scalar_reduce(asBuffer(result), asBuffer(digest));
}

const digest = new Uint8Array(64);

function keyPairOf(seed: Uint8Array): { readonly publicKey: Uint8Array; readonly secretKey: Uint8Array } {
  assert(seed.length === ED25519_SEED_BYTES, "an Ed25519 seed is 32 bytes");
  const publicKey = new Uint8Array(ED25519_PUBLIC_KEY_BYTES);
  const secretKey = new Uint8Array(2 * ED25519_SEED_BYTES);
  sodium.crypto_sign_seed_keypair(asBuffer(publicKey), asBuffer(secretKey), asBuffer(unshared(seed)));
  return { publicKey, secretKey };
}

/** N-API on Deno returns nothing for views of shared memory. A private copy is also safe from concurrent writers. A Buffer's `slice`
 *  would not copy. */
function unshared(bytes: Uint8Array): Uint8Array {
  return bytes.buffer instanceof ArrayBuffer ? bytes : new Uint8Array(bytes);
}

/** The typings ask for Buffer, the binding takes any Uint8Array. */
function asBuffer(bytes: Uint8Array): Parameters<typeof sodium.crypto_sign_verify_detached>[0] {
  return bytes as Parameters<typeof sodium.crypto_sign_verify_detached>[0];
}
