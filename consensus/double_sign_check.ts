/** The startup double-sign check. After every start, a validator asks its peers which of its signatures they hold. It signs nothing until a
 *  quorum, counting itself, has reported, and it has finalized as far as the reports prove. So a store that lost records is detected before
 *  it causes an equivocation. A signature that no peer holds any more is of a final view, where nothing is signed. A validator answers
 *  during its own check, or a full restart would deadlock (R16). */

import { fromHex } from "../types/bytes.ts";
import type { Epoch, ValidatorIndex } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import { HELD_SIGNATURES_MAX, type HeldSignatures } from "../types/votes/held_signatures.ts";
import { proposalSigningBytes } from "../types/votes/signing.ts";
import { isQuorum } from "../types/votes/validator_set.ts";
import { absorbCertificate } from "./certificate_flow.ts";
import type { ConsensusOptions } from "./interface.ts";
import { emit, finalViewOf, type Machine, penalize, restartViewTimers, weightOf } from "./machine.ts";
import { noteOwnProposal } from "./own_signatures.ts";
import { castAgain } from "./resend.ts";
import { onOwnVote } from "./vote_flow.ts";

/** An observer, and a validator that is a quorum by itself, skip the check. */
export function createDoubleSignCheck({ self, validators, harness }: ConsensusOptions): Machine["doubleSignCheck"] {
  const own = self === undefined ? undefined : validators.set.validators[self]?.weight;
  const isAlone = own === undefined || isQuorum(own, validators.totalWeight);
  return { responses: new Set(), finalView: undefined, askedAtMs: 0, isOver: isAlone || harness?.skipsDoubleSignCheck === true };
}

/** Handles a peer's report. */
export function onHeldSignatures(machine: Machine, from: Sender, held: HeldSignatures): void {
  const { self, doubleSignCheck } = machine;
  if (self === undefined || from.type !== "validator" || held.epoch !== ownEpochOf(machine)) return;
  // Only the first report of each peer is verified, which bounds the work.
  if (doubleSignCheck.responses.has(from.validator)) return;
  if (verifyHeldSignatures(machine, from, held, self)) doubleSignCheck.responses.add(from.validator);
}

/** The epoch as it is sent: the first epoch is left out. */
const ownEpochOf = ({ epoch, options }: Machine): Epoch | undefined => (options.start === undefined ? undefined : epoch);

/** Verifies and applies a report. Returns false if a signature is invalid, and the report then does not count. */
function verifyHeldSignatures(
  machine: Machine,
  from: Sender,
  { votes, proposals, certificates }: HeldSignatures,
  self: ValidatorIndex,
): boolean {
  const { domain, validators, verifyEd25519 } = machine.options;
  for (const certificate of certificates) {
    if (absorbCertificate(machine, certificate, { from, isAsked: true }) === "invalid") return false;
  }
  for (const vote of votes) if (vote.validator !== self || !onOwnVote(machine, from, vote)) return false;
  for (const proposal of proposals) {
    const { view, blockHash, signature } = proposal;
    if (view <= finalViewOf(machine) || machine.records.get(view).proposedHash === blockHash) continue;
    const key = fromHex(validators.set.validators[self]?.ed25519PublicKey ?? "");
    if (!verifyEd25519(key, proposalSigningBytes(domain, view, blockHash), signature)) {
      penalize(machine, from, "invalidSignature");
      return false;
    }
    noteOwnProposal(machine, proposal);
  }
  return true;
}

/** Ends the check once a quorum has reported and we have caught up with the reports. The view then starts, and earlier signatures are
 *  resent. */
export function endDoubleSignCheck(machine: Machine): void {
  const { doubleSignCheck, self, options } = machine;
  if (doubleSignCheck.isOver || self === undefined) return;
  if (doubleSignCheck.finalView === undefined) {
    if (!isQuorum(weightOf(machine, [self, ...doubleSignCheck.responses]), options.validators.totalWeight)) return;
    // The target is fixed once, or a chain that keeps advancing could keep us from ever reaching it.
    doubleSignCheck.finalView = machine.certificates.commits()[0]?.ballot.view ?? finalViewOf(machine);
  }
  if (finalViewOf(machine) < doubleSignCheck.finalView) return;
  doubleSignCheck.isOver = true;
  // The operator's request to resume signing lapses if this start found no reason to stop (R17).
  if (machine.stop === undefined) machine.resumption = undefined;
  restartViewTimers(machine);
  castAgain(machine);
}

/** Requests reports from all validators: once at the start, and again while too few have answered to sign or resume signing (R17). A
 *  validator that connects later reports unasked. */
export function askForSignatures(machine: Machine): void {
  const { doubleSignCheck, stop, resumption } = machine;
  const isResuming = stop !== undefined && resumption !== undefined && resumption.aboveView === undefined;
  if (!isResuming && (doubleSignCheck.isOver || doubleSignCheck.finalView !== undefined)) return;
  doubleSignCheck.askedAtMs = machine.nowMs;
  emit(machine, { type: "broadcastSignaturesRequest" });
}

/** Repeats the request on its own schedule: a chain that progresses without us keeps postponing the resend timer, and a response may have
 *  been lost. */
export function retryDoubleSignCheck(machine: Machine): void {
  if (machine.nowMs - machine.doubleSignCheck.askedAtMs >= machine.options.config.resendMs) askForSignatures(machine);
}

/** Our report for a validator: its votes and proposals above our last final view, certificates with its signature, and proof of our
 *  position. Nothing is signed at or below the final view, so older signatures are not needed. */
export function heldSignaturesOf(machine: Machine, validator: ValidatorIndex): HeldSignatures {
  const { certificates, votes, seen, admittedBy, finalCertificate, lastSigned } = machine;
  const proposals = seen
    .of(validator)
    .map(({ blockHash, signed }) => ({ view: signed.header.view, blockHash, signature: signed.signature }));
  const proofs = [finalCertificate, admittedBy, lastSigned.get(validator)].filter((proof) => proof !== undefined);
  const epoch = ownEpochOf(machine);
  return {
    ...(epoch === undefined ? {} : { epoch }),
    votes: votes.of(validator, HELD_SIGNATURES_MAX),
    proposals: proposals.slice(-HELD_SIGNATURES_MAX),
    certificates: [...new Set([...proofs, ...certificates.signedBy(validator, HELD_SIGNATURES_MAX)])],
  };
}
