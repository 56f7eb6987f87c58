/** Proposes an otherwise valid block in views that it does not lead, before the leader's block arrives. R2: validators vote only for the
 *  leader's proposal. It votes for its own block instead of the leader's, so it never equivocates. */

import { View } from "../../types/ids.ts";
import { createActLedger } from "./act_ledger.ts";
import { type ChainMemory, createChainMemory, emptyBlockOver, support } from "./chain_memory.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";
import { honestOf, unchanged } from "./vote_payloads.ts";

const VIEWS_BACK_MAX = 64;
const VIEWS_MAX = 64;

export function createOutOfTurn(): Strategy {
  const acts = createActLedger();
  const chain = createChainMemory();
  const proposed = createFifoMap<number, true>(VIEWS_MAX);
  return {
    beforeVote(payload) {
      if (payload.kind !== "timeout" && proposed.has(payload.view)) return [];
      acts.noteMachine(payload);
      return [payload];
    },
    onSend(message) {
      chain.note(message);
      return unchanged(message);
    },
    onReceive(message, _from, context) {
      chain.note(message);
      return acts.concealed(message, context);
    },
    onView(view, context) {
      if (context.status.leader === context.self) return;
      const block = blockOf(view, chain, context);
      if (block === undefined || !context.acts(view)) return;
      proposed.put(view, true);
      const proposal = context.signProposal(block);
      context.note(view, `proposes in the view of leader ${context.status.leader}`);
      for (const to of honestOf(context)) context.send(to, { type: "proposal", proposal }, 0);
      support(block, { acts, recipients: honestOf(context), context });
    },
  };
}

/** Builds on the highest certified block, with all later TCs; undefined if one is missing. */
function blockOf(view: number, chain: ChainMemory, context: ByzantineContext): UnsignedProposal | undefined {
  for (let parentView = view - 1; parentView > 0 && parentView >= view - VIEWS_BACK_MAX; parentView--) {
    const parentCertificate = chain.certificate("vote", parentView);
    if (parentCertificate === undefined) continue;
    const parent = chain.header(parentCertificate.ballot.blockHash);
    const timeoutCertificates = chain.timeoutsBetween({ after: parentView, before: view });
    if (parent === undefined || timeoutCertificates === undefined) return undefined;
    const header = emptyBlockOver(parent, { view: View.of(view), proposer: context.self });
    return { header, parentCertificate, timeoutCertificates, transactionHashes: [], lists: [] };
  }
  return undefined;
}
