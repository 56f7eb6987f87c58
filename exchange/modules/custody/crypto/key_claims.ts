/** CU140: the address of the contract that pays claims to their accounts' keys, and what such a key signs. */

import { keccak_256 } from "@noble/hashes/sha3.js";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { EvmAddress } from "../wire/terms.ts";
import { encodeWord, withoutPrefix } from "./abi.ts";

/** The deterministic deployment proxy, which has this address on every chain. It takes a salt and creation code, and runs CREATE2. */
export const DEPLOYER = "0x4e59b44847b379578588920ca78fbf26c0b4956c";

const TAG = asciiBytes("sls/claim/1".padEnd(16, "\0"));
const SALT = encodeWord(0);
/** With the tag, the signed bytes fit one block of SHA-512. */
const DIGEST_BYTES = 31;

const hashOf = (hex: string): string => toHex(keccak_256(fromHex(hex)));

/** What `DEPLOYER` is called with. `code` is the creation code with its arguments, in hex without 0x. */
export const deploymentDataOf = (code: string): string => `0x${SALT}${code}`;

/** EIP-1014. The address commits to the code, so it is safe to name before anybody has deployed that. */
export const keyClaimsAddressOf = (code: string): EvmAddress =>
  `0x${hashOf(`ff${withoutPrefix(DEPLOYER)}${SALT}${hashOf(code)}`).slice(-40)}`;

export function claimSigningBytes(terms: { readonly evmChainId: number; readonly keyClaims: string; readonly recipient: string }) {
  const digest = fromHex(hashOf([terms.evmChainId, terms.keyClaims, terms.recipient].map(encodeWord).join("")));
  return Uint8Array.from(concatBytes([TAG, digest.subarray(0, DIGEST_BYTES)]));
}
