/** Sends its commit votes over its own links with a wrong signature, or not at all, and shows nobody a CC. Some validators then hold a
 *  block as final that they cannot prove, and the others do not hold it as final (SP14, R11). */

import type { VoteKind } from "../../types/votes/vote.ts";
import { VOTE_NAMES } from "../trace/vote_kinds.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged, withKind } from "./vote_payloads.ts";

/** Fast votes get the same treatment. */
const FINALIZING: readonly VoteKind[] = ["commit", "fastVote"];
const WITHHELD_CHANCE = 0.25;

export function createWrongCommits(): Strategy {
  return {
    onSend(message, { to, view }, context) {
      if (message.type === "certificate")
        return FINALIZING.includes(message.certificate.ballot.kind) && context.acts(view) ? [] : unchanged(message);
      if (message.type !== "vote" || !FINALIZING.includes(message.vote.ballot.kind) || !context.acts(view)) return unchanged(message);
      if (context.stream.chance(WITHHELD_CHANCE)) return [];
      context.note(view, `sends ${to} a ${VOTE_NAMES[message.vote.ballot.kind]} with a wrong signature`);
      // This signature is well-formed, so only the pairing check finds it.
      const { signature } = context.signVote(withKind(message.vote.ballot, "vote"));
      return unchanged({ type: "vote", vote: { ...message.vote, signature } });
    },
  };
}
