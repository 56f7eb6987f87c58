/** Block sync: headers first, then the blocks that they name.
 *
 *  A verified certificate names a block. Headers are fetched from there downwards by hash, page by page, until they meet our chain
 *  (`header_flow.ts`). Below a CC they are final: consensus is notified at once, and the blocks wait in the final queue. Below a QC
 *  without a CC they are ancestors that consensus needs in order to vote. Either way blocks are fetched by hash, from several peers at a
 *  time (`block_flow.ts`). Nothing received is requested again, and after a restart sync continues from the executed head.
 *
 *  This file decides when to sync: at once if we are far behind or a CC proves a gap, and otherwise after a delay, since a small lead
 *  usually means that messages are still in flight. */

import { Height } from "../../../types/ids.ts";
import { provesFinality } from "../../../types/votes/fast_finality.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { type Context, finalHeadOf } from "../context.ts";
import { seekBlocks } from "./block_flow.ts";
import { forgetLostAncestry, seekHeaders } from "./header_flow.ts";
import { armSync } from "./sync_timer.ts";

/** A peer this far ahead triggers catch-up at once. A smaller lead may be messages in flight, and waits for the sync timer. */
export const LEAD_AT_ONCE = 8;

/** Consensus holds a certificate of a block whose ancestry it lacks. */
export function onBehind(context: Context, certificate: Certificate): void {
  const {
    blocks: { catchUp },
  } = context;
  const { height } = certificate.ballot;
  const slot = provesFinality(certificate, context.epochContext.validators) ? "commit" : "quorum";
  if (height > (catchUp[slot]?.ballot.height ?? 0)) catchUp[slot] = certificate;
  if (slot === "commit") seekHeaders(context);
  armSync(context);
}

/** Called when a peer has reported its height. */
export function considerCatchUp(context: Context): void {
  const lead = context.blocks.syncPeers.claimedHeight(context.nowMs) - finalHeadOf(context).height;
  if (lead > LEAD_AT_ONCE) seekHeaders(context);
  if (lead > 0) armSync(context);
}

export function onSyncTimer(context: Context): void {
  const {
    blocks: { catchUp, execution, finalQueue },
  } = context;
  const mark = { finalHeight: finalHeadOf(context).height, executedHeight: execution.final.height };
  catchUp.isStuck = mark.finalHeight === catchUp.mark.finalHeight;
  const isLate = finalQueue.length > 0 && mark.executedHeight === catchUp.mark.executedHeight;
  // While CCs keep arriving, fetching certified blocks separately would be redundant.
  if (!catchUp.isStuck) catchUp.certified = undefined;
  catchUp.mark = mark;
  forgetLostAncestry(context);
  seekHeaders(context);
  seekBlocks(context, { isLate });
  if (isBehind(context)) armSync(context);
}

function isBehind(context: Context): boolean {
  const {
    nowMs,
    blocks: { catchUp, finalQueue, syncPeers },
  } = context;
  const { height } = finalHeadOf(context);
  const isAbove = (certificate: Certificate | undefined): boolean => (certificate?.ballot.height ?? Height.ZERO) > height;
  const isClaimed = syncPeers.claimedHeight(nowMs) > height;
  return isClaimed || finalQueue.length > 0 || catchUp.ancestry.length > 0 || isAbove(catchUp.commit) || isAbove(catchUp.quorum);
}
