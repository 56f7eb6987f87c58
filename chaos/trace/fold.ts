/** Folds values into 128 bits for the trace hash, in four 32-bit lanes: each word is multiplied into one lane and carried to the next.
 *  For a given state the step is a bijection of the word, so streams that differ in one word never collide at once. It is not a
 *  cryptographic hash, and retains no input. */

const BYTES_WHOLE_MAX = 1_024;
const FLOAT = new DataView(new ArrayBuffer(8));

export class Fold {
  /** The lane whose turn it is comes first. */
  #next = 0x6a09_e667;
  #second = 0xbb67_ae85 | 0;
  #third = 0x3c6e_f372;
  #last = 0xa54f_f53a | 0;
  #position = 0;

  number(value: number): void {
    if ((value | 0) === value) return this.word(value);
    FLOAT.setFloat64(0, value);
    this.word(FLOAT.getInt32(0));
    this.word(FLOAT.getInt32(4));
  }

  /** 32 bits. */
  word(value: number): void {
    const product = Math.imul(this.#next ^ value, 0x9e37_79b1);
    const changed = (((product << 15) | (product >>> 17)) + this.#second) | 0;
    this.#next = this.#second;
    this.#second = this.#third;
    this.#third = this.#last;
    this.#last = changed;
    this.#position = (this.#position + 1) | 0;
  }

  text(text: string): void {
    this.word(text.length);
    for (let index = 0; index < text.length; index += 2)
      this.word(text.charCodeAt(index) | (index + 1 < text.length ? text.charCodeAt(index + 1) << 16 : 0));
  }

  /** The length and all bytes, or the first and last BYTES_WHOLE_MAX / 2 of more. */
  bytes(value: Uint8Array): void {
    this.word(value.length);
    const half = BYTES_WHOLE_MAX / 2;
    if (value.length <= BYTES_WHOLE_MAX) return this.#range(value, 0, value.length);
    this.#range(value, 0, half);
    this.#range(value, value.length - half, value.length);
  }

  /** The state as four words. */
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

  /** 32 hex digits of the state. */
  digest(): string {
    return this.state()
      .map((word) => (word >>> 0).toString(16).padStart(8, "0"))
      .join("");
  }

  #range(bytes: Uint8Array, from: number, to: number): void {
    for (let index = from; index < to; index += 4) {
      this.word((bytes[index] ?? 0) | ((bytes[index + 1] ?? 0) << 8) | ((bytes[index + 2] ?? 0) << 16) | ((bytes[index + 3] ?? 0) << 24));
    }
  }
}

/** A bijection of 32 bits in which each bit depends on all. */
function finish(value: number): number {
  let word = value | 0;
  word = Math.imul(word ^ (word >>> 16), 0x85eb_ca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2_ae35);
  return word ^ (word >>> 16);
}
