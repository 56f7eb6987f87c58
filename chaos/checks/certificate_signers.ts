/** Certificate signers: every honest validator that a valid certificate names has signed exactly that vote payload before. No signature of
 *  an honest validator can be reused for other signing bytes, another set or another aggregate. R3, R13. */

import { isSkip } from "../../types/votes/skip.ts";
import { timeoutPayload, type VotePayload } from "../../types/votes/vote.ts";
import type { TraceEvent } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Interest, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { CERTIFICATE_EVENTS, type ShownCertificate, type ShownCertificates } from "./shown_certificates.ts";
import { brief, reporterOf } from "./violations.ts";

const EVENTS: readonly Interest[] = [...CERTIFICATE_EVENTS, "signedVote"];

const reportViolation = reporterOf("oneCertificate", "safety");

export function createCertificateSignersChecker(
  { honest, weights, membership }: Pick<CheckedCluster, "honest" | "weights" | "membership">,
  shown: ShownCertificates,
): Checker {
  const quorum = createQuorum(weights, membership?.seats);
  /** Who signed what, by view and then by vote payload. */
  const views = new RecentMap<number, Map<string, Set<number>>>(VIEWS_MAX, shown.window);

  function note(validator: number, ballot: VotePayload): void {
    let ofView = views.get(ballot.view);
    if (ofView === undefined) {
      ofView = new Map();
      views.set(ballot.view, ofView);
    }
    // FF17: a skip is a signature for the TC of its view.
    const name = nameOf(isSkip(ballot) ? timeoutPayload(ballot.epoch, ballot.view) : ballot);
    const signers = ofView.get(name);
    if (signers === undefined) ofView.set(name, new Set([validator]));
    else signers.add(validator);
  }

  function validate({ certificate, fault, name, validator }: ShownCertificate, atUs: number): Violation | undefined {
    if (fault !== undefined || shown.window?.isOldView(certificate.ballot.view) === true) return undefined;
    const { ballot, signers } = certificate;
    const signed = views.get(ballot.view)?.get(nameOf(ballot));
    for (const signer of quorum.signersOf(signers) ?? []) {
      if (signed?.has(signer) === true || !honest.has(signer)) continue;
      const block = ballot.kind === "timeout" ? "" : ` for block ${brief(ballot.blockHash)}`;
      const detail = `Validator ${validator} shows a ${name} of view ${ballot.view}${block} that names validator ${signer}, which is honest and never signed that.`;
      return reportViolation(atUs, [validator, signer], detail);
    }
    return undefined;
  }

  return {
    invariant: "oneCertificate",
    interests: EVENTS,
    observe(event: TraceEvent) {
      if (event.type === "signedVote" && honest.has(event.validator)) note(event.validator, event.vote.ballot);
      for (const seen of shown.read(event)) {
        const violation = validate(seen, event.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}

const nameOf = ({ kind, height, blockHash }: VotePayload): string => `${kind} ${height} ${blockHash}`;
