/** Signs a timeout beside each fast vote, and sends each validator one of them or both. So it counts towards an FC at some validators, and
 *  against the same block at others. FF5 allows for that, and FF11 makes the pair evidence. */

import { createActLedger } from "./act_ledger.ts";
import type { Strategy } from "./strategy.ts";
import { unchanged, withKind } from "./vote_payloads.ts";

export function createFastVoteAndTimeout(): Strategy {
  const acts = createActLedger();
  return {
    beforeVote: acts.passVote,
    onSend(message, { to, kind, view }, context) {
      if (message.type !== "vote" || kind !== "fastVote" || !context.acts(view)) return unchanged(message);
      const timeout = acts.sign(withKind(message.vote.ballot, "timeout"), context);
      const messages = context.stream.pick([[message], [timeout], [message, timeout], [timeout, message]]);
      if (messages.includes(timeout)) context.note(view, `sends ${to} a timeout after its fast vote`);
      return messages.flatMap(unchanged);
    },
    onReceive: (message, _from, context) => acts.concealed(message, context),
  };
}
