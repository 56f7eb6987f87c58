/** Serves the requested headers with wrong bodies, and is otherwise honest, so that peers keep asking it. E27, R7: the body is verified
 *  too. */

import type { Block } from "../../types/blocks/block.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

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

/** Rotates all transactions by one position across the blocks. The headers' counts stay right, or the codec would reject the blocks.
 *  Returns undefined for fewer than two transactions. */
function withShiftedBodies(blocks: readonly Block[]): readonly Block[] | undefined {
  const all = blocks.flatMap(({ transactions }) => transactions);
  const [first, ...others] = all;
  if (first === undefined || others.length === 0) return undefined;
  const shifted = [...others, first];
  return blocks.map((block) => ({ ...block, transactions: shifted.splice(0, block.transactions.length) }));
}
