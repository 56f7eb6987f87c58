/** A bounded cache of parsed public keys: parsing checks the subgroup, which costs as much as a tenth of a verification. */

import { toHex } from "../types/bytes.ts";
import { createBoundedMap } from "../types/collections/bounded_map.ts";

/** Returns the parsed key, or undefined if `parse` rejects the bytes. Rejections are not cached, since peers control those bytes. */
export type KeyCache<Key> = (bytes: Uint8Array) => Key | undefined;

/** Keeps the `countMax` most recently used keys. */
export function createKeyCache<Key extends {}>(countMax: number, parse: (bytes: Uint8Array) => Key | undefined): KeyCache<Key> {
  const keys = createBoundedMap<string, Key>(countMax);
  return (bytes) => {
    const name = toHex(bytes);
    const key = keys.get(name) ?? parse(bytes);
    if (key !== undefined) keys.set(name, key);
    return key;
  };
}
