/** Unique certificates: all QCs, FCs and CCs of a view name the same block (R2, R3), and every certificate that an honest validator forwards,
 *  proposes with, serves or stores to act on is valid (R10, SP14: verify before storing). */

import { isGivingUp } from "../trace/ballot_kinds.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CERTIFICATE_FACTS, type CertificateSource, type ShownCertificate, type ShownCertificates } from "./shown_certificates.ts";
import { accuserOf, brief } from "./violations.ts";

const accuse = accuserOf("oneCertificate", "safety");

const ACTS: Readonly<Record<Exclude<CertificateSource, "passedOn">, string>> = {
  forwarded: "forwarded",
  record: "recorded, as what admitted it to the next view,",
  finality: "saved, as the proof of final blocks,",
  parent: "stored, in a block to vote for,",
  proposal: "proposed with",
  served: "served",
};

export function createOneCertificateChecker(shown: ShownCertificates): Checker {
  const first = new RecentMap<number, ShownCertificate>(VIEWS_MAX);

  function validate(seen: ShownCertificate, atUs: number): Violation | undefined {
    const { certificate, fault, place, validator, isHonest } = seen;
    const { kind, view, blockHash } = certificate.ballot;
    const name = `${seen.name} of view ${view}`;
    if (fault !== undefined) {
      if (!isHonest || place === "passedOn") return undefined;
      return accuse(atUs, [validator], `Validator ${validator} ${ACTS[place]} a ${name} that ${fault}.`);
    }
    // FF8: a view may have KCs of several blocks.
    if (isGivingUp(kind)) return undefined;
    const other = first.get(view);
    if (other === undefined) first.set(view, seen);
    if (other === undefined || other.certificate.ballot.blockHash === blockHash) return undefined;
    const { ballot } = other.certificate;
    const detail = `Validator ${other.validator} shows a ${other.name} of view ${view} for block ${brief(ballot.blockHash)}, validator ${validator} a ${seen.name} of that view for block ${brief(blockHash)}.`;
    return accuse(atUs, [other.validator, validator], detail);
  }

  return {
    invariant: "oneCertificate",
    interests: CERTIFICATE_FACTS,
    observe(fact) {
      for (const seen of shown.read(fact)) {
        const violation = validate(seen, fact.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
