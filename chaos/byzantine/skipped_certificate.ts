/** As leader, tries to revert a certified block: it builds on that block's parent, with the parent's QC and every available TC, but with
 *  none for the certified view, since none exists. R8: each skipped view needs a TC, or a final block could be left out. It withholds its
 *  commit vote for the certified block to delay finality, and votes for its own block at once. */

import { INLINE_TIMEOUT_CERTIFICATES_MAX } from "../../types/limits.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { createActLedger } from "./act_ledger.ts";
import { type ChainMemory, createChainMemory, overParent, support } from "./chain_memory.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";
import { honestOf, unchanged } from "./vote_payloads.ts";

/** The proposal is sent twice, since validators that had not entered the view dropped the first copy. */
const AGAIN_AFTER_MS = 6;
const VIEWS_MAX = 64;

export function createSkippedCertificate(): Strategy {
  const acts = createActLedger();
  const chain = createChainMemory();
  const taken = createFifoMap<number, true>(VIEWS_MAX);
  return {
    beforeVote: acts.passVote,
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      const skipping = skippingParent(proposal, chain, context);
      if (skipping === undefined || !context.acts(view)) return [proposal];
      taken.put(view, true);
      context.note(view, `skips the certified view ${proposal.header.parentView} with ${skipping.timeoutCertificates.length} TCs`);
      support(skipping, { acts, recipients: honestOf(context), context });
      return [skipping];
    },
    onSend(message, _route, context) {
      chain.note(message);
      if (message.type === "vote" && message.vote.validator === context.self)
        return isKeptBack(message.vote.ballot) ? [] : unchanged(message);
      const isTaken = message.type === "proposal" && taken.has(message.proposal.header.view);
      return isTaken ? [...unchanged(message), { message, delayMs: AGAIN_AFTER_MS }] : unchanged(message);

      /** What would make the last block before its own turn final. */
      function isKeptBack({ kind, view }: { readonly kind: string; readonly view: number }): boolean {
        return (kind === "commit" || kind === "fastVote") && (view + 1) % context.count === context.self && context.acts(view + 1);
      }
    },
    onReceive(message, _from, context) {
      chain.note(message);
      return acts.concealed(message, context);
    },
  };
}

/** The same block, moved onto its grandparent. */
function skippingParent(proposal: UnsignedProposal, chain: ChainMemory, context: ByzantineContext): UnsignedProposal | undefined {
  const { header } = proposal;
  const parent = chain.header(header.parentHash);
  const older = parent === undefined ? undefined : chain.header(parent.parentHash);
  const parentCertificate = older === undefined ? undefined : chain.certificate("vote", older.view);
  if (parent === undefined || older === undefined || parentCertificate === undefined) return undefined;
  const before = chain.timeoutsBetween({ after: older.view, before: parent.view }) ?? [];
  const timeoutCertificates: readonly Certificate[] = [...before, ...proposal.timeoutCertificates].slice(-INLINE_TIMEOUT_CERTIFICATES_MAX);
  const isBare = timeoutCertificates.length < INLINE_TIMEOUT_CERTIFICATES_MAX && context.stream.chance(0.3);
  return { ...proposal, header: overParent(header, older), parentCertificate, timeoutCertificates: isBare ? [] : timeoutCertificates };
}
