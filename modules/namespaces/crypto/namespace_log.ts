/** SQ2: the hashes of a namespace's entries, as validators and followers compute them. Hashes are hex. */

import { sha256 } from "../../../crypto/hashes.ts";
import { asciiBytes, toHex, writeHex } from "../../../types/bytes.ts";
import { NAME_BYTES_MAX } from "../wire/parts.ts";

export interface HashedEntry {
  readonly height: number;
  readonly timeMs: number;
  readonly sender: string;
  readonly dataHash: string;
  readonly bundleHash: string;
}

export const dataHashOf = (data: Uint8Array): string => toHex(sha256(data));

/** SHA-256 over each part's name, padded with zeros to 32 bytes, and the hash of its data. */
export function bundleHashOf(parts: readonly { readonly name: string; readonly dataHash: string }[]): string {
  const bytes = new Uint8Array(64 * parts.length);
  for (const [index, { name, dataHash }] of parts.entries()) {
    bytes.set(asciiBytes(name), 64 * index);
    writeHex(dataHash, bytes, 64 * index + NAME_BYTES_MAX);
  }
  return toHex(sha256(bytes));
}

const preimage = new Uint8Array(144);
const view = new DataView(preimage.buffer);

/** SHA-256(head ‖ height (8) ‖ time (8) ‖ sender ‖ data hash ‖ bundle hash). */
export function nextHeadOf(head: string, entry: HashedEntry): string {
  writeHex(head, preimage, 0);
  view.setBigUint64(32, BigInt(entry.height), true);
  view.setBigUint64(40, BigInt(entry.timeMs), true);
  writeHex(entry.sender, preimage, 48);
  writeHex(entry.dataHash, preimage, 80);
  writeHex(entry.bundleHash, preimage, 112);
  return toHex(sha256(preimage));
}
