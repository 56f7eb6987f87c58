/** Ends each of its fast views in a KC. Its proposal goes to just over a third of the validators, too many for a TC and too few for a QC,
 *  and it withholds its own fast vote. The chain goes on over the kept block and shows no lost view, so only LT3 takes its turns away. */

import type { Strategy } from "./strategy.ts";
import { honestOf, unchanged, voteFor } from "./vote_payloads.ts";

export function createForcedKeeps(): Strategy {
  let keptView: number | undefined;
  return {
    beforeProposal(proposal, context) {
      const { header } = proposal;
      if (voteFor(header, context).kind !== "fastVote" || !context.acts(header.view)) return [proposal];
      keptView = header.view;
      context.note(header.view, "proposes to too few for a QC");
      return [proposal];
    },
    beforeVote: (payload) => (payload.view === keptView && payload.kind === "fastVote" ? [] : [payload]),
    onSend(message, { to }, context) {
      if (message.type !== "proposal" || message.proposal.header.view !== keptView) return unchanged(message);
      const voters = honestOf(context).slice(0, Math.floor(context.count / 3) + 1);
      return voters.includes(to) ? unchanged(message) : [];
    },
  };
}
