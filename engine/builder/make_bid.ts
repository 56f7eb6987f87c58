/** From packed content to a signed bid: roots, sealed bundle, signature. */

import { bidHashOf, bodyRootOf } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { type BidContent, bidSigningBytes, bundleLabelOf, encodeBundle, type OfferedBid } from "../../types/blocks/bid.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import { hashesOf } from "../../types/collections/hash_column.ts";
import { type BidHash, View, ZERO_HASH } from "../../types/ids.ts";
import { hasBidShares, type ProtocolRules } from "../../types/protocol_rules.ts";
import type { KeyId, SealingKey } from "../../types/sealing/sealing.ts";
import type { BuilderOptions } from "./interface.ts";
import type { BidContents } from "./packing.ts";

/** The seed σ and the input of the proof's nonce. */
export const RANDOMNESS_BYTES = 64;

/** The guaranteed payment of a bid: just enough to be able to win, so that the rest of the offer can depend on the block's revenue. */
const VALUE_MIN = 1n;

/** Splits an offer into a guaranteed value and a share. A builder cannot know whether others' transactions will succeed, since earlier
 *  ones may change the state. So the expected revenue is promised as a share, and only an offer beyond it is guaranteed. */
export function termsOf({
  offer,
  gain,
  rules,
}: {
  readonly offer: bigint;
  readonly gain: bigint;
  readonly rules: ProtocolRules;
}): BidTerms {
  if (!hasBidShares(rules)) return { value: offer };
  const amount = offer - VALUE_MIN < gain ? offer - VALUE_MIN : gain;
  return { value: offer - amount, share: { amount, gain } };
}

export type BidTerms = Pick<BidContent, "value" | "share">;

export interface BidRequest {
  readonly opportunity: Opportunity;
  readonly packed: BidContents;
  readonly sequence: number;
  readonly terms: BidTerms;
  readonly key: SealingKey | undefined;
  readonly randomness: Uint8Array;
}

export function makeBid(options: BuilderOptions, request: BidRequest): { readonly offered: OfferedBid; readonly bidHash: BidHash } {
  const { account, domain, limits } = options;
  const { opportunity, packed, sequence, terms } = request;
  const { height, parentHash, view } = opportunity;
  const tailHashes = hashesOf(packed.tail);
  const slot = { height, parentHash, builder: account, sequence, value: terms.value };
  const content: BidContent = {
    ...slot,
    ...terms,
    ...sealBundle(options, request, slot),
    expiryView: View.plus(view, limits.expiryViews),
    tailRoot: bodyRootOf(tailHashes),
    tailCount: tailHashes.length,
    tailBytes: packed.tailBytes,
    gas: packed.gas,
  };
  const bid = { ...content, signature: options.sign(bidSigningBytes(domain, content)) };
  return { offered: { bid, tailHashes }, bidHash: bidHashOf(bid) };
}

function sealBundle(
  { domain, suite }: BuilderOptions,
  { packed, key, randomness }: BidRequest,
  slot: Pick<BidContent, "height" | "parentHash" | "builder" | "sequence" | "value">,
): Pick<BidContent, "keyId" | "bundle"> {
  if (packed.groups.length === 0) return { keyId: ZERO_HASH as string as KeyId, bundle: new Uint8Array(0) };
  assert(suite !== undefined, "groups are packed only where they can be sealed");
  assert(key !== undefined, "groups are packed only where there is a key");
  assert(randomness.length === RANDOMNESS_BYTES, "a bundle is sealed with RANDOMNESS_BYTES fresh bytes");
  const { keyId, publicKey } = key;
  const message = encodeBundle({ groups: packed.groups.map((group) => group.map(({ bytes }) => bytes)) });
  const label = bundleLabelOf(domain.chainId, { ...slot, keyId });
  return { keyId, bundle: suite.seal({ publicKey, label, message, randomness }) };
}
