/** Sends each of its proposals just before the others would time out. Its own replica measures what they measure, so it knows the
 *  deadline that applies to it. LT1 keeps its delays out of Δ, and by LT3 it loses turns. */

import type { ByzantineContext, Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

/** The part of Δ that it leaves as a margin, besides the time that its messages need. */
const MARGIN_DELTAS = 0.2;

export function createJustInTime(): Strategy {
  let held: { readonly view: number; readonly delayMs: number } | undefined;
  return {
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      if (held?.view === view || !context.acts(view)) return [proposal];
      held = { view, delayMs: latestDelayMs(context) };
      context.note(view, `sends its proposal ${held.delayMs} ms late`);
      return [proposal];
    },
    onSend(message) {
      if (message.type !== "proposal" || message.proposal.header.view !== held?.view) return unchanged(message);
      return [{ message, delayMs: held.delayMs }];
    },
  };
}

function latestDelayMs({ status, byzantineValidators }: ByzantineContext): number {
  const honest = status.leaders.filter(({ validator }) => !byzantineValidators.includes(validator));
  const travelMs = Math.max(0, ...honest.map(({ delayMs }) => delayMs ?? 0));
  return Math.max(0, Math.floor(status.proposalWaitMs - travelMs - MARGIN_DELTAS * status.deltaMs));
}
