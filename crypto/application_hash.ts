/** The hash that applications use. It is plain JavaScript and loads no codec, so a page can import an application before the client. */

import { sha256 as digest } from "@noble/hashes/sha2.js";
import { toHex } from "../types/bytes.ts";
import { encodeUtf8 } from "../types/schema/utf8.ts";

/** SHA-256 of bytes, or of the UTF-8 of a text, as the value of a `t.hash` field. It is synchronous, so handlers can use it. */
export function sha256(data: string | Uint8Array): string {
  return toHex(digest(typeof data === "string" ? encodeUtf8(data.toWellFormed()) : data));
}
