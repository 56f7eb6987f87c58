/** Scalars of ristretto255 as bigint. Functions accept any integer, and return one from 0 to ℓ − 1. */

import { fromHex, toHex } from "../../../../types/bytes.ts";

/** ℓ (RFC 9496 §4). */
export const GROUP_ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
export const SCALAR_BYTES = 32;

export function reduce(value: bigint, modulus = GROUP_ORDER): bigint {
  const rest = value % modulus;
  return rest < 0n ? rest + modulus : rest;
}

/** By the extended Euclidean algorithm. Zero gives zero. */
export function invert(value: bigint): bigint {
  let [rest, nextRest, factor, nextFactor] = [GROUP_ORDER, reduce(value), 0n, 1n];
  while (nextRest !== 0n) {
    const quotient = rest / nextRest;
    [rest, nextRest] = [nextRest, rest - quotient * nextRest];
    [factor, nextFactor] = [nextFactor, factor - quotient * nextFactor];
  }
  return reduce(factor);
}

/** 1, base, base², … */
export function powersOf(base: bigint, count: number): bigint[] {
  const powers: bigint[] = [];
  for (let power = 1n; powers.length < count; power = reduce(power * base)) powers.push(power);
  return powers;
}

export function innerProduct(left: readonly bigint[], right: readonly bigint[]): bigint {
  return reduce(left.reduce((sum, value, index) => sum + value * (right[index] as bigint), 0n));
}

export const fromLittleEndian = (bytes: Uint8Array): bigint => BigInt(`0x0${toHex(Uint8Array.from(bytes).reverse())}`);

/** `value` is from 0 to 256^length − 1. */
export const toLittleEndian = (value: bigint, length: number): Uint8Array =>
  fromHex(value.toString(16).padStart(2 * length, "0")).reverse();

export const encodeScalar = (value: bigint): Uint8Array => toLittleEndian(reduce(value), SCALAR_BYTES);

/** Returns undefined unless the bytes are a canonical encoding. */
export function parseScalar(bytes: Uint8Array): bigint | undefined {
  if (bytes.length !== SCALAR_BYTES) return undefined;
  const value = fromLittleEndian(bytes);
  return value < GROUP_ORDER ? value : undefined;
}

/** 64 uniform bytes give a uniform scalar. */
export const scalarFromBytes = (bytes: Uint8Array): bigint => reduce(fromLittleEndian(bytes));
