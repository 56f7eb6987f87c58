/** Looks for a fork in three views, each of which ends with any set of certificates that one view can have. */

import { BLOCK_NAMES, type Block } from "./state.ts";

/** The certificates that can be made from the signatures of one view. */
export interface Outcome {
  readonly certified: readonly Block[];
  readonly final: readonly Block[];
  readonly maySkip: boolean;
}

/** One view, an earlier one that it could skip, and a later one that builds on either. */
const VIEWS = 3;

/** The blocks from genesis on, as in "1A 3B ". */
type Chain = string;

/** Returns two final chains of which neither extends the other. */
export function findFork(outcomes: readonly Outcome[]): readonly [Chain, Chain] | undefined {
  /** R1: `parents` are the certified blocks after which every view so far may be skipped. */
  function search(view: number, parents: readonly Chain[], longestFinal: Chain): readonly [Chain, Chain] | undefined {
    if (view > VIEWS) return undefined;
    for (const { certified, final, maySkip } of outcomes) {
      // R2 does not make voters agree on a parent, so each block may have any.
      const chainsOf = (block: Block): Chain[] => parents.map((parent) => `${parent}${view}${BLOCK_NAMES[block]} `);
      const blocks = [...new Set([...certified, ...final])];
      for (const chains of productOf(blocks.map(chainsOf))) {
        const finals = chains.filter((_, index) => final.includes(blocks[index] ?? -1));
        const [first, second] = finals;
        if (first !== undefined && second !== undefined) return [first, second];
        if (first !== undefined && !first.startsWith(longestFinal)) return [longestFinal, first];
        const fork = search(view + 1, [...chains, ...(maySkip ? parents : [])], first ?? longestFinal);
        if (fork !== undefined) return fork;
      }
    }
    return undefined;
  }
  return search(1, [""], "");
}

/** Every way to take one element of each list. */
function productOf<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((picks, list) => picks.flatMap((pick) => list.map((each) => [...pick, each])), [[]]);
}
