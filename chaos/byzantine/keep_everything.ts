/** Keeps every block that it sees a vote for, without giving up, and floods one validator with keeps of blocks that do not exist. FF5: keeps
 *  do not count against a block. FF8: they make nothing final. FF12: they are held only for blocks that a fast vote names. */

import { type BlockHash, Height, View } from "../../types/ids.ts";
import { FUTURE_VIEWS_MAX } from "../../types/limits.ts";
import { isVote } from "../trace/vote_kinds.ts";
import { createActLedger } from "./act_ledger.ts";
import { inventHash } from "./inventions.ts";
import type { Strategy } from "./strategy.ts";
import { honestOf, withKind } from "./vote_payloads.ts";

const INVENTED_PER_VIEW = 32;

export function createKeepEverything(): Strategy {
  const acts = createActLedger();
  return {
    beforeVote: acts.passVote,
    onReceive(message, _from, context) {
      if (message.type !== "vote" || !isVote(message.vote.ballot.kind) || !context.isFast) return acts.concealed(message, context);
      const payload = withKind(message.vote.ballot, "keep");
      if (acts.hasSigned(payload) || !context.acts(payload.view)) return [message];
      context.note(payload.view, "keeps a block without giving up");
      const keep = acts.sign(payload, context);
      for (const to of honestOf(context)) context.send(to, keep, 0);
      return [message];
    },
    onView(view, context) {
      const [victim] = honestOf(context);
      if (victim === undefined || !context.isFast || !context.acts(view)) return;
      const { epoch, finalHeight } = context.status;
      // Vote payloads of a view near the end of the window would be held the longest.
      const ahead = { kind: "keep", epoch, view: View.of(view + FUTURE_VIEWS_MAX - 1), height: Height.next(finalHeight) } as const;
      for (let count = 0; count < INVENTED_PER_VIEW; count++)
        context.send(victim, { type: "vote", vote: context.signVote({ ...ahead, blockHash: inventHash<BlockHash>(context.stream) }) }, 0);
      context.note(view, `sends ${victim} keeps of ${INVENTED_PER_VIEW} blocks that do not exist`);
    },
  };
}
