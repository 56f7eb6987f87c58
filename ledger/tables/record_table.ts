/** A table of 128-byte records in pages of 64 KiB, with its SSZ Merkle tree (L9): the root equals hash_tree_root of
 *  List[ByteVector[128], 2^depth]. Only what changed since the last root is hashed again, in batches. Snapshots and frozen tables
 *  read through the past of each page, so that taking them copies nothing (L12). */

import { assert } from "../../types/assert.ts";
import type { DeferredChunk } from "../../types/sync/chunk.ts";
import { depthOf, listRoot } from "../proofs/state_root.ts";
import { copyNodes, type HashBatch, NODE_WORDS, type NodeHeap, NodeList } from "./hash_batch.ts";
import { PagePast } from "./page_past.ts";
import { ZERO_ROOTS } from "./pair_hasher.ts";
import { RECORD_BYTES, RECORD_WORDS } from "./record_layout.ts";

export const PAGE_DEPTH = 9;
export const PAGE_RECORDS = 2 ** PAGE_DEPTH;
/** Items of node lists: page number · 2^PAGE_SHIFT + node of the page's heap. */
const PAGE_SHIFT = PAGE_DEPTH + 1;
/** The heap above the pages is heap 0 of its own; its nodes take the whole item. */
const TOP_SHIFT = 31;
/** Local copies of the constants for the hot path. V8 folds a module's private constants into the code, but loads exported and imported
 *  ones. */
const SLOT_BITS = PAGE_DEPTH;
const SLOT_MASK = PAGE_RECORDS - 1;
const SLOT_WORDS = RECORD_WORDS;
const FIRST_LEAF = PAGE_RECORDS;
/** A page with this many changed records is hashed as a whole. */
const DENSE_RECORDS_MIN = PAGE_RECORDS / 2;
/** How many trailing words of a record are saved before its first change. In an account they hold the asset and the balances. */
export const BEFORE_WORDS = 24;
const BEFORE_RECORDS_KEPT = 2 ** 18;

interface Page extends NodeHeap {
  readonly words: Uint32Array;
  /** Undefined: no snapshot or frozen table depends on it. */
  past: PagePast | undefined;
  dirtyCount: number;
}

/** An immutable view of a table, which later writes do not affect. */
export interface FrozenTable {
  readonly count: number;
  /** The words of a record. */
  record(slot: number): Uint32Array;
  siblings(slot: number): Uint8Array[];
}

/** Where a record's words begin inside `RecordTable.words(slot)`. */
export function recordOffset(slot: number): number {
  return (slot & SLOT_MASK) * SLOT_WORDS;
}

export class RecordTable {
  readonly depth: number;
  /** Records in use, the reserved slot 0 included. */
  count = 0;
  /** Slots written since the last root, each once. */
  readonly dirty = new NodeList();
  /** The last BEFORE_WORDS words of each dirty slot before its first change, in the order of `dirty`; only if asked for (L1). */
  before: Uint32Array | undefined;
  /** Gets `dirty` before a root clears it. */
  onChanges: ((slots: NodeList) => void) | undefined;
  #pages: Page[] = [];
  #top: NodeHeap = emptyHeap(0, PAGE_DEPTH);
  #topDepth = 0;
  #hasShrunk = false;
  /** As of the last `root()`. */
  #root: Uint8Array | undefined;
  readonly #batch: HashBatch;

  constructor(options: { readonly depth: number; readonly batch: HashBatch; readonly keepsBefore: boolean }) {
    this.depth = options.depth;
    this.#batch = options.batch;
    this.before = options.keepsBefore ? new Uint32Array(64 * BEFORE_WORDS) : undefined;
    this.append();
  }

  /** The page that holds `slot`, for reading. */
  words(slot: number): Uint32Array {
    return (this.#pages[slot >>> SLOT_BITS] as Page).words;
  }

  /** One word of a record. */
  word(slot: number, word: number): number {
    return (this.#pages[slot >>> SLOT_BITS] as Page).words[(slot & SLOT_MASK) * SLOT_WORDS + word] as number;
  }

  /** Two words of a record that are known to hold a safe integer. */
  integer(slot: number, word: number): number {
    const { words } = this.#pages[slot >>> SLOT_BITS] as Page;
    const at = (slot & SLOT_MASK) * SLOT_WORDS + word;
    return (words[at + 1] as number) * 0x1_0000_0000 + (words[at] as number);
  }

  /** Call before each change of a record; returns the page to write to. */
  prepare(slot: number): Uint32Array {
    const page = this.#pages[slot >>> SLOT_BITS] as Page;
    const leaf = FIRST_LEAF + (slot & SLOT_MASK);
    if (page.flags[leaf] === 0) this.#markDirty(page, leaf, slot);
    return page.words;
  }

  /** A new zero record at the end; returns its slot. */
  append(): number {
    const slot = this.count++;
    assert(slot < 2 ** this.depth, "a table stays within its tree");
    if (slot >>> PAGE_DEPTH === this.#pages.length) this.#addPage();
    this.prepare(slot);
    return slot;
  }

  /** Undoes the newest `append`. */
  removeNewest(): void {
    const slot = this.count - 1;
    assert(slot > 0, "the reserved slot stays");
    const words = this.prepare(slot);
    words.fill(0, recordOffset(slot), recordOffset(slot) + RECORD_WORDS);
    this.count--;
  }

  /** CS9: `removeNewest` for good. The next root frees the pages that become empty. */
  shrink(): void {
    this.removeNewest();
    this.#hasShrunk = true;
  }

  /** Brings the tree up to date and returns the table's root; clears `dirty`. */
  root(): Uint8Array {
    // Most blocks change few tables, so the root is cached. Every change of a record or of the count marks a record dirty.
    if (this.#root !== undefined && this.dirty.count === 0) return this.#root;
    this.onChanges?.(this.dirty);
    const dense = this.#hashDensePages();
    let level = this.#hashDirtyRecords();
    for (let depth = PAGE_DEPTH; depth > 0; depth--) {
      this.#batch.hashNodes(this.#pages, level, PAGE_SHIFT);
      if (depth === 1) for (const page of dense) level.push(page * 2 ** PAGE_SHIFT + 1);
      level = depth > 1 ? parentsOf(this.#pages, level, PAGE_SHIFT) : this.#liftPageRoots(level);
    }
    for (let depth = this.#topDepth; depth > 0; depth--) {
      this.#batch.hashNodes([this.#top], level, TOP_SHIFT);
      level = parentsOf([this.#top], level, TOP_SHIFT);
    }
    this.#releaseMemory();
    const fromDepth = PAGE_DEPTH + this.#topDepth;
    const { depth, count } = this;
    this.#root = listRoot(nodeBytes(this.#top.nodes, 1), { fromDepth, depth, count }, (left, right) => this.#batch.hashPair(left, right));
    return this.#root;
  }

  /** Root of the subtree over one page, as of the last `root()`. */
  pageRoot(page: number): Uint8Array {
    return nodeBytes((this.#pages[page] as Page).nodes, 1);
  }

  /** Sibling nodes from the record up to the smallest full tree over `count` records; above that, siblings are ZERO_ROOTS. */
  siblings(slot: number): Uint8Array[] {
    const { nodes } = this.#pages[slot >>> PAGE_DEPTH] as Page;
    return siblingsIn((node) => nodeBytes(nodes, node), { slot, count: this.count, top: this.#top.nodes, topDepth: this.#topDepth });
  }

  /** The table as of the last `root()`. Copies the top of the tree; what is written to a page later is noted in its past. */
  freeze(): FrozenTable {
    const { count } = this;
    const top = { top: this.#top.nodes.slice(), topDepth: this.#topDepth };
    const pasts = this.#pasts();
    const notes = pasts.map((past) => past.count);
    return {
      count,
      record(slot) {
        const page = slot >>> PAGE_DEPTH;
        return (pasts[page] as PagePast).record(FIRST_LEAF + (slot & SLOT_MASK), notes[page] as number);
      },
      siblings(slot) {
        const page = slot >>> PAGE_DEPTH;
        const nodeAt = (node: number) => new Uint8Array((pasts[page] as PagePast).node(node, notes[page] as number).buffer);
        return siblingsIn(nodeAt, { slot, count, ...top });
      },
    };
  }

  record(slot: number): Uint8Array {
    const at = recordOffset(slot) * 4;
    return new Uint8Array(this.words(slot).buffer, at, RECORD_BYTES).slice();
  }

  /** The pages as of the last `root()`, the last one truncated after its last record. Each is copied when it is read. */
  chunks(): DeferredChunk[] {
    const pasts = this.#pasts().slice(0, Math.ceil(this.count / PAGE_RECORDS));
    return pasts.map((past, index) => {
      const [records, notes] = [Math.min(PAGE_RECORDS, this.count - index * PAGE_RECORDS), past.count];
      return {
        length: records * RECORD_BYTES,
        copyTo: ({ buffer, byteOffset }) => past.copyRecords(new Uint32Array(buffer, byteOffset, records * RECORD_WORDS), notes),
      };
    });
  }

  /** Replaces a fresh table's content; every record is dirty afterwards. */
  load(pages: readonly Uint8Array[], count: number): void {
    assert(this.count === 1, "only a fresh table is loaded");
    this.prepare(0);
    while (this.count < count) this.append();
    for (const [index, bytes] of pages.entries()) new Uint8Array((this.#pages[index] as Page).words.buffer).set(bytes);
  }

  /** Pages behind the last record are hashed as empty by now (CS9). `before` is as large as the table after a restore. */
  #releaseMemory(): void {
    if (this.#hasShrunk) this.#pages.length = Math.ceil(this.count / PAGE_RECORDS);
    this.#hasShrunk = false;
    if (this.before !== undefined && this.before.length > BEFORE_RECORDS_KEPT * BEFORE_WORDS)
      this.before = new Uint32Array(64 * BEFORE_WORDS);
  }

  #pasts(): readonly PagePast[] {
    assert(this.dirty.count === 0, "a table is frozen when its tree is up to date");
    return this.#pages.map((page, number) => {
      page.past ??= new PagePast(page, { depth: PAGE_DEPTH, number });
      return page.past;
    });
  }

  #markDirty(page: Page, leaf: number, slot: number): void {
    if (page.past !== undefined && !page.past.note(leaf)) page.past = undefined;
    page.flags[leaf] = 1;
    page.dirtyCount++;
    if (this.before !== undefined) {
      const at = this.dirty.count * BEFORE_WORDS;
      if (at === this.before.length) {
        const larger = new Uint32Array(2 * at);
        larger.set(this.before);
        this.before = larger;
      }
      copyNodes(this.before, at, page.words, recordOffset(slot) + RECORD_WORDS - BEFORE_WORDS, BEFORE_WORDS);
    }
    this.dirty.push(slot);
  }

  #addPage(): void {
    const { nodes, flags } = emptyHeap(PAGE_DEPTH, 0);
    this.#pages.push({
      nodes,
      flags,
      words: new Uint32Array(PAGE_RECORDS * RECORD_WORDS),
      past: undefined,
      dirtyCount: 0,
    });
    if (this.#pages.length <= 2 ** this.#topDepth) return;
    const larger = emptyHeap(this.#topDepth + 1, PAGE_DEPTH);
    for (let level = 0; level <= this.#topDepth; level++) {
      const width = 2 ** level;
      larger.nodes.set(this.#top.nodes.subarray(width * NODE_WORDS, 2 * width * NODE_WORDS), 2 * width * NODE_WORDS);
    }
    this.#top = larger;
    this.#topDepth++;
  }

  /** Hashes the full pages with many changes, removes their slots from `dirty`, and returns their page numbers. */
  #hashDensePages(): readonly number[] {
    const { dirty } = this;
    const dense: number[] = [];
    let kept = 0;
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      const page = this.#pages[slot >>> PAGE_DEPTH] as Page;
      if (page.dirtyCount >= DENSE_RECORDS_MIN && (slot | SLOT_MASK) < this.count) {
        this.#batch.hashHeap(page.words, page.nodes);
        page.flags.fill(0);
        page.dirtyCount = 0;
        dense.push(slot >>> PAGE_DEPTH);
      }
      if (page.dirtyCount !== 0) dirty.items[kept++] = slot;
    }
    dirty.count = kept;
    return dense;
  }

  /** Hashes the dirty records into the leaves of the page heaps, and returns the dirty parents. A slot whose `append` was undone becomes
   *  an empty leaf. */
  #hashDirtyRecords(): NodeList {
    const { dirty } = this;
    this.#batch.hashRecords(
      dirty.count,
      (index, target, at) => {
        const slot = dirty.items[index] as number;
        copyNodes(target, at, this.words(slot), recordOffset(slot), RECORD_WORDS);
      },
      (index, source, at) => {
        const slot = dirty.items[index] as number;
        const page = this.#pages[slot >>> PAGE_DEPTH] as Page;
        const leaf = PAGE_RECORDS + (slot & SLOT_MASK);
        if (slot < this.count) copyNodes(page.nodes, leaf * NODE_WORDS, source, at, NODE_WORDS);
        else page.nodes.fill(0, leaf * NODE_WORDS, (leaf + 1) * NODE_WORDS);
        page.flags[leaf] = 0;
        page.dirtyCount = 0;
      },
    );
    const parents = new NodeList();
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      const parent = (PAGE_RECORDS + (slot & SLOT_MASK)) >>> 1;
      flagOnce((this.#pages[slot >>> PAGE_DEPTH] as Page).flags, parent, (slot >>> PAGE_DEPTH) * 2 ** PAGE_SHIFT + parent, parents);
    }
    dirty.count = 0;
    return parents;
  }

  /** Copies changed page roots to the bottom of the top heap; returns their dirty parents there. */
  #liftPageRoots(changed: NodeList): NodeList {
    const parents = new NodeList();
    for (let index = 0; index < changed.count; index++) {
      const page = (changed.items[index] as number) >>> PAGE_SHIFT;
      const node = 2 ** this.#topDepth + page;
      copyNodes(this.#top.nodes, node * NODE_WORDS, (this.#pages[page] as Page).nodes, NODE_WORDS, NODE_WORDS);
      if (node > 1) flagOnce(this.#top.flags, node >>> 1, node >>> 1, parents);
    }
    return parents;
  }
}

/** `nodeAt` reads a node of the page that holds `slot`. */
function siblingsIn(
  nodeAt: (node: number) => Uint8Array,
  { slot, count, top, topDepth }: { readonly slot: number; readonly count: number; readonly top: Uint32Array; readonly topDepth: number },
): Uint8Array[] {
  const siblings: Uint8Array[] = [];
  const levels = depthOf(count);
  let node = PAGE_RECORDS + (slot & SLOT_MASK);
  for (; siblings.length < levels && node > 1; node >>>= 1) siblings.push(nodeAt(node ^ 1));
  node = 2 ** topDepth + (slot >>> PAGE_DEPTH);
  for (; siblings.length < levels; node >>>= 1) siblings.push(nodeBytes(top, node ^ 1));
  return siblings;
}

function nodeBytes(nodes: Uint32Array, node: number): Uint8Array {
  return new Uint8Array(nodes.buffer, node * NODE_WORDS * 4, NODE_WORDS * 4).slice();
}

function flagOnce(flags: Uint8Array, node: number, item: number, list: NodeList): void {
  if (flags[node] !== 0) return;
  flags[node] = 1;
  list.push(item);
}

function parentsOf(heaps: readonly NodeHeap[], list: NodeList, shift: number): NodeList {
  const parents = new NodeList();
  const mask = 2 ** shift - 1;
  for (let index = 0; index < list.count; index++) {
    const item = list.items[index] as number;
    const parent = (item & mask) >>> 1;
    if (parent === 0) continue;
    const heap = item >>> shift;
    flagOnce((heaps[heap] as NodeHeap).flags, parent, heap * 2 ** shift + parent, parents);
  }
  return parents;
}

/** A heap over 2^depth empty subtrees of the given depth. */
function emptyHeap(depth: number, subtreeDepth: number): NodeHeap {
  const nodes = new Uint32Array(2 ** (depth + 1) * NODE_WORDS);
  for (let level = 0; level <= depth; level++) {
    const zero = new Uint32Array((ZERO_ROOTS[subtreeDepth + depth - level] as Uint8Array).slice().buffer);
    const first = 2 ** level * NODE_WORDS;
    nodes.set(zero, first);
    for (let filled = NODE_WORDS; filled < first; filled *= 2) nodes.copyWithin(first + filled, first, first + filled);
  }
  return { nodes, flags: new Uint8Array(2 ** (depth + 1)) };
}
