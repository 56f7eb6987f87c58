/** CL10: the verified facts about a chain, from any node. The light clients of several nodes share them, so that no node can roll back
 *  what another has proven. */

import type { BlockHeader } from "../types/blocks/block.ts";
import type { ValidatorSets } from "./validator_sets.ts";

export interface ChainKnowledge {
  /** Undefined until a node has shown the genesis. */
  sets: ValidatorSets | undefined;
  /** The newest header that was proven. */
  newest: BlockHeader | undefined;
}

export const createChainKnowledge = (): ChainKnowledge => ({ sets: undefined, newest: undefined });

/** Is `header` more than `blocks` below `newest`? A later epoch never is, whatever height an earlier set has signed. */
export function isBehind(
  header: BlockHeader,
  { newest, blocks }: { readonly newest: BlockHeader | undefined; readonly blocks: number },
): boolean {
  return newest !== undefined && header.epoch <= newest.epoch && header.height < newest.height - blocks;
}

export function noteProven(knowledge: ChainKnowledge, header: BlockHeader): void {
  const { newest } = knowledge;
  const isNewer = newest === undefined || header.epoch > newest.epoch || (header.epoch === newest.epoch && header.height > newest.height);
  if (isNewer) knowledge.newest = header;
}
