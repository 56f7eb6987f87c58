/** SP14: the final blocks that are executed here and reach the store with the next checked CC. Results of transactions are read from
 *  them. Whoever needs a stored block or a certificate has the check made at once, and waits for it. */

import type { ExecutedBlock } from "../../engine/replica/interface.ts";
import { type HashColumn, type HashWords, hashesOf } from "../../types/collections/hash_column.ts";
import type { TransactionHash } from "../../types/ids.ts";

/** What readers of the store need. */
export interface Proofs {
  /** Resolves when all blocks that are executed by now are stored; undefined if they are. After wrong signatures that takes a further
   *  block, and the wait ends without one after a while. */
  whenStored(): Promise<void> | undefined;
  /** While `isWanted` holds, the CC of every block is checked right after its execution. */
  checkEachWhile(isWanted: () => boolean): void;
}

export interface UnprovenBlocks extends Proofs {
  /** For `proofDelayMs` of consensus. */
  readonly delayMs: number;
  /** Sets how the replica is asked for the check. */
  onWanted(prove: () => void): void;
  noteExecuted(block: ExecutedBlock): void;
  /** Call with blocks that were stored, ascending. Returns those of them that `noteExecuted` did not get. */
  noteStored<Block extends ExecutedBlock>(blocks: readonly Block[]): readonly Block[];
  hasAt(hashes: HashWords, position: number): boolean;
  locate(hash: TransactionHash): { readonly block: ExecutedBlock; readonly index: number } | undefined;
}

interface Unproven {
  readonly block: ExecutedBlock;
  readonly hashes: HashColumn;
  wait?: PromiseWithResolvers<void> & { readonly deadline: ReturnType<typeof setTimeout> };
}

/** `pauseMs`: the chain counts as pausing after this long without a final block. `conditions` are as for `checkEachWhile`. */
export function createUnprovenBlocks(
  { pauseMs, waitMsMax }: { readonly pauseMs: number; readonly waitMsMax: number },
  ...conditions: (() => boolean)[]
): UnprovenBlocks {
  /** Ascending. Consensus bounds their number. */
  let unproven: readonly Unproven[] = [];
  let prove = (): void => undefined;

  function endWait({ wait }: Unproven): void {
    clearTimeout(wait?.deadline);
    wait?.resolve();
  }

  return {
    get delayMs() {
      return conditions.some((isWanted) => isWanted()) ? 0 : pauseMs;
    },
    checkEachWhile: (isWanted) => void conditions.push(isWanted),
    onWanted(listener) {
      prove = listener;
    },
    whenStored() {
      const last = unproven.at(-1);
      if (last !== undefined && last.wait === undefined) {
        last.wait = { ...Promise.withResolvers<void>(), deadline: setTimeout(() => endWait(last), waitMsMax) };
        prove();
      }
      return last?.wait?.promise;
    },
    noteExecuted(block) {
      unproven = [...unproven, { block, hashes: hashesOf(block.receipts) }];
    },
    noteStored(blocks) {
      const executedHeight = unproven.at(-1)?.block.header.height;
      if (executedHeight === undefined) return blocks;
      const storedHeight = blocks.at(-1)?.header.height ?? 0;
      for (const each of unproven) if (each.block.header.height <= storedHeight) endWait(each);
      unproven = unproven.filter(({ block }) => block.header.height > storedHeight);
      return blocks.filter(({ header }) => header.height > executedHeight);
    },
    hasAt: (hashes, position) => unproven.some((each) => each.hashes.hasAt(hashes, position)),
    locate(hash) {
      for (const { block, hashes } of unproven) {
        const index = hashes.indexOf(hash);
        if (index >= 0) return { block, index };
      }
      return undefined;
    },
  };
}
