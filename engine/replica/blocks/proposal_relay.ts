/** LT8: a voter passes the proposal on to the next leader if that one is distant. Otherwise the proposer could withhold it, and the fetch
 *  would double the time that the next leader is charged for its view (LT3). */

import type { Proposal } from "../../../types/blocks/block.ts";
import { View } from "../../../types/ids.ts";
import { isVoteKind } from "../../../types/votes/fast_finality.ts";
import type { VotePayload } from "../../../types/votes/vote.ts";
import type { Context } from "../context.ts";

/** As many as a leader would ask (LT5). */
const RELAYERS = 4;
/** The copies of a larger proposal would delay the leader on a slow link. */
const HASHES_MAX = 1_024;

/** Call it with each new vote. */
export function relayProposal({ blocks, consensus, epochContext, outbox }: Context, { kind, view, blockHash }: VotePayload): void {
  const { self, validators } = epochContext;
  if (self === undefined || !isVoteKind(kind)) return;
  const leader = consensus.leaderOf(View.next(view));
  const count = validators.set.validators.length;
  const position = (self - leader + count) % count;
  if (position === 0 || position > RELAYERS || !consensus.isDistant(leader)) return;
  const body = blocks.bodies.get(blockHash);
  if (body === undefined || hashCountOf(body.proposal) > HASHES_MAX) return;
  const { from, proposal } = body;
  // The receiver penalizes us for a wrong signature or justification, which a block from another source may have.
  const isFirstHand = from.type === "validator" && from.validator === proposal.header.proposer;
  if (!isFirstHand || proposal.header.proposer === leader) return;
  outbox.effects.push({ type: "sendDirect", to: leader, message: { type: "proposal", proposal } });
}

const hashCountOf = ({ header, lists }: Proposal): number =>
  lists.reduce((sum, { entries }) => sum + entries.length, header.transactionCount);
