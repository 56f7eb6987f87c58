/** Unique certificates: all QCs, FCs and CCs of a view name the same block (R2, R3), and every certificate that an honest validator forwards,
 *  proposes with, serves or stores to act on is valid (R10, SP14: verify before storing). */

import { RecentMap } from "../trace/recent_map.ts";
import { isGivingUp } from "../trace/vote_kinds.ts";
import type { Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CERTIFICATE_EVENTS, type CertificateSource, type ShownCertificate, type ShownCertificates } from "./shown_certificates.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("oneCertificate", "safety");

const ACTS: Readonly<Record<Exclude<CertificateSource, "passedOn">, string>> = {
  forwarded: "forwarded",
  record: "recorded, as what admitted it to the next view,",
  finality: "saved, as the proof of final blocks,",
  parent: "stored, in a block to vote for,",
  proposal: "proposed with",
  served: "served",
};

export function createOneCertificateChecker(shown: ShownCertificates): Checker {
  const first = new RecentMap<number, ShownCertificate>(VIEWS_MAX, shown.window);

  function validate(seen: ShownCertificate, atUs: number): Violation | undefined {
    const { certificate, fault, place, validator, isHonest } = seen;
    const { kind, view, blockHash } = certificate.ballot;
    const name = `${seen.name} of view ${view}`;
    if (fault !== undefined) {
      if (!isHonest || place === "passedOn") return undefined;
      return reportViolation(atUs, [validator], `Validator ${validator} ${ACTS[place]} a ${name} that ${fault}.`);
    }
    // FF8: a view may have KCs of several blocks.
    if (isGivingUp(kind)) return undefined;
    const other = first.get(view);
    if (other === undefined) first.set(view, seen);
    if (other === undefined || other.certificate.ballot.blockHash === blockHash) return undefined;
    const { ballot } = other.certificate;
    const detail = `Validator ${other.validator} shows a ${other.name} of view ${view} for block ${brief(ballot.blockHash)}, validator ${validator} a ${seen.name} of that view for block ${brief(blockHash)}.`;
    return reportViolation(atUs, [other.validator, validator], detail);
  }

  return {
    invariant: "oneCertificate",
    interests: CERTIFICATE_EVENTS,
    observe(event) {
      for (const seen of shown.read(event)) {
        const violation = validate(seen, event.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
