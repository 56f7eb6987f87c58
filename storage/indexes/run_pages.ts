/** Pages of a run of the transaction index (I1): sorted entries of 8 bytes, the first bits of a transaction's hash and then its place in the run.
 *  A longer run spends more bits on places, so that an entry never grows. An entry claims, it proves nothing: other hashes begin alike.
 *
 *  Entries stand in the memory order of this machine, little-endian everywhere that this runs; the index is never copied between machines. */

import { hexWordAt } from "../../types/bytes.ts";

/** A run of level 0 has up to 2^16 places, one of the next level four times as many, and so on. More runs to a merge would cost fewer writes, which are
 *  few anyway, and more pages to read for each look-up. */
const POSITION_BITS_MIN = 16;
const LEVEL_BITS = 2;
export const RUNS_MERGED = 2 ** LEVEL_BITS;
/** Places have 32 bits there: a run of thousands of millions of transactions. */
export const LEVEL_MAX = 8;

/** On average; a page of SQLite holds one or two of ours. */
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

/** Hashes are spread evenly, so their first bits name the page. */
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

  add({ high, low }: HashStart, place: number): void {
    this.#words[2 * this.#count] = low - (low % this.#positionUnit) + place;
    this.#words[2 * this.#count + 1] = high;
    this.#count += 1;
  }

  /** Sorts, and cuts into `pageCount` pages of which the first is page `first` of `total`. */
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

/** Places of all hashes in the page that begin like this one, ascending. */
export function placesIn(page: Uint8Array, { high, low }: HashStart, level: number): number[] {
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
  const places: number[] = [];
  for (; words[2 * from + 1] === high && (words[2 * from] as number) - wanted < unit; from++)
    places.push((words[2 * from] as number) - wanted);
  return places;
}

/** Hands each entry of a page on, as it was written; of the hash only the bits that the level keeps. */
export function readEntries(page: Uint8Array, level: number, onEntry: (start: HashStart, place: number) => void): void {
  const words = wordsOf(page);
  const unit = positionUnitOf(level);
  for (let index = 0; index < words.length; index += 2) {
    const low = words[index] as number;
    const place = low % unit;
    onEntry({ high: words[index + 1] as number, low: low - place }, place);
  }
}

const positionUnitOf = (level: number): number => 2 ** (POSITION_BITS_MIN + LEVEL_BITS * level);

/** A copy where the bytes begin anywhere. */
function wordsOf(page: Uint8Array): Uint32Array {
  const bytes = page.byteOffset % 4 === 0 ? page : page.slice();
  return new Uint32Array(bytes.buffer, bytes.byteOffset, Math.floor(bytes.length / 8) * 2);
}
