/** SHA-256 for the page, in place of `@chainsafe/as-sha256`. That package has 60 kB of WebAssembly, which the content security policy
 *  would have to allow. The page hashes little, and only in its worker. */

import { sha256 } from "@noble/hashes/sha2.js";

export const allocUnsafe = (length: number): Uint8Array => new Uint8Array(length);
export const digest = (bytes: Uint8Array): Uint8Array => sha256(bytes);

/** Hashes each 64 bytes of the input to 32 bytes of the output. */
export function hashInto(input: Uint8Array, output: Uint8Array): void {
  for (let at = 0; at < input.length; at += 64) output.set(sha256(input.subarray(at, at + 64)), at / 2);
}
