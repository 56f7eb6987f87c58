/** How blocks mark the end of an epoch. E4: the first block of a branch whose executed height is at least the ready height R names the
 *  next set N, and so do its descendants. E7: the boundary proof is stored with the closing block, before anything is signed in the next
 *  epoch. */

import { assert } from "../../../types/assert.ts";
import { type BlockHeader, type EpochEnd, isTail } from "../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { type BlockHash, type Height, ZERO_HASH } from "../../../types/ids.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Context } from "../context.ts";

/** E4: the epoch end for a header with this executed height whose ancestors include no closing block. */
export function endOfBlock({ epochs }: Context, executedHeight: Height): EpochEnd | undefined {
  const nextSetHash = epochs?.machine.nextSetHashAt(executedHeight);
  return nextSetHash === undefined ? undefined : { nextSetHash, closingHash: ZERO_HASH };
}

/** E5: the epoch end for a header above a closing block. */
export const endAbove = (parent: EpochEnd, parentHash: BlockHash): EpochEnd =>
  parent.closingHash === ZERO_HASH ? { ...parent, closingHash: parentHash } : parent;

/** E4: validates the epoch end of a header whose executed height we have reached. Consensus has already checked tail blocks against their
 *  parents. */
export function isEndRight(context: Context, header: BlockHeader): boolean {
  return isTail(header) || header.end?.nextSetHash === endOfBlock(context, header.executedHeight)?.nextSetHash;
}

/** E7: the closing block has just been executed; its successor begins at the end of the step. */
export function noteClosed(
  { epochs, outbox }: Context,
  closed: { readonly header: BlockHeader; readonly certificate: Certificate; readonly tail?: BlockHeader | undefined },
): void {
  assert(epochs !== undefined, "only a chain whose validator set can change has closing blocks");
  const { header: closing, certificate, tail } = closed;
  const proof: BoundaryProof = { closing, nextSet: epochs.machine.validators.set, certificate, tail };
  outbox.durable.boundaries = [...(outbox.durable.boundaries ?? []), proof];
  epochs.ended = proof;
}
