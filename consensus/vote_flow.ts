/** Processes incoming votes. R10 only views from the last final one to FUTURE_VIEWS_MAX above ours are kept. R11 a direct link
 *  authenticates its own validator's votes, so their verification is deferred; a relayed vote is verified before it takes a slot, and
 *  never replaces one. R12 two vote payloads of one validator become evidence when both signatures verify. R5 we time out when the leader
 *  does. */

import { areVotesConflicting } from "../crypto/evidence.ts";
import { Height, type ValidatorIndex, ZERO_HASH } from "../types/ids.ts";
import { FUTURE_VIEWS_MAX } from "../types/limits.ts";
import type { Sender } from "../types/sender.ts";
import { isFastKind } from "../types/votes/fast_finality.ts";
import { isRejection, isSkip, namesBlock, rejectionPayload, skipPayload } from "../types/votes/skip.ts";
import { Signers } from "../types/votes/validator_set.ts";
import { type SignedVote, VOTE_KINDS, type VotePayload } from "../types/votes/vote.ts";
import { certifyVotes } from "./certificate_flow.ts";
import { noteShown } from "./forwarding.ts";
import { postponeCheck } from "./link_finality.ts";
import { blame, emit, finalViewOf, isViewOver, leaderOfView, type Machine, penalize, reportEvidence } from "./machine.ts";
import { noteOwnSignature } from "./own_signatures.ts";
import type { Slot } from "./vote_collector.ts";

export function onVote(machine: Machine, from: Sender, vote: SignedVote): void {
  const { ballot, validator } = vote;
  if (ballot.epoch !== machine.epoch || !isPayloadShaped(ballot)) return;
  if (!isReservedKeepShaped(vote)) return;
  if (validator >= machine.options.validators.set.validators.length) return penalize(machine, from, "malformedMessage");
  if (isDirect(from, vote)) noteShown(machine, validator, ballot);
  if (ballot.view < finalViewOf(machine) || ballot.view > machine.view + FUTURE_VIEWS_MAX) return;
  if (isViewOver(machine, ballot.view)) return;
  if (validator === machine.self && from.type !== "self") return void onOwnVote(machine, from, vote);
  if (isDirect(from, vote)) helpLaggard(machine, vote);
  // FF12: otherwise a validator could fill our memory with keeps.
  if (ballot.kind === "keep" && namesBlock(ballot) && !hasFastVote(machine, ballot)) return holdEarlyKeep(machine, from, vote);
  countVote(machine, from, vote);
  if (ballot.kind === "fastVote") countEarlyKeeps(machine, ballot);
}

function countVote(machine: Machine, from: Sender, vote: SignedVote): void {
  const { ballot, validator } = vote;
  const slot = fillSlot(machine, from, vote);
  if (slot === undefined) return;
  machine.lastVoteViews.set(validator, ballot.view);
  considerLeadersTimeout(machine, vote);
  if (isCertificateHeld(machine, ballot) || !machine.votes.hasQuorum(ballot)) return;
  if (isRejection(ballot)) return;
  if (ballot.kind === "fastVote" && !addsCertificate(machine, ballot)) return;
  if (!postponeCheck(machine, ballot)) certifyVotes(machine, ballot);
}

/** FF12: gossip hides a repetition of the same bytes for a long time, so a keep that overtakes its fast vote must not be lost. */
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
export function hasFastVote(machine: Machine, ballot: VotePayload): boolean {
  return machine.votes.slotsFor({ ...ballot, kind: "fastVote" }).some((slot) => confirmSlot(machine, slot));
}

/** Verifies the signature in a slot unless that is done. A wrong one is dropped. */
export function confirmSlot(machine: Machine, slot: Slot): boolean {
  if (!slot.isVerified && !verifySlot(machine, slot)) machine.votes.drop(slot);
  return slot.isVerified;
}

/** FF3: fast votes are aggregated at a quorum, and again at the weight of an FC. */
function addsCertificate({ votes, certificates }: Machine, ballot: VotePayload): boolean {
  const signers = Signers.of(votes.slotsFor(ballot).map(({ vote }) => vote.validator));
  return certificates.compare({ ballot, signers }) === "new";
}

/** Puts the vote into its slot; undefined when it is dropped. */
function fillSlot(machine: Machine, from: Sender, vote: SignedVote): Slot | undefined {
  const { ballot, validator } = vote;
  const direct = isDirect(from, vote);
  const known = machine.votes.slotOf(vote);
  if (known !== undefined) {
    // FF7 asks the sender for the block, so a relayer that came first must not hide the voter.
    if (direct) known.from = from;
    if (!isEvidence(machine, known.vote, vote)) return undefined;
    return resolveConflict(machine, known, { vote, from, isVerified: false });
  }
  if (!direct && isCertificateHeld(machine, ballot)) return undefined;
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

/** R12, FF11: a vote payload of another kind by the same validator that contradicts this one. */
function oppositeSlot(machine: Machine, vote: SignedVote): Slot | undefined {
  for (const kind of VOTE_KINDS) {
    const other = machine.votes.slot(kind, vote.ballot.view, vote.validator);
    if (other !== undefined && isEvidence(machine, other.vote, vote)) return other;
  }
  return undefined;
}

/** FF15: a validator is reported only once, so a pair that the chain does not take yet would shield it from slashing. */
function isEvidence({ options }: Machine, first: SignedVote, second: SignedVote): boolean {
  if (!areVotesConflicting(first, second)) return false;
  return options.fastFromHeight?.() !== undefined || ![first, second].some(({ ballot }) => isFastKind(ballot.kind));
}

/** True if further votes for this vote payload can add nothing. */
function isCertificateHeld(machine: Machine, ballot: VotePayload): boolean {
  if (ballot.view <= finalViewOf(machine)) return true;
  const { kind, view, blockHash } = ballot;
  if (isSkip(ballot)) return machine.certificates.of("timeout", view) !== undefined;
  if (kind === "keep") return machine.certificates.ofBlock(view, blockHash) !== undefined;
  return machine.certificates.of(kind === "fastVote" ? "commit" : kind, view)?.ballot.blockHash === blockHash;
}

/** True for a vote that came over a direct link from its own validator. */
function isDirect(from: Sender, vote: SignedVote): boolean {
  return from.type === "self" || (from.type === "validator" && from.validator === vote.validator);
}

function isPayloadShaped(ballot: VotePayload): boolean {
  const namesNothing = ballot.blockHash === ZERO_HASH && ballot.height === Height.ZERO;
  return (ballot.kind === "timeout") === namesNothing && ballot.view > 0;
}

/** FF12: a validator has one rejection and one skip in a view. */
function isReservedKeepShaped({ ballot, validator }: SignedVote): boolean {
  if (isRejection(ballot)) return ballot.height === rejectionPayload(ballot, validator).height;
  return !isSkip(ballot) || ballot.height === skipPayload(ballot).height;
}

/** Handles a vote with our key from the network: an echo, or another process has our key (failure 10). We never report ourselves. Returns
 *  false if it is forged. */
export function onOwnVote(machine: Machine, from: Sender, vote: SignedVote): boolean {
  const { ballot } = vote;
  if (ballot.view <= finalViewOf(machine) || machine.records.hasSigned(ballot)) return true;
  const isSigned = ballot.epoch === machine.epoch && machine.votes.verify(vote);
  if (isSigned) noteOwnSignature(machine, ballot);
  else penalize(machine, from, "invalidSignature");
  return isSigned;
}

const showsGivingUp = ({ kind }: VotePayload): boolean => kind === "timeout" || kind === "keep";

function considerLeadersTimeout(machine: Machine, { ballot, validator }: SignedVote): void {
  if (!showsGivingUp(ballot) || ballot.view !== machine.view || validator === machine.self) return;
  if (validator === leaderOfView(machine)) machine.shouldTimeOut = true;
}

/** A timeout or keep of a view that we left shows that its sender lacks our certificate: send it again, but not to the
 *  stragglers of a normal view change, and at most once per repetition interval. */
function helpLaggard(machine: Machine, { ballot }: SignedVote): void {
  const { pacemaker, admittedBy, nowMs, options } = machine;
  if (!showsGivingUp(ballot) || ballot.view >= machine.view || admittedBy === undefined) return;
  const idleSinceMs = Math.max(pacemaker.enteredAtMs, machine.helpedAtMs);
  if (nowMs - idleSinceMs < options.config.resendMs) return;
  machine.helpedAtMs = nowMs;
  emit(machine, { type: "broadcastCertificate", certificate: admittedBy });
}
