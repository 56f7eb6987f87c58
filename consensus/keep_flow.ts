/** Ends a view in which fast votes prevent a TC. After giving the view up, we fetch each block that a fast vote names (FF7) and sign a
 *  keep for it (FF6). If our own fast vote is for another block, that one needs a no-FC proof first (FF5). */

import { hasWeightToBeat, isAgainst, isHeaderSigned } from "../crypto/evidence.ts";
import type { BlockHash, ValidatorIndex } from "../types/ids.ts";
import { SIGNER_UNPROVEN_VIEWS } from "../types/signer/messages.ts";
import type { SignedHeader } from "../types/votes/evidence.ts";
import { thresholdsOf } from "../types/votes/fast_finality.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import type { SignedVote, VotePayload } from "../types/votes/vote.ts";
import type { TreeBlock } from "./block_tree.ts";
import { mayBeFast } from "./fast_blocks.ts";
import { canSign, emit, type Keeping, type Machine, weightOf } from "./machine.ts";
import { earlyByMs } from "./proposal_check.ts";
import { fastVoteOf, validateKeep } from "./safety_rules.ts";
import { cast, signingState } from "./signing.ts";
import { confirmSlot, hasFastVote } from "./vote_flow.ts";

/** Returns when to come back, if a block is missing or too early. */
export function castKeeps(machine: Machine): number | undefined {
  if (!machine.records.get(machine.view).hasTimedOut || !canSign(machine) || machine.options.fastFromHeight?.() === undefined)
    return undefined;
  const keeping = keepingOf(machine);
  // The keep for our own block left when we gave up (FF4).
  const own = fastVoteOf(machine.records.get(machine.view));
  let againMs: number | undefined;
  for (const voted of machine.votes.ballots("fastVote", machine.view)) {
    const isOwn = voted.blockHash === own?.blockHash && voted.height === own.height;
    if (isOwn || keeping.kept.has(voted.blockHash) || !hasFastVote(machine, voted)) continue;
    const block = machine.tree.get(voted.blockHash);
    // Without a validation result, transactions may be missing.
    const isLacking = block === undefined || block.body === "asked";
    const atMs = isLacking ? fetchFromVoter(machine, keeping, voted) : keepIfValid(machine, keeping, { block, voted });
    if (atMs !== undefined) againMs = Math.min(atMs, againMs ?? atMs);
  }
  return againMs;
}

/** Call it only once we have given the view up. */
export function keepingOf(machine: Machine): Keeping {
  machine.keeping ??= { kept: new Map(), asked: new Map(), hasOwnNoFcProof: false };
  return machine.keeping;
}

/** FF7: asks the senders of the view's vote payloads in turn, starting with those that name the block. Any of them may lie, and we may have
 *  no link with its only voter. Returns when the next one is asked. */
function fetchFromVoter(machine: Machine, { asked }: Keeping, voted: VotePayload): number {
  const { votes, nowMs, options, pacemaker } = machine;
  const { blockHash, view } = voted;
  const { count, againMs } = asked.get(blockHash) ?? { count: 0, againMs: nowMs };
  if (nowMs < againMs) return againMs;
  const slots = votes.slotsIn(view).filter(({ from }) => from.type !== "self");
  const turns = [...slots.filter(({ vote }) => vote.ballot.blockHash === blockHash), ...slots];
  const turn = turns[count % turns.length];
  if (turn !== undefined) emit(machine, { type: "fetchVotedBlock", blockHash, from: turn.from });
  // The view cannot end without the block, so a silent peer must not cost `resendMs`.
  const waitMs = Math.min(options.config.resendMs, count < slots.length ? pacemaker.deltaMs / 2 : Number.POSITIVE_INFINITY);
  asked.set(blockHash, { count: count + 1, againMs: nowMs + waitMs });
  return nowMs + waitMs;
}

/** FF6. A connected block of the current view has passed R2's checks of header, leader and parent's certificate, and a fast one skips
 *  no view. Returns when to come back if the block is too early. */
function keepIfValid(
  machine: Machine,
  keeping: Keeping,
  { block, voted }: { readonly block: TreeBlock; readonly voted: VotePayload },
): number | undefined {
  const { header } = block.proposal;
  const parent = machine.tree.facts(header.parentHash);
  if (parent === undefined || block.body !== "valid" || header.view !== voted.view || header.height !== voted.height) return undefined;
  if (!mayBeFast(machine, header, parent)) return undefined;
  const waivedInMs = block.heldSinceMs + (header.timeMs - parent.timeMs) - machine.nowMs;
  const waitMs = Math.min(earlyByMs(header, parent, machine.wallMs), waivedInMs);
  if (waitMs > 0) return machine.nowMs + waitMs;
  keeping.hasOwnNoFcProof ||= persistNoFcProof(machine);
  const { blockHash } = block;
  const hasOwnNoFcProof = keeping.hasOwnNoFcProof || isFastVoteDisowned(machine);
  if (!validateKeep(signingState(machine, machine.view), { blockHash, hasOwnNoFcProof }).ok) return undefined;
  castKeep(machine, keeping, { ...voted, kind: "keep" });
  return undefined;
}

/** Signs a keep, and repeats it while we are stuck (FF7). */
export function castKeep(machine: Machine, keeping: Keeping, ballot: VotePayload): void {
  keeping.kept.set(ballot.blockHash, ballot);
  cast(machine, ballot);
}

/** FF5: one verified vote payload of each validator that is against the block of this fast vote. */
export function opponentsOf(machine: Machine, ballot: VotePayload): ReadonlyMap<ValidatorIndex, SignedVote> {
  const against = new Map<ValidatorIndex, SignedVote>();
  for (const slot of machine.votes.slotsIn(ballot.view)) {
    if (isAgainst(slot.vote.ballot, ballot) && confirmSlot(machine, slot)) against.set(slot.vote.validator, slot.vote);
  }
  return against;
}

/** More than p have voted against the block of this fast vote, so an FC of it needs an equivocation by one of them. */
export function isOpposedBeyondSlack(machine: Machine, ballot: VotePayload): boolean {
  return weightOf(machine, opponentsOf(machine, ballot).keys()) > thresholdsOf(machine.options.validators).slack;
}

/** RS10: our fast vote of the current view, if it came with a remote signer's grant. */
export function inheritedFastVoteOf({ options, view }: Machine): VotePayload | undefined {
  const record = options.recovered.inherited?.find((each) => each.view === view);
  return record && fastVoteOf(record);
}

/** FF19: stands for a no-FC proof. By the operator's word this validator is one of the faulty ones here, so no FC relies on it. */
export function isFastVoteDisowned(machine: Machine): boolean {
  const { disownedView } = machine.options.config;
  if (disownedView === undefined || machine.view < disownedView || machine.view > disownedView + SIGNER_UNPROVEN_VIEWS) return false;
  const ballot = inheritedFastVoteOf(machine);
  return ballot !== undefined && isOpposedBeyondSlack(machine, ballot);
}

/** FF5: returns false unless verified signatures beat the block of our fast vote. */
export function persistNoFcProof(machine: Machine): boolean {
  const ballot = fastVoteOf(machine.records.get(machine.view));
  if (ballot === undefined) return false;
  const against = opponentsOf(machine, ballot);
  const proof: NoFcProof = { ballot, votes: [...against.values()], headers: twoHeadersOf(machine, ballot.blockHash) };
  if (!hasWeightToBeat(proof, machine.options.validators)) return false;
  // The tree also holds blocks whose signature was never checked, because a certificate named them.
  if (!proof.headers.every((signed) => isHeaderSigned(signed, machine.options))) return false;
  emit(machine, { type: "persistBeaten", proof });
  return true;
}

/** The block's header and another one of its proposer and view, or none. */
function twoHeadersOf({ tree, view }: Machine, blockHash: BlockHash): readonly SignedHeader[] {
  const block = tree.get(blockHash);
  const other = tree.ofView(view).find((each) => each !== block && each.proposal.header.proposer === block?.proposal.header.proposer);
  if (block === undefined || other === undefined) return [];
  return [block, other].map(({ proposal: { header, signature } }) => ({ header, signature }));
}
