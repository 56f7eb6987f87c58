/** Creates conflicting blocks for one view, each valid by itself, for an equivocating leader. */

import { bodyRootOf, hashHeader } from "../../crypto/hashes.ts";
import type { BlockHash } from "../../types/ids.ts";
import { TimestampMs } from "../../types/ids.ts";
import type { Stream } from "../trace/streams.ts";
import type { UnsignedProposal } from "./strategy.ts";

/** The `nth` variant, from 1: another time, then also another body, empty or in another order. All differ from each other. */
export function variantOf(proposal: UnsignedProposal, nth: number, stream: Stream): UnsignedProposal {
  const later = laterBy(proposal, nth);
  if (proposal.transactionHashes.length === 0) return later;
  switch (stream.below(3)) {
    case 0:
      return withBody(later, { hashes: [], bodyBytes: 0 });
    case 1:
      return withBody(later, { hashes: [...proposal.transactionHashes].reverse(), bodyBytes: proposal.header.bodyBytes });
    default:
      return later;
  }
}

export function laterBy(proposal: UnsignedProposal, ms: number): UnsignedProposal {
  return { ...proposal, header: { ...proposal.header, timeMs: TimestampMs.plus(proposal.header.timeMs, ms) } };
}

/** The same block with another list of transactions, of `bodyBytes` together. */
export function withBody(
  proposal: UnsignedProposal,
  body: { readonly hashes: UnsignedProposal["transactionHashes"]; readonly bodyBytes: number },
): UnsignedProposal {
  const { hashes, bodyBytes } = body;
  const header = { ...proposal.header, bodyRoot: bodyRootOf(hashes), transactionCount: hashes.length, bodyBytes };
  return { ...proposal, header, transactionHashes: hashes };
}

export function hashOf(proposal: UnsignedProposal): BlockHash {
  return hashHeader(proposal.header);
}
