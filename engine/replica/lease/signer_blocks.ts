/** RS19 on the node: a new holder fetches the blocks of its signer's votes that it lacks. They may be a hostile node's,
 *  so they are checked like a stranger's proposals, with the signatures of their transactions. */

import { hashHeader } from "../../../crypto/hashes.ts";
import { decodeBlockInPlace } from "../../../types/blocks/block_parts.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { BlockName } from "../../../types/signer/messages.ts";
import { isBodyUnderRoot } from "../blocks/block_flow.ts";
import type { Body } from "../blocks/bodies.ts";
import { drainFinalQueue } from "../blocks/final_flow.ts";
import { extendHeaderSync } from "../blocks/header_flow.ts";
import { proposalOf } from "../blocks/recovery.ts";
import { type Context, finalHeadOf, isBelowCheckpoint } from "../context.ts";
import type { LeaseInput } from "./interface.ts";
import type { FetchedBlock, Lease } from "./lease.ts";

const SELF = { type: "self" } as const;
/** A block that comes without decryption results is never blamed on its source. */
const SIGNER = "signer" as PeerKey;

export function acceptSignerBlock(lease: Lease, { blockHash, bytes }: Extract<LeaseInput, { type: "signerBlock" }>): void {
  const name = lease.fetching;
  if (name?.blockHash !== blockHash) return;
  lease.fetching = undefined;
  const block = bytes && decodeBlockInPlace(bytes);
  if (block === undefined || hashHeader(block.header) !== blockHash || !isBodyUnderRoot(block)) return;
  // The signer has bounded the view and the epoch of the name, so the chain passes such a block soon.
  if (block.header.view === name.view && block.header.epoch === name.epoch)
    lease.fetched.push({ ...name, block, stage: "arrived", verifyAtMs: 0 });
}

/** Call it at the end of each step. `settle` runs what was fed to consensus. */
export function advanceSignerBlocks(context: Context, lease: Lease, settle: () => void): void {
  // One at a time, so that an answer to a vote waits behind one block at most.
  while (lease.fetching === undefined && lease.unfetched.length > 0) {
    const name = lease.unfetched.shift() as BlockName;
    if (!isLacking(context, name)) continue;
    lease.fetching = name;
    context.outbox.effects.push({ type: "fetchSignerBlock", blockHash: name.blockHash });
  }
  if (lease.fetched.length === 0 || isBelowCheckpoint(context)) return;
  // A peer serves only the headers of blocks that it has validated, which may wait for this very finality.
  extendHeaderSync(context, (hash) => lease.fetched.find(({ blockHash }) => blockHash === hash)?.block.header);
  settle();
  lease.fetched = lease.fetched.filter((fetched) => isLacking(context, fetched) && !isHandedOver(context, fetched, settle));
}

function isLacking({ blocks: { bodies, execution }, epochContext }: Context, { epoch, view, blockHash }: BlockName): boolean {
  if (epoch < epochContext.domain.epoch || view <= execution.final.view || blockHash === execution.running?.blockHash) return false;
  return (bodies.get(blockHash)?.state ?? "incomplete") === "incomplete";
}

/** Takes the block as far as it can go now. True once catch-up has it. */
function isHandedOver(context: Context, fetched: FetchedBlock, settle: () => void): boolean {
  const { blockHash, block } = fetched;
  const { bodies, finalQueue, catchUp } = context.blocks;
  if (fetched.epoch !== context.epochContext.domain.epoch) return false;
  // Consensus takes no proposal of a final block. A quorum has checked its transactions, as with any downloaded one.
  if (finalQueue.some((entry) => entry.blockHash === blockHash)) {
    if (!catchUp.served.has(blockHash)) catchUp.served.set(blockHash, { block, openings: [], from: SIGNER, sinceMs: context.nowMs });
    drainFinalQueue(context);
    settle();
    return true;
  }
  const { header, parentCertificate: certificate } = block;
  // With the parent's certificate, consensus asks peers for a parent that our validator has not voted for.
  if (fetched.stage === "arrived" && certificate !== undefined) context.feed({ type: "certificate", from: SELF, certificate });
  if (fetched.stage === "arrived") fetched.stage = "orphan";
  // Consensus holds only a few orphans.
  const hasParent = header.parentHash === finalHeadOf(context).blockHash || bodies.get(header.parentHash) !== undefined;
  if (fetched.stage === "orphan" && hasParent) {
    fetched.stage = "proposed";
    context.feed({ type: "inheritedBlock", proposal: proposalOf(block) });
  }
  settle();
  const body = bodies.get(blockHash);
  if (body?.state === "incomplete") verifyMissing(context, fetched, body);
  return false;
}

/** Busy workers drop checks, so it is repeated like a request. The timer of missing bodies causes the steps. */
function verifyMissing({ nowMs, config, outbox }: Context, fetched: FetchedBlock, body: Body): void {
  if (nowMs < fetched.verifyAtMs) return;
  fetched.verifyAtMs = nowMs + config.requestDeadlineMs;
  const transactions = fetched.block.transactions.filter((_, position) => body.transactions.lacks(position));
  outbox.effects.push({ type: "verifyTransactions", source: { type: "peer", sender: SELF }, transactions });
}
