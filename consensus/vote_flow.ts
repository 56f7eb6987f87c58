/** Processes incoming votes, for views from the last final one to the current one + FUTURE_VIEWS_MAX (R10). A direct link authenticates its
 *  validator's votes, so their verification is deferred. A relayed vote is verified before it takes a slot (R11). Two conflicting votes of
 *  one validator become evidence if both signatures verify (R12). We time out when the leader does (R5).
 *
 *  With fast finality, a quorum of *fast votes* is a quorum certificate (QC), and those of nearly all validators are a fast certificate
 *  (FC), which finalizes the block. A fast voter gives a view up with a *keep vote* instead of a timeout (keep_flow.ts). */

import { areVotesConflicting } from "../crypto/evidence.ts";
import { Height, type ValidatorIndex, ZERO_HASH } from "../types/ids.ts";
import { FUTURE_VIEWS_MAX } from "../types/limits.ts";
import type { Sender } from "../types/sender.ts";
import { isFastKind } from "../types/votes/fast_finality.ts";
import { isRejection, isSkip, namesBlock, rejectionPayload, skipPayload } from "../types/votes/skip.ts";
import { Signers } from "../types/votes/validator_set.ts";
import { type SignedVote, VOTE_KINDS, type VotePayload } from "../types/votes/vote.ts";
import { certifyVotes } from "./certificate_flow.ts";
import { noteSentByPeer } from "./forwarding.ts";
import { postponeCheck } from "./link_finality.ts";
import { blame, emit, finalViewOf, isViewOver, leaderOfView, type Machine, penalize, reportEvidence } from "./machine.ts";
import { noteOwnSignature } from "./own_signatures.ts";
import type { Slot } from "./vote_collector.ts";

export function onVote(machine: Machine, from: Sender, vote: SignedVote): void {
  const { ballot: payload, validator } = vote;
  if (payload.epoch !== machine.epoch || !isPayloadShaped(payload)) return;
  if (!isReservedKeepShaped(vote)) return;
  if (validator >= machine.options.validators.set.validators.length) return penalize(machine, from, "malformedMessage");
  if (isDirect(from, vote)) noteSentByPeer(machine, validator, payload);
  if (payload.view < finalViewOf(machine) || payload.view > machine.view + FUTURE_VIEWS_MAX) return;
  if (isViewOver(machine, payload.view)) return;
  if (validator === machine.self && from.type !== "self") return void onOwnVote(machine, from, vote);
  if (isDirect(from, vote)) helpLaggard(machine, vote);
  // A keep vote takes a slot only if its block has a fast vote, or a validator could fill our memory with keep votes (FF12).
  if (payload.kind === "keep" && namesBlock(payload) && !hasFastVote(machine, payload)) return holdEarlyKeep(machine, from, vote);
  countVote(machine, from, vote);
  if (payload.kind === "fastVote") countEarlyKeeps(machine, payload);
}

function countVote(machine: Machine, from: Sender, vote: SignedVote): void {
  const { ballot: payload, validator } = vote;
  const slot = fillSlot(machine, from, vote);
  if (slot === undefined) return;
  machine.lastVoteViews.set(validator, payload.view);
  considerLeadersTimeout(machine, vote);
  if (isCertificateHeld(machine, payload) || !machine.votes.hasQuorum(payload)) return;
  // Rejections only announce that a block is invalid, and form no certificate (skip_flow.ts).
  if (isRejection(payload)) return;
  if (payload.kind === "fastVote" && !addsCertificate(machine, payload)) return;
  // Commit votes from a quorum's own links may finalize a block before their signatures are verified (link_finality.ts).
  if (!postponeCheck(machine, payload)) certifyVotes(machine, payload);
}

/** Holds a keep vote that has overtaken the fast vote for its block. Dropping it could lose it, because gossip discards a resent copy as a
 *  duplicate (FF12). */
function holdEarlyKeep(machine: Machine, from: Sender, vote: SignedVote): void {
  const { view } = vote.ballot;
  const held = machine.earlyKeeps.get(view) ?? new Map<ValidatorIndex, Slot>();
  if (view < machine.view || held.has(vote.validator)) return;
  const slot: Slot = { vote, from, isVerified: false };
  if (isDirect(from, vote) || verifySlot(machine, slot)) machine.earlyKeeps.set(view, held.set(vote.validator, slot));
}

function countEarlyKeeps(machine: Machine, fastVote: VotePayload): void {
  const held = machine.earlyKeeps.get(fastVote.view);
  if (held === undefined) return;
  for (const { from, vote } of held.values()) {
    if (!hasFastVote(machine, vote.ballot)) continue;
    held.delete(vote.validator);
    countVote(machine, from, vote);
  }
}

/** Whether a verified fast vote names the block of this vote payload. */
export function hasFastVote(machine: Machine, payload: VotePayload): boolean {
  return machine.votes.slotsFor({ ...payload, kind: "fastVote" }).some((slot) => confirmSlot(machine, slot));
}

/** Returns whether the slot's signature is valid, and verifies it only once. A wrong one is dropped. */
export function confirmSlot(machine: Machine, slot: Slot): boolean {
  if (!slot.isVerified && !verifySlot(machine, slot)) machine.votes.drop(slot);
  return slot.isVerified;
}

/** True if the fast votes held would give a new certificate. That happens at a quorum (QC), and again at the weight of an FC (FF3). */
function addsCertificate({ votes, certificates }: Machine, payload: VotePayload): boolean {
  const signers = Signers.of(votes.slotsFor(payload).map(({ vote }) => vote.validator));
  return certificates.compare({ ballot: payload, signers }) === "new";
}

/** Puts the vote into its slot; undefined when it is dropped. */
function fillSlot(machine: Machine, from: Sender, vote: SignedVote): Slot | undefined {
  const { ballot: payload, validator } = vote;
  const direct = isDirect(from, vote);
  const known = machine.votes.slotOf(vote);
  if (known !== undefined) {
    // A missing block is requested from the slot's sender, so the voter itself replaces a relayer that came first (FF7).
    if (direct) known.from = from;
    if (!isEvidence(machine, known.vote, vote)) return undefined;
    return resolveConflict(machine, known, { vote, from, isVerified: false });
  }
  if (!direct && isCertificateHeld(machine, payload)) return undefined;
  const slot: Slot = { vote, from, isVerified: from.type === "self" };
  const mustVerify = !slot.isVerified && (!direct || machine.suspects.has(validator));
  if (mustVerify && !verifySlot(machine, slot)) return undefined;
  machine.votes.put(slot);
  const opposite = oppositeSlot(machine, vote);
  if (opposite !== undefined && resolveConflict(machine, opposite, slot) === undefined && !slot.isVerified) return undefined;
  return slot;
}

/** Verifies both of two conflicting vote payloads before reporting anybody. Returns `later` only if the earlier one was forged, so that it
 *  counts instead. */
function resolveConflict(machine: Machine, earlier: Slot, later: Slot): Slot | undefined {
  if (machine.accused.has(later.vote.validator)) return undefined;
  if (!confirmSlot(machine, later)) return undefined;
  earlier.isVerified ||= machine.votes.verify(earlier.vote);
  if (earlier.isVerified) {
    reportEvidence(machine, { type: "doubleVote", first: earlier.vote, second: later.vote });
    if (isDirect(later.from, later.vote)) penalize(machine, later.from, "equivocation");
    return undefined;
  }
  machine.votes.drop(earlier);
  blame(machine, earlier);
  if (machine.votes.slotOf(later.vote) === undefined) machine.votes.put(later);
  return later;
}

/** Verifies one signature; a wrong one is its sender's fault. */
function verifySlot(machine: Machine, slot: Slot): boolean {
  slot.isVerified = machine.votes.verify(slot.vote);
  if (!slot.isVerified) blame(machine, slot);
  return slot.isVerified;
}

/** Finds a vote of the same validator and view that contradicts this one (R12, FF11). */
function oppositeSlot(machine: Machine, vote: SignedVote): Slot | undefined {
  for (const kind of VOTE_KINDS) {
    const other = machine.votes.slot(kind, vote.ballot.view, vote.validator);
    if (other !== undefined && isEvidence(machine, other.vote, vote)) return other;
  }
  return undefined;
}

/** True for two conflicting votes that the chain would accept as evidence. Fast and keep votes count only once fast finality is on: a
 *  validator is reported only once, so an unusable pair would shield it from slashing (FF15). */
function isEvidence({ options }: Machine, first: SignedVote, second: SignedVote): boolean {
  if (!areVotesConflicting(first, second)) return false;
  return options.fastFromHeight?.() !== undefined || ![first, second].some(({ ballot }) => isFastKind(ballot.kind));
}

/** True if further votes for this vote payload can add nothing. */
function isCertificateHeld(machine: Machine, payload: VotePayload): boolean {
  if (payload.view <= finalViewOf(machine)) return true;
  const { kind, view, blockHash } = payload;
  if (isSkip(payload)) return machine.certificates.of("timeout", view) !== undefined;
  if (kind === "keep") return machine.certificates.ofBlock(view, blockHash) !== undefined;
  return machine.certificates.of(kind === "fastVote" ? "commit" : kind, view)?.ballot.blockHash === blockHash;
}

/** True for a vote that came over a direct link from its own validator. */
function isDirect(from: Sender, vote: SignedVote): boolean {
  return from.type === "self" || (from.type === "validator" && from.validator === vote.validator);
}

function isPayloadShaped(payload: VotePayload): boolean {
  const namesNothing = payload.blockHash === ZERO_HASH && payload.height === Height.ZERO;
  return (payload.kind === "timeout") === namesNothing && payload.view > 0;
}

/** Rejections and skips are keep votes for reserved hashes. Their height is fixed too, so that a validator can fill only one slot with each
 *  in a view (FF12). */
function isReservedKeepShaped({ ballot: payload, validator }: SignedVote): boolean {
  if (isRejection(payload)) return payload.height === rejectionPayload(payload, validator).height;
  return !isSkip(payload) || payload.height === skipPayload(payload).height;
}

/** Handles a vote with our key from the network: an echo, or another process has our key (R17). We never report ourselves. Returns
 *  false if it is forged. */
export function onOwnVote(machine: Machine, from: Sender, vote: SignedVote): boolean {
  const payload = vote.ballot;
  if (payload.view <= finalViewOf(machine) || machine.records.hasSigned(payload)) return true;
  const isSigned = payload.epoch === machine.epoch && machine.votes.verify(vote);
  if (isSigned) noteOwnSignature(machine, payload);
  else penalize(machine, from, "invalidSignature");
  return isSigned;
}

const showsGivingUp = ({ kind }: VotePayload): boolean => kind === "timeout" || kind === "keep";

/** A leader that has given up its own view will not propose in it, so we need not wait for our deadline (R5). */
function considerLeadersTimeout(machine: Machine, { ballot: payload, validator }: SignedVote): void {
  if (!showsGivingUp(payload) || payload.view !== machine.view || validator === machine.self) return;
  if (validator === leaderOfView(machine)) machine.shouldTimeOut = true;
}

/** A timeout or keep vote for a past view shows that its sender lacks the certificate by which we entered ours, so we resend that. It
 *  happens only after `resendMs` in the view, to ignore the stragglers of a normal view change, and at most once per `resendMs`. */
function helpLaggard(machine: Machine, { ballot: payload }: SignedVote): void {
  const { pacemaker, admittedBy, nowMs, options } = machine;
  if (!showsGivingUp(payload) || payload.view >= machine.view || admittedBy === undefined) return;
  const idleSinceMs = Math.max(pacemaker.enteredAtMs, machine.helpedAtMs);
  if (nowMs - idleSinceMs < options.config.resendMs) return;
  machine.helpedAtMs = nowMs;
  emit(machine, { type: "broadcastCertificate", certificate: admittedBy });
}
