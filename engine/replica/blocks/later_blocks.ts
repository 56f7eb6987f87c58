/** EL7: chooses the downloaded blocks that go to the ledger's thread in the same request as the next one. The replica takes each of them
 *  only when the results come, so nothing here changes its state. */

import { type BlockHeader, decryptionCountOf } from "../../../types/blocks/block.ts";
import type { Context } from "../context.ts";
import { needsMembers } from "../epochs/before_members.ts";
import { validateServedDecryptions } from "../sealing/decryption_flow.ts";
import { isMessage, type PreparedBlock, prepareInertBlock } from "./apply_block.ts";
import type { ServedBlock } from "./catch_up_state.ts";
import type { LaterBlock } from "./execution.ts";
import { parseBody } from "./recovery.ts";

/** Larger blocks take much longer than a thread's wake-up, so they gain nothing. */
export const LATER_BYTES_MAX = 512 * 1024;

/** Call it when the DKG and the epoch machine have taken `first`. */
export function laterBlocksOf(context: Context, first: BlockHeader, countMax: number): readonly LaterBlock[] {
  const { finalQueue } = context.blocks;
  if (first.end !== undefined || finalQueue[0]?.header.height !== first.height) return [];
  const later: LaterBlock[] = [];
  let bytes = 0;
  for (const next of finalQueue.slice(1, 1 + countMax)) {
    const served = context.blocks.catchUp.served.get(next.blockHash);
    if (served === undefined) break;
    bytes += next.header.bodyBytes + (served.block.bid?.bundle.length ?? 0);
    const prepared = bytes > LATER_BYTES_MAX || needsOwnRequest(context, next.header) ? undefined : prepareServed(context, served);
    if (prepared === undefined) break;
    later.push({ served, prepared });
  }
  return later;
}

/** True if a snapshot may be due after the block, or if the replica would stop before it (UP7, divergence). */
function needsOwnRequest({ application, blocks, config }: Context, header: BlockHeader): boolean {
  if (header.height % config.snapshotBlocks === 0 || header.height === application.query("missingModules")?.height) return true;
  return header.end !== undefined || (blocks.execution.rootAt(header.executedHeight) ?? header.executedRoot) !== header.executedRoot;
}

/** Undefined also if the block is invalid. That is handled when it is the next one. */
function prepareServed(context: Context, served: ServedBlock): PreparedBlock | undefined {
  const { block, openings } = served;
  const { header, bid, lists } = block;
  if (served.checked === undefined) {
    const transactions = openings.length === decryptionCountOf(header) ? parseBody(context.parse, block) : undefined;
    if (transactions === undefined || transactions.some((each) => isMessage(each) || needsMembers(each))) return undefined;
    const opened = validateServedDecryptions(context, { header, bid, transactions }, openings);
    if (opened === undefined) return undefined;
    served.checked = { transactions, opened };
  }
  return prepareInertBlock(context.blocks.execution.parts, { header, bid, lists, openings, ...served.checked });
}
