/** Y1: installs the runtime's native routines for bytes and hashes, which are four to twenty times as fast as the portable ones. Y2: they
 *  give the same results. Call once, before any heavy hashing. */

import { Buffer } from "node:buffer";
import { hash, randomInt } from "node:crypto";
import { useHashRoutines } from "../../crypto/hashes.ts";
import { useByteRoutines } from "../../types/bytes.ts";
import { HASH_BYTES } from "../../types/codec.ts";
import { useBucketSecret } from "../../types/collections/hash_list.ts";

export function useNativeBytes(): void {
  useByteRoutines({
    toHex: (bytes) => bytes.toHex(),
    fromHex: (text) => Uint8Array.fromHex(text),
    compare: (left, right) => Buffer.compare(left, right),
  });
  useBucketSecret(randomInt(2 ** 32));
  useHashRoutines({
    // The result is copied, because Node's small buffers are slices of a shared pool.
    sha256: (bytes) => new Uint8Array(hash("sha256", bytes, "buffer")),
    sha256Hex: (bytes) => hash("sha256", bytes, "hex"),
    sha256Each,
  });
}

/** A result as text costs half as much as one with a buffer of its own. */
function sha256Each(items: readonly Uint8Array[]): Uint8Array {
  const hashes = new Uint8Array(HASH_BYTES * items.length);
  let at = 0;
  for (const item of items) {
    const text = hash("sha256", item, "binary");
    for (let index = 0; index < HASH_BYTES; index++) hashes[at++] = text.charCodeAt(index);
  }
  return hashes;
}
