/** EVM addresses with the checksum of EIP-55. */

import { keccak_256 } from "@noble/hashes/sha3.js";
import { asciiBytes, toHex } from "../types/bytes.ts";

export function checksummed(address: string): `0x${string}` {
  const digits = address.slice(2).toLowerCase();
  const hash = toHex(keccak_256(asciiBytes(digits)));
  return `0x${digits.replace(/[a-f]/g, (digit, at: number) => (hash.charAt(at) >= "8" ? digit.toUpperCase() : digit))}`;
}
