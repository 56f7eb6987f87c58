/** MK15: how the modules hash into field 4 of the state. The state, snapshots and proofs share it. */

import { sha256 } from "../../crypto/hashes.ts";
import { concatBytes, fromHex } from "../../types/bytes.ts";
import { ssz } from "../../types/codec.ts";
import { FIRST_TABLES_MAX, FURTHER_DEPTH } from "../../types/modules/limits.ts";
import { MODULE_LEAVES, MODULES_DEPTH, MODULES_TAG } from "../../types/modules/table_proof.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { HashPair } from "../proofs/state_root.ts";
import { ZERO_ROOTS } from "../tables/pair_hasher.ts";

const ZERO = ZERO_ROOTS[0] as Uint8Array;

export interface ModuleSettings {
  readonly planned: PlannedModule;
  /** The height of the plan that activated it. */
  readonly fromHeight: number;
}

export function settingsHashOf({ planned, fromHeight }: ModuleSettings): Uint8Array {
  return sha256(concatBytes([ssz.uint16.serialize(planned.version), ssz.uint64.serialize(fromHeight), planned.parameters]));
}

export const settingsLeafOf = (settings: ModuleSettings): Uint8Array =>
  sha256(concatBytes([fromHex(settings.planned.declaration), settingsHashOf(settings)]));

/** The 16 leaves of a module. `roots` are its settings leaf, the root of its event history, and the roots of its tables. */
export function moduleLeavesOf(roots: readonly Uint8Array[], hashPair: HashPair): Uint8Array[] {
  const leaves = Array.from({ length: MODULE_LEAVES.count }, (_, index) => roots[index] ?? ZERO);
  if (roots.length > MODULE_LEAVES.count) leaves[MODULE_LEAVES.events] = nodeOf(furtherTreeOf(roots, hashPair), FURTHER_DEPTH, 0);
  return leaves;
}

/** From the root of a table up to the module's leaf. Only a further table has any. */
export const furtherSiblingsOf = (roots: readonly Uint8Array[], table: number, hashPair: HashPair): Uint8Array[] =>
  table < FIRST_TABLES_MAX ? [] : siblingsOf(furtherTreeOf(roots, hashPair), table - FIRST_TABLES_MAX + 1);

function furtherTreeOf(roots: readonly Uint8Array[], hashPair: HashPair): SparseTree {
  const leaves = [roots[MODULE_LEAVES.events] as Uint8Array, ...roots.slice(MODULE_LEAVES.count)];
  return sparseTreeOf(new Map(leaves.entries()), FURTHER_DEPTH, hashPair);
}

/** A tree of which few leaves are not zero: for each level, from the leaves up, the nodes that are not the root of zeros. */
export type SparseTree = readonly ReadonlyMap<number, Uint8Array>[];

function sparseTreeOf(leaves: ReadonlyMap<number, Uint8Array>, depth: number, hashPair: HashPair): SparseTree {
  const levels = [leaves];
  for (let level = 0; level < depth; level++) {
    const parents = new Map<number, Uint8Array>();
    for (const index of new Set(Array.from((levels[level] as typeof leaves).keys(), (child) => child >>> 1))) {
      parents.set(index, hashPair(nodeOf(levels, level, 2 * index), nodeOf(levels, level, 2 * index + 1)));
    }
    levels.push(parents);
  }
  return levels;
}

const nodeOf = (tree: SparseTree, level: number, index: number): Uint8Array => tree[level]?.get(index) ?? (ZERO_ROOTS[level] as Uint8Array);

/** The tree over all modules. `recordHash` is of the encoded upgrade record; each module comes with the roots of `moduleLeavesOf`. */
export function modulesTreeOf(
  recordHash: Uint8Array,
  modules: readonly { readonly id: number; readonly roots: readonly Uint8Array[] }[],
  hashPair: HashPair,
): SparseTree {
  const depth = Math.log2(MODULE_LEAVES.count);
  const leaves = new Map([[0, recordHash]]);
  for (const { id, roots } of modules) {
    const used = moduleLeavesOf(roots, hashPair).slice(0, roots.length);
    leaves.set(id, nodeOf(sparseTreeOf(new Map(used.entries()), depth, hashPair), depth, 0));
  }
  return sparseTreeOf(leaves, MODULES_DEPTH, hashPair);
}

export const siblingsOf = (tree: SparseTree, leaf: number): Uint8Array[] =>
  Array.from({ length: tree.length - 1 }, (_, level) => nodeOf(tree, level, (leaf >>> level) ^ 1));

/** `tree` undefined: the chain has had no plan, and the field is the root of the meta record as in earlier releases. */
export function metaFieldOf(metaRoot: Uint8Array, tree: SparseTree | undefined, hashPair: HashPair): Uint8Array {
  return tree === undefined ? metaRoot : hashPair(metaRoot, hashPair(nodeOf(tree, MODULES_DEPTH, 0), MODULES_TAG));
}
