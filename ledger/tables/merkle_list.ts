/** The roots of a block's events and receipts (X58, X59), as SSZ lists that are hashed in batches, and the history of all heights, of
 *  which only the right edge is kept. */

import { sha256 } from "../../crypto/hashes.ts";
import type { Receipts } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { copyHash, hashesOf } from "../../types/collections/hash_column.ts";
import { type Outcome, outcomesOf } from "../../types/transactions/receipt_column.ts";
import { type HashPair, listRoot } from "../proofs/state_root.ts";
import { HISTORY_DEPTH, type PairHasher, ZERO_ROOTS } from "./pair_hasher.ts";

const HASH_BYTES = 32;
export const PAIR_BYTES = 2 * HASH_BYTES;

/** Two levels of a tree at a time. Fresh arrays of this size would cost half as much as hashing them; longer lists get their own. */
const SCRATCH_PAIRS = 2 ** 14;
const SCRATCH = levelsFor(SCRATCH_PAIRS);

/** hash_tree_root of a list of containers of 64 bytes: List[…, 2^depth]. */
export function rootOfPairs(pairs: Uint8Array, { depth, hasher }: { readonly depth: number; readonly hasher: PairHasher }): Uint8Array {
  const count = pairs.length / (2 * HASH_BYTES);
  const hashPair: HashPair = (left, right) => {
    BOTH.set(left);
    BOTH.set(right, HASH_BYTES);
    hasher.hashPairs(BOTH, PARENT);
    return PARENT.slice();
  };
  if (count === 0) return listRoot(ZERO_ROOTS[0] as Uint8Array, { fromDepth: 0, depth, count }, hashPair);
  let [level, above] = count <= SCRATCH_PAIRS ? SCRATCH : levelsFor(count);
  hasher.hashPairs(pairs, level.subarray(0, count * HASH_BYTES));
  let fromDepth = 0;
  for (let nodes = count; nodes > 1; nodes /= 2, fromDepth++) {
    if (nodes % 2 === 1) level.set(ZERO_ROOTS[fromDepth] as Uint8Array, nodes++ * HASH_BYTES);
    hasher.hashPairs(level.subarray(0, nodes * HASH_BYTES), above.subarray(0, (nodes / 2) * HASH_BYTES));
    [level, above] = [above, level];
  }
  return listRoot(level.subarray(0, HASH_BYTES), { fromDepth, depth, count }, hashPair);
}

const BOTH = new Uint8Array(2 * HASH_BYTES);
const PARENT = new Uint8Array(HASH_BYTES);

/** Buffers for this many leaves and for their parents, each with space for a padding node. */
function levelsFor(leaves: number): readonly [Uint8Array, Uint8Array] {
  return [new Uint8Array((leaves + 1) * HASH_BYTES), new Uint8Array((Math.ceil(leaves / 2) + 1) * HASH_BYTES)];
}

/** The input of `rootOfPairs` for receipts: each transaction's hash, and the hash of its codes. */
export function receiptPairs(receipts: Receipts): Uint8Array {
  const hashes = hashesOf(receipts);
  const outcomes = outcomesOf(receipts);
  const pairs = new Uint8Array(outcomes.length * PAIR_BYTES);
  const view = new DataView(pairs.buffer);
  for (let index = 0; index < outcomes.length; index++) {
    const { code, operationCodes } = outcomes[index] as Outcome;
    copyHash(hashes, index, view, index * PAIR_BYTES);
    pairs.set(outcomeOf(code, operationCodes), index * PAIR_BYTES + HASH_BYTES);
  }
  return pairs;
}

/** Transactions that succeed share their lists of codes. */
const successes = new WeakMap<readonly number[], Uint8Array>();

/** SHA-256(code, 2 bytes little-endian ‖ one byte for each operation). */
export function outcomeOf(code: number, operationCodes: readonly number[]): Uint8Array {
  const known = code === 0 ? successes.get(operationCodes) : undefined;
  if (known !== undefined) return known;
  const outcome = sha256(Uint8Array.of(code & 0xff, code >>> 8, ...operationCodes));
  if (code === 0) successes.set(operationCodes, outcome);
  return outcome;
}

/** The last entry of a history, with the nodes to the left of its path, from the leaves up. */
export interface NewestEntry {
  readonly position: number;
  readonly entry: Uint8Array;
  readonly left: readonly Uint8Array[];
}

/** X59: List[Bytes32, 2^HISTORY_DEPTH] with one entry for each height, genesis included. */
export class HistoryList {
  /** By depth, the root of the complete subtree that awaits its right sibling. It is valid where the count has that bit set. */
  readonly #edge: Uint8Array[];
  readonly #hashPair: HashPair;
  #count: number;
  #newest: Uint8Array | undefined;
  /** Undefined after a change. */
  #root: Uint8Array | undefined;

  /** A list of `count` entries that are all zero. */
  constructor(count: number, hashPair: HashPair) {
    this.#edge = ZERO_ROOTS.slice(0, HISTORY_DEPTH);
    this.#count = count;
    this.#hashPair = hashPair;
  }

  /** How many nodes `edge` has for a list of this length. */
  static edgeLengthOf(count: number): number {
    return count.toString(2).replaceAll("0", "").length;
  }

  get count(): number {
    return this.#count;
  }

  /** Appends the hash of two roots as the next height's entry. */
  appendPair(left: Uint8Array, right: Uint8Array): void {
    this.#append(this.#hashPair(left, right));
  }

  #append(entry: Uint8Array): void {
    this.#newest = entry;
    let node = entry;
    let depth = 0;
    for (let rest = this.#count; rest % 2 === 1; rest = (rest - 1) / 2) node = this.#hashPair(this.#edge[depth++] as Uint8Array, node);
    this.#edge[depth] = node;
    this.#count++;
    this.#root = undefined;
  }

  /** Call it after an append, which leaves the edge of the shorter list where it was. */
  newest(): NewestEntry {
    assert(this.#newest !== undefined, "an entry was appended since the list was loaded");
    const position = this.#count - 1;
    return { position, entry: this.#newest, left: this.#edge.filter((_, depth) => hasBit(position, depth)) };
  }

  root(): Uint8Array {
    this.#root ??= this.#hash();
    return this.#root;
  }

  #hash(): Uint8Array {
    let node = ZERO_ROOTS[0] as Uint8Array;
    let rest = this.#count;
    for (let depth = 0; depth < HISTORY_DEPTH; depth++, rest = Math.floor(rest / 2)) {
      const isFull = rest % 2 === 1;
      node = this.#hashPair(isFull ? (this.#edge[depth] as Uint8Array) : node, isFull ? node : (ZERO_ROOTS[depth] as Uint8Array));
    }
    return listRoot(node, { fromDepth: HISTORY_DEPTH, depth: HISTORY_DEPTH, count: this.#count }, this.#hashPair);
  }

  /** The nodes of the right edge, from the leaves up, as a snapshot holds them. */
  edge(): readonly Uint8Array[] {
    return this.#edge.filter((_, depth) => hasBit(this.#count, depth));
  }

  /** Replaces the list by one of `count` entries; false when the edge has another number of nodes. */
  load(count: number, edge: readonly Uint8Array[]): boolean {
    this.#count = count;
    this.#root = undefined;
    this.#newest = undefined;
    let taken = 0;
    for (let depth = 0; depth < HISTORY_DEPTH; depth++) {
      if (!hasBit(count, depth)) continue;
      const node = edge[taken++];
      if (node === undefined) return false;
      this.#edge[depth] = node;
    }
    return taken === edge.length;
  }
}

const hasBit = (count: number, depth: number): boolean => Math.floor(count / 2 ** depth) % 2 === 1;
