/** Gives whoever asks for blocks the right headers over other bodies, and tells the truth otherwise, so that it goes on being asked. E27, R7: a block is its
 *  body as well. */

import type { Block } from "../../types/blocks/block.ts";
import { unchanged } from "./ballots.ts";
import type { Strategy } from "./strategy.ts";

export function createOtherBodies(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "response" || message.response.type !== "blocks" || !context.acts(context.status.view))
        return unchanged(message);
      const blocks = withShiftedBodies(message.response.blocks);
      if (blocks === undefined) return unchanged(message);
      context.note(context.status.view, `gives ${to} other bodies under the headers of blocks`);
      return unchanged({ ...message, response: { ...message.response, blocks } });
    },
  };
}

/** Each transaction moves on by one place, over the borders of blocks: all headers still count right, or no codec would pass the blocks. Undefined: they
 *  have less than two. */
function withShiftedBodies(blocks: readonly Block[]): readonly Block[] | undefined {
  const all = blocks.flatMap(({ transactions }) => transactions);
  const [first, ...others] = all;
  if (first === undefined || others.length === 0) return undefined;
  const shifted = [...others, first];
  return blocks.map((block) => ({ ...block, transactions: shifted.splice(0, block.transactions.length) }));
}
