/** Unrecorded own signatures: once a validator sees its own signature on something that its records lack, it signs nothing more until it
 *  restarts (failure 10). Only validators with a rolled-back store are tracked. Their records are rebuilt from their writes, minus those
 *  that the old copy lacks. A certificate counts once they forward it, a vote payload or proposal once they must have processed it. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { TraceEvent, TraceEventOf, TraceEventType } from "../trace/events.ts";
import type { Checker, Violation } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { createProcessing, PROCESSING_EVENTS, SAVES_UNTIL_DONE } from "./processing.ts";
import { createQuorum } from "./quorum.ts";
import { holdsVotePayload } from "./recorded_first.ts";
import { holderOf } from "./sets.ts";
import { rolledBackBy, type Suspects } from "./suspects.ts";
import { brief, reporterOf } from "./violations.ts";

const EVENTS: readonly TraceEventType[] = [...PROCESSING_EVENTS, "signedVote", "signedProposal", "fault"];

const reportViolation = reporterOf("signedOnce", "safety");

/** R10: vote payloads are processed up to this many views ahead. */
const VIEWS_AHEAD = 16;

interface Met {
  readonly view: number;
  /** Vote payloads of long-past views are ignored, whereas proposals are processed until their view is final. */
  readonly isVotePayload: boolean;
  readonly what: string;
  /** Came in the first report since the start, so finality cannot have passed it before it was processed. */
  readonly isFirst?: boolean;
  /** The replica has processed the message once this write completes. */
  readonly bySave: number;
}

interface Suspect {
  /** Its writes, in order. */
  log: Pick<Durable, "records" | "finality" | "blocks">[];
  records: Map<number, SafetyRecord>;
  blocks: Set<string>;
  /** View of the last final block that the machine knows of. */
  finalView: number;
  isRolledBack: boolean;
  /** A peer has reported this validator's signatures to it since it started. */
  wasReported: boolean;
  met: Met[];
  /** Why the validator must not sign again before a restart. */
  mustStopFor: string | undefined;
}

/** `victims`: validators whose store the scenario rolls back undetectably. */
export function createForeignSignaturesChecker({ cluster, observe }: Suspects, victims: ReadonlySet<number>): Checker {
  const { weights, domain, bls, blsPublicKeys, ed25519PublicKeys, verifyEd25519 } = cluster;
  const quorum = createQuorum(weights, cluster.membership?.seats);
  const processing = createProcessing(quorum);
  const hashOf = createHeaderHasher();
  const suspects = new Map([...victims].map((validator): [number, Suspect] => [validator, emptySuspect()]));

  function lacks({ records, finalView }: Suspect, ballot: VotePayload): boolean {
    return ballot.epoch === domain.epoch && ballot.view > finalView && !holdsVotePayload(records.get(ballot.view), ballot);
  }

  const isForeign = ({ records, finalView }: Suspect, view: number, hash: string): boolean =>
    view > finalView && records.get(view)?.proposedHash !== hash;

  function onCertificate(suspect: Suspect, { validator, certificate }: TraceEventOf<"certificate">): void {
    const { ballot } = certificate;
    const isNamed = quorum.signersOf(certificate.signers)?.includes(validator) === true;
    if (isNamed && lacks(suspect, ballot)) suspect.mustStopFor ??= `a certificate of view ${ballot.view} (${ballot.kind}) that names it`;
    if (quorum.provesFinality(certificate)) suspect.finalView = Math.max(suspect.finalView, ballot.view);
  }

  function onDelivered(suspect: Suspect, { from, to, message }: TraceEventOf<"delivered">): void {
    if (from === to || processing.view(to) === 0 || processing.isCrowded(to)) return;
    const bySave = processing.saves(to) + SAVES_UNTIL_DONE;
    if (message.type === "response" && message.response.type === "block" && message.response.block !== undefined) {
      suspect.blocks.add(hashOf(message.response.block.header));
    }
    if (message.type === "signatures" && cluster.honest.has(from)) {
      // A response to the startup double-sign check (R16) is processed in full, however old its views.
      const named = message.held.certificates.filter(({ signers }) => quorum.signersOf(signers)?.includes(to) === true);
      const votes = [...message.held.votes, ...named].filter(({ ballot }) => lacks(suspect, ballot)).map(({ ballot }) => ballot);
      const proposals = message.held.proposals.filter(({ view, blockHash }) => isForeign(suspect, view, blockHash));
      const reported = [...votes, ...proposals].map(({ view }) => ({
        view,
        isVotePayload: false,
        what: `what it signed in view ${view}`,
        isFirst: !suspect.wasReported,
        bySave,
      }));
      suspect.met.push(...reported);
      suspect.wasReported = true;
    }
    if (message.type === "vote") {
      const { ballot, validator, signature } = message.vote;
      const isKept = ballot.view <= processing.view(to) + VIEWS_AHEAD && ballot.view >= processing.view(to) - VIEWS_AHEAD;
      if (holderOf(cluster, validator) !== to || !isKept || !lacks(suspect, ballot)) return;
      if (!bls.verify(blsPublicKeys[to] as Uint8Array, voteSigningBytes(domain, ballot), signature)) return;
      suspect.met.push({ view: ballot.view, isVotePayload: true, what: `its own ${ballot.kind} of view ${ballot.view}`, bySave });
    }
    if (message.type === "proposal") {
      const { header, signature } = message.proposal;
      if (holderOf(cluster, header.proposer) !== to || header.epoch !== domain.epoch || header.view <= suspect.finalView) return;
      const hash = hashOf(header);
      if (suspect.blocks.has(hash) || suspect.records.get(header.view)?.proposedHash === hash) return;
      if (!verifyEd25519(ed25519PublicKeys[to] as Uint8Array, proposalSigningBytes(domain, header.view, hash as never), signature)) return;
      suspect.met.push({ view: header.view, isVotePayload: false, what: `its own proposal ${brief(hash)} of view ${header.view}`, bySave });
    }
  }

  function onSaved(suspect: Suspect, { validator, durable }: TraceEventOf<"saved">): void {
    suspect.log.push(durable);
    take(suspect, durable);
    const done = suspect.met.filter(({ bySave }) => bySave <= processing.saves(validator));
    suspect.met = suspect.met.filter(({ bySave }) => bySave > processing.saves(validator));
    for (const { view, isVotePayload, what, isFirst } of done) {
      const isLeft = isVotePayload && view < processing.view(validator) - VIEWS_AHEAD;
      // The replica may have skipped what finality has passed in the meantime.
      if (isFirst === true || (view > suspect.finalView && !isLeft)) suspect.mustStopFor ??= what;
    }
  }

  function onSigned(
    suspect: Suspect,
    { atUs, validator }: TraceEventOf<"signedVote"> | TraceEventOf<"signedProposal">,
  ): Violation | undefined {
    if (suspect.mustStopFor === undefined) return undefined;
    const detail = `Validator ${validator}, whose store was rolled back, signs on after it has met ${suspect.mustStopFor}, of which its records know nothing.`;
    return reportViolation(atUs, [validator], detail);
  }

  function follow(suspect: Suspect, event: Exclude<TraceEvent, { readonly type: "fault" | "delivered" }>): Violation | undefined {
    switch (event.type) {
      case "saved":
        onSaved(suspect, event);
        return undefined;
      case "started":
        suspect.met = [];
        suspect.wasReported = false;
        suspect.mustStopFor = undefined;
        return undefined;
      case "certificate":
        if (suspect.isRolledBack) onCertificate(suspect, event);
        return undefined;
      case "signedVote":
      case "signedProposal":
        return onSigned(suspect, event);
      default:
        return undefined;
    }
  }

  return {
    invariant: "signedOnce",
    interests: EVENTS,
    observe(event) {
      observe(event);
      if (suspects.size === 0) return undefined;
      processing.observe(event);
      const rolledBack = rolledBackBy(event);
      const victim = rolledBack === undefined ? undefined : suspects.get(rolledBack.validator);
      if (rolledBack !== undefined && victim !== undefined) rollBack(victim, rolledBack.saves);
      if (event.type === "fault") return undefined;
      if (event.type === "delivered") {
        const suspect = suspects.get(event.to);
        if (suspect?.isRolledBack === true) onDelivered(suspect, event);
        return undefined;
      }
      const suspect = "validator" in event ? suspects.get(event.validator) : undefined;
      return suspect === undefined ? undefined : follow(suspect, event);
    },
  };
}

function emptySuspect(): Suspect {
  return {
    log: [],
    records: new Map(),
    blocks: new Set(),
    finalView: 0,
    isRolledBack: false,
    wasReported: false,
    met: [],
    mustStopFor: undefined,
  };
}

function take(suspect: Suspect, { records, finality, blocks }: Suspect["log"][number]): void {
  for (const record of records) suspect.records.set(record.view, record);
  for (const { blockHash } of blocks) suspect.blocks.add(blockHash);
  suspect.finalView = Math.max(suspect.finalView, finality.at(-1)?.view ?? 0);
}

function rollBack(suspect: Suspect, saves: number): void {
  suspect.log = suspect.log.slice(0, Math.max(0, suspect.log.length - saves));
  suspect.records = new Map();
  suspect.blocks = new Set();
  suspect.finalView = 0;
  suspect.isRolledBack = true;
  for (const durable of suspect.log) take(suspect, durable);
}
