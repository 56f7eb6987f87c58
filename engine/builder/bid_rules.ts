/** Stateless checks of a bid against a block's header and body. The replica checks whatever needs state, keys or other blocks: B2, B5,
 *  and whether the key is live and the builder active. Nothing is verified here; the functions return the checks to run.
 *  B1 The bid is for this block and has not expired.
 *  B3 A bundle is present exactly if the header counts one, and is sealed to the header's key.
 *  B4 The unencrypted part is the one that the bid names, and has only open transactions.
 *  B6 A block that its proposer built names no bid and has no bundle. */

import { bidHashOf, bodyRootOf } from "../../crypto/hashes.ts";
import type { ParsedTransaction, SealCheck, SignatureCheck } from "../../types/application.ts";
import { type Bid, bidSigningBytes, bundleBytesOf, bundleLabelOf, hasBundle, NO_BID } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { fromHex } from "../../types/bytes.ts";
import { type ChainId, ZERO_HASH } from "../../types/ids.ts";
import { TAIL_BYTES_MAX, TAIL_OPERATIONS_MAX, TAIL_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { hasBidShares, type ProtocolRules } from "../../types/protocol_rules.ts";
import { SEALED_SIZE_CLASS_MAX } from "../../types/sealing/envelope.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";

/** The part of a header that a bid has to fit. */
export type HeaderOfBid = Pick<
  BlockHeader,
  "height" | "parentHash" | "view" | "rules" | "keyId" | "bidHash" | "bundleCount" | "transactionCount" | "sealedCount"
>;

export type BidFault =
  /** Violations of B1. */
  | "wrongHeight"
  | "wrongParent"
  | "expired"
  | "wrongHash"
  | "wrongTerms"
  /** Violations of B3. */
  | "malformedBundle"
  | "wrongBundleCount"
  | "wrongKey"
  /** Violations of B4 that the counts alone show. */
  | "wrongTailCount"
  | "tailBeyondLimits"
  /** B6: the header names a bid or counts a bundle, and there is no bid. */
  | "bidMissing";

export type TailFault = "wrongCount" | "sealed" | "wrongBytes" | "wrongGas" | "wrongRoot";

/** Finds an error in a block's bid, or in its absence. Undefined if the stateless checks pass. */
export function faultOfBid(bid: Bid | undefined, header: HeaderOfBid): BidFault | undefined {
  if (bid === undefined) return header.bidHash === NO_BID && header.bundleCount === 0 ? undefined : "bidMissing";
  if (bid.height !== header.height) return "wrongHeight";
  if (bid.parentHash !== header.parentHash) return "wrongParent";
  if (bid.expiryView < header.view) return "expired";
  if (!isOfRules(bid, header.rules)) return "wrongTerms";
  if (!isBundleWellFormed(bid)) return "malformedBundle";
  if (hasBundle(bid) !== (header.bundleCount === 1)) return "wrongBundleCount";
  if (hasBundle(bid) && bid.keyId !== header.keyId) return "wrongKey";
  if (bid.tailCount !== header.transactionCount - header.sealedCount) return "wrongTailCount";
  if (!isTailWithinLimits(bid)) return "tailBeyondLimits";
  return bidHashOf(bid) === header.bidHash ? undefined : "wrongHash";
}

/** Does the bid use only payment terms that these protocol rules allow (B1)? */
export function isOfRules({ share }: Pick<Bid, "share">, rules: ProtocolRules): boolean {
  return (share === undefined) === !hasBidShares(rules);
}

/** Finds an error in the unencrypted part: the transactions after the sealed lane and the bundle (B4). */
export function faultOfTail(
  bid: Pick<Bid, "tailRoot" | "tailCount" | "tailBytes" | "gas">,
  transactions: readonly ParsedTransaction[],
): TailFault | undefined {
  if (transactions.length !== bid.tailCount) return "wrongCount";
  let bytes = 0;
  let gas = 0;
  for (const transaction of transactions) {
    if (transaction.sealed !== undefined) return "sealed";
    bytes += transaction.bytes.length;
    gas += transaction.operationCount;
  }
  if (bytes !== bid.tailBytes) return "wrongBytes";
  if (gas !== bid.gas) return "wrongGas";
  return bodyRootOf(transactions.map(({ hash }) => hash)) === bid.tailRoot ? undefined : "wrongRoot";
}

/** B1: the check that the builder signed it. */
export function signatureCheckOf(domain: SigningDomain, bid: Bid): SignatureCheck {
  return { publicKey: fromHex(bid.builder), message: bidSigningBytes(domain, bid), signature: bid.signature };
}

/** B3: the check that the bundle is a proven ciphertext under its label; undefined without a bundle. */
export function sealCheckOf(chainId: ChainId, bid: Bid): SealCheck | undefined {
  return hasBundle(bid) ? { keyId: bid.keyId, label: bundleLabelOf(chainId, bid), sealed: bid.bundle } : undefined;
}

const BUNDLE_LENGTHS: ReadonlySet<number> = new Set(
  Array.from({ length: SEALED_SIZE_CLASS_MAX + 1 }, (_, sizeClass) => bundleBytesOf(sizeClass)),
);

/** A bundle is either absent, with no key, or has the message length of a size class, with a key. */
function isBundleWellFormed({ bundle, keyId }: Bid): boolean {
  const hasKey = keyId !== (ZERO_HASH as string);
  return bundle.length === 0 ? !hasKey : hasKey && BUNDLE_LENGTHS.has(bundle.length);
}

function isTailWithinLimits({ tailCount, tailBytes, gas }: Bid): boolean {
  return tailCount <= TAIL_TRANSACTIONS_MAX && tailBytes <= TAIL_BYTES_MAX && gas <= TAIL_OPERATIONS_MAX;
}
