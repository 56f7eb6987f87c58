/** Lookups over everything that the replica holds: transactions, and the blocks below a tip. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { Context } from "../context.ts";

/** Finds a transaction in the pools, in a batch or in a held body. The result may be kept. */
export function findHeld(context: Context, hash: ParsedTransaction["hash"]): ParsedTransaction | undefined {
  const { pool, sealing, epochs, blocks, batches } = context;
  return pool.get(hash) ?? sealing?.pool.get(hash) ?? epochs?.answers.get(hash) ?? blocks.bodies.find(hash) ?? batches.find(hash);
}

/** Also finds transactions that only inclusion lists name: they may be proposed, voted for and served, although they are not pooled. */
export function findListed(context: Context, hash: ParsedTransaction["hash"]): ParsedTransaction | undefined {
  return findHeld(context, hash) ?? context.sealing?.listed.get(hash);
}

/** True if the contents of all blocks from the executed head up to `tip` are known. During catch-up we may have only the headers of final
 *  blocks, and can then neither derive a sealed lane above them nor tell which transactions they order. */
export function isBranchKnown(
  {
    blocks: {
      bodies,
      execution: { final },
    },
  }: Context,
  tip: BlockHash,
): boolean {
  for (let hash = tip; hash !== final.blockHash;) {
    const header = bodies.get(hash)?.proposal.header;
    if (header === undefined || header.height <= final.height) return false;
    hash = header.parentHash;
  }
  return true;
}
