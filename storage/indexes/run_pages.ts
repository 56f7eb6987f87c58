/** The pages of a run of the transaction index (I1): sorted entries of 8 bytes, with the first bits of a transaction's hash and then its
 *  position in the run. A longer run spends more bits on positions, so entries never grow. A match is only a candidate, since other
 *  hashes may have the same prefix.
 *
 *  Entries are in the machine's byte order, which is little-endian on all supported platforms. The index is never copied between
 *  machines. */

import { hexWordAt } from "../../types/bytes.ts";

/** A run of level 0 has up to 2^16 positions, and each level has four times as many. Merging more runs at once would save writes, which
 *  are few anyway, but each lookup would read more pages. */
const POSITION_BITS_MIN = 16;
const LEVEL_BITS = 2;
export const RUNS_MERGED = 2 ** LEVEL_BITS;
/** At this level positions have 32 bits, enough for a run of billions of transactions. */
export const LEVEL_MAX = 8;

/** The average number of entries per page. An SQLite page holds one or two of our pages. */
const PAGE_ENTRIES = 256;

/** The 64 bits of a hash that entries are made from. */
export interface HashStart {
  readonly high: number;
  readonly low: number;
}

export const hashStartOf = (hash: string): HashStart => ({
  high: hexWordAt(hash, 0) >>> 0,
  low: hexWordAt(hash, 8) >>> 0,
});

/** A power of two. */
export function pageCountFor(entryCount: number): number {
  let count = 1;
  while (count * PAGE_ENTRIES < entryCount) count *= 2;
  return count;
}

/** Hashes are uniformly distributed, so their first bits select the page. */
export function pageOf({ high }: HashStart, pageCount: number): number {
  return Math.floor((high / 2 ** 32) * pageCount);
}

/** Entries under construction, for a run or for some of its pages. */
export class EntryWriter {
  readonly #words: Uint32Array<ArrayBuffer>;
  readonly #positionUnit: number;
  #count = 0;

  constructor(options: { readonly level: number; readonly capacity: number }) {
    this.#words = new Uint32Array(2 * options.capacity);
    this.#positionUnit = positionUnitOf(options.level);
  }

  add({ high, low }: HashStart, position: number): void {
    this.#words[2 * this.#count] = (low & ~(this.#positionUnit - 1)) + position;
    this.#words[2 * this.#count + 1] = high;
    this.#count += 1;
  }

  /** Adds the entries of a page from a lower level, with their positions moved by `offset`. */
  addPage(page: Uint8Array, { level, offset }: { readonly level: number; readonly offset: number }): void {
    const source = wordsOf(page);
    const words = this.#words;
    const positionMask = positionUnitOf(level) - 1;
    const hashMask = ~(this.#positionUnit - 1);
    let at = 2 * this.#count;
    for (let index = 0; index < source.length; index += 2, at += 2) {
      const low = source[index] as number;
      words[at] = (low & hashMask) + (low & positionMask) + offset;
      words[at + 1] = source[index + 1] as number;
    }
    this.#count = at / 2;
  }

  /** Sorts the entries and splits them into `pageCount` pages, beginning with page `first` of `total`. */
  toPages({ first, pageCount, total }: { readonly first: number; readonly pageCount: number; readonly total: number }): Uint8Array[] {
    new BigUint64Array(this.#words.buffer, 0, this.#count).sort();
    const pages: Uint8Array[] = [];
    let start = 0;
    for (let page = first; page < first + pageCount; page++) {
      let end = start;
      while (end < this.#count && pageOf({ high: this.#words[2 * end + 1] as number, low: 0 }, total) === page) end += 1;
      pages.push(new Uint8Array(this.#words.buffer, 8 * start, 8 * (end - start)));
      start = end;
    }
    return pages;
  }
}

/** The positions of all entries in the page with this hash prefix, ascending. */
export function positionsIn(page: Uint8Array, { high, low }: HashStart, level: number): number[] {
  const words = wordsOf(page);
  const unit = positionUnitOf(level);
  const wanted = low - (low % unit);
  let from = 0;
  let to = words.length / 2;
  while (from < to) {
    const middle = (from + to) >> 1;
    const middleHigh = words[2 * middle + 1] as number;
    if (middleHigh < high || (middleHigh === high && (words[2 * middle] as number) < wanted)) from = middle + 1;
    else to = middle;
  }
  const positions: number[] = [];
  for (; words[2 * from + 1] === high && (words[2 * from] as number) - wanted < unit; from++)
    positions.push((words[2 * from] as number) - wanted);
  return positions;
}

/** Calls back with each entry of a page. The hash has only the bits that this level keeps. */
export function readEntries(page: Uint8Array, level: number, onEntry: (start: HashStart, position: number) => void): void {
  const words = wordsOf(page);
  const unit = positionUnitOf(level);
  for (let index = 0; index < words.length; index += 2) {
    const low = words[index] as number;
    const position = (low & (unit - 1)) >>> 0;
    onEntry({ high: words[index + 1] as number, low: low - position }, position);
  }
}

const positionUnitOf = (level: number): number => 2 ** (POSITION_BITS_MIN + LEVEL_BITS * level);

/** Copies the page if it is not aligned to 4 bytes. */
function wordsOf(page: Uint8Array): Uint32Array {
  const bytes = page.byteOffset % 4 === 0 ? page : page.slice();
  return new Uint32Array(bytes.buffer, bytes.byteOffset, Math.floor(bytes.length / 8) * 2);
}
