/** The state tree's interface to SHA-256: it hashes many pairs of 32-byte nodes in one call. The composition root chooses the library
 *  (L13); all give the same bytes. Pure. */

import { sha256 } from "../../crypto/hashes.ts";
import { concatBytes } from "../../types/bytes.ts";

export interface PairHasher {
  readonly name: string;
  /** SHA-256 of each 64 bytes of `input` into each 32 bytes of `output`; `input` is twice as long as `output`, not empty. */
  readonly hashPairs: (input: Uint8Array, output: Uint8Array) => void;
}

/** Deepest tree of the ledger: log2 of the largest table's limit. */
export const TREE_DEPTH_MAX = 28;

/** log2 of the number of heights that the history of a chain with markets can hold (X59). */
export const HISTORY_DEPTH = 40;

/** Roots of all-zero subtrees by depth, as SSZ pads its lists; depth 0 is 32 zero bytes. */
export const ZERO_ROOTS: readonly Uint8Array[] = (() => {
  const roots: Uint8Array[] = [new Uint8Array(32)];
  for (let depth = 1; depth <= HISTORY_DEPTH; depth++) {
    const below = roots[depth - 1] as Uint8Array;
    roots.push(sha256(concatBytes([below, below])));
  }
  return roots;
})();
