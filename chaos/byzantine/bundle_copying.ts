/** As leader, copies the bundle of a received bid into another bid: its own, a colluding builder's, or the same builder's for another
 *  value or block. It may also replay a whole bid. A bundle decrypts only under its own label (B3), and a bid is signed for one block
 *  (B1). */

import { type Bid, bidSigningBytes } from "../../types/blocks/bid.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { onBid, withoutTail } from "./bid_replacing.ts";
import { createSample } from "./memory.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";

const RECENT_MAX = 8;

/** Bids that reached any Byzantine validator. */
function recentOf({ shared }: ByzantineContext): Bid[] {
  const recent = (shared.get("recentBids") ?? []) as Bid[];
  shared.set("recentBids", recent);
  return recent;
}

export function createBundleCopying(): Strategy {
  const seen = createSample<Bid>({ earlyMax: 4, lateMax: 16 });

  /** Finds an unexpired bid for another block, with no unencrypted part to supply. */
  const replayableIn = ({ header }: UnsignedProposal, context: ByzantineContext): Bid | undefined =>
    recentOf(context).findLast((bid) => bid.parentHash !== header.parentHash && bid.expiryView >= header.view && bid.tailCount === 0);

  function copied(proposal: UnsignedProposal, victim: Bid, { sealing, colluders, stream }: ByzantineContext): Bid | undefined {
    if (sealing === undefined) return undefined;
    const own = { account: toHex<AccountId>(sealing.account), sign: sealing.sign };
    const thief = colluders.length > 0 && stream.chance(0.7) ? stream.pick(colluders) : own;
    const { height, parentHash } = proposal.header;
    const { signature: _, ...content } = { ...(proposal.bid ?? victim), height, parentHash, builder: thief.account };
    const stolen = { ...content, keyId: victim.keyId, bundle: victim.bundle };
    return { ...stolen, signature: thief.sign(bidSigningBytes(sealing.domain, stolen)) };
  }

  return {
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      const victim = proposal.bid?.bundle.length ? proposal.bid : seen.pickLate(context.stream);
      if (victim === undefined || !context.acts(view)) return [proposal];
      const replayed = context.stream.chance(0.3) ? replayableIn(proposal, context) : undefined;
      const body = replayed === undefined ? undefined : withoutTail(proposal);
      if (replayed !== undefined && body !== undefined) {
        context.note(view, "builds on a bid for another block");
        return [onBid(body, replayed)];
      }
      const bid = victim.bundle.length === 0 ? undefined : copied(proposal, victim, context);
      if (bid === undefined) return [proposal];
      context.note(view, "builds on a bid with another's bundle");
      return [onBid(proposal, bid)];
    },
    onReceive(message, _, context) {
      if (message.type === "bid") {
        seen.add(message.bid);
        const recent = recentOf(context);
        recent.push(message.bid);
        if (recent.length > RECENT_MAX) recent.shift();
      }
      return [message];
    },
  };
}
