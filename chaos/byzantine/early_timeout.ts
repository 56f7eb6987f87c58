/** Times out on entering a view that another validator leads. R5: only the leader's own Timeout makes others time out, and fewer than a
 *  quorum of other Timeouts do not, or one validator could end every view. It casts no commit vote or fast vote in that view, so it
 *  never equivocates. */

import { View } from "../../types/ids.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { createActLedger } from "./act_ledger.ts";
import { createFifoMap } from "./memory.ts";
import type { Strategy } from "./strategy.ts";
import { honestOf } from "./vote_payloads.ts";

const VIEWS_MAX = 64;

export function createEarlyTimeout(): Strategy {
  const acts = createActLedger();
  const left = createFifoMap<number, true>(VIEWS_MAX);
  return {
    beforeVote(payload) {
      if ((payload.kind === "commit" || payload.kind === "fastVote") && left.has(payload.view)) return [];
      acts.noteMachine(payload);
      return [payload];
    },
    onReceive: (message, _from, context) => acts.concealed(message, context),
    onView(view, context) {
      if (context.status.leader === context.self || !context.acts(view)) return;
      left.put(view, true);
      const payload = timeoutPayload(context.status.epoch, View.of(view));
      acts.noteOwn(payload);
      const vote = context.signVote(payload);
      context.note(view, `times out in the view of leader ${context.status.leader} at once`);
      for (const to of honestOf(context)) context.send(to, { type: "vote", vote }, 0);
    },
  };
}
