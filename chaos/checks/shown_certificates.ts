/** Validates every certificate that appears in a trace event: one vote payload of this epoch (R13), signers within the set (R10) that form
 *  a quorum by weight (R3), and a valid aggregate signature. Each distinct certificate is verified once. Certificates that only Byzantine
 *  validators exchange are ignored. */

import { compareBytes } from "../../types/bytes.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { SIGNERS_BYTES } from "../../types/limits.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import { voteSigningBytes } from "../../types/votes/signing.ts";
import { skipPayload } from "../../types/votes/skip.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { CERTIFICATE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Interest } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import type { CheckWindow } from "./window.ts";

/** forwarded: broadcast. record: admitted the validator to a view. finality: the CC of final blocks. parent: the QC in a block stored for
 *  voting. proposal: in the validator's own proposal. served: the proof in a response to a peer that catches up. passedOn: received from a
 *  peer, so its holder is not responsible for it. */
export type CertificateSource = "forwarded" | "record" | "finality" | "parent" | "proposal" | "served" | "passedOn";

export interface ShownCertificate {
  readonly certificate: Certificate;
  /** What is wrong with it, as the end of a sentence; undefined when it is genuine. */
  readonly fault: string | undefined;
  /** A CC or an FC. */
  readonly isFinality: boolean;
  /** Its abbreviation, such as "QC". */
  readonly name: string;
  readonly place: CertificateSource;
  readonly validator: number;
  readonly isHonest: boolean;
}

export interface ShownCertificates {
  /** Returns the valid certificates that first appear in this trace event, and invalid ones every time. The same trace event gives the same
   *  list. */
  read(event: TraceEvent): readonly ShownCertificate[];
  readonly window?: CheckWindow | undefined;
}

/** Trace events that show certificates. */
export const CERTIFICATE_EVENTS: readonly Interest[] = ["certificate", "signedProposal", "saved", "ordered", "delivered response"];

interface ValidationResult {
  readonly certificate: Certificate;
  readonly fault: string | undefined;
}

const CHECKED_MAX = 16_384;
const NOTHING: readonly ShownCertificate[] = [];

export function createShownCertificates(cluster: CheckedCluster): ShownCertificates {
  const { honest } = cluster;
  const validate = createTraceChecker(cluster);
  const quorum = createQuorum(cluster.weights, cluster.membership?.seats);
  const genuine = new WeakSet<Certificate>();
  /** By validator. With a ledger's thread, a final block is stored before its finality, which waits for the result. */
  const orderedHeights = new Map<number, number>();
  let lastEvent: TraceEvent | undefined;
  let shown: ShownCertificate[] | undefined;

  function note(certificate: Certificate, place: CertificateSource, validator: number): void {
    if (genuine.has(certificate)) return;
    const fault = validate(certificate);
    if (fault === undefined) genuine.add(certificate);
    shown ??= [];
    const isFinality = quorum.provesFinality(certificate);
    const name = isFinality && certificate.ballot.kind === "fastVote" ? "FC" : CERTIFICATE_NAMES[certificate.ballot.kind];
    shown.push({ certificate, fault, isFinality, name, place, validator, isHonest: honest.has(validator) });
  }

  function noteSaved({ validator, durable }: TraceEventOf<"saved">): void {
    for (const { admittedBy } of durable.records) if (admittedBy !== undefined) note(admittedBy, "record", validator);
    for (const { certificate } of durable.finality) note(certificate, "finality", validator);
    for (const { blockHash, block } of durable.blocks) {
      const { parentCertificate, timeoutCertificates } = block;
      // A block that is stored as final came from a peer with a CC, which covers all but its justification.
      const isOrdered = block.header.height <= (orderedHeights.get(validator) ?? 0);
      const isCaughtUp = isOrdered || durable.finality.some((entry) => entry.blockHash === blockHash);
      if (parentCertificate !== undefined) note(parentCertificate, isCaughtUp ? "passedOn" : "parent", validator);
      for (const certificate of timeoutCertificates) note(certificate, "passedOn", validator);
    }
  }

  function noteProposal({ validator, proposal }: TraceEventOf<"signedProposal">): void {
    if (proposal.parentCertificate !== undefined) note(proposal.parentCertificate, "proposal", validator);
    for (const certificate of proposal.timeoutCertificates) note(certificate, "proposal", validator);
  }

  function noteResponse({ from, to }: TraceEventOf<"delivered">, response: SyncResponse): void {
    if (response.type === "timeoutCertificates") for (const certificate of response.certificates) note(certificate, "passedOn", to);
    const proof = response.type === "headers" || response.type === "snapshot" ? response.certificate : undefined;
    if (proof?.ballot.epoch === cluster.domain.epoch && honest.has(from)) note(proof, "served", from);
  }

  return {
    window: cluster.window,
    read(event) {
      if (event === lastEvent) return shown ?? NOTHING;
      lastEvent = event;
      shown = undefined;
      switch (event.type) {
        case "certificate":
          if (honest.has(event.validator)) note(event.certificate, "forwarded", event.validator);
          break;
        case "signedProposal":
          noteProposal(event);
          break;
        case "ordered":
          orderedHeights.set(event.validator, event.blocks.at(-1)?.height ?? 0);
          break;
        case "saved":
          if (honest.has(event.validator)) noteSaved(event);
          break;
        case "delivered":
          if (event.kind !== "response" || event.message.type !== "response" || !honest.has(event.to)) break;
          noteResponse(event, event.message.response);
          break;
        default:
          break;
      }
      return shown ?? NOTHING;
    },
  };
}

/** Returns a function that says what is wrong with a certificate. Results are cached by content and grouped by view. */
function createTraceChecker(cluster: CheckedCluster): (certificate: Certificate) => string | undefined {
  const known = new RecentMap<string, readonly ValidationResult[]>(CHECKED_MAX, cluster.window);
  const examine = createExaminer(cluster);
  return (certificate) => {
    const key = `${certificate.ballot.kind} ${certificate.ballot.view}`;
    const ofView = known.get(key) ?? [];
    const same = ofView.find((validated) => areSame(validated.certificate, certificate));
    if (same !== undefined) return same.fault;
    const fault = examine(certificate);
    known.set(key, [...ofView, { certificate, fault }]);
    return fault;
  };
}

function createExaminer({
  weights,
  membership,
  domain,
  blsPublicKeys,
  bls,
}: CheckedCluster): (certificate: Certificate) => string | undefined {
  const quorum = createQuorum(weights, membership?.seats);
  return ({ ballot, signers: bits, signature }) => {
    if (ballot.epoch !== domain.epoch) return `is of epoch ${ballot.epoch}, not ${domain.epoch}`;
    if (ballot.view === 0) return "is of view 0, in which nobody votes";
    const namesBlock = ballot.blockHash !== ZERO_HASH || ballot.height !== 0;
    if (namesBlock === (ballot.kind === "timeout")) return "names a block where it must not, or none where it must";
    const signers = bits.length === SIGNERS_BYTES ? quorum.signersOf(bits) : undefined;
    if (signers === undefined) return "has a bitfield that names somebody who is no validator";
    const weight = quorum.weightOf(signers);
    if (!quorum.isQuorum(weight)) return `weighs ${weight} of ${quorum.total}, which is no quorum`;
    const publicKeys = signers.map((signer) => blsPublicKeys[signer] as Uint8Array);
    // FF17: a TC may be made of skips.
    const payloads = ballot.kind === "timeout" ? [ballot, skipPayload(ballot)] : [ballot];
    const isSigned = payloads.some((each) => bls.verifyAggregate(publicKeys, voteSigningBytes(domain, each), signature));
    return isSigned ? undefined : "has an aggregate signature that does not verify";
  };
}

function areSame(left: Certificate, right: Certificate): boolean {
  const isSamePayload =
    left.ballot.blockHash === right.ballot.blockHash &&
    left.ballot.height === right.ballot.height &&
    left.ballot.epoch === right.ballot.epoch;
  return isSamePayload && compareBytes(left.signers, right.signers) === 0 && compareBytes(left.signature, right.signature) === 0;
}
