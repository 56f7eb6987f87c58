/** Decides what to sign at the end of each step: commit votes, the timeout, the vote and our own proposal. Each decision consults the
 *  safety rules by itself, then persists the record, and only then casts (R1, R2, R4, R5, R9).
 *
 *  Nothing is signed before the startup double-sign check has ended, in which peers report our earlier signatures. A quorum certificate
 *  (QC) certifies a block, a commit certificate (CC) finalizes it, and a timeout certificate (TC) skips a view. */

import { hashHeader } from "../crypto/hashes.ts";
import { assert } from "../types/assert.ts";
import type { BlockHeader, Justification, ProposalContents } from "../types/blocks/block.ts";
import { Height, type TimestampMs, View } from "../types/ids.ts";
import { INLINE_TIMEOUT_CERTIFICATES_MAX, RANGE_CERTIFICATES_MAX } from "../types/limits.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import type { ParentFacts, TreeBlock } from "./block_tree.ts";
import { isFastBlock } from "./fast_blocks.ts";
import { bestParentOf, canSign, emit, finalViewOf, leaderUnder, type Machine, persist } from "./machine.ts";
import { isStandIn, isTooOld, noteRefusal, timeOfOwnBlock } from "./old_blocks.ts";
import { earlyByMs, rulesOfChild } from "./proposal_check.ts";
import { payloadOnGivingUp, type SigningState, validateCommit, validatePropose, validateTimeout, validateVote } from "./safety_rules.ts";
import { isCommitInherited } from "./takeover.ts";

/** The longest wait before a clock that is out of range is checked again. */
const CLOCK_RECHECK_MS_MAX = 1_000;

/** Signs a commit vote for each QC whose block is now held and valid, however far the view has advanced (R4). */
export function castCommitVotes(machine: Machine): void {
  // Commit votes stay pending until we may sign, since finality may need them and nothing else would trigger them again (R16).
  if (machine.self !== undefined && !machine.doubleSignCheck.isOver) return;
  for (const view of machine.pendingCommits) {
    const quorum = machine.certificates.of("vote", view);
    const block = quorum === undefined ? undefined : machine.tree.get(quorum.ballot.blockHash);
    const isCommitted = machine.certificates.of("commit", view) !== undefined;
    if (quorum === undefined || isCommitted || !canSign(machine)) {
      machine.pendingCommits.delete(view);
      continue;
    }
    if (block?.isConnected !== true || block.body !== "valid" || block.proposal.header.height !== quorum.ballot.height) continue;
    machine.pendingCommits.delete(view);
    const { blockHash, height } = quorum.ballot;
    const payload = { kind: "commit", epoch: machine.epoch, view, height, blockHash } as const;
    // A standby that took over may have this vote on record already. The safety rules refuse a second one, so it is only resent.
    if (isCommitInherited(machine, payload)) emit(machine, { type: "castVote", ballot: payload, isResend: true });
    if (!validateCommit(signingState(machine, view), blockHash).ok) continue;
    persist(machine, view, { committedHash: blockHash, committedHeight: height });
    cast(machine, payload);
  }
}

/** Gives up on the current view if the safety rules allow it, with a timeout or, after a fast vote, a keep vote (R5, FF4). */
export function castTimeout(machine: Machine): void {
  if (!canSign(machine) || !validateTimeout(signingState(machine, machine.view)).ok) return;
  persist(machine, machine.view, { hasTimedOut: true });
  cast(machine, payloadOnGivingUp(machine.records.get(machine.view)));
}

/** Votes for the current view's first connected proposal, once its body is valid and every view that it skips has a TC. Returns when to
 *  retry if the block's time is too far ahead of our clock (R2, R14). */
export function castVoteForProposal(machine: Machine): number | undefined {
  if (!canSign(machine) || !validateVote(signingState(machine, machine.view)).ok) return undefined;
  const block = candidateOf(machine);
  if (block === undefined) return undefined;
  const { header } = block.proposal;
  const missing = machine.certificates.firstMissingTimeout(header);
  if (missing !== undefined) {
    askForTimeouts(machine, missing, View.previous(header.view));
    return undefined;
  }
  if (block.body !== "valid") return undefined;
  const earlyMs = earlyByMs(header, parentOf(machine, block), machine.wallMs);
  if (earlyMs > 0) machine.timeFloor.noteEarly(header.view);
  if (earlyMs > 0) return clockRecheckAtMs(machine, earlyMs);
  if (isTooOld(machine, block)) {
    noteRefusal(machine, block);
    return undefined;
  }
  if (isRaiseRefused(machine, block)) return undefined;
  // A standby that can vote has caught up, and follows the normal timeouts from here on (takeover.ts).
  machine.isTakingOver = false;
  // A fast vote can finalize the block in one round. fast_blocks.ts says which blocks qualify.
  const isFast = isFastBlock(machine, header, parentOf(machine, block));
  // With an older remote signer, we fast-vote for our own block only after a peer has, so that a crash cannot lose the only copy.
  if (isStandIn(machine, header)) machine.timeFloor.standInView = header.view;
  persist(machine, header.view, { votedHash: block.blockHash, votedHeight: header.height, ...(isFast && { isVoteFast: true }) });
  cast(machine, {
    kind: isFast ? "fastVote" : "vote",
    epoch: machine.epoch,
    view: header.view,
    height: header.height,
    blockHash: block.blockHash,
  });
  return undefined;
}

/** True if the block switches to a newer protocol version (`rules`) before our operator allows it. We do not vote for it, but we accept a
 *  QC or CC for it, so a quorum decides the upgrade (R15). */
function isRaiseRefused(machine: Machine, block: TreeBlock): boolean {
  return block.proposal.header.rules > rulesOfChild(parentOf(machine, block), machine.options.config.newRulesFromHeight);
}

/** The time of the current view's proposal, if it is too far ahead of our clock to vote for (R14). */
export function earlyTimeOf(machine: Machine): TimestampMs | undefined {
  const block = candidateOf(machine);
  if (block === undefined || earlyByMs(block.proposal.header, parentOf(machine, block), machine.wallMs) === 0) return undefined;
  return block.proposal.header.timeMs;
}

/** When to retry something that is `earlyMs` too early by our clock: soon, since the clock may be corrected before then. */
export function clockRecheckAtMs({ nowMs }: Machine, earlyMs: number): number {
  return nowMs + Math.min(earlyMs, CLOCK_RECHECK_MS_MAX);
}

function parentOf(machine: Machine, block: TreeBlock): ParentFacts {
  const parent = machine.tree.facts(block.proposal.header.parentHash);
  assert(parent !== undefined, "a connected block has a parent");
  return parent;
}

/** The current view's first proposal that has a known parent. */
export function candidateOf(machine: Machine): TreeBlock | undefined {
  return machine.tree.ofView(machine.view).find(({ isConnected }) => isConnected);
}

/** Starts building as leader, once per view, when a proposal is due. Returns the time to retry if it is not due yet (R1). */
export function startBuild(machine: Machine): number | undefined {
  if (!canSign(machine) || machine.building !== undefined) return undefined;
  if (!validatePropose(signingState(machine, machine.view)).ok) return undefined;
  const { facts, quorum, missingTimeout } = bestParentOf(machine);
  if (leaderUnder(machine, facts, machine.view) !== machine.self) return undefined;
  if (missingTimeout !== undefined) {
    askForTimeouts(machine, missingTimeout, View.previous(machine.view));
    return undefined;
  }
  const isHeld = facts === machine.tree.root ? machine.tree.isRootHeld : machine.tree.get(facts.blockHash)?.body === "valid";
  // Building needs the parent's body, and its certificate unless the parent is the block on which the epoch starts.
  if (!isHeld || (quorum === undefined && facts.view !== machine.start.view)) return undefined;
  const dueMs = proposalDueOn(machine, facts);
  if (dueMs > machine.nowMs) return dueMs;
  machine.building = { view: machine.view, parentHash: facts.blockHash };
  const { height, view: parentView, blockHash: parentHash } = facts;
  const timeMs = timeOfOwnBlock(machine, facts);
  const rules = rulesOfChild(facts, machine.options.config.newRulesFromHeight);
  emit(machine, { type: "build", view: machine.view, height: Height.next(height), parentHash, parentView, timeMs, rules });
  return undefined;
}

/** When a proposal on this parent is due. After an epoch's last block, only empty tail blocks may follow, to help finalize it. It usually
 *  becomes final without one, so the leader first waits Δ, the estimated time of a view (E5). */
function proposalDueOn({ pacemaker }: Machine, { end }: ParentFacts): number {
  const { proposalDueMs, enteredAtMs, deltaMs } = pacemaker;
  return end === undefined ? proposalDueMs : Math.max(proposalDueMs, enteredAtMs + deltaMs);
}

/** Proposes the built block with its attachments: transaction hashes, inclusion lists and a builder's bid. Times out if the build failed,
 *  and ignores a result for a past view (R5). */
export function onBuilt(
  machine: Machine,
  built: { readonly view: View; readonly header: BlockHeader | undefined } & ProposalContents,
): void {
  const { building } = machine;
  const { header, transactionHashes, lists, bid } = built;
  if (building === undefined || built.view !== machine.view || building.view !== built.view) return;
  if (header === undefined) {
    machine.shouldTimeOut = true;
    return;
  }
  assert(header.view === building.view && header.parentHash === building.parentHash, "the build is the one that was asked for");
  assert(header.proposer === machine.self && header.epoch === machine.epoch, "the build is our own");
  if (!canSign(machine) || !validatePropose(signingState(machine, machine.view)).ok) return;
  const blockHash = hashHeader(header);
  persist(machine, header.view, { proposedHash: blockHash });
  machine.pacemaker.noteSent(machine.nowMs);
  const justification = justificationOf(machine, header);
  emit(machine, { type: "castProposal", header, blockHash, justification, transactionHashes, lists, bid });
}

/** The parent's QC or KC, and the newest TCs of the skipped views inline (R1). */
function justificationOf(machine: Machine, header: BlockHeader): Justification {
  const { certificates, start } = machine;
  const firstInline = Math.max(header.parentView + 1, header.view - INLINE_TIMEOUT_CERTIFICATES_MAX);
  const timeoutCertificates = certificates.timeouts({
    fromView: View.of(firstInline),
    toView: View.previous(header.view),
    countMax: INLINE_TIMEOUT_CERTIFICATES_MAX,
  });
  assert(timeoutCertificates.length === header.view - firstInline, "R1: a TC is held for every skipped view");
  const parentCertificate = header.parentView === start.view ? undefined : certificates.ofBlock(header.parentView, header.parentHash);
  assert(header.parentView === start.view || parentCertificate?.ballot.blockHash === header.parentHash, "R1: the parent's QC is held");
  return { parentCertificate, timeoutCertificates };
}

/** Requests missing TCs as a range that starts at the first gap and fits one response (R1). */
export function askForTimeouts(machine: Machine, fromView: View, lastView: View): void {
  const asked = machine.timeoutsAsked;
  if (asked !== undefined && fromView >= asked.fromView && fromView <= asked.toView) return;
  const toView = View.of(Math.min(lastView, fromView + RANGE_CERTIFICATES_MAX - 1));
  machine.timeoutsAsked = { fromView, toView };
  machine.pacemaker.noteSent(machine.nowMs);
  emit(machine, { type: "fetchTimeoutCertificates", fromView, toView });
}

export function cast(machine: Machine, payload: VotePayload): void {
  machine.pacemaker.noteSent(machine.nowMs);
  emit(machine, { type: "castVote", ballot: payload, isResend: false });
}

export function signingState(machine: Machine, view: View): SigningState {
  return { record: machine.records.get(view), currentView: machine.view, finalView: finalViewOf(machine) };
}
