/** The kinds of vote payloads as checkers, strategies and reports know them, from the specification and not from the product's code. */

import type { VoteKind, VotePayload } from "../../types/votes/vote.ts";

export const VOTE_NAMES: Readonly<Record<VoteKind, string>> = {
  vote: "vote",
  fastVote: "fast vote",
  commit: "commit vote",
  timeout: "timeout",
  keep: "keep",
};

/** Whether a fast QC is an FC depends on its weight. */
export const CERTIFICATE_NAMES: Readonly<Record<VoteKind, string>> = {
  vote: "QC",
  fastVote: "fast QC",
  commit: "CC",
  timeout: "TC",
  keep: "KC",
};

/** FF2: a validator has one vote per view, of either kind. */
export const isVote = (kind: VoteKind): boolean => kind === "vote" || kind === "fastVote";

/** FF4: its signer has given up the view. */
export const isGivingUp = (kind: VoteKind): boolean => kind === "timeout" || kind === "keep";

/** FF8: its signer has checked the block's justification, so a quorum certifies a parent. */
export const isCertifying = (kind: VoteKind): boolean => isVote(kind) || kind === "keep";

/** R12, FF11: whether two vote payloads of one signer and view are evidence. */
export function areEvidence(left: VotePayload, right: VotePayload): boolean {
  const has = (kind: VoteKind): boolean => left.kind === kind || right.kind === kind;
  if (has("timeout")) return has("commit") || has("fastVote");
  if (has("keep")) return has("commit");
  return isVote(left.kind) === isVote(right.kind) && (left.blockHash !== right.blockHash || left.height !== right.height);
}
