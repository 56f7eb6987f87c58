/** Z20: whose prepare votes arrive in time at this node. It counts votes that come after a quorum too, since a distant validator is in no
 *  QC and yet would complete the next quorum. It observes the replica's inputs, is bounded, and decides nothing for consensus.
 *
 *  Signatures are not checked, so only a validator's own link speaks for it, and each validator fills only its own records. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { VotingState } from "../../types/rpc/status.ts";
import type { SignedVote } from "../../types/votes/vote.ts";

/** Times are milliseconds of the monotonic clock. */
export interface VoteArrivals {
  /** Call on arrival, since an input can wait long for its step. */
  noteReceived(input: ReplicaInput, nowMs: number): void;
  /** Takes this node's own signatures. */
  noteSigned(input: ReplicaInput, nowMs: number): void;
  /** Another process may be behind a new link, so the earlier votes prove nothing for it. */
  noteLinkUp(link: ValidatorIndex, nowMs: number): void;
  /** By validator index. */
  statesAt(nowMs: number): readonly VotingState[];
  /** The validators that miss too many views to carry a quorum that needs them, although they may be `voting`. */
  intermittentAt(nowMs: number): readonly number[];
}

export interface VoteArrivalsOptions {
  readonly heartbeatMs: number;
  readonly currentSet: () => { readonly epoch: number; readonly validators: readonly { readonly weight: number }[] };
  readonly indexOfLink: (link: ValidatorIndex) => number | undefined;
}

/** The views of this span are looked at, and at least the newest VIEWS_MIN. */
export const VOTING_WINDOW_MS = 10_000;
const VIEWS_MIN = 8;
/** A vote is late this long after those of a third of the weight. No round trip on earth takes half of it. */
export const VOTE_LATE_MS = 1_000;
/** The slowest healthy validator skips the votes of views whose QC reaches it first. */
const VOTED_SHARE_MIN = 0.1;
const MISSED_VIEWS_MIN = 3;
/** Of each validator. */
const RECORDS = { min: 4 * VIEWS_MIN, max: 2_048, keptMs: VOTING_WINDOW_MS + 2 * VOTE_LATE_MS };
/** The states are computed on the thread that votes, however often the RPC is asked. */
const CACHE_MS = 1_000;

interface Sender {
  /** By view: when its prepare vote arrived, and when its own proposal did. */
  readonly votes: Map<number, number>;
  readonly proposals: Map<number, number>;
  linkUpMs: number;
}

/** `atMs`: when prepare votes of more than a third of the weight had arrived, so that an honest validator had a block to vote for. */
interface VotedView {
  readonly view: number;
  readonly atMs: number;
}

/** In how many views a validator's vote came in time, and in how many it did not. */
interface Tally {
  voted: number;
  missed: number;
  /** The missed views since its link came up, and those after its last timely vote. */
  missedOnLink: number;
  missedLately: number;
}

export function createVoteArrivals({ heartbeatMs, currentSet, indexOfLink }: VoteArrivalsOptions): VoteArrivals {
  let known: { readonly epoch: number; readonly senders: readonly Sender[] } | undefined;
  let cached: { readonly atMs: number; readonly tallies: readonly Tally[] } | undefined;

  /** A new epoch renumbers the validators and reuses views. */
  function sendersNow(): readonly Sender[] {
    const { epoch, validators } = currentSet();
    if (known?.epoch === epoch) return known.senders;
    known = { epoch, senders: validators.map(() => ({ votes: new Map(), proposals: new Map(), linkUpMs: Number.NEGATIVE_INFINITY })) };
    cached = undefined;
    return known.senders;
  }

  function noteVote({ validator, ballot: { epoch, view } }: SignedVote, nowMs: number): void {
    const sender = sendersNow()[validator];
    if (sender !== undefined && epoch === known?.epoch) remember(sender.votes, { view, atMs: nowMs });
  }

  function noteProposal({ proposer, epoch, view }: BlockHeader, nowMs: number): void {
    const sender = sendersNow()[proposer];
    if (sender !== undefined && epoch === known?.epoch) remember(sender.proposals, { view, atMs: nowMs });
  }

  function talliesAt(nowMs: number): readonly Tally[] {
    const senders = sendersNow();
    if (cached !== undefined && nowMs - cached.atMs < CACHE_MS) return cached.tallies;
    const weights = currentSet().validators.map(({ weight }) => weight);
    const views = latestVotedViews(senders, weights);
    const idleMs = nowMs - (views[0]?.atMs ?? nowMs);
    const isCurrent = idleMs <= heartbeatMs + VOTING_WINDOW_MS;
    // On an idle chain, a validator that has returned cannot make up for the views that it missed while it was away.
    const viewsOf = ({ linkUpMs }: Sender) => (idleMs > VOTING_WINDOW_MS ? views.filter(({ atMs }) => atMs >= linkUpMs) : views);
    cached = { atMs: nowMs, tallies: senders.map((sender) => tallyOf(sender, isCurrent ? viewsOf(sender) : [], nowMs)) };
    return cached.tallies;
  }

  return {
    noteReceived(input, nowMs) {
      if ((input.type !== "vote" && input.type !== "proposal") || input.from.type !== "validator") return;
      const link = input.from.validator;
      if (input.type === "proposal") {
        if (indexOfLink(link) === input.proposal.header.proposer) noteProposal(input.proposal.header, nowMs);
      } else if (isPrepareVote(input.vote) && indexOfLink(link) === input.vote.validator) noteVote(input.vote, nowMs);
    },
    noteSigned(input, nowMs) {
      if (input.type === "signedProposal") noteProposal(input.proposal.header, nowMs);
      if (input.type === "signedVote" && isPrepareVote(input.vote)) noteVote(input.vote, nowMs);
    },
    noteLinkUp(link, nowMs) {
      const sender = sendersNow()[indexOfLink(link) ?? -1];
      if (sender !== undefined) sender.linkUpMs = nowMs;
      cached = undefined;
    },
    statesAt: (nowMs) => talliesAt(nowMs).map(stateOf),
    intermittentAt: (nowMs) => talliesAt(nowMs).flatMap((tally, validator) => (isIntermittent(tally) ? [validator] : [])),
  };
}

const isPrepareVote = ({ ballot: { kind } }: SignedVote): boolean => kind === "vote" || kind === "fastVote";

function remember(arrivals: Map<number, number>, { view, atMs }: VotedView): void {
  if (arrivals.has(view)) return;
  arrivals.set(view, atMs);
  for (const [oldView, oldMs] of arrivals) {
    if (arrivals.size <= RECORDS.min || (arrivals.size <= RECORDS.max && atMs - oldMs <= RECORDS.keptMs)) return;
    arrivals.delete(oldView);
  }
}

/** Newest first. A view that failed counts too, since the missing votes may be why. */
function latestVotedViews(senders: readonly Sender[], weights: readonly number[]): readonly VotedView[] {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const arrivals = senders.flatMap(({ votes }, index) => [...votes].map(([view, atMs]) => ({ view, atMs, weight: weights[index] ?? 0 })));
  const votedWeights = new Map<number, number>();
  const views: VotedView[] = [];
  for (const arrival of arrivals.sort((left, right) => left.atMs - right.atMs)) {
    const before = votedWeights.get(arrival.view) ?? 0;
    votedWeights.set(arrival.view, before + arrival.weight);
    if (3 * before <= total && 3 * (before + arrival.weight) > total) views.push(arrival);
  }
  const newestMs = views.at(-1)?.atMs ?? 0;
  return views.reverse().filter(({ atMs }, position) => position < VIEWS_MIN || newestMs - atMs <= VOTING_WINDOW_MS);
}

/** A validator's own views are left out, since it votes for its own block whatever its clock or its links are like. */
function tallyOf({ votes, proposals, linkUpMs }: Sender, views: readonly VotedView[], nowMs: number): Tally {
  const tally = { voted: 0, missed: 0, missedOnLink: 0, missedLately: 0 };
  for (const { view, atMs } of views) {
    if (proposals.has(view)) continue;
    const votedMs = votes.get(view);
    if ((votedMs ?? nowMs) - atMs > VOTE_LATE_MS) {
      tally.missed++;
      if (atMs >= linkUpMs) tally.missedOnLink++;
      if (tally.voted === 0) tally.missedLately++;
    } else if (votedMs !== undefined && votedMs >= linkUpMs) tally.voted++;
  }
  return tally;
}

function stateOf({ voted, missed }: Tally): VotingState {
  if (voted > 0 && voted >= VOTED_SHARE_MIN * (voted + missed)) return "voting";
  return missed >= MISSED_VIEWS_MIN ? "silent" : "unknown";
}

/** Views from before the link do not count, so that a validator that has just been restarted does not hold up the next restart. */
const isIntermittent = ({ voted, missedOnLink, missedLately }: Tally): boolean => missedOnLink > voted || missedLately >= MISSED_VIEWS_MIN;
