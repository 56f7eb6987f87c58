/** Votes normally but signs no commit vote, so its own replica forms no CC either. While another validator is down, blocks are certified
 *  and none is finalized. The unfinalized chain must not grow without bound, and a returning validator must be able to connect it (R4,
 *  R5, R7). */

import type { Strategy } from "./strategy.ts";

export function createWithheldCommits(): Strategy {
  return {
    beforeVote(payload, context) {
      if (payload.kind !== "commit" || !context.acts(payload.view)) return [payload];
      context.note(payload.view, "withholds its commit vote");
      return [];
    },
  };
}
