/** Processes certificates, whether received or aggregated here. A known certificate is dropped unverified. A new one is verified, stored
 *  and forwarded once, and may advance the view. The sender of an invalid one is penalized (R3, R6, R10, R11).
 *
 *  Kinds: a QC (prepare or fast votes) certifies a block, a CC (commit votes) finalizes it, and a TC (timeouts) skips a view. An FC (fast
 *  votes of nearly all validators) is both QC and CC. A KC (keep votes) makes a block a valid parent without finalizing it. */

import { View } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import { isParentKind } from "../types/votes/fast_finality.ts";
import { isSkip } from "../types/votes/skip.ts";
import { type Certificate, timeoutPayload, type VotePayload } from "../types/votes/vote.ts";
import { isCertificateSigned, isCertificateValid, isCertificateWellFormed } from "./certificate_check.ts";
import { forwardCertificate, noteSentByPeer } from "./forwarding.ts";
import { blame, emit, enterView, finalViewOf, type Machine, penalize, wantBlock } from "./machine.ts";
import { hasUnrecordedSignature, noteOwnSignature, noteSigners } from "./own_signatures.ts";

/** held: we already have a certificate for this vote payload, or it is obsolete. */
export type Absorbed = "held" | "accepted" | "invalid" | "conflicting";

/** Verifies and stores a certificate. `isAsked` means that we need it even if it is a TC of a past view: we requested it, or it justifies a
 *  proposal. Other old TCs are dropped, since verifying them would gain nothing. */
export function absorbCertificate(
  machine: Machine,
  certificate: Certificate,
  source: { readonly from: Sender; readonly isAsked: boolean },
): Absorbed {
  const payload = certificate.ballot;
  // A certificate of an old epoch is ignored, and its sender is not blamed (R13).
  if (payload.epoch !== machine.epoch) return "invalid";
  if (source.from.type === "validator")
    machine.pacemaker.noteForwarded({ view: payload.view, sender: source.from.validator }, machine.nowMs);
  // The sender has the certificate, so it needs no delayed copy from us.
  if (source.from.type === "validator") noteSentByPeer(machine, source.from.validator, certificate);
  // Even a duplicate is checked for an unrecorded signature of ours, which would show that another process has our key (R17).
  if (hasUnrecordedSignature(machine, certificate) && !checkOwnSignature(machine, certificate, source.from)) return "invalid";
  const compared = machine.certificates.compare(certificate);
  if (compared !== "new") return compared;
  if (isObsolete(machine, payload, source.isAsked)) return "held";
  const context = machine.options;
  if (!isCertificateWellFormed(certificate, context) || !isCertificateSigned(certificate, context)) {
    penalize(machine, source.from, "invalidCertificate");
    return "invalid";
  }
  acceptCertificate(machine, certificate);
  return "accepted";
}

/** Checks a certificate that claims an unrecorded signature of ours. A valid one stops our signing, and a forged one penalizes its sender.
 *  Returns whether it is valid. */
function checkOwnSignature(machine: Machine, certificate: Certificate, from: Sender): boolean {
  const isValid = isCertificateValid(certificate, machine.options);
  if (isValid) noteOwnSignature(machine, certificate.ballot);
  else penalize(machine, from, "invalidCertificate");
  return isValid;
}

/** True for a vote payload that is already final, or an unrequested TC of a past view. The QC of the last final block is still needed for
 *  proposals. */
function isObsolete(machine: Machine, payload: VotePayload, isAsked: boolean): boolean {
  const { root } = machine.tree;
  if (isParentKind(payload.kind) && payload.view === root.view) return payload.blockHash !== root.blockHash;
  if (payload.view <= root.view) return true;
  const isInRange = machine.timeoutsAsked !== undefined && payload.view <= machine.timeoutsAsked.toView;
  return payload.kind === "timeout" && payload.view < machine.view && !isAsked && !isInRange;
}

/** Aggregates the votes for a vote payload, and blames wrong signatures. Returns false if the valid ones are no quorum (R3, R11). */
export function certifyVotes(machine: Machine, payload: VotePayload): boolean {
  const { certificate: made, bad } = machine.votes.certify(payload);
  // A quorum of skips is the TC of its view (FF17).
  const certificate = made !== undefined && isSkip(payload) ? { ...made, ballot: timeoutPayload(payload.epoch, payload.view) } : made;
  for (const wrong of bad) blame(machine, wrong);
  // After wrong signatures are dropped, the votes for an FC may amount only to a QC that we already hold.
  if (certificate !== undefined && machine.certificates.compare(certificate) === "new") acceptCertificate(machine, certificate);
  return certificate !== undefined;
}

/** Acts on a certificate that is verified or our own aggregate. */
function acceptCertificate(machine: Machine, certificate: Certificate): void {
  const payload = certificate.ballot;
  const isPastTimeout = payload.kind === "timeout" && payload.view < machine.view;
  const hadQuorum = machine.certificates.of("vote", payload.view) !== undefined;
  machine.certificates.add(certificate);
  noteSigners(machine.lastSigned, certificate);
  machine.bestParent = undefined;
  if (!isPastTimeout) forwardCertificate(machine, certificate);
  switch (payload.kind) {
    case "vote":
    case "fastVote":
      // An FC is also stored in the commit slot, where finality.ts picks it up (FF3).
      return hadQuorum ? undefined : onQuorum(machine, certificate);
    case "keep":
      return onKept(machine, certificate);
    case "commit":
      return onCommit(machine, certificate);
    case "timeout":
      if (payload.view >= machine.view) enterView(machine, { view: View.next(payload.view), by: "TC", certificate });
  }
}

/** A QC ends its view at once. Our commit vote follows when the block is held and valid (R4). */
function onQuorum(machine: Machine, certificate: Certificate): void {
  const payload = certificate.ballot;
  machine.pacemaker.noteProgress(machine.nowMs);
  if (payload.view >= (machine.certificates.highestQuorum?.ballot.view ?? 0))
    machine.pacemaker.noteHighestQuorum({ isFast: payload.kind === "fastVote", nowMs: machine.nowMs });
  if (payload.view >= machine.view) enterView(machine, { view: View.next(payload.view), by: "QC", certificate });
  if (payload.view <= finalViewOf(machine)) return;
  machine.pendingCommits.add(payload.view);
  noteCertified(machine, payload);
}

/** A KC (a quorum of keep votes) ends the view and lets the next leader build on its block. It causes no commit vote (FF8). */
function onKept(machine: Machine, certificate: Certificate): void {
  const payload = certificate.ballot;
  if (payload.view >= machine.view) enterView(machine, { view: View.next(payload.view), by: "KC", certificate });
  noteCertified(machine, payload);
}

function noteCertified(machine: Machine, payload: VotePayload): void {
  const block = machine.tree.get(payload.blockHash);
  if (block === undefined) wantBlock(machine, payload);
  else if (block.isConnected) emit(machine, { type: "certified", blockHash: payload.blockHash, view: payload.view });
}

/** A CC implies a QC, so it advances the view as well. Finality follows once the block's ancestors are held (`finality.ts`). */
function onCommit(machine: Machine, certificate: Certificate): void {
  const { view } = certificate.ballot;
  if (view >= machine.view) enterView(machine, { view: View.next(view), by: "CC", certificate });
}
