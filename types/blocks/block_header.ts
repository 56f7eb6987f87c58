/** The block header, which is what is hashed and voted on, and its encodings. */

import { assert } from "../assert.ts";
import { type Codec, defineCodec, eitherCodec, hashFromBytes, hashToBytes, ssz } from "../codec.ts";
import {
  type BidHash,
  type BlockHash,
  type BodyRoot,
  Epoch,
  Height,
  type ListsRoot,
  type StateRoot,
  TimestampMs,
  ValidatorIndex,
  type ValidatorSetHash,
  View,
  ZERO_HASH,
} from "../ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_SEALED_MAX, BLOCK_TRANSACTIONS_MAX, VALIDATORS_MAX } from "../limits.ts";
import { FIRST_RULES, type ProtocolRules, protocolRulesOf } from "../protocol_rules.ts";
import type { KeyId } from "../sealing/sealing.ts";
import { NO_BID } from "./bid.ts";

export interface BlockHeader {
  readonly epoch: Epoch;
  readonly height: Height;
  readonly view: View;
  readonly proposer: ValidatorIndex;
  readonly parentHash: BlockHash;
  readonly parentView: View;
  /** R14: max(parent's time + 1 ms, the proposer's clock). */
  readonly timeMs: TimestampMs;
  readonly bodyRoot: BodyRoot;
  readonly transactionCount: number;
  /** Sum of the encoded transactions, in bytes. */
  readonly bodyBytes: number;
  /** The latest height that the proposer had executed, never below the parent's. */
  readonly executedHeight: Height;
  /** State root after `executedHeight`. */
  readonly executedRoot: StateRoot;
  /** How many of the leading transactions form the sealed lane. */
  readonly sealedCount: number;
  /** The root over the inclusion lists that the lane was computed from; ZERO_HASH if there are none. */
  readonly listsRoot: ListsRoot;
  /** The sealing key that was live at `executedHeight`; ZERO_HASH before there is one. A CC over the header proves it to a client. */
  readonly keyId: KeyId;
  /** The hash of the bid whose builder built everything but the sealed lane; ZERO_HASH if the proposer built the block. */
  readonly bidHash: BidHash;
  /** 1 when the bid brings a bundle: opened with the sealed lane, as its last position; else 0. */
  readonly bundleCount: number;
  /** R15: the rules that the block follows, never below its parent's. */
  readonly rules: ProtocolRules;
  /** Set on an epoch's closing block and the tail blocks above it (E4, E5); otherwise undefined. */
  readonly end?: EpochEnd | undefined;
}

export interface EpochEnd {
  /** The validator set of the next epoch. */
  readonly nextSetHash: ValidatorSetHash;
  /** For a tail block, the hash of its closing block. ZERO_HASH in the closing block itself. */
  readonly closingHash: BlockHash;
}

/** E4: the last block of an epoch that can become final. */
export const isClosing = ({ end }: Pick<BlockHeader, "end">): boolean => end?.closingHash === ZERO_HASH;
/** A tail block is empty, and only helps the closing block to become final (E5). */
export const isTail = ({ end }: Pick<BlockHeader, "end">): boolean => end !== undefined && end.closingHash !== ZERO_HASH;

/** Header fields of a block under rules 1 with no sealed lane and no builder. */
export const PLAIN_BLOCK = {
  sealedCount: 0,
  listsRoot: ZERO_HASH as string as ListsRoot,
  keyId: ZERO_HASH as string as KeyId,
  bidHash: NO_BID,
  bundleCount: 0,
  rules: FIRST_RULES,
} as const;

/** What must be opened before a block is executed: its sealed lane, then its bundle. */
export const decryptionCountOf = ({ sealedCount, bundleCount }: Pick<BlockHeader, "sealedCount" | "bundleCount">): number =>
  sealedCount + bundleCount;

const headerFields = {
  epoch: ssz.uint64,
  height: ssz.uint64,
  view: ssz.uint64,
  proposer: ssz.uint16,
  parentHash: ssz.bytes(32),
  parentView: ssz.uint64,
  timeMs: ssz.uint64,
  bodyRoot: ssz.bytes(32),
  transactionCount: ssz.uint32,
  bodyBytes: ssz.uint32,
  executedHeight: ssz.uint64,
  executedRoot: ssz.bytes(32),
  sealedCount: ssz.uint32,
  listsRoot: ssz.bytes(32),
  keyId: ssz.bytes(32),
  bidHash: ssz.bytes(32),
  /** Lowest bit: `bundleCount`. The others: how far `rules` is above the first. */
  flags: ssz.uint8,
};

export const blockHeaderType = ssz.container(headerFields, "BlockHeader");

/** The size of an encoded header without its version byte, and the bytes that an epoch end adds. */
export const HEADER_BYTES = 8 * 6 + 2 + 4 * 3 + 32 * 6 + 1;
export const END_BYTES = 2 * 32;

interface HeaderSsz {
  epoch: number;
  height: number;
  view: number;
  proposer: number;
  parentHash: Uint8Array;
  parentView: number;
  timeMs: number;
  bodyRoot: Uint8Array;
  transactionCount: number;
  bodyBytes: number;
  executedHeight: number;
  executedRoot: Uint8Array;
  sealedCount: number;
  listsRoot: Uint8Array;
  keyId: Uint8Array;
  bidHash: Uint8Array;
  flags: number;
}

export function headerToSsz({ bundleCount, rules, ...header }: BlockHeader): HeaderSsz {
  assert(bundleCount === 0 || bundleCount === 1, "a block brings one bundle at most");
  return {
    ...header,
    parentHash: hashToBytes(header.parentHash),
    bodyRoot: hashToBytes(header.bodyRoot),
    executedRoot: hashToBytes(header.executedRoot),
    listsRoot: hashToBytes(header.listsRoot),
    keyId: hashToBytes(header.keyId),
    bidHash: hashToBytes(header.bidHash),
    flags: bundleCount + 2 * (rules - FIRST_RULES),
  };
}

/** Rejects headers that are invalid in any context. */
export function headerFromSsz(value: HeaderSsz): BlockHeader | undefined {
  const isOrdered = value.parentView < value.view && value.executedHeight < value.height && value.height > 0;
  const isBounded =
    value.proposer < VALIDATORS_MAX && value.transactionCount <= BLOCK_TRANSACTIONS_MAX && value.bodyBytes <= BLOCK_BODY_BYTES_MAX;
  const isLaneWithin = value.sealedCount <= Math.min(value.transactionCount, BLOCK_SEALED_MAX);
  const bidHash = hashFromBytes<BidHash>(value.bidHash);
  const bundleCount = value.flags % 2;
  const rules = protocolRulesOf(FIRST_RULES + Math.floor(value.flags / 2));
  const isBundleNamed = bundleCount === 0 || bidHash !== NO_BID;
  if (!isOrdered || !isBounded || !isLaneWithin || !isBundleNamed || rules === undefined) return undefined;
  return {
    epoch: Epoch.of(value.epoch),
    height: Height.of(value.height),
    view: View.of(value.view),
    proposer: ValidatorIndex.of(value.proposer),
    parentHash: hashFromBytes(value.parentHash),
    parentView: View.of(value.parentView),
    timeMs: TimestampMs.of(value.timeMs),
    bodyRoot: hashFromBytes(value.bodyRoot),
    transactionCount: value.transactionCount,
    bodyBytes: value.bodyBytes,
    executedHeight: Height.of(value.executedHeight),
    executedRoot: hashFromBytes(value.executedRoot),
    sealedCount: value.sealedCount,
    listsRoot: hashFromBytes(value.listsRoot),
    keyId: hashFromBytes(value.keyId),
    bidHash,
    bundleCount,
    rules,
  };
}

/** How a header is encoded inside another message. */
export interface HeaderForm {
  readonly type: typeof blockHeaderType;
  readonly toSsz: (header: BlockHeader) => HeaderSsz;
  readonly fromSsz: (value: HeaderSsz) => BlockHeader | undefined;
}

interface EndSsz {
  nextSetHash: Uint8Array;
  closingHash: Uint8Array;
}

export const PLAIN_HEADERS: HeaderForm = { type: blockHeaderType, toSsz: headerToSsz, fromSsz: headerFromSsz };

/** The form with fields for an epoch end (E37). They are zero in an ordinary header. */
export const ENDING_HEADERS: HeaderForm = {
  type: ssz.container(
    { ...headerFields, nextSetHash: ssz.bytes(32), closingHash: ssz.bytes(32) },
    "EndingBlockHeader",
  ) as unknown as typeof blockHeaderType,
  toSsz(header) {
    const { nextSetHash, closingHash } = header.end ?? { nextSetHash: ZERO_HASH, closingHash: ZERO_HASH };
    const end: EndSsz = { nextSetHash: hashToBytes(nextSetHash), closingHash: hashToBytes(closingHash) };
    return { ...headerToSsz(header), ...end };
  },
  fromSsz(value) {
    const header = headerFromSsz(value);
    const read = value as HeaderSsz & EndSsz;
    const end: EpochEnd = { nextSetHash: hashFromBytes(read.nextSetHash), closingHash: hashFromBytes(read.closingHash) };
    if (header === undefined) return undefined;
    if ((end.nextSetHash as string) !== ZERO_HASH) return { ...header, end };
    return end.closingHash === ZERO_HASH ? header : undefined;
  },
};

/** The form for messages that hold a single epoch-end header. Ordinary headers keep the form that every release reads. */
export const ENDED_HEADERS: HeaderForm = {
  ...ENDING_HEADERS,
  fromSsz(value) {
    const header = ENDING_HEADERS.fromSsz(value);
    return header?.end === undefined ? undefined : header;
  },
};

const headerCodecOf = (version: number, form: HeaderForm): Codec<BlockHeader> =>
  defineCodec({ name: "BlockHeader", version, ...form, bytesMax: 1 + HEADER_BYTES + (form === ENDED_HEADERS ? END_BYTES : 0) });

export const blockHeaderCodec: Codec<BlockHeader> = eitherCodec({
  earlier: headerCodecOf(3, PLAIN_HEADERS),
  later: headerCodecOf(4, ENDED_HEADERS),
  needsLater: ({ end }) => end !== undefined,
});
