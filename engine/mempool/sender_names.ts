/** A direct-mapped cache from a sender's public key to its hex string. All transactions of one sender then share a string, which is neither
 *  built nor hashed again for each of them. Keys that share a slot replace each other, which costs only that work (SP2). */

import { toHex } from "../../types/bytes.ts";

const KEY_BYTES = 32;
const SLOTS = 8_192;

const keys = new Uint8Array(SLOTS * KEY_BYTES);
/** `keys` starts as all zeros, so every slot starts with the name of the zero key. */
const names = new Array<string>(SLOTS).fill("00".repeat(KEY_BYTES));

/** The hex of the key at byte `at`. */
export function senderNameAt(bytes: Uint8Array, at: number): string {
  const slot = ((bytes[at] as number) | ((bytes[at + 1] as number) << 8)) % SLOTS;
  let equalBytes = 0;
  while (equalBytes < KEY_BYTES && keys[KEY_BYTES * slot + equalBytes] === bytes[at + equalBytes]) equalBytes++;
  if (equalBytes < KEY_BYTES) {
    const key = bytes.subarray(at, at + KEY_BYTES);
    keys.set(key, KEY_BYTES * slot);
    names[slot] = toHex(key);
  }
  return names[slot] as string;
}
