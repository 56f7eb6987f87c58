/** The runtime's scrypt, for key files. */

import { scryptSync } from "node:crypto";
import type { Scrypt } from "../../crypto/key_file.ts";

/** scrypt needs a little more than 128 × N × r bytes, and the runtime refuses more than `maxmem`. */
export const scrypt: Scrypt = (passphrase, salt, { N, r, p, dkLen }) =>
  scryptSync(passphrase, salt, dkLen, { N, r, p, maxmem: 256 * N * r });
