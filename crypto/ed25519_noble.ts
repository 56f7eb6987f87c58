/** Ed25519 by `@noble/curves` (pure JavaScript, every runtime): for browsers and the edge, and a cross-check in tests. It gives the same
 *  results as ed25519_sodium.ts. The library's own `verify` multiplies by the cofactor and would accept mixed-order signatures that
 *  libsodium refuses, so the cofactorless equation is computed here. */

import { ed25519 } from "@noble/curves/ed25519.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { assert } from "../types/assert.ts";
import type { VerifyEd25519 } from "../types/backends.ts";
import { bytesEqual, concatBytes } from "../types/bytes.ts";
import { ED25519_SEED_BYTES, isEd25519InputStrict } from "./ed25519_point.ts";

const Point = ed25519.Point;

/** encode(S·B − k·A) = R with k = SHA-512(R ‖ A ‖ M) mod L. R is compared as bytes, so it is never decoded. RFC 8032 §5.1.7. */
export const verifyEd25519: VerifyEd25519 = (publicKey, message, signature) => {
  if (!isEd25519InputStrict(publicKey, signature)) return false;
  const key = parsePoint(publicKey);
  if (key === undefined) return false;
  const nonce = signature.subarray(0, 32);
  const challenge = hashToScalar([nonce, publicKey, message]);
  const response = littleEndianToBigint(signature.subarray(32));
  const expected = Point.BASE.multiplyUnsafe(response).subtract(key.multiplyUnsafe(challenge));
  return bytesEqual(expected.toBytes(), nonce);
};

/** Signs with a 32-byte seed (RFC 8032 private key); 64 bytes. */
export function signEd25519(seed: Uint8Array, message: Uint8Array): Uint8Array {
  assert(seed.length === ED25519_SEED_BYTES, "an Ed25519 seed is 32 bytes");
  return ed25519.sign(message, seed);
}

/** Returns a function that signs as in RFC 8032 §5.1.6, but with 32 random bytes in front of what is hashed for the nonce. Every verifier
 *  accepts such a signature, and no two are equal. The nonce still depends on the key and the message, so a broken generator only makes
 *  the signatures deterministic again. */
export function hedgedSignerOf(seed: Uint8Array, randomBytes: (length: number) => Uint8Array): (message: Uint8Array) => Uint8Array {
  assert(seed.length === ED25519_SEED_BYTES, "an Ed25519 seed is 32 bytes");
  let key: ReturnType<typeof ed25519.utils.getExtendedPublicKey> | undefined;
  return (message) => {
    key ??= ed25519.utils.getExtendedPublicKey(seed);
    const secret = hashToScalar([randomBytes(32), key.prefix, message]);
    const nonce = Point.BASE.multiply(secret).toBytes();
    const challenge = hashToScalar([nonce, key.pointBytes, message]);
    return concatBytes([nonce, Point.Fn.toBytes(Point.Fn.create(secret + challenge * key.scalar))]);
  };
}

export function ed25519PublicKeyOf(seed: Uint8Array): Uint8Array {
  assert(seed.length === ED25519_SEED_BYTES, "an Ed25519 seed is 32 bytes");
  return ed25519.getPublicKey(seed);
}

/** Whether some seed can have this public key. Fifteen of sixteen hashes are none. */
export function isEd25519PublicKey(bytes: Uint8Array): boolean {
  const point = parsePoint(bytes);
  return point !== undefined && !point.is0() && point.isTorsionFree();
}

/** Diffie-Hellman between two signing keys: the encoding of 8·a·B, for the seed's scalar a and the other public key B. Hash it before use.
 *  Undefined if that key is no point or has a small order. */
export function sharedSecretOf(seed: Uint8Array, publicKey: Uint8Array): Uint8Array | undefined {
  assert(seed.length === ED25519_SEED_BYTES, "an Ed25519 seed is 32 bytes");
  const point = parsePoint(publicKey)?.clearCofactor();
  if (point === undefined || point.is0()) return undefined;
  return point.multiply(ed25519.utils.getExtendedPublicKey(seed).scalar).toBytes();
}

/** The bytes are canonical already; about half of all y coordinates are on the curve, the library throws on the others. */
function parsePoint(bytes: Uint8Array): typeof Point.BASE | undefined {
  try {
    return Point.fromBytes(bytes, false);
  } catch {
    return undefined;
  }
}

const hashToScalar = (parts: readonly Uint8Array[]): bigint => littleEndianToBigint(sha512(concatBytes(parts))) % Point.Fn.ORDER;

function littleEndianToBigint(bytes: Uint8Array): bigint {
  let value = 0n;
  for (let index = bytes.length - 1; index >= 0; index--) value = (value << 8n) | BigInt(bytes[index] as number);
  return value;
}
