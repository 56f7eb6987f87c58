/** Tries to leave a chain with fast finality without any CC. It lets its own views pass until it leads the blocks that reach a multiple of
 *  16. For such a block it sends one honest validator a timeout instead of the proposal, and it never signs a commit vote. The block gets
 *  a QC and no CC, no view is lost, and there is no evidence. FF1, FF14: the blocks above it are ordinary until it is final. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { ORDINARY_HEIGHTS_APART } from "../../types/votes/fast_finality.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { createActLedger } from "./act_ledger.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, unchanged } from "./vote_payloads.ts";

const BLOCKS_MAX = 64;
/** Each view that passes shifts the rotation by one block. It also costs turns, so the shift is measured only over this many multiples. */
const MISSES_BEFORE_SHIFT = 2;

export function createStarvedCommits(): Strategy {
  const acts = createActLedger();
  const intervals = createFifoMap<string, number>(BLOCKS_MAX);
  const starved = createFifoMap<number, true>(BLOCKS_MAX);
  /** Multiples in a row that honest leaders have reached. */
  let misses = 0;

  function reachesMultiple(header: BlockHeader, { byzantineValidators }: ByzantineContext): boolean {
    const [blockHash, interval] = [hashHeader(header), Math.floor(header.executedHeight / ORDINARY_HEIGHTS_APART)];
    const isReaching = interval > (intervals.get(header.parentHash) ?? interval);
    if (isReaching && !intervals.has(blockHash)) misses = byzantineValidators.includes(header.proposer) ? 0 : misses + 1;
    intervals.put(blockHash, interval);
    return isReaching;
  }

  return {
    beforeVote: (payload, context) =>
      payload.kind === "commit" && context.isFast && context.acts(payload.view) ? [] : acts.passVote(payload),
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      const isReaching = reachesMultiple(proposal.header, context);
      if (!context.isFast || (!isReaching && misses < MISSES_BEFORE_SHIFT) || !context.acts(view)) return [proposal];
      context.note(view, isReaching ? "leaves its block without a CC" : "lets its view pass");
      misses = 0;
      if (isReaching) starved.put(view, true);
      return isReaching ? [proposal] : [];
    },
    onSend(message, { to, view }, context) {
      if (message.type !== "proposal" || !starved.has(view) || to !== honestOf(context)[0]) return unchanged(message);
      return unchanged(acts.sign(timeoutPayload(message.proposal.header.epoch, message.proposal.header.view), context));
    },
    onReceive(message, _from, context) {
      if (message.type === "proposal") reachesMultiple(message.proposal.header, context);
      return acts.concealed(message, context);
    },
  };
}
