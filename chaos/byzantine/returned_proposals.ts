/** Sends every other validator's latest proposals back to it, unchanged: at once, a few times later, and again in every view. A validator
 *  that knows its proposal drops it and blames nobody (R2). One whose store was rolled back undetectably sees its signature on an
 *  unrecorded proposal, and must stop signing (failure 10). */

import { defineStrategy, type ProposalMessage } from "./definition.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";

const PROPOSALS_MAX = 4;
const PROPOSERS_MAX = 128;
const RETURNS_MAX = 3;
const DELAY_MS_MAX = 1_000;

export const returnedProposals = defineStrategy({
  memory: () => createFifoMap<number, FifoMap<string, ProposalMessage>>(PROPOSERS_MAX),
  onReceive(message, context) {
    const { view, memory: byProposer, random, acts, send, note } = context;
    // The proposer index is unverified, so it may name no validator of this cluster.
    if (message.kind !== "proposal" || !context.others.includes(message.proposer)) return;
    const latest = byProposer.ensure(message.proposer, () => createFifoMap(PROPOSALS_MAX));
    if (latest.has(message.block)) return;
    latest.put(message.block, message);
    if (!acts(view)) return;
    const count = random.between(1, RETURNS_MAX);
    send(message.proposer, message);
    for (let index = 0; index < count; index++) send(message.proposer, message, random.between(1, DELAY_MS_MAX));
    note(`sends the proposal of view ${message.view} back to validator ${message.proposer}`);
  },
  onView(_view, { others, memory: byProposer, send, note }) {
    // The set may have changed since.
    const known = byProposer.values().flatMap((latest) => latest.values().filter(({ proposer }) => others.includes(proposer)));
    if (known.length === 0) return;
    for (const message of known) send(message.proposer, message);
    note(`sends all proposals that it holds back to their proposers (${known.length})`);
  },
});
