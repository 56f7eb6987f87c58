/** R16 Hear first: after every start a validator signs nothing until validators that are a quorum together with it have told what they
 *  hold of its signatures, and it is final as far as they have proved. So a store that has forgotten something is noticed before it can
 *  do harm, and what nobody can remember any more lies where nothing is signed. Whoever is asked answers at once, also while it hears itself:
 *  after a failure of all, all wait for each other. */

import { fromHex } from "../types/bytes.ts";
import type { Epoch, ValidatorIndex } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import { HELD_SIGNATURES_MAX, type HeldSignatures } from "../types/votes/held_signatures.ts";
import { proposalSigningBytes } from "../types/votes/signing.ts";
import { isQuorum } from "../types/votes/validator_set.ts";
import { absorbCertificate } from "./certificate_flow.ts";
import type { ConsensusOptions } from "./interface.ts";
import { emit, finalViewOf, type Machine, penalize, weightOf } from "./machine.ts";
import { noteOwnProposal } from "./own_signatures.ts";
import { castAgain } from "./resend.ts";
import { onOwnVote } from "./vote_flow.ts";

/** What is known at the start: an observer, and a validator that is a quorum by itself, have nobody to wait for. */
export function createDoubleSignCheck({ self, validators, harness }: ConsensusOptions): Machine["doubleSignCheck"] {
  const own = self === undefined ? undefined : validators.set.validators[self]?.weight;
  const isAlone = own === undefined || isQuorum(own, validators.totalWeight);
  return { told: new Map(), finalView: undefined, askedAtMs: 0, isOver: isAlone || harness?.isHeard === true };
}

/** `held` undefined: the validator runs an older release, which cannot tell. It counts as heard, or no cluster could be upgraded one by one. */
export function onHeldSignatures(machine: Machine, from: Sender, held: HeldSignatures | undefined): void {
  const { self, doubleSignCheck } = machine;
  if (self === undefined || from.type !== "validator" || (held !== undefined && held.epoch !== ownEpochOf(machine))) return;
  // The first answer of each is enough, so nobody can make us verify without end. Who could not tell may have been upgraded.
  const hasProof = doubleSignCheck.told.get(from.validator);
  if (hasProof === true || (hasProof === false && held === undefined)) return;
  if (held !== undefined && !verifyHeldSignatures(machine, from, held, self)) return;
  doubleSignCheck.told.set(from.validator, held !== undefined);
}

/** As it is told: the first epoch goes without its number, as it did when there was no other. */
const ownEpochOf = ({ epoch, options }: Machine): Epoch | undefined => (options.start === undefined ? undefined : epoch);

/** Takes everything in; false when a signature is wrong, and then its teller has told nothing. */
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

/** At the end of a step: have we heard enough, and caught up with it? Then the view begins for us now, with what we signed before. */
export function endDoubleSignCheck(machine: Machine): void {
  const { doubleSignCheck, self, options, pacemaker, nowMs } = machine;
  if (doubleSignCheck.isOver || self === undefined) return;
  if (doubleSignCheck.finalView === undefined) {
    if (!isQuorum(weightOf(machine, [self, ...doubleSignCheck.told.keys()]), options.validators.totalWeight)) return;
    doubleSignCheck.finalView = machine.certificates.commits()[0]?.ballot.view ?? finalViewOf(machine);
  }
  if (finalViewOf(machine) < doubleSignCheck.finalView) return;
  doubleSignCheck.isOver = true;
  // R17: what an operator vouched for was this start. Whatever stops us later is news.
  if (machine.stop === undefined) machine.resumption = undefined;
  pacemaker.enterView({ nowMs, isLost: false });
  castAgain(machine);
}

/** Asks all: once at the start, and again while too few have told, be it to sign or to sign again (R17). Who is linked later tells by itself. */
export function askForSignatures(machine: Machine): void {
  const { doubleSignCheck, stop, resumption } = machine;
  const isComingBack = stop !== undefined && resumption !== undefined && resumption.aboveView === undefined;
  if (!isComingBack && (doubleSignCheck.isOver || doubleSignCheck.finalView !== undefined)) return;
  doubleSignCheck.askedAtMs = machine.nowMs;
  emit(machine, { type: "askSignatures" });
}

/** A chain that moves on without us keeps putting the resend timer off; an answer may have been lost all the same. */
export function hearWhenDue(machine: Machine): void {
  if (machine.nowMs - machine.doubleSignCheck.askedAtMs >= machine.options.config.resendMs) askForSignatures(machine);
}

/** What we hold of a validator's signatures: its votes and proposals above our last final view, and certificates with its signature; with what
 *  proves where we stand. Below that nobody signs any more, so nothing needs to be remembered. */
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
