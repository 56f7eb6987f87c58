/** Bounds what a node can have signed in advance, so that it does not outlast the node. RS16 votes and proposals. RS17 lists and address
 *  records. They only refuse more than `rules.ts`, and safety does not rest on them. */

import type { View } from "../../types/ids.ts";
import { type BallotRequest, SIGNER_UNPROVEN_VIEWS, SIGNER_VIEWS_AHEAD, type SignRefusal } from "../../types/signer/messages.ts";
import type { SignerOptions, SignerPosition } from "./interface.ts";

/** How far a node's clock may be ahead of the signer's. */
const SEQUENCE_AHEAD_MS = 24 * 3_600_000;

/** RS16: why a request that would add to the record is refused. */
export function refusalOfNewBallot(request: BallotRequest, { anchor }: SignerPosition, options: SignerOptions): SignRefusal | undefined {
  const { kind, view } = request.kind === "vote" ? request.ballot : { kind: request.kind, view: request.header.view };
  if (kind === "fastVote" && options.refusesFastVotes) return "malformed";
  // A commit vote forbids the timeout, so the next holder needs a certificate that takes it out of that view.
  const viewMax = kind === "commit" ? anchor : anchor + SIGNER_UNPROVEN_VIEWS;
  return options.requiresProofs && view > viewMax ? "beyondWindow" : undefined;
}

/** RS17: a faulty leader could use an empty list that was signed long before. */
export const isListTooEarly = (view: View, { anchor }: SignerPosition, { requiresProofs }: SignerOptions): boolean =>
  requiresProofs === true && view > anchor + SIGNER_VIEWS_AHEAD;

/** RS17: peers keep the record with the highest sequence (PX2). This bound rises, so the next node can always sign a higher one. */
export const isSequenceTooHigh = (sequence: number, { wallMs }: SignerOptions): boolean => sequence > wallMs() + SEQUENCE_AHEAD_MS;
