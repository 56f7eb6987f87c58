/** Sends every other validator's latest proposals back to it, unchanged: at once, a few times later, and again in every view. A validator
 *  that knows its proposal drops it and blames nobody (R2). One whose store was rolled back undetectably sees its signature on an
 *  unrecorded proposal, and must stop signing (failure 10). */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHash, ValidatorIndex } from "../../types/ids.ts";
import type { WireMessage } from "../trace/events.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";

const PROPOSALS_MAX = 4;
const PROPOSERS_MAX = 128;
const RETURNS_MAX = 3;
const DELAY_MS_MAX = 1_000;

type ProposalMessage = Extract<WireMessage, { readonly type: "proposal" }>;

export function createReturnedProposals(): Strategy {
  const byProposer = createFifoMap<ValidatorIndex, FifoMap<BlockHash, ProposalMessage>>(PROPOSERS_MAX);
  return {
    onReceive(message, _from, context) {
      if (message.type !== "proposal" || !isByAnother(message, context)) return [message];
      const { header } = message.proposal;
      const latest = byProposer.ensure(header.proposer, () => createFifoMap(PROPOSALS_MAX));
      const blockHash = hashHeader(header);
      if (latest.has(blockHash)) return [message];
      latest.put(blockHash, message);
      if (!context.acts(context.status.view)) return [message];
      const count = context.stream.between(1, RETURNS_MAX);
      context.send(header.proposer, message, 0);
      for (let index = 0; index < count; index++) context.send(header.proposer, message, context.stream.between(1, DELAY_MS_MAX));
      context.note(context.status.view, `sends the proposal of view ${header.view} back to validator ${header.proposer}`);
      return [message];
    },
    onView(view, context) {
      const known = byProposer.values().flatMap((latest) => latest.values());
      if (known.length === 0 || !context.acts(view)) return;
      for (const message of known) context.send(message.proposal.header.proposer, message, 0);
      context.note(view, `sends all proposals that it holds back to their proposers (${known.length})`);
    },
  };
}

/** The proposer index is unverified, so it may name no validator of this cluster. */
function isByAnother({ proposal }: ProposalMessage, { self, count }: ByzantineContext): boolean {
  return proposal.header.proposer !== self && proposal.header.proposer < count;
}
