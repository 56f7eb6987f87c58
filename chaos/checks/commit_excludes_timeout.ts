/** A view with a CC has no TC and no KC, and a view with an FC has no TC and no KC of another block. R8, FF3: this guarantees that a later
 *  proposal descends from every block that may be final. */

import { RecentMap } from "../trace/recent_map.ts";
import { isGivingUp } from "../trace/vote_kinds.ts";
import type { Checker } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CERTIFICATE_EVENTS, type ShownCertificate, type ShownCertificates } from "./shown_certificates.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("commitExcludesTimeout", "safety");

export function createCommitExcludesTimeoutChecker(shown: ShownCertificates): Checker {
  const views = new RecentMap<number, readonly ShownCertificate[]>(VIEWS_MAX, shown.window);
  return {
    invariant: "commitExcludesTimeout",
    interests: CERTIFICATE_EVENTS,
    observe(event) {
      for (const seen of shown.read(event)) {
        const { kind, view, blockHash } = seen.certificate.ballot;
        if (seen.fault !== undefined || !(seen.isFinality || isGivingUp(kind))) continue;
        const earlier = views.get(view) ?? [];
        if (earlier.some(({ certificate: { ballot } }) => ballot.kind === kind && ballot.blockHash === blockHash)) continue;
        views.set(view, [...earlier, seen]);
        const other = earlier.find((each) => excludes(each, seen) || excludes(seen, each));
        if (other === undefined) continue;
        const detail = `View ${view} has a ${other.name}, shown by validator ${other.validator}, and a ${seen.name}, shown by validator ${seen.validator}.`;
        return reportViolation(event.atUs, [other.validator, seen.validator], detail);
      }
      return undefined;
    },
  };
}

function excludes({ isFinality, certificate: { ballot } }: ShownCertificate, other: ShownCertificate): boolean {
  return isFinality && !other.isFinality && (ballot.kind === "commit" || ballot.blockHash !== other.certificate.ballot.blockHash);
}
