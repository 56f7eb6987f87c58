/** Forges vote payloads that honest validators are about to sign, and broadcasts them before the real ones arrive: the leader's Timeout on
 *  entering a view, and everybody's votes and commit votes on seeing its block. R11: a relayed vote is verified before it takes a slot,
 *  or it would keep the real one out. R5: the leader's Timeout counts only if the leader signed it. */

import { type ValidatorIndex, View } from "../../types/ids.ts";
import { timeoutPayload, type VotePayload } from "../../types/votes/vote.ts";
import { inventBlsSignature } from "./inventions.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, payloadsFor } from "./vote_payloads.ts";

/** By then the others have entered the view too, so that the timeout is one of their own view. */
const TIMEOUT_DELAY_MS: readonly [number, number] = [2, 8];

export function createRelayedForgeries(): Strategy {
  return {
    // Withholds its own votes, so that every honest vote is needed.
    beforeVote: (ballot, context) => (ballot.kind !== "timeout" && context.acts(ballot.view) ? [] : [ballot]),
    onReceive(message, from, context) {
      if (message.type !== "proposal" || message.proposal.header.proposer !== from) return [message];
      const { header } = message.proposal;
      if (!context.acts(header.view)) return [message];
      context.note(header.view, "passes on votes for the block that nobody has signed yet");
      for (const victim of honestOf(context))
        for (const ballot of payloadsFor(header, context)) forge(victim, ballot, { delayMs: 0, context });
      return [message];
    },
    onView(view, context) {
      const { leader } = context.status;
      if (leader === context.self || !context.acts(view)) return;
      context.note(view, `passes on a timeout of leader ${leader}`);
      forge(leader, timeoutPayload(context.status.epoch, View.of(view)), { delayMs: context.stream.between(...TIMEOUT_DELAY_MS), context });
    },
  };
}

/** Sends the forgery to everybody but the victim, which knows what it signed. */
function forge(
  victim: ValidatorIndex,
  ballot: VotePayload,
  { delayMs, context }: { readonly delayMs: number; readonly context: ByzantineContext },
): void {
  const isOwn = context.stream.chance(0.5);
  const signature = isOwn ? context.signVote(ballot).signature : inventBlsSignature(context.stream);
  for (const to of honestOf(context)) {
    if (to !== victim) context.send(to, { type: "vote", vote: { ballot, validator: victim, signature } }, delayMs);
  }
}
