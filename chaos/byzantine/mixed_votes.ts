/** Sends each validator a vote, a fast vote or a keep for the same block, whichever kind the block calls for. FF2: the kinds are never
 *  added up. */

import { isVote, VOTE_NAMES } from "../trace/vote_kinds.ts";
import { createActLedger } from "./act_ledger.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged, withKind } from "./vote_payloads.ts";

const KINDS = ["vote", "fastVote", "keep"] as const;

export function createMixedVotes(): Strategy {
  const acts = createActLedger();
  return {
    beforeVote: acts.passVote,
    onSend(message, { to, view }, context) {
      if (message.type !== "vote" || !isVote(message.vote.ballot.kind) || !context.isFast || !context.acts(view)) return unchanged(message);
      const { ballot } = message.vote;
      const kind = context.stream.pick(KINDS);
      if (kind === ballot.kind) return unchanged(message);
      context.note(view, `sends ${to} a ${VOTE_NAMES[kind]} in place of its ${VOTE_NAMES[ballot.kind]}`);
      return unchanged(acts.sign(withKind(ballot, kind), context));
    },
    onReceive: (message, _from, context) => acts.concealed(message, context),
  };
}
