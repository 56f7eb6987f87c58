/** Folds values into 128 bits for the trace hash, in four 32-bit lanes: each word is multiplied into one lane and carried to the next.
 *  For a given state the step is a bijection of the word, so streams that differ in one word never collide at once. It is not a
 *  cryptographic hash, and retains no input. */

export interface Fold {
  /** Any safe integer. */
  integer(value: number): void;
  /** 32 bits. */
  word(value: number): void;
  flag(value: boolean): void;
  /** A literal of a small known set whose members differ in length, their first three characters or their last. */
  tag(literal: string): void;
  /** A whole short text. */
  name(text: string): void;
  /** Folds the first 16 characters of a hash. Undefined folds differently from any hash. */
  hash(hex: string | undefined): void;
  /** All bytes, or the first and last BYTES_WHOLE_MAX / 2 of long ones, and the length. */
  bytes(bytes: Uint8Array): void;
  /** Folds the last 8 bytes, which suffices for a signature, since it depends on everything signed. */
  tail(bytes: Uint8Array): void;
  /** Plain data of any shape, keys in canonical order. Slow. */
  value(value: unknown): void;
  /** The state as four words. */
  state(): readonly number[];
  /** 32 hex digits of the state. */
  digest(): string;
}

const BYTES_WHOLE_MAX = 1_024;
const HASH_CHARACTERS = 16;
const TWO_32 = 2 ** 32;

export function createFold(): Fold {
  return new Lanes();
}

/** A class for speed, since one instance is created per message. */
class Lanes implements Fold {
  /** The lane whose turn it is comes first. */
  #next = 0x6a09_e667;
  #second = 0xbb67_ae85 | 0;
  #third = 0x3c6e_f372;
  #last = 0xa54f_f53a | 0;
  #position = 0;

  integer(value: number): void {
    // Bitwise operators take the low 32 bits of any safe integer exactly.
    this.word(value | 0);
    if (value >= TWO_32 || value < 0) this.word(Math.floor(value / TWO_32) | 0);
  }

  word(value: number): void {
    const product = Math.imul(this.#next ^ value, 0x9e37_79b1);
    const changed = (((product << 15) | (product >>> 17)) + this.#second) | 0;
    this.#next = this.#second;
    this.#second = this.#third;
    this.#third = this.#last;
    this.#last = changed;
    this.#position = (this.#position + 1) | 0;
  }

  flag(value: boolean): void {
    this.word(value ? 1 : 2);
  }

  tag(literal: string): void {
    const last = literal.length - 1;
    this.word((last << 24) | (literal.charCodeAt(0) << 16) | (literal.charCodeAt(1) << 8) | literal.charCodeAt(2));
    this.word(literal.charCodeAt(last));
  }

  name(text: string): void {
    this.#characters(text, text.length);
  }

  hash(hex: string | undefined): void {
    if (hex === undefined) this.word(-1);
    else this.#characters(hex, Math.min(hex.length, HASH_CHARACTERS));
  }

  bytes(value: Uint8Array): void {
    this.word(value.length);
    const half = BYTES_WHOLE_MAX / 2;
    if (value.length <= BYTES_WHOLE_MAX) return this.#range(value, 0, value.length);
    this.#range(value, 0, half);
    this.#range(value, value.length - half, value.length);
  }

  tail(value: Uint8Array): void {
    this.#range(value, Math.max(0, value.length - 8), value.length);
  }

  value(value: unknown): void {
    foldValue(this, value);
  }

  state(): readonly number[] {
    const position = this.#position;
    const turns = [this.#next, this.#second, this.#third, this.#last];
    const words = turns.map((_, lane) => finish((turns[(lane - position) & 3] as number) ^ position));
    for (let round = 0; round < 4; round++) {
      for (let lane = 0; lane < 4; lane++) {
        words[lane] = finish(Math.imul(words[lane] as number, 0x85eb_ca77) + (words[(lane + 3) & 3] as number) + round);
      }
    }
    return words;
  }

  digest(): string {
    return this.state()
      .map((word) => (word >>> 0).toString(16).padStart(8, "0"))
      .join("");
  }

  #characters(text: string, length: number): void {
    this.word(length);
    for (let index = 0; index < length; index += 4) {
      const low = text.charCodeAt(index) | (text.charCodeAt(index + 1) << 8);
      this.word(low | (text.charCodeAt(index + 2) << 16) | (text.charCodeAt(index + 3) << 24));
    }
  }

  #range(bytes: Uint8Array, from: number, to: number): void {
    for (let index = from; index < to; index += 4) {
      this.word((bytes[index] ?? 0) | ((bytes[index + 1] ?? 0) << 8) | ((bytes[index + 2] ?? 0) << 16) | ((bytes[index + 3] ?? 0) << 24));
    }
  }
}

function foldValue(fold: Fold, value: unknown): void {
  if (value === undefined || value === null) return fold.name("undefined");
  if (typeof value === "boolean") return fold.flag(value);
  if (typeof value === "string") return fold.name(value);
  if (typeof value === "number") {
    // A scenario's shares and chances are fractions, so their raw 64 bits are folded.
    const bits = new DataView(new ArrayBuffer(8));
    bits.setFloat64(0, value);
    fold.integer(bits.getInt32(0));
    return fold.integer(bits.getInt32(4));
  }
  if (value instanceof Uint8Array) return fold.bytes(value);
  if (Array.isArray(value)) {
    fold.integer(value.length);
    for (const item of value) foldValue(fold, item);
    return;
  }
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined);
  entries.sort(([left], [right]) => (left < right ? -1 : 1));
  fold.integer(entries.length);
  for (const [key, inner] of entries) {
    fold.name(key);
    foldValue(fold, inner);
  }
}

/** A bijection of 32 bits in which each bit depends on all. */
function finish(value: number): number {
  let word = value | 0;
  word = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2_ae35);
  return word ^ (word >>> 16);
}

export function foldIntegers(fold: Fold, values: readonly number[]): void {
  fold.integer(values.length);
  for (const value of values) fold.integer(value);
}
