/** As leader, adds a bundle without a matching bid: the header counts a bundle, while the bid is absent, named but not carried, or
 *  carried but not named. B6: a self-built block (SELF) has neither bid nor bundle. */

import { type Bid, NO_BID } from "../../types/blocks/bid.ts";
import { onBid } from "./bid_replacing.ts";
import { createSample } from "./memory.ts";
import type { Strategy, UnsignedProposal } from "./strategy.ts";

export function createUnbidBundle(): Strategy {
  const seen = createSample<Bid>({ earlyMax: 4, lateMax: 16 });
  return {
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      const bid = proposal.bid ?? seen.pickLate(context.stream);
      if (bid === undefined || !context.acts(view)) return [proposal];
      const named = onBid(proposal, bid);
      const spoils: readonly UnsignedProposal[] = [
        { ...named, header: { ...named.header, bidHash: NO_BID } },
        { ...named, bid: undefined },
        { ...proposal, bid: undefined, header: { ...proposal.header, bidHash: NO_BID, bundleCount: 1 } },
      ];
      context.note(view, "brings a bundle without a bid");
      return [context.stream.pick(spoils)];
    },
    onReceive(message) {
      if (message.type === "bid") seen.add(message.bid);
      return [message];
    },
  };
}
