/** The warning about a chain below the latest revision (RV2). */

import { LATEST_REVISION, openAt } from "../../types/revisions.ts";

/** Follows "the chain" or the like. Undefined for the latest revision. */
export function describeOlderRevision(revision: number): string | undefined {
  if (revision >= LATEST_REVISION) return undefined;
  return [`has revision ${revision} of the rules, and the latest is ${LATEST_REVISION}.`, ...openAt(revision)].join(" ");
}
