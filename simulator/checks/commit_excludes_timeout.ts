/** No view has both a commit certificate and a timeout certificate. R8: this guarantees that a later proposal descends from every block
 *  that may be final. */

import { RecentMap } from "../trace/recent_map.ts";
import type { Checker } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CERTIFICATE_FACTS, CERTIFICATE_NAMES, type ShownCertificate, type ShownCertificates } from "./shown_certificates.ts";
import { accuserOf } from "./violations.ts";

const accuse = accuserOf("commitExcludesTimeout", "safety");

export function createCommitExcludesTimeoutChecker(shown: ShownCertificates): Checker {
  const first = new RecentMap<number, ShownCertificate>(VIEWS_MAX);
  return {
    invariant: "commitExcludesTimeout",
    interests: CERTIFICATE_FACTS,
    observe(fact) {
      for (const seen of shown.read(fact)) {
        const { kind, view } = seen.certificate.ballot;
        if (seen.fault !== undefined || kind === "vote") continue;
        const other = first.get(view);
        if (other === undefined) first.set(view, seen);
        if (other === undefined || other.certificate.ballot.kind === kind) continue;
        const [earlier, later] = [other.certificate.ballot.kind, kind].map((each) => CERTIFICATE_NAMES[each]);
        const detail = `View ${view} has a ${earlier}, shown by validator ${other.validator}, and a ${later}, shown by validator ${seen.validator}.`;
        return accuse(fact.atUs, [other.validator, seen.validator], detail);
      }
      return undefined;
    },
  };
}
