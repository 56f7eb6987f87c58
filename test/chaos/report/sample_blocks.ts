/** Votes, certificates and blocks for the tests of reports, made from small numbers. */

import { type Block, type BlockHeader, PLAIN_BLOCK, type Proposal } from "../../../types/blocks/block.ts";
import {
  type BlockHash,
  type BodyRoot,
  Epoch,
  Height,
  type StateRoot,
  TimestampMs,
  type TransactionHash,
  ValidatorIndex,
  View,
} from "../../../types/ids.ts";
import type { Certificate, SignedVote, VoteKind } from "../../../types/votes/vote.ts";

/** A hash whose first digits are those of `value`. */
export function hashOf<Hash extends string = BlockHash>(value: number): Hash {
  return value.toString(16).padStart(8, "0").padEnd(64, "5") as Hash;
}

/** `length` bytes that depend on `value`. */
export function bytesOf(value: number, length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (value * 31 + index * 7) & 0xff);
}

export function voteOf(
  kind: VoteKind,
  {
    view,
    height,
    block,
    validator,
  }: { readonly view: number; readonly height: number; readonly block: number; readonly validator: number },
): SignedVote {
  const ballot = { kind, epoch: Epoch.of(1), view: View.of(view), height: Height.of(height), blockHash: hashOf(block) };
  return { ballot, validator: ValidatorIndex.of(validator), signature: bytesOf(view * 64 + validator, 96) };
}

export function certificateOf(
  kind: VoteKind,
  { view, height, block }: { readonly view: number; readonly height: number; readonly block: number },
): Certificate {
  const ballot = { kind, epoch: Epoch.of(1), view: View.of(view), height: Height.of(height), blockHash: hashOf(block) };
  return { ballot, signers: bytesOf(7, 8), signature: bytesOf(view, 96) };
}

export interface HeaderFields {
  readonly height: number;
  readonly view: number;
  readonly proposer: number;
  readonly parent: number;
  readonly parentView: number;
  readonly timeMs: number;
}

export function headerOf({ height, view, proposer, parent, parentView, timeMs }: HeaderFields): BlockHeader {
  return {
    epoch: Epoch.of(1),
    height: Height.of(height),
    view: View.of(view),
    proposer: ValidatorIndex.of(proposer),
    parentHash: hashOf(parent),
    parentView: View.of(parentView),
    timeMs: TimestampMs.of(timeMs),
    bodyRoot: hashOf<BodyRoot>(view + 1_000),
    transactionCount: 2,
    bodyBytes: 300,
    executedHeight: Height.of(height - 1),
    executedRoot: hashOf<StateRoot>(height + 2_000),
    ...PLAIN_BLOCK,
  };
}

export function proposalOf(fields: HeaderFields): Proposal {
  return {
    header: headerOf(fields),
    parentCertificate: certificateOf("vote", { view: fields.parentView, height: fields.height - 1, block: fields.parent }),
    timeoutCertificates: [certificateOf("timeout", { view: fields.parentView + 1, height: 0, block: 0 })],
    transactionHashes: [hashOf<TransactionHash>(31), hashOf<TransactionHash>(32)],
    lists: [],
    signature: bytesOf(fields.view, 64),
  };
}

export function blockOf(fields: HeaderFields): Block {
  const { transactionHashes: _, ...rest } = proposalOf(fields);
  return { ...rest, transactions: [bytesOf(1, 150), bytesOf(2, 150)] };
}
