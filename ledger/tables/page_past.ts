/** A page's content at earlier roots. Before a record changes, it is saved with its ancestor nodes as a note of about 450 bytes. The page
 *  is copied only after many notes, because copying 96 KiB for each page that a block touches would cause a full garbage collection every
 *  second. */

import { copyNodes, NODE_WORDS } from "./hash_batch.ts";
import { RECORD_WORDS } from "./record_layout.ts";

/** The records of a page, and the heap of its tree. */
export interface PageContent {
  readonly words: Uint32Array;
  readonly nodes: Uint32Array;
}

/** The notes take a tenth to a fifth of a page's size. The limit varies by page, so that pages which are written in turn are not all
 *  copied at once. */
const [NOTES_MIN, NOTES_MAX] = [24, 40];
const NO_NOTES = new Uint32Array(0);

export class PagePast {
  /** The number of notes so far. Undoing all later notes gives the page as it is now. */
  count = 0;
  /** The live page, or a copy of it once the limit of notes is reached. */
  #content: PageContent;
  readonly #firstLeaf: number;
  readonly #noteWords: number;
  readonly #countMax: number;
  /** Each note holds a leaf number, its record, and the nodes from that leaf up to the root. */
  #notes = NO_NOTES;

  constructor(page: PageContent, { depth, number }: { readonly depth: number; readonly number: number }) {
    this.#countMax = NOTES_MIN + (number % (NOTES_MAX - NOTES_MIN));
    this.#content = page;
    this.#firstLeaf = 2 ** depth;
    this.#noteWords = 1 + RECORD_WORDS + (depth + 1) * NODE_WORDS;
  }

  /** Call before the first change of a record since the last root. Returns false if the page was copied instead, after which later
   *  changes need no note. */
  note(leaf: number): boolean {
    const { words, nodes } = this.#content;
    if (this.count === this.#countMax) {
      this.#content = { words: words.slice(), nodes: nodes.slice() };
      return false;
    }
    let at = this.count++ * this.#noteWords;
    if (at === 0) this.#notes = new Uint32Array(this.#countMax * this.#noteWords);
    this.#notes[at++] = leaf;
    copyNodes(this.#notes, at, words, (leaf - this.#firstLeaf) * RECORD_WORDS, RECORD_WORDS);
    at += RECORD_WORDS;
    for (let node = leaf; node > 0; node >>>= 1, at += NODE_WORDS) copyNodes(this.#notes, at, nodes, node * NODE_WORDS, NODE_WORDS);
    return true;
  }

  /** The record of this leaf when there were `count` notes. */
  record(leaf: number, count: number): Uint32Array {
    for (let at = count * this.#noteWords; at < this.count * this.#noteWords; at += this.#noteWords) {
      if (this.#notes[at] === leaf) return this.#notes.slice(at + 1, at + 1 + RECORD_WORDS);
    }
    const at = (leaf - this.#firstLeaf) * RECORD_WORDS;
    return this.#content.words.slice(at, at + RECORD_WORDS);
  }

  /** Fills `words` with the page's first records as they were when there were `count` notes. */
  copyRecords(words: Uint32Array, count: number): void {
    const records = words.length / RECORD_WORDS;
    words.set(this.#content.words.subarray(0, words.length));
    for (let at = (this.count - 1) * this.#noteWords; at >= count * this.#noteWords; at -= this.#noteWords) {
      const record = (this.#notes[at] as number) - this.#firstLeaf;
      if (record < records) copyNodes(words, record * RECORD_WORDS, this.#notes, at + 1, RECORD_WORDS);
    }
  }

  /** A node of the heap as it was when there were `count` notes. */
  node(node: number, count: number): Uint32Array {
    const levels = Math.clz32(node) - Math.clz32(this.#firstLeaf);
    for (let at = count * this.#noteWords; at < this.count * this.#noteWords; at += this.#noteWords) {
      const start = at + 1 + RECORD_WORDS + levels * NODE_WORDS;
      if ((this.#notes[at] as number) >>> levels === node) return this.#notes.slice(start, start + NODE_WORDS);
    }
    return this.#content.nodes.slice(node * NODE_WORDS, (node + 1) * NODE_WORDS);
  }
}
