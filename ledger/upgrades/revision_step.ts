/** RV4: how a plan may change the chain's revision, and which revision a recent height had. */

import { RAISE_HEIGHTS_APART } from "../../types/modules/revision.ts";

/** A revision, and the height of the first block that runs under it. */
export interface RevisionStep {
  readonly revision: number;
  readonly fromHeight: number;
}

export const NO_REVISION: RevisionStep = { revision: 0, fromHeight: 0 };

/** Why `next` cannot follow `active`; undefined if it can. A genesis may begin with any revision, which is no raise. */
export function findStepError(active: RevisionStep, next: RevisionStep): string | undefined {
  if (next.fromHeight === 0 || next.revision === active.revision) return undefined;
  if (next.revision !== active.revision + 1) return `the chain has revision ${active.revision}, and a plan can only raise that by one`;
  const earliest = active.fromHeight === 0 ? 0 : active.fromHeight + RAISE_HEIGHTS_APART;
  if (next.fromHeight >= earliest) return undefined;
  return `the revision was raised at height ${active.fromHeight}, so the next raise needs a height of ${earliest} or more`;
}

/** Exact for heights up to RAISE_HEIGHTS_APART below the last executed one. */
export function revisionAt({ revision, fromHeight }: RevisionStep, height: number): number {
  return height < fromHeight ? revision - 1 : revision;
}
