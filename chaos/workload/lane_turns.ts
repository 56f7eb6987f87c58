/** Computes the execution order of a final block's sealed lane from the seeds that clients sealed with (LN8). */

import type { Proposal } from "../../types/blocks/block.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import { turnsAgain } from "../checks/lane_again.ts";
import { faultyMax } from "../checks/sealed_blocks.ts";
import type { Sets } from "../checks/sets.ts";
import { type Expiry, RecentMap } from "../trace/recent_map.ts";
import type { ChainBlock } from "./final_chain.ts";
import type { Answers } from "./responses.ts";

const LISTS_MAX = 4_096;

export interface LaneTurns {
  noteProposal(proposal: Proposal): void;
  /** Returns the ids in execution order, or undefined if they run in block order. */
  of(block: ChainBlock): readonly string[] | undefined;
}

export function createLaneTurns(sets: Sets, { submitted }: Pick<Answers, "submitted">, expiry?: Expiry): LaneTurns {
  /** By their root, for a block that no honest validator reported as saved. A Byzantine proposer on real processes reports nothing. */
  const listsByRoot = new RecentMap<string, readonly InclusionList[]>(LISTS_MAX, expiry);
  return {
    noteProposal: ({ header, lists }) => listsByRoot.set(header.listsRoot, lists),
    of({ header, transactions, lists = listsByRoot.get(header.listsRoot) }) {
      if (header.rules === 1 || lists === undefined) return undefined;
      const lane = transactions.slice(0, header.sealedCount).map(({ hash }) => hash);
      const seeds = lane.map((hash) => {
        const truth = submitted.get(hash)?.truth;
        return truth?.type === "content" ? truth.seed : undefined;
      });
      const threshold = faultyMax(sets.countOf(header.epoch)) + 1;
      return turnsAgain({ height: header.height, lists, lane, seeds, threshold });
    },
  };
}
