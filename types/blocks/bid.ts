/** Bids: what a builder offers a proposer for one block, with a bundle that stays encrypted until the block is final.
 *
 *  A bid commits to the whole block except the sealed lane: the encrypted bundle and the unencrypted part. The signature covers all of it,
 *  and the bundle's label binds the bundle to this bid, so no proposer can move it into another. Types and encodings only: nothing here
 *  hashes, seals or verifies. The rules B1 to B11 are in `engine/builder/SPEC.md`. */

import { assert } from "../assert.ts";
import { concatBytes } from "../bytes.ts";
import { type Codec, defineCodec, HASH_BYTES, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import { columnOf, HashColumn } from "../collections/hash_column.ts";
import type { Sequence } from "../collections/sequence.ts";
import {
  type AccountId,
  type BidHash,
  type BlockHash,
  type BodyRoot,
  type ChainId,
  Height,
  type TransactionHash,
  View,
  ZERO_HASH,
} from "../ids.ts";
import {
  BUNDLE_GROUPS_MAX,
  BUNDLE_TRANSACTIONS_MAX,
  TAIL_BYTES_MAX,
  TAIL_OPERATIONS_MAX,
  TAIL_TRANSACTIONS_MAX,
  TRANSACTION_BYTES_MAX,
} from "../limits.ts";
import { messageBytesOf, SEALED_SIZE_CLASS_MAX } from "../sealing/envelope.ts";
import { type KeyId, SEALING_SIZES } from "../sealing/sealing.ts";
import { type SigningDomain, signingPrefixOf, TAGS } from "../votes/signing.ts";
import type { BuilderShare } from "./builder.ts";

/** Everything that a builder signs, besides chain, epoch and validator set. */
export interface BidContent {
  /** The height of the block bid for, and the hash of that block's parent. */
  readonly height: Height;
  readonly parentHash: BlockHash;
  /** A registered builder: its account, whose Ed25519 key signs. */
  readonly builder: AccountId;
  /** Among a builder's bids for one block, the highest sequence counts. */
  readonly sequence: number;
  /** The guaranteed payment from the builder's bond to the proposer when the block is final, in the smallest unit of the fee asset. */
  readonly value: bigint;
  /** An additional payment that depends on the block's revenue. Undefined exactly in bids under rules 1. */
  readonly share?: BuilderShare | undefined;
  /** The last view whose leader may use the bid. */
  readonly expiryView: View;
  /** The key that the bundle is sealed to; ZERO_HASH without a bundle. */
  readonly keyId: KeyId;
  /** U ‖ Ū ‖ e ‖ z ‖ c ‖ body, as the sealing suite makes it; empty: no bundle. */
  readonly bundle: Uint8Array;
  /** The root over the hashes of the unencrypted part: the open transactions that follow the sealed lane and the bundle. */
  readonly tailRoot: BodyRoot;
  readonly tailCount: number;
  /** Sum of the unencrypted part's encoded transactions, in bytes. */
  readonly tailBytes: number;
  /** The total number of operations in the unencrypted part. */
  readonly gas: number;
}

export interface Bid extends BidContent {
  /** Ed25519 by the builder over `bidSigningBytes`, 64 bytes. */
  readonly signature: Uint8Array;
}

/** A bid as sent to a proposer, with the transaction hashes behind its tail root. */
export interface OfferedBid {
  readonly bid: Bid;
  readonly tailHashes: Sequence<TransactionHash>;
}

/** What a bundle holds: groups of signed open transactions, in order, each group all or none. */
export interface BundleContent {
  readonly groups: readonly (readonly Uint8Array[])[];
}

/** The bid hash in the header of a block that its proposer built. */
export const NO_BID = ZERO_HASH as string as BidHash;

/** Length of a sealed bundle whose message is 256 << sizeClass bytes long. */
export const bundleBytesOf = (sizeClass: number): number => messageBytesOf(sizeClass) + SEALING_SIZES.overhead;
export const BUNDLE_BYTES_MAX = bundleBytesOf(SEALED_SIZE_CLASS_MAX);

/** The most that the bid can take from its builder's bond. */
export const promiseOf = ({ value, share }: Pick<Bid, "value" | "share">): bigint => value + (share?.amount ?? 0n);

/** Does the bid have a bundle to decrypt once its block is final? */
export const hasBundle = (bid: Pick<Bid, "bundle"> | undefined): boolean => bid !== undefined && bid.bundle.length > 0;

const shareType = ssz.container({ amount: ssz.uint128, gain: ssz.uint128 }, "BuilderShare");
const SHARE_BYTES = 32;

const contentFields = {
  height: ssz.uint64,
  parentHash: ssz.bytes(32),
  builder: ssz.bytes(32),
  sequence: ssz.uint64,
  value: ssz.uint128,
  expiryView: ssz.uint64,
  keyId: ssz.bytes(32),
  /** The sealed bundle, followed by the share's amount and gain (16 bytes each) if there is a share. A bundle has the length of a size
   *  class, so its end is known, and bids under rules 1 keep their encoding. */
  bundle: ssz.byteList(BUNDLE_BYTES_MAX + SHARE_BYTES),
  tailRoot: ssz.bytes(32),
  tailCount: ssz.uint32,
  tailBytes: ssz.uint32,
  gas: ssz.uint32,
};
const CONTENT_FIXED_BYTES = 8 * 3 + 32 * 4 + 16 + 4 * 4;

const contentType = ssz.container(contentFields, "BidContent");
export const bidType = ssz.container({ ...contentFields, signature: ssz.bytes(64) }, "Bid");

export const BID_BYTES_MAX = 1 + CONTENT_FIXED_BYTES + 64 + BUNDLE_BYTES_MAX + SHARE_BYTES;

type BidSsz = ReturnType<typeof bidType.defaultValue>;

const contentToSsz = ({ share, ...content }: BidContent) => ({
  ...content,
  bundle: share === undefined ? content.bundle : concatBytes([content.bundle, shareToBytes(share)]),
  parentHash: hashToBytes(content.parentHash),
  builder: hashToBytes(content.builder),
  keyId: hashToBytes(content.keyId),
  tailRoot: hashToBytes(content.tailRoot),
});

export const bidToSsz = (bid: Bid): BidSsz => ({ ...contentToSsz(bid), signature: bid.signature });

/** Rejects bids that are invalid in any context (B4). */
export function bidFromSsz(value: BidSsz): Bid | undefined {
  const isTailBounded = value.tailCount <= TAIL_TRANSACTIONS_MAX && value.tailBytes <= TAIL_BYTES_MAX && value.gas <= TAIL_OPERATIONS_MAX;
  const keyId = hashFromBytes<KeyId>(value.keyId);
  const { bundle, share } = splitShare(value.bundle);
  const isBundleShaped = bundle.length === 0 ? keyId === (ZERO_HASH as string) : isBundleLength(bundle.length);
  const isShareCovered = share === undefined || share.amount <= share.gain;
  if (!isTailBounded || !isBundleShaped || !isShareCovered || value.height === 0) return undefined;
  return {
    ...value,
    bundle,
    ...(share === undefined ? {} : { share }),
    height: Height.of(value.height),
    parentHash: hashFromBytes<BlockHash>(value.parentHash),
    builder: hashFromBytes<AccountId>(value.builder),
    expiryView: View.of(value.expiryView),
    keyId,
    tailRoot: hashFromBytes<BodyRoot>(value.tailRoot),
  };
}

function shareToBytes(share: BuilderShare): Uint8Array {
  const bytes = new Uint8Array(SHARE_BYTES);
  shareType.value_serializeToBytes({ uint8Array: bytes, dataView: new DataView(bytes.buffer) }, 0, { ...share });
  return bytes;
}

function splitShare(field: Uint8Array): { readonly bundle: Uint8Array; readonly share: BuilderShare | undefined } {
  if (field.length === 0 || isBundleLength(field.length) || field.length < SHARE_BYTES) return { bundle: field, share: undefined };
  const bundle = field.subarray(0, field.length - SHARE_BYTES);
  const bytes = field.slice(bundle.length);
  const share = shareType.value_deserializeFromBytes({ uint8Array: bytes, dataView: new DataView(bytes.buffer) }, 0, SHARE_BYTES);
  return { bundle, share };
}

/** Every bundle is padded to a size class, so its length reveals little about its content. */
function isBundleLength(length: number): boolean {
  for (let sizeClass = 0; sizeClass <= SEALED_SIZE_CLASS_MAX; sizeClass++) if (length === bundleBytesOf(sizeClass)) return true;
  return false;
}

/** The encoding of a bid alone, which is what its hash covers. */
export const bidCodec: Codec<Bid> = defineCodec({
  name: "Bid",
  version: 1,
  type: bidType,
  bytesMax: BID_BYTES_MAX,
  toSsz: bidToSsz,
  fromSsz: bidFromSsz,
});

/** The hashes of the unencrypted part travel as one byte string: a list of 8,192 vectors takes ten times as long to read. */
export const offeredBidCodec: Codec<OfferedBid> = defineCodec({
  name: "OfferedBid",
  version: 1,
  type: ssz.container({ bid: bidType, tailHashes: ssz.byteList(TAIL_TRANSACTIONS_MAX * HASH_BYTES) }, "OfferedBid"),
  bytesMax: BID_BYTES_MAX + 8 + TAIL_TRANSACTIONS_MAX * HASH_BYTES,
  toSsz: ({ bid, tailHashes }: OfferedBid) => ({ bid: bidToSsz(bid), tailHashes: columnOf(tailHashes).bytes }),
  fromSsz: (value) => {
    const bid = bidFromSsz(value.bid);
    if (bid === undefined || value.tailHashes.length !== HASH_BYTES * bid.tailCount) return undefined;
    return { bid, tailHashes: new HashColumn(value.tailHashes) };
  },
});

/** Bytes under the builder's Ed25519 signature: tag, domain and expiry view as in all signed bytes (R13), then the whole content. */
export function bidSigningBytes(domain: SigningDomain, bid: BidContent): Uint8Array {
  const value = contentToSsz(bid);
  const content = new Uint8Array(contentType.value_serializedSize(value));
  contentType.value_serializeToBytes({ uint8Array: content, dataView: new DataView(content.buffer) }, 0, value);
  return concatBytes([signingPrefixOf(TAGS.bid, domain, bid.expiryView), content]);
}

const labelType = ssz.container(
  {
    chainId: ssz.bytes(32),
    keyId: ssz.bytes(32),
    builder: ssz.bytes(32),
    height: ssz.uint64,
    parentHash: ssz.bytes(32),
    sequence: ssz.uint64,
    value: ssz.uint128,
  },
  "BundleLabel",
);
export const BUNDLE_LABEL_BYTES: number = TAGS.bundle.length + 32 * 4 + 8 * 2 + 16;

/** The bundle's label (L of the sealing suite). The bundle decrypts only under this builder, block, sequence and value. */
export function bundleLabelOf(
  chainId: ChainId,
  { keyId, builder, height, parentHash, sequence, value }: Pick<Bid, "keyId" | "builder" | "height" | "parentHash" | "sequence" | "value">,
): Uint8Array {
  const label = new Uint8Array(BUNDLE_LABEL_BYTES);
  label.set(TAGS.bundle);
  const fields = {
    chainId: hashToBytes(chainId),
    keyId: hashToBytes(keyId),
    builder: hashToBytes(builder),
    height,
    parentHash: hashToBytes(parentHash),
    sequence,
    value,
  };
  labelType.value_serializeToBytes({ uint8Array: label, dataView: new DataView(label.buffer) }, TAGS.bundle.length, fields);
  return label;
}

/** The unpadded content. What is sealed is the result of `encodeBundle`. */
export const bundleContentCodec: Codec<BundleContent> = defineCodec({
  name: "BundleContent",
  version: 1,
  type: ssz.list(ssz.list(ssz.byteList(TRANSACTION_BYTES_MAX), BUNDLE_TRANSACTIONS_MAX), BUNDLE_GROUPS_MAX),
  bytesMax: messageBytesOf(SEALED_SIZE_CLASS_MAX),
  toSsz: ({ groups }: BundleContent) => groups.map((group) => [...group]),
  fromSsz: (groups) => {
    let count = 0;
    for (const group of groups) count += group.length;
    const isFilled = groups.length > 0 && groups.every((group) => group.length > 0);
    return isFilled && count <= BUNDLE_TRANSACTIONS_MAX ? { groups } : undefined;
  },
});

const LENGTH_BYTES = 4;

/** The size in bytes of a bundle of these groups, before padding. */
export function bundleMessageBytes(groups: BundleContent["groups"]): number {
  let bytes = LENGTH_BYTES + 1;
  for (const group of groups) {
    bytes += 4;
    for (const transaction of group) bytes += 4 + transaction.length;
  }
  return bytes;
}

/** Length of the encoding (uint32) ‖ encoded content ‖ zero bytes up to the smallest size class that holds it. The content must fit the largest. */
export function encodeBundle(content: BundleContent): Uint8Array {
  const encoded = bundleContentCodec.encode(content);
  let sizeClass = 0;
  while (messageBytesOf(sizeClass) < LENGTH_BYTES + encoded.length) sizeClass++;
  assert(sizeClass <= SEALED_SIZE_CLASS_MAX, "a bundle fits the largest size class");
  const message = new Uint8Array(messageBytesOf(sizeClass));
  new DataView(message.buffer).setUint32(0, encoded.length, true);
  message.set(encoded, LENGTH_BYTES);
  return message;
}

/** The content of an opened bundle; undefined when it is not what `encodeBundle` makes, except that a larger size class is allowed. */
export function decodeBundle(message: Uint8Array): BundleContent | undefined {
  if (message.length < LENGTH_BYTES) return undefined;
  const length = new DataView(message.buffer, message.byteOffset, message.byteLength).getUint32(0, true);
  const end = LENGTH_BYTES + length;
  if (end > message.length) return undefined;
  for (let at = end; at < message.length; at++) if (message[at] !== 0) return undefined;
  const decoded = bundleContentCodec.decode(message.subarray(LENGTH_BYTES, end));
  return decoded.ok ? decoded.value : undefined;
}
