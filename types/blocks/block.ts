/** Blocks: the header that is hashed and voted on, the proposal that carries it between validators, and the full block
 *  that is stored and served. R1: parent's QC and a TC for every skipped view justify a header; they are not hashed,
 *  since two nodes may hold different aggregates of one vote payload. */

import { type Codec, defineCodec, eitherCodec, HASH_BYTES, ssz } from "../codec.ts";
import { columnOf, HashColumn } from "../collections/hash_column.ts";
import type { Sequence } from "../collections/sequence.ts";
import type { TransactionHash } from "../ids.ts";
import {
  BLOCK_BODY_BYTES_MAX,
  BLOCK_TRANSACTIONS_MAX,
  FRAME_BYTES_MAX,
  INLINE_TIMEOUT_CERTIFICATES_MAX,
  TRANSACTION_BYTES_MAX,
} from "../limits.ts";
import { type InclusionList, LISTS_BYTES_MAX, listsFromSsz, listsToSsz, listsType } from "../sealing/inclusion_list.ts";
import { isParentKind } from "../votes/fast_finality.ts";
import { CERTIFICATE_BYTES, type Certificate, certificateFromSsz, certificateToSsz, certificateType } from "../votes/vote.ts";
import { BID_BYTES_MAX, type Bid, bidFromSsz, bidToSsz, bidType, hasBundle, NO_BID } from "./bid.ts";
import { type BlockHeader, END_BYTES, ENDED_HEADERS, HEADER_BYTES, type HeaderForm, PLAIN_HEADERS } from "./block_header.ts";

export {
  type BlockHeader,
  blockHeaderCodec,
  decryptionCountOf,
  ENDING_HEADERS,
  type EpochEnd,
  type HeaderForm,
  isClosing,
  isTail,
  PLAIN_BLOCK,
  PLAIN_HEADERS,
} from "./block_header.ts";

/** What justifies a header: the parent's QC (absent if the parent is genesis) and the TCs of skipped views, ascending by view. Only the
 *  newest INLINE_TIMEOUT_CERTIFICATES_MAX are included; the rest are fetched by range (R1). */
export interface Justification {
  readonly parentCertificate: Certificate | undefined;
  readonly timeoutCertificates: readonly Certificate[];
}

/** The data that a header's roots commit to. */
export interface ProposalContents {
  /** The sealed lane first, then the open one. SP6: a node holds them as a `HashColumn`. */
  readonly transactionHashes: Sequence<TransactionHash>;
  /** The inclusion lists that the sealed lane was computed from, by validator; empty where the block needs none. */
  readonly lists: readonly InclusionList[];
  /** The builder's bid; absent if the proposer built the block. */
  readonly bid?: Bid | undefined;
}

export interface Proposal extends Justification, ProposalContents {
  readonly header: BlockHeader;
  /** Ed25519 by the proposer over the header's proposal bytes, 64 bytes. */
  readonly signature: Uint8Array;
}

/** A block with everything that is needed to check, execute and serve it again. */
export interface Block extends Justification {
  readonly header: BlockHeader;
  readonly transactions: readonly Uint8Array[];
  readonly lists: readonly InclusionList[];
  readonly bid?: Bid | undefined;
  readonly signature: Uint8Array;
}

const justificationFields = {
  parentCertificate: ssz.list(certificateType, 1),
  timeoutCertificates: ssz.list(certificateType, INLINE_TIMEOUT_CERTIFICATES_MAX),
};

const proposalTypeOf = ({ type: header }: HeaderForm) =>
  ssz.container(
    {
      header,
      ...justificationFields,
      /** Encoded like a list of 32-byte vectors, and read in one piece. */
      transactionHashes: ssz.byteList(HASH_BYTES * BLOCK_TRANSACTIONS_MAX),
      lists: listsType,
      bid: ssz.list(bidType, 1),
      signature: ssz.bytes(64),
    },
    "Proposal",
  );

type ProposalSsz = ReturnType<ReturnType<typeof proposalTypeOf>["defaultValue"]>;
type JustificationSsz = Pick<ProposalSsz, "parentCertificate" | "timeoutCertificates">;

function justificationToSsz(justification: Justification): JustificationSsz {
  const parent = justification.parentCertificate;
  return {
    parentCertificate: parent === undefined ? [] : [certificateToSsz(parent)],
    timeoutCertificates: justification.timeoutCertificates.map(certificateToSsz),
  };
}

function justificationFromSsz(value: JustificationSsz): Justification | undefined {
  const parent = value.parentCertificate[0];
  const parentCertificate = parent === undefined ? undefined : certificateFromSsz(parent);
  if (parent !== undefined && !isParentKind(parentCertificate?.ballot.kind)) return undefined;
  const timeoutCertificates: Certificate[] = [];
  for (const inner of value.timeoutCertificates) {
    const certificate = certificateFromSsz(inner);
    if (certificate?.ballot.kind !== "timeout") return undefined;
    timeoutCertificates.push(certificate);
  }
  return { parentCertificate, timeoutCertificates };
}

const optionalBidToSsz = (bid: Bid | undefined) => (bid === undefined ? [] : [bidToSsz(bid)]);

/** A bid is there exactly when the header names one, and brings a bundle exactly when the header counts one. */
function listsAndBidFromSsz(
  value: Pick<ProposalSsz, "lists" | "bid">,
  header: BlockHeader,
): { readonly lists: readonly InclusionList[]; readonly bid: Bid | undefined } | undefined {
  const lists = listsFromSsz(value.lists);
  const [first] = value.bid;
  const bid = first === undefined ? undefined : bidFromSsz(first);
  const isBidNamed = (bid !== undefined) === (header.bidHash !== NO_BID);
  if (lists === undefined || (first !== undefined && bid === undefined) || !isBidNamed) return undefined;
  return hasBundle(bid) === (header.bundleCount === 1) ? { lists, bid } : undefined;
}

const proposalCodecOf = (version: number, form: HeaderForm): Codec<Proposal> =>
  defineCodec({
    name: "Proposal",
    version,
    type: proposalTypeOf(form),
    bytesMax: FRAME_BYTES_MAX - 2,
    toSsz: (proposal: Proposal) => ({
      header: form.toSsz(proposal.header),
      ...justificationToSsz(proposal),
      transactionHashes: columnOf(proposal.transactionHashes).bytes,
      lists: listsToSsz(proposal.lists),
      bid: optionalBidToSsz(proposal.bid),
      signature: proposal.signature,
    }),
    fromSsz: (value) => {
      const header = form.fromSsz(value.header);
      const justification = justificationFromSsz(value);
      if (header === undefined || justification === undefined) return undefined;
      if (value.transactionHashes.length !== HASH_BYTES * header.transactionCount) return undefined;
      const transactionHashes = new HashColumn(value.transactionHashes);
      const rest = listsAndBidFromSsz(value, header);
      return rest === undefined ? undefined : { header, ...justification, transactionHashes, ...rest, signature: value.signature };
    },
  });

export const proposalCodec: Codec<Proposal> = eitherCodec({
  earlier: proposalCodecOf(3, PLAIN_HEADERS),
  later: proposalCodecOf(4, ENDED_HEADERS),
  needsLater: ({ header }) => header.end !== undefined,
});

const blockTypeOf = ({ type: header }: HeaderForm) =>
  ssz.container(
    {
      header,
      ...justificationFields,
      transactions: ssz.list(ssz.byteList(TRANSACTION_BYTES_MAX), BLOCK_TRANSACTIONS_MAX),
      lists: listsType,
      bid: ssz.list(bidType, 1),
      signature: ssz.bytes(64),
    },
    "Block",
  );

export const BLOCK_BYTES_MAX =
  1 +
  HEADER_BYTES +
  END_BYTES +
  12 +
  64 +
  CERTIFICATE_BYTES * (1 + INLINE_TIMEOUT_CERTIFICATES_MAX) +
  BLOCK_TRANSACTIONS_MAX * 4 +
  4 +
  LISTS_BYTES_MAX +
  4 +
  4 +
  BID_BYTES_MAX +
  BLOCK_BODY_BYTES_MAX;

const blockCodecOf = (version: number, form: HeaderForm, countOf: (header: BlockHeader) => number): Codec<Block> =>
  defineCodec({
    name: "Block",
    version,
    type: blockTypeOf(form),
    bytesMax: BLOCK_BYTES_MAX,
    toSsz: (block: Block) => ({
      header: form.toSsz(block.header),
      ...justificationToSsz(block),
      transactions: [...block.transactions],
      lists: listsToSsz(block.lists),
      bid: optionalBidToSsz(block.bid),
      signature: block.signature,
    }),
    fromSsz: (value) => {
      const header = form.fromSsz(value.header);
      const justification = justificationFromSsz(value);
      if (header === undefined || justification === undefined) return undefined;
      if (value.transactions.length !== countOf(header)) return undefined;
      const rest = listsAndBidFromSsz(value, header);
      return rest === undefined
        ? undefined
        : { header, ...justification, transactions: value.transactions, ...rest, signature: value.signature };
    },
  });

const blockCodecFor = (countOf: (header: BlockHeader) => number): Codec<Block> =>
  eitherCodec({
    earlier: blockCodecOf(3, PLAIN_HEADERS, countOf),
    later: blockCodecOf(4, ENDED_HEADERS, countOf),
    needsLater: ({ header }) => header.end !== undefined,
  });

export const blockCodec: Codec<Block> = blockCodecFor(({ transactionCount }) => transactionCount);
/** For a block whose transactions were taken out of its encoding (block_parts.ts). */
export const emptiedBlockCodec: Codec<Block> = blockCodecFor(() => 0);
