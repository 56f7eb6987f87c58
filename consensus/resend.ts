/** After a restart, and while there is no progress, we resend what we have signed, byte for byte. We also resend the certificates that
 *  others may lack, and request again what is missing. Nothing new is signed here (R5, R9).
 *
 *  A quorum certificate (QC) certifies a block, and a commit certificate (CC) finalizes it. */

import { type View, ZERO_HASH } from "../types/ids.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { seekAncestry } from "./finality.ts";
import { canSign, emit, finalViewOf, isFar, type Machine, wantBlock } from "./machine.ts";
import { payloadOnGivingUp, voteOf } from "./safety_rules.ts";
import { isCommitResendable } from "./takeover.ts";

/** Of the commit votes without a CC, the newest are repeated: a CC of any later block covers the older ones. */
export const RESENT_COMMITS_MAX = 4;
/** How many views back a commit vote is repeated. The signer refuses views that it no longer remembers, so this lies well within its memory
 *  (node/driver/signer.ts). */
const RESENT_VIEWS_MAX = 512;

/** True if a vote or request of ours is still outstanding. An idle chain with everything final stays silent. */
export function isAnythingPending(machine: Machine): boolean {
  const { certificates } = machine;
  const record = machine.records.get(machine.view);
  const hasSigned = record.hasTimedOut || record.votedHash !== ZERO_HASH || record.proposedHash !== ZERO_HASH;
  const isUnfinal = (certificates.highestQuorum?.ballot.view ?? 0) > finalViewOf(machine);
  const isAsking = machine.wanted.size > 0 || machine.timeoutsAsked !== undefined;
  return hasSigned || isUnfinal || isAsking || !machine.doubleSignCheck.isOver || certificates.commits().length > 0;
}

/** Resends everything while there is no progress. */
export function repeatAll(machine: Machine): void {
  castAgain(machine);
  forwardAgain(machine);
  askAgain(machine);
  machine.pacemaker.noteResend(machine.nowMs);
}

/** Resends our signatures that a peer may still need: those of the current view, and commit votes without a CC. */
export function castAgain(machine: Machine): void {
  if (!canSign(machine)) return;
  const { epoch, view } = machine;
  const record = machine.records.get(view);
  if (!record.hasTimedOut) proposeAgain(machine, record);
  if (record.votedHash !== ZERO_HASH) emit(machine, { type: "castVote", ballot: voteOf(record), isResend: true });
  if (record.hasTimedOut) emit(machine, { type: "castVote", ballot: payloadOnGivingUp(record), isResend: true });
  // Keep votes need no record of their own, since the record that we gave the view up covers them all (FF10).
  for (const payload of machine.keeping?.kept.values() ?? []) emit(machine, { type: "castVote", ballot: payload, isResend: true });
  for (const committed of pendingCommitRecords(machine)) {
    const { committedHash: blockHash, committedHeight: height } = committed;
    const payload = { kind: "commit", epoch, view: committed.view, height, blockHash } as const;
    emit(machine, { type: "castVote", ballot: payload, isResend: true });
  }
}

/** The records of our newest commit votes without a CC. A standby that has taken over resends only those whose blocks it has validated. */
function pendingCommitRecords(machine: Machine): readonly SafetyRecord[] {
  const committed = machine.records
    .all()
    .filter(({ committedHash, view }) => committedHash !== ZERO_HASH && view + RESENT_VIEWS_MAX > machine.view)
    .filter((record) => machine.certificates.of("commit", record.view) === undefined && isCommitResendable(machine, record));
  return committed.slice(-RESENT_COMMITS_MAX);
}

/** Resends the recorded proposal. If its block was lost, the view passes without one, since a second would be an equivocation (R1). */
function proposeAgain(machine: Machine, record: SafetyRecord): void {
  const block = record.proposedHash === ZERO_HASH ? undefined : machine.tree.get(record.proposedHash);
  if (block === undefined) return;
  const { header, transactionHashes, lists, bid, parentCertificate, timeoutCertificates } = block.proposal;
  const justification = { parentCertificate, timeoutCertificates };
  emit(machine, { type: "castProposal", header, blockHash: block.blockHash, justification, transactionHashes, lists, bid });
}

/** Resends the certificate by which we entered the current view (`admittedBy`) and the highest QC, which a lagging validator needs. */
function forwardAgain(machine: Machine): void {
  if (machine.self === undefined) return;
  const { admittedBy } = machine;
  const { highestQuorum } = machine.certificates;
  if (admittedBy !== undefined) emit(machine, { type: "broadcastCertificate", certificate: admittedBy });
  if (highestQuorum !== undefined && highestQuorum !== admittedBy) {
    emit(machine, { type: "broadcastCertificate", certificate: highestQuorum });
  }
}

/** Requests missing data on its own schedule, since a chain that progresses without us keeps postponing the resend timer. The first peer
 *  may have lied, and finality may need our commit votes. */
export function askWhenDue(machine: Machine): void {
  if (machine.nowMs - machine.askedAtMs < machine.options.config.resendMs) return;
  const { certificates, tree, wanted } = machine;
  const { highestQuorum } = certificates;
  const isTipMissing = highestQuorum !== undefined && tree.facts(highestQuorum.ballot.blockHash) === undefined;
  const isLacking = wanted.size > 0 || isTipMissing || tree.orphans().length > 0;
  if (isLacking) askAgain(machine);
  machine.askedAtMs = machine.nowMs;
}

function askAgain(machine: Machine): void {
  machine.askedAtMs = machine.nowMs;
  // Forgets the open request for timeout certificates and the last `behind` report, so that both can be made again.
  machine.timeoutsAsked = undefined;
  machine.behindView = 0 as View;
  for (const [blockHash, view] of machine.wanted) emit(machine, { type: "fetchBlock", blockHash, view });
  for (const { ballot: payload } of machine.certificates.quorums()) wantBlock(machine, payload);
  for (const { proposal } of machine.tree.orphans()) {
    const certificate: Certificate | undefined = proposal.parentCertificate;
    if (certificate !== undefined) wantBlock(machine, certificate.ballot);
  }
  const { highestQuorum } = machine.certificates;
  const isTipHeld = highestQuorum === undefined || machine.tree.facts(highestQuorum.ballot.blockHash) !== undefined;
  // A gap that is too long to fetch block by block is left to the replica's bulk download, which `behind` starts.
  if (!isTipHeld && isFar(machine, highestQuorum.ballot.height)) emit(machine, { type: "behind", certificate: highestQuorum });
  const [unresolved] = machine.certificates.commits();
  if (unresolved !== undefined) seekAncestry(machine, unresolved);
}
