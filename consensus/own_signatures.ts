/** Compares our own signatures, as others show them to us, with our records.
 *
 *  R17 A signature of ours that the records lack (failure 10) means that another process uses our key, or that the store is an old copy.
 *  Further signing could contradict it, so we stop signing, durably, but keep following the chain. We resume only when an operator asks
 *  for it, a quorum of the others has reported its position, and the chain is final beyond every view that our key can have signed in. */

import type { BlockHash, ValidatorIndex } from "../types/ids.ts";
import { View } from "../types/ids.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import { skipPayload } from "../types/votes/skip.ts";
import { isQuorum, Signers } from "../types/votes/validator_set.ts";
import type { Certificate, VotePayload } from "../types/votes/vote.ts";
import { type CertificateContext, isMadeOfSkips } from "./certificate_check.ts";
import { emit, finalViewOf, type Machine, weightOf } from "./machine.ts";
import type { Records } from "./records.ts";

/** A signature of ours over `ballot` was verified. */
export function noteOwnSignature(machine: Machine, ballot: VotePayload): void {
  if (lacks(machine.records, finalViewOf(machine), ballot)) stopSigning(machine, ballot);
}

/** A signature of ours under a proposal was verified. */
export function noteOwnProposal(machine: Machine, { view, blockHash }: { readonly view: View; readonly blockHash: BlockHash }): void {
  if (view <= finalViewOf(machine) || machine.records.get(view).proposedHash === blockHash) return;
  stopSigning(machine, { kind: "proposal", view });
}

/** Would this certificate, if it is valid, show a signature of ours that our records lack? */
export function isForeignIn(machine: Machine, certificate: Certificate): boolean {
  const { self, records, options } = machine;
  const { ballot, signers } = certificate;
  const isLacking = self !== undefined && Signers.has(signers, self) && lacks(records, finalViewOf(machine), ballot);
  return isLacking && !isOwnSkip(certificate, { records, options });
}

/** The same check on stored certificates, before the machine exists: they may carry signatures of ours that the records lack. */
export function foreignAmong(
  certificates: readonly Certificate[],
  own: {
    readonly self: ValidatorIndex | undefined;
    readonly records: Records;
    readonly finalView: View;
    readonly options: CertificateContext;
  },
): SigningStop | undefined {
  const { self, records, finalView } = own;
  if (self === undefined) return undefined;
  const lacking = certificates.filter(({ ballot, signers }) => Signers.has(signers, self) && lacks(records, finalView, ballot));
  const foreign = lacking.find((certificate) => !isOwnSkip(certificate, own));
  if (foreign === undefined) return undefined;
  const { kind, view } = foreign.ballot;
  return { kind, view };
}

/** At or below the last final view records are gone, and nothing is signed there any more (R9). */
const lacks = (records: Records, finalView: View, ballot: VotePayload): boolean => ballot.view > finalView && !records.hasSigned(ballot);

/** FF17: after a fast vote, our signature in a TC is foreign unless that TC is made of skips. */
function isOwnSkip(
  certificate: Certificate,
  { records, options }: { readonly records: Records; readonly options: CertificateContext },
): boolean {
  return records.hasSigned(skipPayload(certificate.ballot)) && isMadeOfSkips(certificate, options);
}

function stopSigning(machine: Machine, { kind, view }: SigningStop): void {
  if (machine.self === undefined || machine.options.harness?.isKeyShared === true) return;
  const { resumption } = machine;
  if (machine.stop !== undefined) {
    // A signature made after we began to wait shows that the other process is still running.
    if (resumption?.aboveView === undefined || view <= resumption.aboveView) return;
    machine.resumption = undefined;
  }
  machine.stop = { kind, view };
  emit(machine, { type: "persistStop", change: { type: "stopped", stop: machine.stop } });
}

/** R17: resumes signing. Whoever signed with our key in view s entered it by a certificate of view s - 1 or higher. Its signers share an
 *  honest validator with the quorum that reported to us, so a report proved view s - 1 or higher and moved us there (R6). Hence s is at
 *  most one above our current view. Once the chain is final beyond that, the missing records would have been pruned anyway (R9). */
export function resumeSigning(machine: Machine): void {
  const { resumption, doubleSignCheck, options } = machine;
  if (machine.stop === undefined || resumption === undefined) return;
  if (resumption.aboveView === undefined) {
    const others = [...doubleSignCheck.responses].filter(([, hasProof]) => hasProof).map(([validator]) => validator);
    if (!isQuorum(weightOf(machine, others), options.validators.totalWeight)) return;
    resumption.aboveView = View.next(machine.view);
  }
  if (finalViewOf(machine) <= resumption.aboveView) return;
  machine.stop = undefined;
  machine.resumption = undefined;
  emit(machine, { type: "persistStop", change: { type: "resumed" } });
}

/** Keeps the newest certificate with each validator's signature beyond finality: it exposes a validator that restarted with an empty
 *  store. */
export function noteSigners(lastSigned: Map<ValidatorIndex, Certificate>, certificate: Certificate): void {
  const { view } = certificate.ballot;
  for (const signer of Signers.indices(certificate.signers)) {
    if (view > (lastSigned.get(signer)?.ballot.view ?? -1)) lastSigned.set(signer, certificate);
  }
}
