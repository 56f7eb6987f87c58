/** C5: derives the random bytes of a ciphertext from a secret of its sender too, so that a broken generator reveals nothing. */

import { sha512 } from "@noble/hashes/sha2.js";
import { asciiBytes, concatBytes } from "../../types/bytes.ts";

/** Returns a pseudorandom function with 64 bytes of output. `secret` has 32 bytes. */
export const hedgeOf =
  (secret: Uint8Array) =>
  (input: Uint8Array): Uint8Array =>
    sha512(concatBytes([asciiBytes("sls/hedge/1"), secret, input]));
