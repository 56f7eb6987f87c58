/** Side-effect-free helpers for strategies: lists of other validators, ballots for blocks, and ballot names. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Epoch, ValidatorIndex } from "../../types/ids.ts";
import { type Ballot, timeoutBallot, type VoteKind } from "../../types/votes/vote.ts";
import type { WireMessage } from "../trace/facts.ts";
import type { ByzantineContext, Outgoing } from "./strategy.ts";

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

export function ballotFor(kind: "vote" | "commit", header: BlockHeader): Ballot {
  return { kind, epoch: header.epoch, view: header.view, height: header.height, blockHash: hashHeader(header) };
}

/** The same block under another kind; a timeout names no block. */
export function withKind(ballot: Ballot, kind: VoteKind): Ballot {
  return kind === "timeout" ? timeoutBallot(Epoch.of(ballot.epoch), ballot.view) : { ...ballot, kind };
}

export function ballotName({ kind, view, height, blockHash }: Ballot): string {
  return `${kind}/${view}/${height}/${blockHash}`;
}

export function isSameBallot(left: Ballot, right: Ballot): boolean {
  return ballotName(left) === ballotName(right);
}

/** `message` as it is. */
export function unchanged(message: WireMessage): readonly Outgoing[] {
  return [{ message, delayMs: 0 }];
}

/** Some of `items`, at least one and, where there are two or more, not all. */
export function properSubset<Item>(items: readonly Item[], context: ByzantineContext): readonly Item[] {
  if (items.length < 2) return items;
  return context.stream.shuffled(items).slice(0, context.stream.between(1, items.length - 1));
}

function range(count: number): readonly ValidatorIndex[] {
  return Array.from({ length: count }, (_, index) => ValidatorIndex.of(index));
}
