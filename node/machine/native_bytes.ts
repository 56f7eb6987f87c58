/** Y1: the runtime's own routines for bytes and hashes, four to twenty times as fast as those that run anywhere. Y2: they give the same results. Call once, before anything is
 *  hashed in earnest. */

import { Buffer } from "node:buffer";
import { hash, randomInt } from "node:crypto";
import { useHashRoutines } from "../../crypto/hashes.ts";
import { useByteRoutines } from "../../types/bytes.ts";
import { useBucketSecret } from "../../types/collections/hash_list.ts";

/** Not yet in the types of the language version that we write in, nor in Node 24. */
interface HexMethods {
  readonly fromHex?: (text: string) => Uint8Array;
  readonly prototype: { readonly toHex?: (this: Uint8Array) => string };
}

export function useNativeBytes(): void {
  const { fromHex, prototype } = Uint8Array as unknown as HexMethods;
  const { toHex } = prototype;
  useByteRoutines({
    toHex: toHex === undefined ? bufferToHex : (bytes) => toHex.call(bytes),
    fromHex: fromHex === undefined ? bufferFromHex : (text) => fromHex.call(Uint8Array, text),
    compare: (left, right) => Buffer.compare(left, right),
  });
  useBucketSecret(randomInt(2 ** 32));
  useHashRoutines({
    // A copy: small buffers of Node are parts of a larger one.
    sha256: (bytes) => new Uint8Array(hash("sha256", bytes, "buffer")),
    sha256Hex: (bytes) => hash("sha256", bytes, "hex"),
  });
}

const bufferToHex = ({ buffer, byteOffset, length }: Uint8Array): string => Buffer.from(buffer, byteOffset, length).toString("hex");

/** A Buffer stops silently at what is no digit, and takes some letters beyond ASCII for digits. */
function bufferFromHex(text: string): Uint8Array {
  if (/[^0-9a-f]/.test(text)) throw new SyntaxError("no hex digit");
  return new Uint8Array(Buffer.from(text, "hex"));
}
