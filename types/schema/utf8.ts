/** Strict UTF-8 without TextEncoder and TextDecoder, which pure code does not have. Nothing is replaced, normalised or stripped. */

import { toHex } from "../bytes.ts";

/** The text must be well-formed. */
export function utf8Length(text: string): number {
  let length = text.length;
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    // Each half of a surrogate pair stands for two of the pair's four bytes.
    if (unit >= 0x80) length += unit < 0x800 || (unit & 0xf800) === 0xd800 ? 1 : 2;
  }
  return length;
}

/** The text must be well-formed. */
export function encodeUtf8(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text));
  let at = 0;
  for (const character of text) {
    const point = character.codePointAt(0) as number;
    const following = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x1_0000 ? 2 : 3;
    bytes[at++] = following === 0 ? point : (0xff80 >> following) | (point >> (6 * following));
    for (let left = following - 1; left >= 0; left--) bytes[at++] = 0x80 | ((point >> (6 * left)) & 0x3f);
  }
  return bytes;
}

/** Undefined for invalid UTF-8, which includes overlong forms and surrogates. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  let text = "";
  for (const byte of bytes) {
    if (byte >= 0x80) return decodeBeyondAscii(bytes);
    text += String.fromCharCode(byte);
  }
  return text;
}

/** ECMAScript requires `decodeURIComponent` to refuse all invalid UTF-8, so every runtime gives the same result. */
function decodeBeyondAscii(bytes: Uint8Array): string | undefined {
  try {
    return decodeURIComponent(toHex(bytes).replace(/../g, "%$&"));
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}
