/** As leader after a failed view, builds on that view's uncertified block with a forged QC. R1: a proposal is accepted only if all its
 *  certificates are valid. It withholds its vote in the view before its turn, so that the block more often stays uncertified. */

import { View } from "../../types/ids.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { isCertifying } from "../trace/vote_kinds.ts";
import { createActLedger } from "./act_ledger.ts";
import { type ChainMemory, createChainMemory, overParent, support } from "./chain_memory.ts";
import { everybody, inventBlsSignature } from "./inventions.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";
import { honestOf, unchanged, voteFor } from "./vote_payloads.ts";

export function createUncertifiedParent(): Strategy {
  const acts = createActLedger();
  const chain = createChainMemory();
  return {
    beforeVote: acts.passVote,
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      const built = overUncertified(proposal, chain, context);
      if (built === undefined || !context.acts(view)) return [proposal];
      context.note(view, `builds on the uncertified block of view ${built.header.parentView}`);
      support(built, { acts, recipients: honestOf(context), context });
      return [built];
    },
    onSend(message, { to }, context) {
      chain.note(message);
      if (message.type !== "vote" || message.vote.validator !== context.self) return unchanged(message);
      const { kind, view } = message.vote.ballot;
      if (!isCertifying(kind) || (view + 1) % context.count !== context.self || !context.acts(view + 1)) return unchanged(message);
      context.note(view + 1, `keeps its vote of view ${view} from ${to}`);
      return [];
    },
    onReceive(message, _from, context) {
      chain.note(message);
      return acts.concealed(message, context);
    },
  };
}

/** Builds on the latest uncertified block above the honest parent; undefined if no failed view had a block. */
function overUncertified(proposal: UnsignedProposal, chain: ChainMemory, context: ByzantineContext): UnsignedProposal | undefined {
  const { header } = proposal;
  for (let view = header.view - 1; view > header.parentView; view--) {
    const block = chain.headerOf(view);
    if (block === undefined || chain.certificate("vote", view) !== undefined) continue;
    const timeoutCertificates = chain.timeoutsBetween({ after: view, before: header.view });
    if (timeoutCertificates === undefined) return undefined;
    const ballot = { ...voteFor(block, context), view: View.of(view) };
    return { ...proposal, header: overParent(header, block), parentCertificate: forgedQuorum(ballot, context), timeoutCertificates };
  }
  return undefined;
}

function forgedQuorum(ballot: Certificate["ballot"], context: ByzantineContext): Certificate {
  const own = { ballot, signers: everybody(context.count), signature: context.signVote(ballot).signature };
  switch (context.stream.below(3)) {
    case 0:
      return { ...own, signature: inventBlsSignature(context.stream) };
    case 1:
      // A valid signature with too few signers.
      return { ...own, signers: Signers.of([context.self]) };
    default:
      return own;
  }
}
