/** Merkle paths from several leaves of one tree, which share their upper nodes. A prover and a verifier walk the tree in the same order,
 *  so a proof is only the list of the other nodes. */

import { bytesEqual, fromHex } from "../types/bytes.ts";
import type { StateRoot } from "../types/ids.ts";
import { META_FIELD, MODULE_LEAVES, MODULES_DEPTH, MODULES_TAG } from "../types/modules/table_proof.ts";
import { hashPair } from "./hashes.ts";

const NODE_BYTES = 32;
const MODULE_DEPTH = Math.log2(MODULE_LEAVES.count);
const STATE_DEPTH = 3;

export type Leaves = readonly (readonly [position: number, node: Uint8Array])[];
export type NodeAt = (level: number, position: number) => Uint8Array;

/** The nodes that `PathReader.climb` needs for the leaves at these ascending positions. */
export function pathsOf(positions: readonly number[], depth: number, nodeAt: NodeAt): Uint8Array[] {
  const nodes: Uint8Array[] = [];
  for (let level = 0, known = new Set(positions); level < depth; level++, known = new Set(Array.from(known, parentOf)))
    for (const position of known) if (!known.has(siblingOf(position))) nodes.push(nodeAt(level, siblingOf(position)));
  return nodes;
}

/** Takes nodes from a proof. It never throws: a proof that is too short or out of order leads to no state root. */
export class PathReader {
  readonly #proof: Uint8Array;
  #at = 0;
  #isMalformed = false;

  constructor(proof: Uint8Array) {
    this.#proof = proof;
  }

  /** The root of a list of `count` items that has these leaves, in ascending order. */
  climbList(leaves: Leaves, { depth, count }: { readonly depth: number; readonly count: number }): Uint8Array {
    if (leaves.some(([position]) => position >= count)) this.#isMalformed = true;
    const length = new Uint8Array(NODE_BYTES);
    new DataView(length.buffer).setBigUint64(0, BigInt(count), true);
    return hashPair(this.climb(leaves, depth), length);
  }

  climb(leaves: Leaves, depth: number): Uint8Array {
    const isInOrder = leaves.every(([position], at) => position > (leaves[at - 1]?.[0] ?? -1) && position < 2 ** depth);
    if (!isInOrder || leaves.length === 0) this.#isMalformed = true;
    let known = new Map(this.#isMalformed ? [] : leaves);
    for (let level = 0; level < depth; level++) {
      const parents = new Map<number, Uint8Array>();
      for (const [position, node] of known) {
        if (parents.has(parentOf(position))) continue;
        const sibling = known.get(siblingOf(position)) ?? this.next();
        parents.set(parentOf(position), position % 2 === 0 ? hashPair(node, sibling) : hashPair(sibling, node));
      }
      known = parents;
    }
    return known.get(0) ?? new Uint8Array(NODE_BYTES);
  }

  /** MK15: whether the rest of the proof leads from these leaves of a module to `root`. `metaRoot` is taken from the proof if left out. */
  reachesState(
    root: StateRoot,
    { id, leaves, metaRoot }: { readonly id: number; readonly leaves: Leaves; readonly metaRoot?: Uint8Array },
  ): boolean {
    const modules = this.climb([[id, this.climb(leaves, MODULE_DEPTH)]], MODULES_DEPTH);
    const field = hashPair(metaRoot ?? this.next(), hashPair(modules, MODULES_TAG));
    const reached = this.climb([[META_FIELD, field]], STATE_DEPTH);
    return !this.#isMalformed && this.#at === this.#proof.length && bytesEqual(reached, fromHex(root));
  }

  next(): Uint8Array {
    this.#at += NODE_BYTES;
    return this.#at <= this.#proof.length ? this.#proof.subarray(this.#at - NODE_BYTES, this.#at) : new Uint8Array(NODE_BYTES);
  }
}

/** The nodes that `reachesState` needs for these leaves of a module. */
export function modulePathOf(positions: readonly number[], leaves: readonly Uint8Array[]): Uint8Array[] {
  const nodeAt: NodeAt = (level, position) =>
    level === 0 ? (leaves[position] as Uint8Array) : hashPair(nodeAt(level - 1, 2 * position), nodeAt(level - 1, 2 * position + 1));
  return pathsOf(positions, MODULE_DEPTH, nodeAt);
}

/** Positions outgrow 32 bits. */
const parentOf = (position: number): number => Math.floor(position / 2);
const siblingOf = (position: number): number => (position % 2 === 0 ? position + 1 : position - 1);
