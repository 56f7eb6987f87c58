/** OR10: a rollup's state at the end of a batch, and its bytes. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { countBytes, countIn } from "../crypto/keys.ts";
import { rootOfTree, type Tree } from "../crypto/tree.ts";
import { decodeWitness, encodeTree } from "../crypto/witness.ts";

/** The state after so many batches, which have had so many steps and have `taken` so many inbox entries. `timeMs` is that of the last. */
export interface Checkpoint {
  readonly batches: number;
  readonly steps: number;
  readonly taken: number;
  readonly timeMs: number;
  readonly tree: Tree;
}

export const FIRST_CHECKPOINT: Checkpoint = { batches: 0, steps: 0, taken: 0, timeMs: 0, tree: undefined };

const ROOT_AT = 32;
const TREE_AT = 64;

export const encodeCheckpoint = ({ batches, steps, taken, timeMs, tree }: Checkpoint): Uint8Array =>
  concatBytes([...[batches, steps, taken, timeMs].map(countBytes), fromHex(rootOfTree(tree)), encodeTree(tree)]);

/** Undefined if the tree is damaged or not whole. Compare the numbers and the root of somebody else's checkpoint with the chain. */
export function decodeCheckpoint(bytes: Uint8Array): Checkpoint | undefined {
  const decoded = bytes.length < TREE_AT ? undefined : decodeWitness(bytes.subarray(TREE_AT));
  if (decoded?.isWhole !== true || rootOfTree(decoded.tree) !== toHex(bytes.subarray(ROOT_AT, TREE_AT))) return undefined;
  const numberAt = (index: number): number => countIn(bytes.subarray(8 * index));
  return { batches: numberAt(0), steps: numberAt(1), taken: numberAt(2), timeMs: numberAt(3), tree: decoded.tree };
}
