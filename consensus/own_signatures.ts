/** Detects a second process with our key, or a rolled-back store: either shows as a signature of ours that our safety records lack. Further
 *  signing could contradict that signature, so we stop signing, durably, but keep following the chain. We resume only when an operator asks
 *  for it, a quorum of the others has reported its position, and the chain is final beyond every view in which our key can have signed
 *  (R17). */

import type { BlockHash, ValidatorIndex } from "../types/ids.ts";
import { View } from "../types/ids.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import { skipPayload } from "../types/votes/skip.ts";
import { isQuorum, Signers } from "../types/votes/validator_set.ts";
import type { Certificate, VotePayload } from "../types/votes/vote.ts";
import { type CertificateContext, isMadeOfSkips } from "./certificate_check.ts";
import { emit, finalViewOf, type Machine, weightOf } from "./machine.ts";
import type { Records } from "./records.ts";

/** Call with a verified vote of our key. Stops signing if our records lack it. */
export function noteOwnSignature(machine: Machine, payload: VotePayload): void {
  if (isUnrecorded(machine.records, finalViewOf(machine), payload)) stopSigning(machine, payload);
}

/** Call with a verified proposal of our key. Stops signing if our records lack it. */
export function noteOwnProposal(machine: Machine, { view, blockHash }: { readonly view: View; readonly blockHash: BlockHash }): void {
  if (view <= finalViewOf(machine) || machine.records.get(view).proposedHash === blockHash) return;
  stopSigning(machine, { kind: "proposal", view });
}

/** True if the certificate, which is not verified here, claims a signature of ours that our records lack. */
export function hasUnrecordedSignature(machine: Machine, certificate: Certificate): boolean {
  const { self, records, options } = machine;
  const { ballot: payload, signers } = certificate;
  const isLacking = self !== undefined && Signers.has(signers, self) && isUnrecorded(records, finalViewOf(machine), payload);
  return isLacking && !isOwnSkip(certificate, { records, options });
}

/** The same check on stored certificates, before the machine exists: they may carry signatures of ours that the records lack. */
export function findUnrecordedSignature(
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
  const lacking = certificates.filter(({ ballot, signers }) => Signers.has(signers, self) && isUnrecorded(records, finalView, ballot));
  const foreign = lacking.find((certificate) => !isOwnSkip(certificate, own));
  if (foreign === undefined) return undefined;
  const { kind, view } = foreign.ballot;
  return { kind, view };
}

/** Views up to the final one are exempt: their records are pruned, and nothing is signed there any more (R9). */
const isUnrecorded = (records: Records, finalView: View, payload: VotePayload): boolean =>
  payload.view > finalView && !records.hasSigned(payload);

/** A validator that cast a fast vote never signs a timeout, but may sign a skip vote, and a quorum of skips also forms a timeout
 *  certificate (TC). So our signature in such a view's TC is expected only if the TC is made of skips (FF17). */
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

/** Resumes signing once that is safe. Suppose our key signed in view s. That took a certificate of a view ≥ s − 1, whose signers share an
 *  honest validator with the quorum that reported to us. So a report has moved us on, and s ≤ current view + 1. Once the chain is final
 *  beyond that view, the missing records would have been pruned anyway (R6, R9, R17). */
export function resumeSigning(machine: Machine): void {
  const { resumption, doubleSignCheck, options } = machine;
  if (machine.stop === undefined || resumption === undefined) return;
  if (resumption.aboveView === undefined) {
    if (!isQuorum(weightOf(machine, [...doubleSignCheck.responses]), options.validators.totalWeight)) return;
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
