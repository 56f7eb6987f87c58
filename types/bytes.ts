/** Uint8Array helpers: hex, comparison, concatenation. These loops run on any runtime. At startup a node plugs in the runtime's own
 *  routines (Y1), which are faster and give the same results (Y2). */

import { assert } from "./assert.ts";

const DIGIT_CODES: readonly number[] = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
/** `String.fromCharCode` takes its characters as arguments, whose number is limited. */
const HEX_CHUNK_BYTES = 1_024;

/** For valid arguments only. */
export interface ByteRoutines {
  readonly toHex: (bytes: Uint8Array) => string;
  readonly fromHex: (text: string) => Uint8Array;
  /** Negative, zero or positive. */
  readonly compare: (left: Uint8Array, right: Uint8Array) => number;
}

let native: ByteRoutines | undefined;

/** Plugs in the runtime's routines. Undefined restores the loops of this file. */
export function useByteRoutines(routines: ByteRoutines | undefined): void {
  native = routines;
}

/** Below this length, calling the runtime's routine costs more than the loop. */
const COMPARE_NATIVE_BYTES_MIN = 128;

export function toHex<T extends string = string>(bytes: Uint8Array): T {
  if (native !== undefined) return native.toHex(bytes) as T;
  let text = "";
  for (let start = 0; start < bytes.length; start += HEX_CHUNK_BYTES)
    text += hexOfChunk(bytes, start, Math.min(HEX_CHUNK_BYTES, bytes.length - start));
  return text as T;
}

/** Makes one flat string. Appending byte by byte leaves a chain of small strings, which the garbage collector must copy. */
function hexOfChunk(bytes: Uint8Array, start: number, length: number): string {
  const codes = new Array<number>(2 * length);
  for (let index = 0; index < length; index++) {
    const byte = bytes[start + index] as number;
    codes[2 * index] = DIGIT_CODES[byte >> 4] as number;
    codes[2 * index + 1] = DIGIT_CODES[byte & 15] as number;
  }
  return String.fromCharCode.apply(undefined, codes);
}

/** Indexed by character code. Entry 128 stands for all non-ASCII characters. */
const HEX_VALUES = new Int8Array(129).fill(-1);
for (let digit = 0; digit < 16; digit++) HEX_VALUES[digit.toString(16).charCodeAt(0)] = digit;

/** Runtimes also accept upper case, and throw on non-digits. Text without upper case equals its own lower case, which is cheap to check. */
function tryNative(text: string, decode: ByteRoutines["fromHex"]): Uint8Array | undefined {
  if (text.toLowerCase() !== text) return undefined;
  try {
    return decode(text);
  } catch {
    return undefined;
  }
}

/** Decodes lower-case hex of even length that our own code produced; asserts otherwise. */
export function fromHex(text: string): Uint8Array {
  const bytes = tryFromHex(text);
  assert(bytes !== undefined, "hex text is even-length lower-case hex");
  return bytes;
}

/** Decodes lower-case hex from outside; undefined when it is not. */
export function tryFromHex(text: string): Uint8Array | undefined {
  if (text.length % 2 !== 0) return undefined;
  if (native !== undefined) return tryNative(text, native.fromHex);
  const bytes = new Uint8Array(text.length / 2);
  for (let index = 0; index < bytes.length; index++) {
    const high = HEX_VALUES[Math.min(128, text.charCodeAt(2 * index))] as number;
    const low = HEX_VALUES[Math.min(128, text.charCodeAt(2 * index + 1))] as number;
    if ((high | low) < 0) return undefined;
    bytes[index] = (high << 4) | low;
  }
  return bytes;
}

/** Decodes trusted lower-case hex into `target` at `at`, without allocating. */
export function writeHex(text: string, target: Uint8Array, at: number): void {
  assert(text.length % 2 === 0, "hex text has an even length");
  for (let index = 0, to = at; index < text.length; index += 2, to++) {
    const high = HEX_VALUES[Math.min(128, text.charCodeAt(index))] as number;
    const low = HEX_VALUES[Math.min(128, text.charCodeAt(index + 1))] as number;
    assert((high | low) >= 0, "hex text is lower-case hex");
    target[to] = (high << 4) | low;
  }
}

/** Reads eight digits of trusted lower-case hex at `at` as a signed 32-bit integer. */
export function hexWordAt(text: string, at: number): number {
  let word = 0;
  for (let index = at; index < at + 8; index++) {
    const code = text.charCodeAt(index);
    // The low bits of "a" are 1, and only letters have bit 6.
    word = (word << 4) | ((code & 15) + 9 * (code >> 6));
  }
  return word;
}

/** The same memory as a plain Uint8Array. A runtime's own subclass (Node's Buffer) gives views where Uint8Array gives copies:
 *  its `slice` shares memory, so a decoder that was handed one could change the bytes that it decodes. */
export function plainBytes(bytes: Uint8Array): Uint8Array {
  return Object.getPrototypeOf(bytes) === Uint8Array.prototype ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function bytesEqual(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && compareBytes(left, right) === 0;
}

/** Lexicographic order: negative, zero or positive. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shared = Math.min(left.length, right.length);
  if (native !== undefined && shared >= COMPARE_NATIVE_BYTES_MIN) return native.compare(left, right);
  for (let index = 0; index < shared; index++) {
    const difference = (left[index] as number) - (right[index] as number);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const joined = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/** ASCII text to bytes; asserts on anything else, so that tags never depend on an encoding. */
export function asciiBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    assert(code < 128, "text is ASCII");
    bytes[index] = code;
  }
  return bytes;
}
