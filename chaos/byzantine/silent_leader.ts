/** Proposes nothing when it leads. R5 ends its view after 2Δ, R6 advances everybody, and the leader schedule suspends it, so that it
 *  leads less often. */

import type { Strategy } from "./strategy.ts";

export function createSilentLeader(): Strategy {
  return {
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      if (!context.acts(view)) return [proposal];
      context.note(view, "proposes nothing");
      return [];
    },
  };
}
