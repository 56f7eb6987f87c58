/** What this replica holds: transactions, wherever they are, and the blocks below a tip. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { Context } from "../context.ts";

/** Among what waits to be ordered and what held bodies carry. */
export function findHeld(context: Context, hash: ParsedTransaction["hash"]): ParsedTransaction | undefined {
  return context.pool.get(hash) ?? context.sealing?.pool.get(hash) ?? context.epochs?.answers.get(hash) ?? context.blocks.bodies.find(hash);
}

/** As well what only lists name: fit to be proposed, voted for and passed on, though it is not waiting here. */
export function findListed(context: Context, hash: ParsedTransaction["hash"]): ParsedTransaction | undefined {
  return findHeld(context, hash) ?? context.sealing?.listed.get(hash);
}

/** Is it known what all blocks above the executed head up to `tip` hold? Of those that a CC proves there may be headers alone, until catching up brings the
 *  rest. Until then nobody here can say what a lane above them is, nor which transactions they order. */
export function isBranchKnown(
  {
    blocks: {
      bodies,
      execution: { final },
    },
  }: Context,
  tip: BlockHash,
): boolean {
  for (let hash = tip; hash !== final.blockHash; ) {
    const header = bodies.get(hash)?.proposal.header;
    if (header === undefined || header.height <= final.height) return false;
    hash = header.parentHash;
  }
  return true;
}
