/** What a page of a table was at earlier roots. Before a record changes, it is noted with the nodes above it, in some 450 bytes. Only after many such notes
 *  is the page copied: 96 KiB for each page that a block touches would have the runtime collect its whole heap every second. */

import { copyNodes, NODE_WORDS } from "./hash_batch.ts";
import { RECORD_WORDS } from "./record_layout.ts";

/** The records of a page, and the heap of its tree. */
export interface PageContent {
  readonly words: Uint32Array;
  readonly nodes: Uint32Array;
}

/** They take a tenth to a fifth of the room of their page. Pages differ in it, or those that are written in turn would all be copied at once. */
const [NOTES_MIN, NOTES_MAX] = [24, 40];
const NO_NOTES = new Uint32Array(0);

export class PagePast {
  /** Of the notes so far. Those from here on lead back to the page as it is now. */
  count = 0;
  /** The page itself, and after the last note a copy. */
  #content: PageContent;
  readonly #firstLeaf: number;
  readonly #noteWords: number;
  readonly #countMax: number;
  /** Each: the leaf, its record, and the nodes from that leaf up to the root. */
  #notes = NO_NOTES;

  constructor(page: PageContent, { depth, number }: { readonly depth: number; readonly number: number }) {
    this.#countMax = NOTES_MIN + (number % (NOTES_MAX - NOTES_MIN));
    this.#content = page;
    this.#firstLeaf = 2 ** depth;
    this.#noteWords = 1 + RECORD_WORDS + (depth + 1) * NODE_WORDS;
  }

  /** Call before the first change of a record since the last root. False: the page was copied instead, and no later change matters. */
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

  /** The same for as many records, from the first on, as fill `words`. */
  copyRecords(words: Uint32Array, count: number): void {
    const records = words.length / RECORD_WORDS;
    words.set(this.#content.words.subarray(0, words.length));
    for (let at = (this.count - 1) * this.#noteWords; at >= count * this.#noteWords; at -= this.#noteWords) {
      const record = (this.#notes[at] as number) - this.#firstLeaf;
      if (record < records) copyNodes(words, record * RECORD_WORDS, this.#notes, at + 1, RECORD_WORDS);
    }
  }

  /** The same for a node of the heap. */
  node(node: number, count: number): Uint32Array {
    const levels = Math.clz32(node) - Math.clz32(this.#firstLeaf);
    for (let at = count * this.#noteWords; at < this.count * this.#noteWords; at += this.#noteWords) {
      const start = at + 1 + RECORD_WORDS + levels * NODE_WORDS;
      if ((this.#notes[at] as number) >>> levels === node) return this.#notes.slice(start, start + NODE_WORDS);
    }
    return this.#content.nodes.slice(node * NODE_WORDS, (node + 1) * NODE_WORDS);
  }
}
