/** Ignores all bids and builds its own blocks. This breaks no rule, and nothing may be lost except the bid's value. */

import type { Strategy } from "./strategy.ts";

export function createBidCensoring(): Strategy {
  return {
    onReceive(message, from, context) {
      const { view } = context.status;
      if (message.type !== "bid" || !context.acts(view)) return [message];
      context.note(view, `leaves a bid of ${from} unheard`);
      return [];
    },
  };
}
