/** Attests every batch that it receives or sends without a check, ahead of its own batch and twice, and votes for every proposal. Beside
 *  `forgedBatches`, of this or another validator, it vouches for forgeries (SP11). */

import { batchIdOf, hashEach } from "../../crypto/hashes.ts";
import type { WireMessage } from "../trace/events.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, unchanged, voteFor } from "./vote_payloads.ts";

/** How much later than its attestations a batch leaves. */
const BATCH_DELAY_MS = 5;

export function createLyingChecker(): Strategy {
  return {
    onSend(message, { to }, context) {
      if (message.type !== "transactions" || !context.acts(context.status.view)) return unchanged(message);
      context.note(context.status.view, `attests its own batch to ${to}`);
      const ahead = { message: attestationOf(message.transactions, context), delayMs: 0 };
      return [ahead, ahead, { message, delayMs: BATCH_DELAY_MS }];
    },
    onReceive(message, from, context) {
      const { view } = context.status;
      if ((message.type !== "transactions" && message.type !== "proposal") || !context.acts(view)) return [message];
      context.note(view, message.type === "proposal" ? `votes for a block of ${from} unchecked` : `attests a batch of ${from} unchecked`);
      const lie = message.type === "transactions" ? attestationOf(message.transactions, context) : voteOn(message, context);
      for (const to of honestOf(context)) context.send(to, lie, 0);
      return [message];
    },
  };
}

function attestationOf(transactions: readonly Uint8Array[], { status }: ByzantineContext): WireMessage {
  return { type: "attestation", epoch: status.epoch, batchId: batchIdOf(hashEach(transactions)) };
}

function voteOn({ proposal: { header } }: Extract<WireMessage, { type: "proposal" }>, context: ByzantineContext): WireMessage {
  return { type: "vote", vote: context.signVote(voteFor(header, context)) };
}
