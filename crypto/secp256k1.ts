/** Ethereum's keys and signatures: Keccak-256, addresses, and ECDSA on secp256k1. Consensus uses none of them. */

import { secp256k1 } from "@noble/curves/secp256k1.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { toHex } from "../types/bytes.ts";

export interface EcdsaSignature {
  readonly r: bigint;
  readonly s: bigint;
}

const { Point } = secp256k1;
/** A multiplication takes about 256 / WINDOW_BITS additions. Each further bit doubles the table, and the time to build it. */
const WINDOW_BITS = 10;

let generator: typeof Point.BASE | undefined;

export const keccak256 = (bytes: Uint8Array): Uint8Array => keccak_256(bytes);

export const isSecp256k1Key = (secretKey: Uint8Array): boolean => secp256k1.utils.isValidSecretKey(secretKey);

/** Uncompressed, 65 bytes. */
export const secp256k1PublicKeyOf = (secretKey: Uint8Array): Uint8Array => secp256k1.getPublicKey(secretKey, false);

/** "0x" and 40 lower-case hex digits. */
export const addressOf = (publicKey: Uint8Array): string => `0x${toHex(keccak_256(publicKey.subarray(1)).subarray(12))}`;

/** Verifies one key's signatures of 32-byte digests (SEC 1, 4.1.4), with either sign of s. Tables of the multiples of the key and
 *  the generator make that several times as fast as the library's `verify`, which cannot keep them. */
export function createSecp256k1Verifier(publicKey: Uint8Array): (digest: Uint8Array, signature: EcdsaSignature) => boolean {
  const { Fn, Fp } = Point;
  // The library's own generator keeps its smaller table.
  generator ??= Point.fromAffine(Point.BASE.toAffine()).precompute(WINDOW_BITS, false);
  const base = generator;
  const key = Point.fromBytes(publicKey).precompute(WINDOW_BITS, false);
  return (digest, { r, s }) => {
    if (!Fn.isValidNot0(r) || !Fn.isValidNot0(s)) return false;
    const inverse = Fn.inv(s);
    const hash = Fn.create(BigInt(`0x${toHex(digest)}`));
    const point = base.multiplyUnsafe(Fn.mul(hash, inverse)).add(key.multiplyUnsafe(Fn.mul(r, inverse)));
    // This is X / Z mod n = r without an inversion.
    return !point.is0() && [r, r + Fn.ORDER].some((x) => Fp.isValid(x) && Fp.eql(Fp.mul(x, point.Z), point.X));
  };
}
