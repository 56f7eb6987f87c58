/** SHA-256 for the page, built in where nodes use `@chainsafe/as-sha256`: that brings 60 kB of WebAssembly, which the page's policy would have to admit. The page
 *  hashes little, and on a thread of its own. */

import { sha256 } from "@noble/hashes/sha2.js";

export const allocUnsafe = (length: number): Uint8Array => new Uint8Array(length);
export const digest = (bytes: Uint8Array): Uint8Array => sha256(bytes);

/** Each 64 bytes to 32. */
export function hashInto(input: Uint8Array, output: Uint8Array): void {
  for (let at = 0; at < input.length; at += 64) output.set(sha256(input.subarray(at, at + 64)), at / 2);
}
