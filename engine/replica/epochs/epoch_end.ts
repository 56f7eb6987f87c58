/** What blocks say of the end of their epoch. E4 the first block of a branch that names an executed height from R on names N, and so does what stands above it.
 *  E7 the proof is stored with the closing block, so before anything is signed in the next epoch. */

import { assert } from "../../../types/assert.ts";
import { type BlockHeader, type EpochEnd, isTail } from "../../../types/blocks/block.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { type BlockHash, type Height, ZERO_HASH } from "../../../types/ids.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Context } from "../context.ts";

/** E4: what the header of a block says of the end of its epoch, if it names this executed height and stands on no closing block. */
export function endOfBlock({ epochs }: Context, executedHeight: Height): EpochEnd | undefined {
  const nextSetHash = epochs?.machine.nextSetHashAt(executedHeight);
  return nextSetHash === undefined ? undefined : { nextSetHash, closingHash: ZERO_HASH };
}

/** E5: the same above a closing block. */
export const endAbove = (parent: EpochEnd, parentHash: BlockHash): EpochEnd =>
  parent.closingHash === ZERO_HASH ? { ...parent, closingHash: parentHash } : parent;

/** E4, of a header whose executed height we have reached. Consensus has held tail blocks against what they stand on. */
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
