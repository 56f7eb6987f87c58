/** Ends a view that can get neither a QC nor a TC. A validator that has cast a fast vote may never time out, because its vote may be part
 *  of a fast certificate (FC) that finalized the block elsewhere. Instead it signs a *keep vote*. A quorum of keep votes (KC) lets the next
 *  leader build on the block without making it final.
 *
 *  After giving up on the view, we fetch, validate and keep each block that has a fast vote. If our own fast vote is for another block, we
 *  first need a *no-FC proof*: signatures which show that our block cannot have an FC (FF5, FF6, FF7). */

import { hasNoFcWeight, isAgainst, isHeaderSigned } from "../crypto/evidence.ts";
import type { BlockHash, ValidatorIndex } from "../types/ids.ts";
import { SIGNER_UNPROVEN_VIEWS } from "../types/signer/messages.ts";
import type { SignedHeader } from "../types/votes/evidence.ts";
import { thresholdsOf } from "../types/votes/fast_finality.ts";
import type { NoFcProof } from "../types/votes/no_fc_proof.ts";
import type { SignedVote, VotePayload } from "../types/votes/vote.ts";
import type { TreeBlock } from "./block_tree.ts";
import { mayBeFast } from "./fast_blocks.ts";
import { canSign, emit, type Keeping, type Machine, weightOf } from "./machine.ts";
import { isTooOld } from "./old_blocks.ts";
import { earlyByMs } from "./proposal_check.ts";
import { fastVoteOf, validateKeep } from "./safety_rules.ts";
import { cast, signingState } from "./signing.ts";
import { confirmSlot, hasFastVote } from "./vote_flow.ts";

/** A block that is too old is kept only after this long. If no honest validator has voted for it, a TC ends the view before (FF6). */
export const OLD_BLOCK_KEEP_DELAY_MS = 2_000;

/** Signs the keep votes that are possible now. Returns when to retry, if a block is missing or its time is out of bounds. */
export function castKeeps(machine: Machine): number | undefined {
  if (!machine.records.get(machine.view).hasTimedOut || !canSign(machine) || machine.options.fastFromHeight?.() === undefined)
    return undefined;
  const keeping = keepingOf(machine);
  // The keep vote for the block of our own fast vote was sent when we gave up (FF4).
  const own = fastVoteOf(machine.records.get(machine.view));
  let againMs: number | undefined;
  for (const voted of machine.votes.payloads("fastVote", machine.view)) {
    const isOwn = voted.blockHash === own?.blockHash && voted.height === own.height;
    if (isOwn || keeping.kept.has(voted.blockHash) || !hasFastVote(machine, voted)) continue;
    const block = machine.tree.get(voted.blockHash);
    // A block that is still being validated may lack transactions, so it is fetched too.
    const isLacking = block === undefined || block.body === "asked";
    const atMs = isLacking ? fetchFromVoter(machine, keeping, voted) : keepIfValid(machine, keeping, { block, voted });
    if (atMs !== undefined) againMs = Math.min(atMs, againMs ?? atMs);
  }
  return againMs;
}

/** Returns the current view's keep state, and creates it if needed. Call it only after giving up on the view. */
export function keepingOf(machine: Machine): Keeping {
  machine.keeping ??= { sinceMs: machine.nowMs, kept: new Map(), asked: new Map(), hasOwnNoFcProof: false };
  return machine.keeping;
}

/** Requests the block from the view's voters in turn, starting with those that voted for it. Any of them may lie, and we may have no link
 *  to the block's only voter. Returns when to ask the next one (FF7). */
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

/** Signs a keep vote if the block is valid and may be fast. Its header, leader and parent certificate were checked when it was connected,
 *  and a fast block skips no view, so no TC is needed. Returns when to retry if the block's time is out of bounds (FF6). */
function keepIfValid(
  machine: Machine,
  keeping: Keeping,
  { block, voted }: { readonly block: TreeBlock; readonly voted: VotePayload },
): number | undefined {
  const { header } = block.proposal;
  const parent = machine.tree.facts(header.parentHash);
  if (parent === undefined || block.body !== "valid" || header.view !== voted.view || header.height !== voted.height) return undefined;
  if (!mayBeFast(machine, header, parent)) return undefined;
  // The clock check is waived once we have held the block for time − parent.time, so a wrong clock cannot block the view.
  const waivedInMs = block.heldSinceMs + (header.timeMs - parent.timeMs) - machine.nowMs;
  const waitMs = Math.min(earlyByMs(header, parent, machine.wallMs), waivedInMs);
  if (waitMs > 0) return machine.nowMs + waitMs;
  const oldBlockDueMs = keeping.sinceMs + OLD_BLOCK_KEEP_DELAY_MS;
  if (machine.nowMs < oldBlockDueMs && isTooOld(machine, block)) return oldBlockDueMs;
  keeping.hasOwnNoFcProof ||= persistNoFcProof(machine);
  const { blockHash } = block;
  const hasOwnNoFcProof = keeping.hasOwnNoFcProof || isFastVoteDisowned(machine);
  if (!validateKeep(signingState(machine, machine.view), { blockHash, hasOwnNoFcProof }).ok) return undefined;
  castKeep(machine, keeping, { ...voted, kind: "keep" });
  return undefined;
}

/** Signs a keep vote, and remembers it for resending (FF7). */
export function castKeep(machine: Machine, keeping: Keeping, payload: VotePayload): void {
  keeping.kept.set(payload.blockHash, payload);
  cast(machine, payload);
}

/** The verified votes against the block of this fast vote, one per validator: timeouts, and fast votes for other blocks (FF5). */
export function votesAgainst(machine: Machine, payload: VotePayload): ReadonlyMap<ValidatorIndex, SignedVote> {
  const against = new Map<ValidatorIndex, SignedVote>();
  for (const slot of machine.votes.slotsIn(payload.view)) {
    if (isAgainst(slot.vote.ballot, payload) && confirmSlot(machine, slot)) against.set(slot.vote.validator, slot.vote);
  }
  return against;
}

/** True if the weight against the block exceeds the slack, the weight that an FC may lack. An FC would then need an equivocation. */
export function isOpposedBeyondSlack(machine: Machine, payload: VotePayload): boolean {
  return weightOf(machine, votesAgainst(machine, payload).keys()) > thresholdsOf(machine.options.validators).slack;
}

/** Our fast vote of the current view, if another node of this validator cast it, and we know it only from the records of the remote signer
 *  that the nodes share (RS10). */
export function inheritedFastVoteOf({ options, view }: Machine): VotePayload | undefined {
  const record = options.recovered.inherited?.find((each) => each.view === view);
  return record && fastVoteOf(record);
}

/** True if the operator has declared that a hostile node cast our inherited fast vote, and enough weight is against its block. This
 *  replaces a no-FC proof: our validator then counts as faulty in this view, and safety does not rely on its votes (FF19). */
export function isFastVoteDisowned(machine: Machine): boolean {
  const { disownedView } = machine.options.config;
  // A signer lets a node sign a few views in advance, so the declaration covers those views too.
  if (disownedView === undefined || machine.view < disownedView || machine.view > disownedView + SIGNER_UNPROVEN_VIEWS) return false;
  const payload = inheritedFastVoteOf(machine);
  return payload !== undefined && isOpposedBeyondSlack(machine, payload);
}

/** Stores a no-FC proof for the block of our fast vote. Returns false if the verified signatures against it weigh too little (FF5). */
export function persistNoFcProof(machine: Machine): boolean {
  const payload = fastVoteOf(machine.records.get(machine.view));
  if (payload === undefined) return false;
  const against = votesAgainst(machine, payload);
  const proof: NoFcProof = { ballot: payload, votes: [...against.values()], headers: twoHeadersOf(machine, payload.blockHash) };
  if (!hasNoFcWeight(proof, machine.options.validators)) return false;
  // The tree also holds blocks whose signature was never checked, because a certificate named them.
  if (!proof.headers.every((signed) => isHeaderSigned(signed, machine.options))) return false;
  emit(machine, { type: "persistNoFcProof", proof });
  return true;
}

/** If the block's proposer equivocated, returns both signed headers, which count its weight against the block. Otherwise returns none. */
function twoHeadersOf({ tree, view }: Machine, blockHash: BlockHash): readonly SignedHeader[] {
  const block = tree.get(blockHash);
  const other = tree.ofView(view).find((each) => each !== block && each.proposal.header.proposer === block?.proposal.header.proposer);
  if (block === undefined || other === undefined) return [];
  return [block, other].map(({ proposal: { header, signature } }) => ({ header, signature }));
}
