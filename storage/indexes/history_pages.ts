/** The pages of a run of the account history (I4). A page is a sequence of groups, ascending by key:
 *
 *    key 16 | the distances between its ascending locations, beginning at -1, each as LEB128 | 0
 *
 *  No distance is 0, so a zero byte ends the group. A key's locations may continue on the next page, in a group of their own. */

import { assert } from "../../types/assert.ts";

/** A key is the first 16 bytes of an account, in memory as big-endian words. */
export const KEY_WORDS = 4;
const KEY_BYTES = 4 * KEY_WORDS;
/** A lookup reads and scans one page of each run. */
const PAGE_BYTES = 8_000;
/** A key, the longest distance, and the end of a group. */
const ENTRY_BYTES_MAX = KEY_BYTES + 8 + 1;

export interface HistoryPage {
  /** The key and the location of its first entry. */
  readonly account: Uint8Array;
  readonly place: number;
  readonly entries: Uint8Array;
}

/** Orders the keys at two word offsets as their bytes are ordered. */
export function compareKeys(left: Int32Array, leftAt: number, right: Int32Array, rightAt: number): number {
  for (let word = 0; word < KEY_WORDS; word++) {
    const one = left[leftAt + word] as number;
    const other = right[rightAt + word] as number;
    if (one !== other) return one >>> 0 < other >>> 0 ? -1 : 1;
  }
  return 0;
}

/** Takes entries in ascending order of key and location. */
export class PageWriter {
  /** The finished pages. The caller removes them. */
  readonly pages: HistoryPage[] = [];
  readonly #bytes = new Uint8Array(PAGE_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  readonly #key = new Int32Array(KEY_WORDS);
  #length = 0;
  #firstPlace = 0;
  /** The last location of the open group, or -1 if none is open. */
  #last = -1;

  /** The following locations belong to the key at this word offset. */
  setKey(words: Int32Array, at: number): void {
    if (compareKeys(words, at, this.#key, 0) === 0) return;
    this.#endGroup();
    for (let word = 0; word < KEY_WORDS; word++) this.#key[word] = words[at + word] as number;
  }

  add(place: number): void {
    if (this.#length + ENTRY_BYTES_MAX > PAGE_BYTES) this.endPage();
    const bytes = this.#bytes;
    let at = this.#length;
    if (at === 0) this.#firstPlace = place;
    if (this.#last < 0) for (let word = 0; word < KEY_WORDS; word++, at += 4) this.#view.setInt32(at, this.#key[word] as number);
    let distance = place - this.#last;
    assert(distance > 0, "the locations of a key ascend");
    for (; distance >= 128; distance = Math.floor(distance / 128)) bytes[at++] = (distance & 127) | 128;
    bytes[at] = distance;
    this.#length = at + 1;
    this.#last = place;
  }

  endPage(): void {
    this.#endGroup();
    if (this.#length === 0) return;
    this.pages.push({ account: this.#bytes.slice(0, KEY_BYTES), place: this.#firstPlace, entries: this.#bytes.slice(0, this.#length) });
    this.#length = 0;
  }

  #endGroup(): void {
    if (this.#last >= 0) this.#bytes[this.#length++] = 0;
    this.#last = -1;
  }
}

/** Reads the groups of consecutive pages. */
class GroupReader {
  /** The key of the current group. */
  readonly key = new Int32Array(KEY_WORDS);
  isOver = false;
  readonly #pages: Iterator<Uint8Array>;
  #bytes: Uint8Array = new Uint8Array(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  #at = 0;

  constructor(pages: Iterable<Uint8Array>) {
    this.#pages = pages[Symbol.iterator]();
    this.#readKey();
  }

  /** Passes on the locations of the current group, and moves to the next one. */
  readGroup(into: Pick<PageWriter, "add">): void {
    const bytes = this.#bytes;
    let at = this.#at;
    for (let place = -1; at < bytes.length && bytes[at] !== 0;) {
      for (let unit = 1, byte = 128; byte >= 128; unit *= 128) {
        byte = bytes[at++] as number;
        place += (byte & 127) * unit;
      }
      into.add(place);
    }
    this.#at = at + 1;
    this.#readKey();
  }

  skipGroup(): void {
    while (this.#at < this.#bytes.length && this.#bytes[this.#at++] !== 0);
    this.#readKey();
  }

  #readKey(): void {
    if (this.#at >= this.#bytes.length) {
      const next = this.#pages.next();
      this.isOver = next.done === true;
      if (next.done === true) return;
      this.#bytes = next.value;
      this.#view = new DataView(next.value.buffer, next.value.byteOffset, next.value.length);
      this.#at = 0;
    }
    for (let word = 0; word < KEY_WORDS; word++, this.#at += 4) this.key[word] = this.#view.getInt32(this.#at);
  }
}

/** The locations of a key in one page, ascending. */
export function placesIn(page: Uint8Array, key: Int32Array): number[] {
  const places: number[] = [];
  const reader = new GroupReader([page]);
  while (!reader.isOver && compareKeys(reader.key, 0, key, 0) < 0) reader.skipGroup();
  if (!reader.isOver && compareKeys(reader.key, 0, key, 0) === 0) reader.readGroup({ add: (place) => void places.push(place) });
  return places;
}

/** Merges runs, which are given oldest first. */
export function* mergePages(runs: readonly Iterable<Uint8Array>[]): Generator<HistoryPage> {
  const writer = new PageWriter();
  let readers = runs.map((pages) => new GroupReader(pages)).filter(({ isOver }) => !isOver);
  while (readers.length > 0) {
    let least = readers[0] as GroupReader;
    for (let index = 1; index < readers.length; index++) {
      const reader = readers[index] as GroupReader;
      if (compareKeys(reader.key, 0, least.key, 0) < 0) least = reader;
    }
    writer.setKey(least.key, 0);
    least.readGroup(writer);
    if (least.isOver) readers = readers.filter(({ isOver }) => !isOver);
    if (writer.pages.length > 0) yield* writer.pages.splice(0);
  }
  writer.endPage();
  yield* writer.pages;
}
