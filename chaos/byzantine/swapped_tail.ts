/** As leader, takes a bid's payment but changes its content: it drops an unencrypted transaction, reorders the unencrypted part, or omits
 *  the bundle. B4: the unencrypted part must be what the builder signed. */

import { withOrder } from "./bid_replacing.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";

export function createSwappedTail(): Strategy {
  return {
    beforeProposal(proposal, context) {
      const { header, bid } = proposal;
      if (bid === undefined || !context.acts(header.view)) return [proposal];
      const swapped = swap(proposal, context);
      if (swapped === undefined) return [proposal];
      context.note(header.view, "proposes another tail than its bid names");
      return [swapped];
    },
  };
}

function swap(proposal: UnsignedProposal, { stream }: ByzantineContext): UnsignedProposal | undefined {
  const { header, transactionHashes } = proposal;
  const lane = transactionHashes.slice(0, header.sealedCount);
  const tail = transactionHashes.slice(header.sealedCount);
  const withoutBundle = { ...proposal, header: { ...header, bundleCount: 1 - header.bundleCount } };
  if (tail.length < 2) return header.bundleCount === 1 ? withoutBundle : undefined;
  const [first, ...others] = tail;
  const isDoubled = stream.chance(0.5);
  const hashes = [...lane, ...(isDoubled ? others : tail.toReversed())];
  const swapped = withOrder(proposal, hashes, header.sealedCount);
  if (!isDoubled || first === undefined) return swapped;
  // Replaces one transaction with another of equal length, so that the header's byte count stays right for plain transfers.
  return withOrder(proposal, [...lane, ...others, others[0] as typeof first], header.sealedCount);
}
