/** The one reader of whole files that somebody else may have written. It counts the bytes that arrive, since a pipe or a device has no
 *  size and may never end. The house rule `unbounded-read` keeps other readers out. */

import { closeSync, fstatSync, open, openSync, read, readSync } from "node:fs";
import { concatBytes } from "../../types/bytes.ts";
import { sizeText } from "../../types/file_limits.ts";

export class FileTooLargeError extends RangeError {
  override readonly name = "FileTooLargeError";

  constructor(path: string, bytesMax: number) {
    super(`${path} is larger than ${sizeText(bytesMax)}`);
  }
}

/** Rejects with FileTooLargeError, or with the system's error. */
export async function readWithin(path: string, bytesMax: number): Promise<Uint8Array> {
  const file = await resultOf((done) => open(path, "r", done));
  try {
    const content = new Content(path, { size: fstatSync(file).size, bytesMax });
    for (;;) {
      const space = content.space();
      const bytesRead = await resultOf((done) => read(file, space, 0, space.length, null, done));
      if (bytesRead === 0) return content.bytes();
      content.advance(bytesRead);
    }
  } finally {
    closeSync(file);
  }
}

/** Like `readWithin`, but blocks. */
export function readWithinSync(path: string, bytesMax: number): Uint8Array {
  const file = openSync(path, "r");
  try {
    const content = new Content(path, { size: fstatSync(file).size, bytesMax });
    for (;;) {
      const space = content.space();
      const bytesRead = readSync(file, space, 0, space.length, null);
      if (bytesRead === 0) return content.bytes();
      content.advance(bytesRead);
    }
  } finally {
    closeSync(file);
  }
}

/** The simulation of clients replaces the calls with callbacks, to make them deterministic. It has no `FileHandle`. */
const resultOf = (call: (done: (error: Error | null, result: number) => void) => void): Promise<number> =>
  new Promise((resolve, reject) => call((error, result) => (error ? reject(error) : resolve(result))));

/** The first read after the declared size usually finds the end, so its buffer is small. */
const PIECE_BYTES_MIN = 64;
const PIECE_BYTES_MAX = 2 ** 20;

/** The bytes read so far. A regular file is read into one buffer, which is returned without a copy. */
class Content {
  readonly #path: string;
  readonly #bytesMax: number;
  readonly #full: Uint8Array[] = [];
  #piece: Uint8Array;
  #filled = 0;
  #total = 0;

  constructor(path: string, { size, bytesMax }: { readonly size: number; readonly bytesMax: number }) {
    if (size > bytesMax) throw new FileTooLargeError(path, bytesMax);
    this.#path = path;
    this.#bytesMax = bytesMax;
    this.#piece = new Uint8Array(size);
  }

  space(): Uint8Array {
    if (this.#filled === this.#piece.length) {
      this.#full.push(this.#piece);
      this.#piece = new Uint8Array(Math.min(PIECE_BYTES_MAX, PIECE_BYTES_MIN * 2 ** (this.#full.length - 1)));
      this.#filled = 0;
    }
    return this.#piece.subarray(this.#filled);
  }

  advance(count: number): void {
    this.#filled += count;
    this.#total += count;
    if (this.#total > this.#bytesMax) throw new FileTooLargeError(this.#path, this.#bytesMax);
  }

  bytes(): Uint8Array {
    const [first] = this.#full;
    return first?.length === this.#total ? first : concatBytes([...this.#full, this.#piece.subarray(0, this.#filled)]);
  }
}
