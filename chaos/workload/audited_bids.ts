/** Derives a built block's payment and bundle from the bid that its builder made. The auditor takes neither from validators, which learn
 *  a bundle's content only when it is opened. */

import { bidHashOf, hashTransaction } from "../../crypto/hashes.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { type Bid, NO_BID } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BuiltBlock } from "../../types/blocks/builder.ts";
import { fromHex } from "../../types/bytes.ts";
import type { AccountId, BidHash } from "../../types/ids.ts";
import type { Sets } from "../checks/sets.ts";

import type { BundleInside, TraceEventOf } from "../trace/events.ts";
import type { AuditedGroup } from "./prediction.ts";
import { messageInGroup, messageOf, type ReadTransaction, readTransaction } from "./transaction_bytes.ts";

/** A block is built by its proposer, from a known bid, or from a bid that nobody made. */
export type Origin =
  | { readonly type: "self" }
  | { readonly type: "built"; readonly built: BuiltBlock; readonly bundle: readonly AuditedGroup[] }
  | { readonly type: "unknown" };

export interface AuditedBids {
  noteBid(event: TraceEventOf<"bidMade">): void;
  /** Call it for the final blocks in order. It forgets the bids for lower heights. */
  originOf(header: BlockHeader): Origin;
}

export function createAuditedBids(options: { readonly sets: Sets; readonly verify: VerifyEd25519 }): AuditedBids {
  const { sets, verify } = options;
  const made = new Map<BidHash, { readonly bid: Bid; readonly inside: BundleInside }>();

  function readGroup(group: readonly Uint8Array[], { height, rules }: Pick<BlockHeader, "height" | "rules">): AuditedGroup {
    const hashes = group.map(hashTransaction);
    const read = group.map(readTransaction);
    const isRead = (each: ReadTransaction | undefined): each is ReadTransaction =>
      each !== undefined && each.payload.expiryHeight >= height;
    if (!read.every(isRead)) return { hashes, payloads: undefined };
    const areSigned = read.every(({ payload, signature }, index) => {
      const bytes = group[index] as Uint8Array;
      const messages = rules === 1 ? [messageOf(bytes)] : [messageOf(bytes), messageInGroup(bytes, group)];
      return messages.some((message) => verify(fromHex(payload.sender), message, signature));
    });
    return { hashes, payloads: areSigned ? read.map(({ payload }) => payload) : undefined };
  }

  return {
    noteBid({ offered: { bid }, inside }) {
      const hash = bidHashOf(bid);
      if (!made.has(hash)) made.set(hash, { bid, inside });
    },
    originOf(header) {
      const { bidHash } = header;
      const known = made.get(bidHash);
      for (const [hash, { bid }] of made) if (bid.height < header.height) made.delete(hash);
      if (bidHash === NO_BID) return { type: "self" };
      if (known === undefined) return { type: "unknown" };
      const { bid, inside } = known;
      const failed = inside.type === "unreadable" || inside.type === "broken";
      const { builder, value, share } = bid;
      const built = { builder, value, share, proposer: sets.accountOf(header) as AccountId, failed };
      const bundle = inside.type === "groups" ? inside.groups.map((group) => readGroup(group, header)) : [];
      return { type: "built", built, bundle };
    },
  };
}
