/** As leader of a block from a builder (its own or a colluding one), moves, drops or adds transactions in the sealed lane. SL2: the lane
 *  follows from the inclusion lists, whoever builds the block. */

import { withOrder } from "./bid_replacing.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";

export function createColludingLane(): Strategy {
  return {
    beforeProposal(proposal, context) {
      const { header, bid } = proposal;
      if (bid === undefined || !context.acts(header.view)) return [proposal];
      const moved = move(proposal, context);
      if (moved === undefined) return [proposal];
      context.note(header.view, "changes the sealed lane of a built block");
      return [moved];
    },
  };
}

function move(proposal: UnsignedProposal, { stream }: ByzantineContext): UnsignedProposal | undefined {
  const { header, transactionHashes } = proposal;
  const { sealedCount } = header;
  const lane = transactionHashes.slice(0, sealedCount);
  const tail = transactionHashes.slice(sealedCount);
  const [first, ...others] = lane;
  if (first === undefined) return tail.length === 0 ? undefined : withOrder(proposal, tail, 1);
  const moves = [
    () => withOrder(proposal, [...lane, ...tail], sealedCount - 1),
    () => withOrder(proposal, [...others, ...tail, first], sealedCount - 1),
    ...(others.length > 0 ? [() => withOrder(proposal, [...others, first, ...tail], sealedCount)] : []),
  ];
  return stream.pick(moves)();
}
