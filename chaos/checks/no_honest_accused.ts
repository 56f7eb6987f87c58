/** No honest validator is reported, and all evidence from an honest validator is valid: both signatures verify, and honest validators
 *  never sign such a pair. An honest validator is also never penalized for invalid signatures, certificates, proposals or blocks, which
 *  it cannot have sent. R11 and R12. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { PenaltyReason } from "../../types/sender.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import type { SignedVote } from "../../types/votes/vote.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf, TraceEventType } from "../trace/events.ts";
import { areEvidence } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { holderOf } from "./sets.ts";
import { reporterOf } from "./violations.ts";

const EVENTS: readonly TraceEventType[] = ["evidence", "saved", "penalized"];

/** Penalties that a direct message from an honest validator never deserves. */
const UNDESERVED: readonly PenaltyReason[] = [
  "equivocation",
  "invalidSignature",
  "invalidCertificate",
  "invalidProposal",
  "invalidBlock",
  "malformedMessage",
];

/** Honest validators on the two branches of a fork rightly find each other's blocks invalid. */
const ACROSS_A_FORK: readonly PenaltyReason[] = ["invalidProposal", "invalidBlock"];

const reportViolation = reporterOf("noHonestAccused", "safety");

export function createNoHonestAccusedChecker(cluster: CheckedCluster, { expect }: Partial<Pick<Scenario, "expect">> = {}): Checker {
  const { honest } = cluster;
  const validated = new WeakSet<Evidence>();

  function validate(atUs: number, accuser: number, evidence: Evidence): Violation | undefined {
    if (validated.has(evidence)) return undefined;
    validated.add(evidence);
    const { offender, view, error } = examine(cluster, evidence);
    const said = `Validator ${accuser} accuses validator ${offender} of a ${evidence.type === "doubleVote" ? "double vote" : "double proposal"} in view ${view}`;
    if (error !== undefined) return reportViolation(atUs, [accuser, offender], `${said}, but ${error}.`);
    return honest.has(offender) ? reportViolation(atUs, [accuser, offender], `${said}, which is honest.`) : undefined;
  }

  /** A relay may pass on invalid messages signed by others. A responder is responsible for its response, but not for what it cannot know. */
  function onPenalty({ atUs, validator, sender, reason, relay }: TraceEventOf<"penalized">): Violation | undefined {
    if (expect === "break" && ACROSS_A_FORK.includes(reason)) return undefined;
    const blamed = sender.type === "validator" ? sender.validator : relay;
    const isUndeserved = sender.type === "validator" ? UNDESERVED.includes(reason) : reason === "wrongResponse";
    if (blamed === undefined || !honest.has(blamed) || !isUndeserved) return undefined;
    return reportViolation(atUs, [validator, blamed], `Validator ${validator} blames validator ${blamed}, which is honest, for ${reason}.`);
  }

  return {
    invariant: "noHonestAccused",
    interests: EVENTS,
    observe(event) {
      if (!("validator" in event) || !honest.has(event.validator)) return undefined;
      switch (event.type) {
        case "evidence":
          return validate(event.atUs, event.validator, event.evidence);
        case "saved":
          for (const evidence of event.durable.evidence) {
            const violation = validate(event.atUs, event.validator, evidence);
            if (violation !== undefined) return violation;
          }
          return undefined;
        case "penalized":
          return onPenalty(event);
        default:
          return undefined;
      }
    },
  };
}

/** Returns the reported validator, the view, and why the evidence is invalid, if it is. */
function examine(
  cluster: CheckedCluster,
  evidence: Evidence,
): { readonly offender: number; readonly view: number; readonly error: string | undefined } {
  if (evidence.type === "doubleVote") {
    const { first, second } = evidence;
    return { offender: holderOf(cluster, first.validator), view: first.ballot.view, error: findVotesError(cluster, first, second) };
  }
  const { first, second } = evidence;
  const [left, right] = [first.header, second.header];
  const isOneSlot = left.proposer === right.proposer && left.view === right.view && left.epoch === right.epoch;
  const isContradiction = isOneSlot && hashHeader(left) !== hashHeader(right);
  const areSigned = [first, second].every(({ header, signature }) => {
    const publicKey = cluster.ed25519PublicKeys[holderOf(cluster, header.proposer)];
    const message = proposalSigningBytes(cluster.domain, header.view, hashHeader(header));
    return publicKey !== undefined && cluster.verifyEd25519(publicKey, message, signature);
  });
  const error = isContradiction ? (areSigned ? undefined : "a signature does not verify") : "the two headers do not contradict each other";
  return { offender: holderOf(cluster, left.proposer), view: left.view, error };
}

function findVotesError(cluster: CheckedCluster, first: SignedVote, second: SignedVote): string | undefined {
  const { domain, blsPublicKeys, bls } = cluster;
  const [left, right] = [first.ballot, second.ballot];
  if (first.validator !== second.validator) return `the other signature is of validator ${second.validator}`;
  if (left.view !== right.view || left.epoch !== right.epoch || left.epoch !== domain.epoch)
    return "the vote payloads are of different views or epochs";
  if (!areEvidence(left, right)) return "the two vote payloads do not contradict each other";
  const publicKey = blsPublicKeys[holderOf(cluster, first.validator)];
  const isSigned = ({ ballot, signature }: SignedVote): boolean =>
    publicKey !== undefined && bls.verify(publicKey, voteSigningBytes(domain, ballot), signature);
  return isSigned(first) && isSigned(second) ? undefined : "a signature does not verify";
}
