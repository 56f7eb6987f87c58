/** Derives an account's seed from a secret that its owner can reproduce: a wallet's signature (LG1, LG2) or a passkey's PRF output (LG3).
 *  Every byte here is frozen. A change would give each customer another, empty account. */

import { secp256k1 } from "@noble/curves/secp256k1.js";
import { bytesToNumberBE } from "@noble/curves/utils.js";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { asciiBytes, toHex, tryFromHex } from "../types/bytes.ts";

/** What a passkey's PRF is evaluated at. */
export const PASSKEY_SALT = asciiBytes("sealstone login 1: passkey");

const HKDF_SALT = asciiBytes("sealstone login 1");
const SEED_BYTES = 32;
const SCALAR_BYTES = 32;

/** The EIP-4361 text that a wallet signs. `origin` is the site's, such as "https://trade.example", and `address` is in EIP-55 form. */
export function loginText({ origin, address }: { readonly origin: string; readonly address: string }): string {
  return [
    `${origin.replace(/^https?:\/\//, "")} wants you to sign in with your Ethereum account:`,
    address,
    "",
    "This signature controls all money in your trading account, for good. Sign it only on this site, and never share it.",
    "",
    `URI: ${origin}`,
    "Version: 1",
    "Chain ID: 1",
    "Nonce: sealstone1",
    "Issued At: 2026-01-01T00:00:00Z",
  ].join("\n");
}

/** `signature` is what `personal_sign` returned for `text`. Undefined unless the key of `address` has made it. */
export function seedOfSignature(given: {
  readonly text: string;
  readonly address: string;
  readonly signature: string;
}): Uint8Array | undefined {
  const signature = canonicalOf(given.signature);
  if (signature === undefined) return undefined;
  const digest = keccak_256(asciiBytes(`\x19Ethereum Signed Message:\n${given.text.length}${given.text}`));
  const isOwn = [0, 1].some((parity) => signerOf(signature.addRecoveryBit(parity), digest) === given.address.toLowerCase());
  return isOwn ? hkdf(sha256, signature.toBytes("compact"), HKDF_SALT, asciiBytes("wallet"), SEED_BYTES) : undefined;
}

export const seedOfPasskey = (prfOutput: Uint8Array): Uint8Array => hkdf(sha256, prfOutput, HKDF_SALT, asciiBytes("passkey"), SEED_BYTES);

/** r and the low s. It ignores v, which wallets encode in several ways, and also takes the 64 bytes of EIP-2098. */
function canonicalOf(text: string) {
  const bytes = tryFromHex(text.toLowerCase().replace(/^0x/, ""));
  if (bytes?.length !== 2 * SCALAR_BYTES && bytes?.length !== 2 * SCALAR_BYTES + 1) return undefined;
  const { ORDER } = secp256k1.Point.Fn;
  const r = bytesToNumberBE(bytes.subarray(0, SCALAR_BYTES));
  const s = BigInt.asUintN(bytes.length === 2 * SCALAR_BYTES ? 255 : 256, bytesToNumberBE(bytes.subarray(SCALAR_BYTES, 2 * SCALAR_BYTES)));
  if (r === 0n || r >= ORDER || s === 0n || s >= ORDER) return undefined;
  return new secp256k1.Signature(r, s > ORDER / 2n ? ORDER - s : s);
}

/** In lower case. Undefined if r is no point's coordinate. */
function signerOf(signature: NonNullable<ReturnType<typeof canonicalOf>>, digest: Uint8Array): string | undefined {
  try {
    return `0x${toHex(keccak_256(signature.recoverPublicKey(digest).toBytes(false).subarray(1))).slice(-40)}`;
  } catch {
    return undefined;
  }
}
