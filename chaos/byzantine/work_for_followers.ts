/** Gives its clients' transactions to all but the leader. On a quiet chain the followers then wait for a proposal that the leader has no
 *  reason to make (M9). */

import type { Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

export function createWorkForFollowers(): Strategy {
  return {
    onSend(message, { to, view }, context) {
      if (message.type !== "transactions" || to !== context.status.leader || !context.acts(view)) return unchanged(message);
      context.note(view, `keeps a batch from the leader ${to}`);
      return [];
    },
  };
}
