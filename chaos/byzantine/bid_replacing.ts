/** Helpers by which proposer strategies change a block's bid or body and keep the header consistent. */

import { bidHashOf, bodyRootOf } from "../../crypto/hashes.ts";
import type { Bid } from "../../types/blocks/bid.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { UnsignedProposal } from "./strategy.ts";

/** The same block with another bid, or with none if `bid` is undefined. */
export function onBid(proposal: UnsignedProposal, bid: Bid | undefined): UnsignedProposal {
  const bundleCount = bid === undefined || bid.bundle.length === 0 ? 0 : 1;
  return { ...proposal, bid, header: { ...proposal.header, bidHash: bidHashOf(bid), bundleCount } };
}

/** The same block with these transactions, none of them new. */
export function withOrder(proposal: UnsignedProposal, hashes: readonly TransactionHash[], sealedCount: number): UnsignedProposal {
  const { header } = proposal;
  return {
    ...proposal,
    transactionHashes: hashes,
    header: { ...header, bodyRoot: bodyRootOf(hashes), transactionCount: hashes.length, sealedCount },
  };
}

/** The same block without its unencrypted part; undefined if the size of the rest is unknown. */
export function withoutTail(proposal: UnsignedProposal): UnsignedProposal | undefined {
  const { header } = proposal;
  if (header.transactionCount === header.sealedCount) return proposal;
  if (header.sealedCount > 0) return undefined;
  const empty = withOrder(proposal, [], 0);
  return { ...empty, header: { ...empty.header, bodyBytes: 0 } };
}
