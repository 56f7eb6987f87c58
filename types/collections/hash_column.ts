/** SP6: transaction hashes as one immutable column of bytes, 32 for each. Codecs, the body root and the tables of hashes read it in place,
 *  so a hash becomes a string only when somebody asks for one. */

import { assert } from "../assert.ts";
import { concatBytes, fromHex, hexWordAt, toHex } from "../bytes.ts";
import type { TransactionHash } from "../ids.ts";
import { LazySequence, type Sequence } from "./sequence.ts";

export const HASH_WORDS = 8;
export const WORD_DIGITS = 8;
const HASH_BYTES = 4 * HASH_WORDS;

let multipliers = multipliersOf(0x9e3779b1);

/** Sets the 32 random bits used by tables created from now on. A bucket is the top bits of a sum of products with multipliers that
 *  are made from them (Dietzfelbinger, 1996). Senders can choose their hashes, so a node keeps these bits secret. No result depends on them. */
export function useBucketSecret(secret: number): void {
  multipliers = multipliersOf(secret);
}

export const bucketMultipliers = (): Int32Array => multipliers;

/** One odd multiplier for each half of a word, mixed as MurmurHash3 ends. */
function multipliersOf(secret: number): Int32Array {
  return Int32Array.from({ length: 2 * HASH_WORDS }, (_, index) => {
    let bits = (secret + Math.imul(index + 1, 0x9e3779b9)) | 0;
    bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
    return (bits ^ (bits >>> 16)) | 1;
  });
}

/** A word's part of that sum. It counts in halves, because the top bits of whole words would cancel each other under any secret. */
export function bucketTermOf(secret: Int32Array, word: number, value: number): number {
  return (Math.imul(value >>> 16, secret[2 * word] as number) + Math.imul(value & 0xffff, secret[2 * word + 1] as number)) | 0;
}

export class HashColumn extends LazySequence<TransactionHash> {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  readonly #multipliers = multipliers;
  /** Open addressing, built at the first search. A slot holds a position plus 1, or 0. */
  #slots: Int32Array | undefined;
  #hasRepeats = false;

  /** The caller never changes `bytes` afterwards. */
  constructor(bytes: Uint8Array) {
    super();
    assert(bytes.length % HASH_BYTES === 0, "a column holds whole hashes");
    this.bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get length(): number {
    return this.bytes.length / HASH_BYTES;
  }

  /** Does any hash stand in it twice? */
  get hasRepeats(): boolean {
    this.#slots ??= this.#index();
    return this.#hasRepeats;
  }

  /** Four bytes of a hash as a signed big-endian integer, as `hexWordAt` reads them from its text. */
  wordAt(position: number, word: number): number {
    return this.#view.getInt32(HASH_BYTES * position + 4 * word);
  }

  /** The first position of the hash, or -1. */
  indexOf(hash: TransactionHash): number {
    if (hash.length !== HASH_WORDS * WORD_DIGITS) return -1;
    this.#slots ??= this.#index();
    const slots = this.#slots;
    let sum = 0;
    for (let word = 0; word < HASH_WORDS; word++) sum += bucketTermOf(this.#multipliers, word, hexWordAt(hash, WORD_DIGITS * word));
    for (let slot = slotOf(sum, slots); slots[slot] !== 0; slot = (slot + 1) & (slots.length - 1)) {
      const position = (slots[slot] as number) - 1;
      let word = 0;
      while (word < HASH_WORDS && this.wordAt(position, word) === hexWordAt(hash, WORD_DIGITS * word)) word++;
      if (word === HASH_WORDS) return position;
    }
    return -1;
  }

  /** The first position of the hash that stands at `position` of `other`, or -1. */
  indexAt(other: HashWords, position: number): number {
    this.#slots ??= this.#index();
    return (this.#slots[this.#search(this.#slots, other, position)] as number) - 1;
  }

  hasAt(other: HashWords, position: number): boolean {
    return this.indexAt(other, position) >= 0;
  }

  /** The hashes from `start` up to `end`, in the same memory. */
  part(start: number, end: number): HashColumn {
    return new HashColumn(this.bytes.subarray(HASH_BYTES * start, HASH_BYTES * end));
  }

  protected itemAt(position: number): TransactionHash {
    return toHex(this.bytes.subarray(HASH_BYTES * position, HASH_BYTES * (position + 1)));
  }

  /** The slot that holds the hash, or else the empty one where it belongs. All words count: proposals and bids may name invented hashes. */
  #search(slots: Int32Array, other: HashWords, position: number): number {
    let sum = 0;
    for (let word = 0; word < HASH_WORDS; word++) sum = (sum + bucketTermOf(this.#multipliers, word, other.wordAt(position, word))) | 0;
    let slot = slotOf(sum, slots);
    for (; slots[slot] !== 0; slot = (slot + 1) & (slots.length - 1)) {
      const own = (slots[slot] as number) - 1;
      let word = 0;
      while (word < HASH_WORDS && this.wordAt(own, word) === other.wordAt(position, word)) word++;
      if (word === HASH_WORDS) break;
    }
    return slot;
  }

  #index(): Int32Array {
    const { length } = this;
    const slots = new Int32Array(2 ** (33 - Math.clz32(length)));
    for (let position = 0; position < length; position++) {
      const slot = this.#search(slots, this, position);
      if (slots[slot] === 0) slots[slot] = position + 1;
      else this.#hasRepeats = true;
    }
    return slots;
  }
}

const slotOf = (sum: number, slots: Int32Array): number => sum >>> (Math.clz32(slots.length) + 1);

/** Hashes that can be read in place: a column, or a table. */
export type HashWords = Pick<HashColumn, "wordAt">;

/** Items that have hashes. One that is made from columns brings that of its hashes. */
export type HashedSequence<T extends { readonly hash: TransactionHash }> = Sequence<T> & { readonly hashes?: HashColumn };

/** Lists are immutable and several readers need the same column, so columns are cached. */
const columns = new WeakMap<object, HashColumn>();

export function columnOf(hashes: Sequence<TransactionHash>): HashColumn {
  return hashes instanceof HashColumn ? hashes : cached(hashes, () => hashes.slice());
}

/** The column of the hashes of transactions or receipts. */
export function hashesOf(items: HashedSequence<{ readonly hash: TransactionHash }>): HashColumn {
  return items.hashes ?? cached(items, () => items.map(({ hash }) => hash));
}

export function joinColumns(parts: readonly HashColumn[]): HashColumn {
  return parts.length === 1 ? (parts[0] as HashColumn) : new HashColumn(concatBytes(parts.map(({ bytes }) => bytes)));
}

const NO_HASHES = new HashColumn(new Uint8Array(0));

function cached(list: Sequence<unknown>, texts: () => readonly string[]): HashColumn {
  if (list.length === 0) return NO_HASHES;
  let column = columns.get(list);
  if (column?.length !== list.length) {
    column = new HashColumn(fromHex(texts().join("")));
    columns.set(list, column);
  }
  return column;
}

/** Writes the hash at `position` of `source` to the 32 bytes at `offset`. */
export function copyHash(source: HashWords, position: number, target: DataView, offset: number): void {
  for (let word = 0; word < HASH_WORDS; word++) target.setInt32(offset + 4 * word, source.wordAt(position, word));
}
