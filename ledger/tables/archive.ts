/** MK24: a list of 64-byte leaves that only grows, and that execution never reads. To the root and to snapshots it is a table with two leaves
 *  in each record. A full page leaves memory once a stored snapshot has it (CS6). */

import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { Chunk } from "../../types/sync/chunk.ts";
import type { HashPair } from "../proofs/state_root.ts";
import { type PairHasher, TREE_DEPTH_MAX } from "./pair_hasher.ts";
import { RECORD_BYTES } from "./record_layout.ts";
import { PAGE_RECORDS } from "./record_table.ts";
import { listTable, pageRootOf, rootOfListing } from "./table_listing.ts";
import type { Undoable, UndoLog } from "./undo_log.ts";

const LEAF_BYTES = 64;
const PAGE_BYTES = PAGE_RECORDS * RECORD_BYTES;
export const PAGE_LEAVES = PAGE_BYTES / LEAF_BYTES;
/** A leaf is found by so many of its first bytes. */
const KEY_BYTES = 32;
const CLEARED = new Uint8Array(PAGE_BYTES);
const NO_TAGS = new Int32Array(0);

/** Returns the stored part of a snapshot with this name; undefined if it is damaged. */
export type ReadPart = (name: string) => Uint8Array | undefined;

export interface ArchiveOptions {
  readonly undo: UndoLog;
  readonly hasher: PairHasher;
  readonly hashPair: HashPair;
  readonly seed: Uint8Array;
}

interface Page {
  content: Uint8Array | ReadPart;
  /** Undefined since the last change. */
  root: Uint8Array | undefined;
  /** A keyed hash of each leaf's key, so that a search reads only the pages that it needs. */
  readonly tags: Int32Array;
}

export class Archive implements Undoable {
  readonly depth = TREE_DEPTH_MAX;
  /** The leaves so far. Position 0 is reserved and zero, and no other leaf is zero unless its page was cleared. */
  length = 1;
  #pages: Page[] = [newPage()];
  #root: Uint8Array | undefined;
  #clearedRoot: Uint8Array | undefined;
  readonly #options: ArchiveOptions;
  readonly #scratch = new Uint8Array(PAGE_BYTES);

  constructor(options: ArchiveOptions) {
    this.#options = options;
  }

  /** In records. */
  get count(): number {
    return Math.ceil(this.length / 2);
  }

  get room(): number {
    return 2 ** (this.depth + 1) - this.length;
  }

  /** The pages that still hold leaves, and how many of them are in memory. */
  get pageCounts(): { readonly kept: number; readonly inMemory: number } {
    const kept = this.#pages.filter(({ content }) => content !== CLEARED);
    return { kept: kept.length, inMemory: kept.filter(({ content }) => content instanceof Uint8Array).length };
  }

  append(leaves: Uint8Array): void {
    assert(leaves.length <= this.room * LEAF_BYTES, "the caller has checked that the archive has room");
    this.#options.undo.saveAction(this, 0, this.length);
    for (let at = 0; at < leaves.length;) {
      const index = this.length % PAGE_LEAVES;
      if (index === 0) this.#pages.push(newPage());
      const { content, tags } = this.#changeLastPage();
      const part = leaves.subarray(at, at + PAGE_BYTES - index * LEAF_BYTES);
      content.set(part, index * LEAF_BYTES);
      this.#tag(part, tags.subarray(index));
      this.length += part.length / LEAF_BYTES;
      at += part.length;
    }
  }

  undo(_: number, length: number): void {
    this.length = length;
    this.#root = undefined;
    this.#pages.length = Math.ceil(length / PAGE_LEAVES);
    if (length % PAGE_LEAVES !== 0) this.#changeLastPage().content.fill(0, (length % PAGE_LEAVES) * LEAF_BYTES);
  }

  /** Makes a page zero, unless it is the last one, from which `load` reads the length. No rollback undoes this. */
  clear(page: number): void {
    if (page >= this.#pages.length - 1) return;
    this.#pages[page] = { content: CLEARED, root: undefined, tags: NO_TAGS };
    this.#root = undefined;
  }

  root(): Uint8Array {
    this.#root ??= rootOfListing(listTable(this), this.depth, this.#options.hashPair);
    return this.#root;
  }

  pageRoot(number: number): Uint8Array {
    const page = this.#pages[number] as Page;
    const hash = (): Uint8Array => pageRootOf(this.#bytesOf(number), this.#options.hasher, this.#scratch).slice();
    if (page.content === CLEARED) this.#clearedRoot ??= hash();
    page.root ??= page.content === CLEARED ? (this.#clearedRoot as Uint8Array) : hash();
    return page.root;
  }

  /** A store that has a page already does not ask for its bytes. */
  chunks(): Chunk[] {
    return this.#pages.map((page, number) => {
      if (number === this.#pages.length - 1) return this.#bytesOf(number).slice();
      return { length: PAGE_BYTES, copyTo: (target) => target.set(contentOf(page)) };
    });
  }

  load(pages: readonly Uint8Array[], count: number): void {
    assert(this.length === 1, "only a fresh archive is loaded");
    this.#root = undefined;
    this.#pages = pages.map((bytes, number) => {
      if (number < pages.length - 1 && isZero(bytes)) return { content: CLEARED, root: undefined, tags: NO_TAGS };
      const page = newPage();
      page.content.set(bytes);
      this.#tag(bytes, page.tags);
      return page;
    });
    this.length = 2 * count - Number(isZero((pages.at(-1) as Uint8Array).subarray(-LEAF_BYTES)));
  }

  /** Call between blocks. Drops the full pages among `stored` from memory. Every later snapshot names them until they are cleared, so the
   *  store keeps them. */
  release(stored: ReadonlySet<string>, read: ReadPart): void {
    for (const [number, page] of this.#pages.slice(0, -1).entries()) {
      if (page.content !== CLEARED && page.content !== read && stored.has(toHex(this.pageRoot(number)))) page.content = read;
    }
  }

  /** For queries: `count` leaves from a position on. Throws if the store has lost their page. */
  read(first: number, count: number): Uint8Array {
    const leaves = new Uint8Array(count * LEAF_BYTES);
    for (let at = 0; at < leaves.length;) {
      const position = first + at / LEAF_BYTES;
      const start = (position % PAGE_LEAVES) * LEAF_BYTES;
      const part = contentOf(this.#pages[Math.floor(position / PAGE_LEAVES)] as Page).subarray(start, start + leaves.length - at);
      leaves.set(part, at);
      at += part.length;
    }
    return leaves;
  }

  /** The first position from `from` on whose leaf may begin with this key; undefined if there is none. Which other leaves it finds differs
   *  between nodes. */
  find(key: Uint8Array, from: number): number | undefined {
    const wanted = new Int32Array(1);
    this.#tag(key, wanted);
    for (let page = Math.floor(from / PAGE_LEAVES), start = from % PAGE_LEAVES; page < this.#pages.length; page++, start = 0) {
      const index = (this.#pages[page] as Page).tags.indexOf(wanted[0] as number, start);
      if (index >= 0 && page * PAGE_LEAVES + index < this.length) return page * PAGE_LEAVES + index;
    }
    return undefined;
  }

  #changeLastPage(): { readonly content: Uint8Array; readonly tags: Int32Array } {
    const page = this.#pages.at(-1) as Page;
    assert(page.content instanceof Uint8Array, "the last page is in memory");
    page.root = undefined;
    this.#root = undefined;
    return { content: page.content, tags: page.tags };
  }

  /** The last page ends behind its last record. */
  #bytesOf(number: number): Uint8Array {
    return contentOf(this.#pages[number] as Page).subarray(0, this.count * RECORD_BYTES - number * PAGE_BYTES);
  }

  #tag(leaves: Uint8Array, tags: Int32Array): void {
    const { seed } = this.#options;
    const view = new DataView(leaves.buffer, leaves.byteOffset, leaves.length);
    const secret = new DataView(seed.buffer, seed.byteOffset, seed.length);
    for (let at = 0; at < leaves.length; at += LEAF_BYTES) {
      let tag = 0;
      for (let byte = 0; byte < KEY_BYTES; byte += 4) {
        tag = Math.imul(tag ^ view.getInt32(at + byte), secret.getInt32(byte) | 1);
        tag ^= tag >>> 15;
      }
      tags[at / LEAF_BYTES] = tag;
    }
  }
}

const newPage = () => ({ content: new Uint8Array(PAGE_BYTES), root: undefined, tags: new Int32Array(PAGE_LEAVES) });

const isZero = (bytes: Uint8Array): boolean => bytes.every((byte) => byte === 0);

function contentOf({ content, root }: Page): Uint8Array {
  if (content instanceof Uint8Array) return content;
  const name = toHex(root as Uint8Array);
  const bytes = content(name);
  if (bytes?.length === PAGE_BYTES) return bytes;
  throw new Error(`The store has lost the part ${name} of its snapshots, which holds cold accounts. Restart the node to recover it.`);
}
