/** Processes certificates, received or aggregated locally. Known ones are dropped before verification; new ones are forwarded once and
 *  applied. R3 forward once; R6 advance the view; R10 verify before storing, whatever the view; R11 blame the sender of an invalid one. A
 *  certificate with our signature on a vote payload that we never recorded stops our signing (failure 10). */

import { View } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import { isParentKind } from "../types/votes/fast_finality.ts";
import { isSkip } from "../types/votes/skip.ts";
import { type Certificate, timeoutPayload, type VotePayload } from "../types/votes/vote.ts";
import { isCertificateSigned, isCertificateValid, isCertificateWellFormed } from "./certificate_check.ts";
import { forwardCertificate, noteShown } from "./forwarding.ts";
import { blame, emit, enterView, finalViewOf, type Machine, penalize, wantBlock } from "./machine.ts";
import { isForeignIn, noteOwnSignature, noteSigners } from "./own_signatures.ts";

/** held: we already have a certificate for this vote payload, or it is obsolete. */
export type Absorbed = "held" | "accepted" | "invalid" | "conflicting";

/** Verifies and stores a certificate. `isAsked`: it belongs to a proposal or a response, so old TCs are accepted too. */
export function absorbCertificate(
  machine: Machine,
  certificate: Certificate,
  source: { readonly from: Sender; readonly isAsked: boolean },
): Absorbed {
  const { ballot } = certificate;
  // A certificate of an old epoch is ignored, and its sender is not blamed (R13).
  if (ballot.epoch !== machine.epoch) return "invalid";
  if (source.from.type === "validator")
    machine.pacemaker.noteForwarded({ view: ballot.view, sender: source.from.validator }, machine.nowMs);
  if (source.from.type === "validator") noteShown(machine, source.from.validator, certificate);
  // One certificate per vote payload is enough, unless a second one shows a signature of ours that we did not record (R17).
  if (isForeignIn(machine, certificate) && !showsOwnSignature(machine, certificate, source.from)) return "invalid";
  const compared = machine.certificates.compare(certificate);
  if (compared !== "new") return compared;
  if (isUseless(machine, ballot, source.isAsked)) return "held";
  const context = machine.options;
  if (!isCertificateWellFormed(certificate, context) || !isCertificateSigned(certificate, context)) {
    penalize(machine, source.from, "invalidCertificate");
    return "invalid";
  }
  acceptCertificate(machine, certificate);
  return "accepted";
}

/** Stops our signing if the certificate is valid; blames the sender if it is forged. */
function showsOwnSignature(machine: Machine, certificate: Certificate, from: Sender): boolean {
  const isValid = isCertificateValid(certificate, machine.options);
  if (isValid) noteOwnSignature(machine, certificate.ballot);
  else penalize(machine, from, "invalidCertificate");
  return isValid;
}

/** True for a vote payload that is already final, or an unrequested TC of a past view. The QC of the last final block is still needed for
 *  proposals. */
function isUseless(machine: Machine, ballot: VotePayload, isAsked: boolean): boolean {
  const { root } = machine.tree;
  if (isParentKind(ballot.kind) && ballot.view === root.view) return ballot.blockHash !== root.blockHash;
  if (ballot.view <= root.view) return true;
  const isInRange = machine.timeoutsAsked !== undefined && ballot.view <= machine.timeoutsAsked.toView;
  return ballot.kind === "timeout" && ballot.view < machine.view && !isAsked && !isInRange;
}

/** R3, R11: aggregates the votes for a vote payload, and blames wrong signatures. Returns false if the valid ones are no quorum. */
export function certifyVotes(machine: Machine, ballot: VotePayload): boolean {
  const { certificate: made, bad } = machine.votes.certify(ballot);
  // FF17: a quorum of skips is the TC of its view.
  const certificate = made !== undefined && isSkip(ballot) ? { ...made, ballot: timeoutPayload(ballot.epoch, ballot.view) } : made;
  for (const wrong of bad) blame(machine, wrong);
  // Wrong signatures may leave of an FC only the QC that we hold.
  if (certificate !== undefined && machine.certificates.compare(certificate) === "new") acceptCertificate(machine, certificate);
  return certificate !== undefined;
}

/** Acts on a certificate that is verified or our own aggregate. */
function acceptCertificate(machine: Machine, certificate: Certificate): void {
  const { ballot } = certificate;
  const isResponse = ballot.kind === "timeout" && ballot.view < machine.view;
  const hadQuorum = machine.certificates.of("vote", ballot.view) !== undefined;
  machine.certificates.add(certificate);
  noteSigners(machine.lastSigned, certificate);
  machine.bestParent = undefined;
  if (!isResponse) forwardCertificate(machine, certificate);
  switch (ballot.kind) {
    case "vote":
    case "fastVote":
      // FF3: `finality.ts` finds an FC among the CCs.
      return hadQuorum ? undefined : onQuorum(machine, certificate);
    case "keep":
      return onKept(machine, certificate);
    case "commit":
      return onCommit(machine, certificate);
    case "timeout":
      if (ballot.view >= machine.view) enterView(machine, { view: View.next(ballot.view), by: "TC", certificate });
  }
}

/** R4: leave the view at once; the commit vote follows when the block is held and valid. */
function onQuorum(machine: Machine, certificate: Certificate): void {
  const { ballot } = certificate;
  machine.pacemaker.noteProgress(machine.nowMs);
  if (ballot.view >= (machine.certificates.highestQuorum?.ballot.view ?? 0))
    machine.pacemaker.noteHighestQuorum({ isFast: ballot.kind === "fastVote", nowMs: machine.nowMs });
  if (ballot.view >= machine.view) enterView(machine, { view: View.next(ballot.view), by: "QC", certificate });
  if (ballot.view <= finalViewOf(machine)) return;
  machine.pendingCommits.add(ballot.view);
  noteCertified(machine, ballot);
}

/** FF8: a KC ends the view and certifies its block as a parent. It causes no commit vote. */
function onKept(machine: Machine, certificate: Certificate): void {
  const { ballot } = certificate;
  if (ballot.view >= machine.view) enterView(machine, { view: View.next(ballot.view), by: "KC", certificate });
  noteCertified(machine, ballot);
}

function noteCertified(machine: Machine, ballot: VotePayload): void {
  const block = machine.tree.get(ballot.blockHash);
  if (block === undefined) wantBlock(machine, ballot);
  else if (block.isConnected) emit(machine, { type: "certified", blockHash: ballot.blockHash, view: ballot.view });
}

/** A CC implies a QC, so it advances the view as well. Finality follows once the block's ancestors are held (`finality.ts`). */
function onCommit(machine: Machine, certificate: Certificate): void {
  const { view } = certificate.ballot;
  if (view >= machine.view) enterView(machine, { view: View.next(view), by: "CC", certificate });
}
