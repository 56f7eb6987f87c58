/** Completes an FC with its own fast vote and shows neither, but sends timeouts. As leader it also leaves one validator without the block,
 *  so that the others get no FC. Much later it shows the FC to one validator. FF4 to FF8: the chain must have kept that block. */

import type { ValidatorIndex } from "../../types/ids.ts";
import { createActLedger } from "./act_ledger.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, unchanged, voteFor, withKind } from "./vote_payloads.ts";

const TIMEOUT_AFTER_MS = 40;
const SHOWN_AFTER_MS: readonly [number, number] = [50, 600];

export function createPrivateCertificate(): Strategy {
  const acts = createActLedger();
  return {
    beforeVote: acts.passVote,
    onSend(message, { to, kind, view }, context) {
      if (context.byzantineValidators.includes(to)) return unchanged(message);
      if (message.type === "proposal") {
        const isLeftOut = voteFor(message.proposal.header, context).kind === "fastVote" && to === victimOf(view, context);
        return isLeftOut && context.acts(view) ? [] : unchanged(message);
      }
      if (message.type === "certificate" && message.certificate.ballot.kind === "fastVote" && context.acts(view))
        return to === victimOf(view, context) ? [{ message, delayMs: context.stream.between(...SHOWN_AFTER_MS) }] : [];
      if (message.type !== "vote" || kind !== "fastVote" || !context.acts(view)) return unchanged(message);
      context.note(view, `hides its fast vote and the FC from ${to}`);
      return [{ message: acts.sign(withKind(message.vote.ballot, "timeout"), context), delayMs: TIMEOUT_AFTER_MS }];
    },
    onReceive: (message, _from, context) => acts.concealed(message, context),
  };
}

function victimOf(view: number, context: ByzantineContext): ValidatorIndex | undefined {
  const honest = honestOf(context);
  return honest[view % honest.length];
}
