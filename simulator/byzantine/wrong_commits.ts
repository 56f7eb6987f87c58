/** Sends its commit votes over its own links with a wrong signature, or not at all, and shows nobody a CC. Some validators then hold a
 *  block as final that they cannot prove, and the others do not hold it as final (SP14, R11). */

import { unchanged, withKind } from "./ballots.ts";
import type { Strategy } from "./strategy.ts";

const WITHHELD_CHANCE = 0.25;

export function createWrongCommits(): Strategy {
  return {
    onSend(message, { to, view }, context) {
      if (message.type === "certificate")
        return message.certificate.ballot.kind === "commit" && context.acts(view) ? [] : unchanged(message);
      if (message.type !== "vote" || message.vote.ballot.kind !== "commit" || !context.acts(view)) return unchanged(message);
      if (context.stream.chance(WITHHELD_CHANCE)) return [];
      context.note(view, `sends ${to} a commit vote with a wrong signature`);
      // This signature is well-formed, so only the pairing check finds it.
      const { signature } = context.signVote(withKind(message.vote.ballot, "vote"));
      return unchanged({ type: "vote", vote: { ...message.vote, signature } });
    },
  };
}
