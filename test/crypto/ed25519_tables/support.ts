/** Keys and signatures built from the group itself. With A = a·B + i·T and R = r·B + j·T (T of order 8), S = r + k·a always satisfies the
 *  equation with the cofactor. It satisfies libsodium's exactly if j + k·i is divisible by 8. */

import { createHash } from "node:crypto";
import { ed25519 } from "@noble/curves/ed25519.js";
import type { SignatureCheck } from "../../../types/application.ts";
import { concatBytes, fromHex, toHex } from "../../../types/bytes.ts";
import type { Prng } from "../../support/prng.ts";

export const { Point } = ed25519;
export const ORDER = Point.Fn.ORDER;
export const P = 2n ** 255n - 19n;
const TORSION = Point.fromBytes(fromHex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"));
export const TORSIONS = [0, 1, 2, 3, 4, 5, 6, 7];

export const littleEndian = (value: bigint): Uint8Array => fromHex(value.toString(16).padStart(64, "0")).reverse();
export const toBigint = (bytes: Uint8Array): bigint => BigInt(`0x${toHex(Uint8Array.from(bytes).reverse())}`);
export const randomScalar = (random: Prng): bigint => toBigint(random.bytes(40)) % ORDER;

/** The point scalar·B + torsion·T. */
export interface KnownPoint {
  readonly scalar: bigint;
  readonly torsion: number;
  readonly bytes: Uint8Array;
}

export function pointOf(scalar: bigint, torsion: number): KnownPoint {
  const point = Point.BASE.multiplyUnsafe(scalar).add(TORSION.multiplyUnsafe(BigInt(torsion)));
  return { scalar, torsion, bytes: point.toBytes() };
}

/** `holds` says whether the equation without the cofactor holds. The strict input checks may still refuse the signature. */
export function signWith(given: { key: KnownPoint; nonce: KnownPoint; message: Uint8Array }): SignatureCheck & { holds: boolean } {
  const { key, nonce, message } = given;
  const k = toBigint(createHash("sha512").update(nonce.bytes).update(key.bytes).update(message).digest()) % ORDER;
  const signature = concatBytes([nonce.bytes, littleEndian((nonce.scalar + k * key.scalar) % ORDER)]);
  return { publicKey: key.bytes, message, signature, holds: (nonce.torsion + Number(k % 8n) * key.torsion) % 8 === 0 };
}

export function withBitFlipped(bytes: Uint8Array, bit: number): Uint8Array {
  const copy = bytes.slice();
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}

/** Scalars below L: the smallest, the largest, and those whose windows of 6 or 10 bits are all just below, at or above a carry. */
export const EDGE_SCALARS: readonly bigint[] = [
  ...[0n, 1n, 2n, 31n, 32n, 33n, 63n, 64n, 511n, 512n, 513n, 1023n, 1024n],
  ...[2n ** 251n, 2n ** 252n - 1n, 2n ** 252n, 2n ** 252n + 1n, ORDER / 2n, ORDER - 2n, ORDER - 1n],
  ...[1n, 31n, 32n, 33n].map((window) => (window * (2n ** 252n - 1n)) / 63n),
  ...[1n, 511n, 512n, 513n].map((window) => (window * (2n ** 250n - 1n)) / 1023n),
];
