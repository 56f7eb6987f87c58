/** Side-effect-free helpers for strategies: lists of other validators, vote payloads for blocks, and vote payload names. */

import { hashHeader } from "../../crypto/hashes.ts";
import { NO_BID } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Epoch, ValidatorIndex } from "../../types/ids.ts";
import { timeoutPayload, type VoteKind, type VotePayload } from "../../types/votes/vote.ts";
import type { WireMessage } from "../trace/events.ts";
import type { Stream } from "../trace/streams.ts";
import type { ByzantineContext, Outgoing } from "./strategy.ts";

/** The kinds of vote payloads that name a block. */
export type BlockKind = Exclude<VoteKind, "timeout">;

const BLOCK_KINDS: readonly BlockKind[] = ["vote", "commit", "fastVote", "keep"];

/** Everybody else, ascending. */
export function othersOf(context: ByzantineContext): readonly ValidatorIndex[] {
  return range(context.count).filter((validator) => validator !== context.self);
}

/** The honest validators, ascending. */
export function honestOf(context: ByzantineContext): readonly ValidatorIndex[] {
  return range(context.count).filter((validator) => !context.byzantineValidators.includes(validator));
}

/** Several Byzantine validators collude to break agreement, whereas a lone one aims for varied behaviour. */
export function isConspiracy(context: ByzantineContext): boolean {
  return context.byzantineValidators.length > 1;
}

export function payloadFor(kind: BlockKind, header: BlockHeader): VotePayload {
  return { kind, epoch: header.epoch, view: header.view, height: header.height, blockHash: hashHeader(header) };
}

/** The vote that honest validators most likely sign for this block. It is a guess, since FF1 also depends on the parent. */
export function voteFor(header: BlockHeader, { isFast }: ByzantineContext): VotePayload {
  const hasContent = header.transactionCount > 0 || header.bidHash !== NO_BID;
  return payloadFor(isFast && hasContent && header.parentView === header.view - 1 ? "fastVote" : "vote", header);
}

/** A vote for the block, and the vote payloads that may follow it. */
export function payloadsFor(header: BlockHeader, context: ByzantineContext): readonly VotePayload[] {
  const vote = voteFor(header, context);
  return [vote, withKind(vote, "commit"), ...(vote.kind === "fastVote" ? [withKind(vote, "keep")] : [])];
}

/** Any kind that names a block and that the chain uses. */
export function sampleKind({ isFast, stream }: ByzantineContext): BlockKind {
  if (isFast) return stream.pick(BLOCK_KINDS);
  return stream.chance(0.5) ? "vote" : "commit";
}

/** For each kind, one that would say more if a signature were taken for it; a commit vote says the most. */
export const CONFUSED_KINDS: Readonly<Record<BlockKind, BlockKind>> = {
  vote: "commit",
  commit: "vote",
  fastVote: "commit",
  keep: "fastVote",
};

/** The same block under another kind; a timeout names no block. */
export function withKind(payload: VotePayload, kind: VoteKind): VotePayload {
  return kind === "timeout" ? timeoutPayload(Epoch.of(payload.epoch), payload.view) : { ...payload, kind };
}

export function voteName({ kind, view, height, blockHash }: VotePayload): string {
  return `${kind}/${view}/${height}/${blockHash}`;
}

export function isSamePayload(left: VotePayload, right: VotePayload): boolean {
  return voteName(left) === voteName(right);
}

/** `message` as it is. */
export function unchanged(message: WireMessage): readonly Outgoing[] {
  return [{ message, delayMs: 0 }];
}

/** Some of `items`, at least one and, where there are two or more, not all. */
export function properSubset<Item>(items: readonly Item[], stream: Stream): readonly Item[] {
  if (items.length < 2) return items;
  return stream.shuffled(items).slice(0, stream.between(1, items.length - 1));
}

function range(count: number): readonly ValidatorIndex[] {
  return Array.from({ length: count }, (_, index) => ValidatorIndex.of(index));
}
