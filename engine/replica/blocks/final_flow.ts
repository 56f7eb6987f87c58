/** What happens once consensus or catch-up says that a block is final: fetch a missing body, execute in order, report,
 *  clean up. R7 in order, exactly once. SP14 execution may precede the checked CC. Divergence: a certified root that differs from ours stops all signing. */

import { upToClosing } from "../../../consensus/finality.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { type BlockHeader, decryptionCountOf, isClosing } from "../../../types/blocks/block.ts";
import { hashesOf } from "../../../types/collections/hash_column.ts";
import { Height } from "../../../types/ids.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { noteBuilt } from "../builders/bid_flow.ts";
import { leavePools, orderedPayable } from "../builders/promises.ts";
import { type Context, finalHeadOf, penalizePeer, recountWork } from "../context.ts";
import { isAnyTooEarly } from "../epochs/before_members.ts";
import { isEndRight, noteClosed } from "../epochs/epoch_end.ts";
import { advanceReadinessProofs } from "../epochs/readiness_flow.ts";
import type { ExecutedBlock, FinalizedBlock, OrderedBlock } from "../interface.ts";
import { moveDoubtfulRows } from "../own_rows.ts";
import { recheckPools } from "../recheck_flow.ts";
import { forgetOpened, openAhead, openFinalBlock, validateServedDecryptions } from "../sealing/decryption_flow.ts";
import { advanceDuties } from "../sealing/duty_flow.ts";
import { dropLateMessages, dropReplacedKey, poolEarlyMessages, submitDueMessage } from "../sealing/keygen_flow.ts";
import { keepDropped } from "../sealing/list_flow.ts";
import { keyIdAt } from "../sealing/sealing.ts";
import { noteRequestable } from "./awaited_header.ts";
import { seekBlocks, takeServed } from "./block_flow.ts";
import { noteContent, offerToBodies, settleAwaiting, storeBody } from "./body_flow.ts";
import type { HashedHeader, ServedBlock } from "./catch_up_state.ts";
import { accountableOf, leaveBatches } from "./contents.ts";
import type { ExecutableFinalBlock } from "./execution.ts";
import { beginWhenPrepared, continuePreparation } from "./preparation.ts";
import { parseBody, proposalOf } from "./recovery.ts";
import { armSync } from "./sync_timer.ts";

/** Final bodies kept in memory for peers that are still fetching them. */
const RETAINED_BODIES = 16;

/** Final blocks, ascending, with their certificate; `tail` as in `HeaderSync`. */
interface Proven {
  readonly blocks: readonly HashedHeader[];
  readonly certificate: Certificate;
  readonly tail?: BlockHeader | undefined;
}

export function queueFinal(context: Context, { blocks, certificate, tail }: Proven): void {
  const ordered = takeNewlyOrdered(context, blocks);
  if (ordered.length > 0) context.outbox.effects.push({ type: "ordered", blocks: ordered });
  for (const { blockHash, header } of blocks) context.blocks.finalQueue.push({ blockHash, header, certificate, tail });
  drainFinalQueue(context);
  if (context.blocks.finalQueue.length > 0) recountWork(context);
  // Queued blocks are opened in advance, so that their waits for shares overlap.
  for (const { blockHash } of blocks) {
    const body = context.blocks.bodies.get(blockHash);
    if (body?.state === "valid" && body.proposal.header.height > context.blocks.execution.final.height) openAhead(context, body);
  }
}

/** Returns the final blocks that were not reported as ordered yet, and counts them as reported. */
function takeNewlyOrdered({ blocks }: Context, final: readonly HashedHeader[]): readonly OrderedBlock[] {
  const ordered = final.flatMap(({ blockHash, header: { height } }) =>
    height > blocks.orderedHeight ? { blockHash, height, transactionHashes: blocks.bodies.get(blockHash)?.proposal.transactionHashes } : [],
  );
  blocks.orderedHeight = ordered.at(-1)?.height ?? blocks.orderedHeight;
  return ordered;
}

/** SP14: takes a block that is final without a checked CC. Our shares of it leave now (SL3). */
export function acceptCommitted(context: Context, block: HashedHeader): void {
  const { blocks, outbox } = context;
  const ordered = takeNewlyOrdered(context, [block]);
  if (ordered.length > 0) outbox.effects.push({ type: "ordered", blocks: ordered, isUnproven: true });
  const body = blocks.bodies.get(block.blockHash);
  if (ordered.length === 0 || decryptionCountOf(block.header) === 0 || body?.state !== "valid") return executeCommitted(context, block);
  blocks.unopened.push(block);
  recountWork(context);
  openAhead(context, body);
}

/** SP14: executes the next block that waits for shares without a checked CC, if it is decrypted. Returns false if there is none. */
export function executeOpened(context: Context): boolean {
  const { unopened, execution } = context.blocks;
  // A block whose CC has been checked waits in the queue of final blocks.
  while (unopened[0] !== undefined && unopened[0].header.height <= finalHeadOf(context).height) unopened.shift();
  const [next] = unopened;
  if (next?.header.parentHash !== execution.final.blockHash || context.sealing?.openings.openingsOf(next.blockHash) === undefined)
    return false;
  unopened.shift();
  executeCommitted(context, next);
  return true;
}

/** True if a block waits for shares after its commit votes have failed their check. We cannot show the others that it is final, so they
 *  release their shares only on a descendant's CC, while the faulty voter may have enough already (SL3). */
export function isDescendantNeeded(context: Context): boolean {
  const last = context.blocks.unopened.at(-1);
  return last !== undefined && last.header.height > finalHeadOf(context).height && !context.consensus.hasPostponedCheck;
}

/** SP14: executes a block that is final without a checked CC. If it has to wait for anything but its own execution, it takes the usual way
 *  through the queue. */
function executeCommitted(context: Context, { blockHash, header }: HashedHeader): void {
  const { blocks, sealing, outbox } = context;
  const { execution } = blocks;
  const isNext = blocks.finalQueue.length === 0 && header.parentHash === execution.final.blockHash && !blocks.hasDiverged;
  const executed = isNext ? executeFinal(context, { blockHash, header }) : undefined;
  if (execution.running?.blockHash === blockHash && !execution.running.job.isAwaitingProofs) return;
  if (executed === undefined) return context.feed({ type: "prove" });
  outbox.effects.push({ type: "executed", block: executed });
  afterExecution(context, [executed]);
  // Inclusion lists follow the key at the executed height, and headers that at the proven one (SL2), so the two must not differ for long.
  const isOtherKey = keyIdAt(sealing, header.height) !== keyIdAt(sealing, execution.proven.height);
  if (isOtherKey || execution.isSnapshotHeld) context.feed({ type: "prove" });
  advanceDuties(context);
}

/** EL3: goes on once the ledger has executed the running block. Its CC may have been checked meanwhile. */
export function resumeExecution(context: Context): void {
  const { execution, finalQueue } = context.blocks;
  if (execution.running?.job.reply === undefined) return;
  if (finalQueue.length > 0) drainFinalQueue(context);
  else executeCommitted(context, execution.running);
}

/** EL6: 0 unless a result is on its way. A final header names a height that a quorum has executed. */
export function blocksBehindOf({ blocks: { execution, finalQueue } }: Context): number {
  if (execution.running === undefined || execution.running.job.isAwaitingProofs) return 0;
  return Math.max(0, (finalQueue.at(-1)?.header.executedHeight ?? 0) - execution.final.height);
}

/** Executes queued blocks as far as their bodies are held, and hands them to the store. */
export function drainFinalQueue(context: Context): void {
  const { execution } = context.blocks;
  const executed: ExecutedBlock[] = [];
  const finalized: FinalizedBlock[] = [];
  for (let next = context.blocks.finalQueue[0]; next !== undefined && !context.blocks.hasDiverged; next = context.blocks.finalQueue[0]) {
    if (next.header.height > execution.final.height) {
      const block = executeFinal(context, next);
      if (block === undefined) break;
      executed.push(block);
    }
    if (next.header.height > execution.proven.height) {
      finalized.push(execution.prove(next, context.outbox));
      if (isClosing(next.header)) noteClosed(context, next);
    }
    context.blocks.finalQueue.shift();
  }
  assert(execution.executedAhead === undefined, "EL7: one step takes all results of a reply");
  if (finalized.length > 0) context.outbox.effects.push({ type: "finalized", blocks: finalized });
  if (executed.length > 0) afterExecution(context, executed);
  else if (finalized.length > 0) settleAwaiting(context);
  if (context.blocks.finalQueue.length > 0) {
    seekBlocks(context);
    armSync(context);
  }
  if (executed.length + finalized.length > 0) advanceDuties(context);
}

/** Queues blocks that a CC proves but consensus lacks, ascending from our final head. Consensus continues above them at once, while they
 *  wait here for their bodies. */
export function queueProven(context: Context, proven: Proven): void {
  const { certificate } = proven;
  // E6: a chain below a tail block is final only up to the closing block.
  const ended = upToClosing(proven.blocks);
  const { blocks, tail = proven.tail } = ended;
  context.feed({ type: "synced", headers: blocks.map(({ header }) => header), certificate, ...(tail === undefined ? {} : { tail }) });
  queueFinal(context, { blocks, certificate, tail });
}

/** Returns undefined while the block has to wait. */
function executeFinal(context: Context, next: HashedHeader): ExecutedBlock | undefined {
  const { execution } = context.blocks;
  if (context.blocks.preparing !== undefined) continuePreparation(context);
  else if (execution.running === undefined) beginFinal(context, next);
  const { running } = execution;
  assert(running === undefined || running.blockHash === next.blockHash, "R8: a CC proves the block that is being executed");
  if (running?.job.reply === undefined) return undefined;
  const executed = finish(context, running);
  if (running.isServed) afterServed(context, running);
  return executed;
}

/** Hands the block to the ledger, if all of it is here. */
function beginFinal(context: Context, next: HashedHeader): void {
  // UP7: the block waits for another release. The driver ends the process.
  if (next.header.height === context.application.query("missingModules")?.height) return;
  // EL7: another response may have replaced or removed the download that the ledger has executed.
  const { executedAhead } = context.blocks.execution;
  if (executedAhead !== undefined) context.blocks.catchUp.served.set(next.blockHash, executedAhead.served);
  const served = takeServed(context, next.blockHash);
  if (served !== undefined) {
    if (served.openings.length === decryptionCountOf(next.header)) return beginServed(context, next, served);
    holdServed(context, next, served);
  }
  const body = context.blocks.bodies.get(next.blockHash);
  if (body === undefined || body.state === "incomplete") return;
  const isEarly = isAnyTooEarly(context.application, body.transactions.objects, next.header);
  if (body.state === "invalid" || isEarly || differsFromOurs(context, next.header)) {
    diverge(context, next.header);
    return;
  }
  storeBody(context, body);
  const open = openFinalBlock(context, body);
  if (open === undefined) return;
  const { bid, lists } = body.proposal;
  beginWhenPrepared(context, { ...next, bid, lists, transactions: body.transactions, ...open });
}

/** Begins a downloaded block with the decryption results that came with it. */
function beginServed(context: Context, next: HashedHeader, served: ServedBlock): void {
  const { block, openings, from, checked } = served;
  const { blockHash, header } = next;
  const transactions = checked?.transactions ?? parseBody(context.parse, block);
  if (transactions === undefined || isAnyTooEarly(context.application, transactions, header) || differsFromOurs(context, header)) {
    diverge(context, header);
    return;
  }
  const { bid, lists } = block;
  const opened = checked?.opened ?? validateServedDecryptions(context, { header, bid, transactions }, openings);
  if (opened === undefined) {
    penalizePeer(context, from, "wrongResponse");
    context.blocks.syncPeers.noteFailure(from, context.nowMs);
    return;
  }
  const ids = transactions.slice(0, header.sealedCount).map(({ hash }) => hash);
  context.sealing?.lanes.note({ blockHash, header, ids, lists });
  if (context.blocks.bodies.get(blockHash)?.isStored !== true) context.outbox.durable.blocks.push({ blockHash, block });
  // Its body no longer needs to be collected.
  if (context.blocks.bodies.get(blockHash)?.state === "incomplete") context.blocks.bodies.delete(blockHash);
  beginWhenPrepared(context, { ...next, bid, lists, transactions, opened, openings, isServed: true });
}

function afterServed(context: Context, { blockHash, openings }: ExecutableFinalBlock): void {
  // Lagging peers may request these decryption results from us.
  if (openings.length > 0) context.sealing?.openings.restoreDecryptions({ blockHash, openings });
  // Consensus may be waiting to learn that the body of its root is held.
  if (blockHash === finalHeadOf(context).blockHash) context.feed({ type: "bodyChecked", blockHash, isValid: true });
}

/** The peer had not opened the block either, so it waits for shares. */
function holdServed(context: Context, { blockHash }: HashedHeader, { block, from: peer }: ServedBlock): void {
  const transactions = parseBody(context.parse, block) ?? [];
  const byHash = new Map(transactions.map((transaction) => [transaction.hash, transaction]));
  const from = { type: "relay", peer } as const;
  if (context.blocks.bodies.get(blockHash) !== undefined) offerToBodies(context, transactions);
  else {
    const proposal = proposalOf(block);
    noteContent(context, blockHash, proposal);
    context.blocks.bodies.open({ blockHash, proposal, from, find: (hash) => byHash.get(hash) });
    settleAwaiting(context);
  }
}

/** Takes a final block's result, and drops pooled transactions whose nonce it used. Otherwise they would look like pending work that no other
 *  validator has, and we would time out alone. */
function finish(context: Context, next: ExecutableFinalBlock): ExecutedBlock {
  const { executed, applied } = context.blocks.execution.finish();
  context.blocks.finalHeader = next.header;
  context.builders.history.execute({ ...next, changes: applied.changes });
  noteBuilt(context, executed);
  const { sealedCount, executedHeight } = next.header;
  // CL32: the senders of sealed transactions may want proofs of their results. Earlier revisions assume that they do.
  const changes = sealedCount > 0 ? context.application.query("changesAt", executedHeight) : undefined;
  noteRequestable(context, next.header);
  const isProofDue = changes?.headersAfterSealed === true && !changes.requestedHeaders;
  const isOwnStateKept = changes?.oneHeaderAfterSealed === true && !applied.isHeaderRequested;
  const named = isOwnStateKept ? next.header.height : Height.next(next.header.height);
  if (applied.isHeaderRequested || isProofDue) context.blocks.work.requestHeader(named);
  const { sealing, prechecks } = context;
  sealing?.lanes.execute(next.blockHash);
  // SP7: a row that waits is in no pool (M2), so it matters only if something else of its sender does.
  const isAnyListed = sealing !== undefined && sealing.listed.count > 0;
  const senders = new Set<string>();
  function isPooled(sender: string): boolean {
    if (context.pool.hasSender(sender)) senders.add(sender);
    return isAnyListed || sealing?.pool.hasSender(sender) === true;
  }
  const transactions = [...accountableOf(next.transactions, isPooled), ...applied.bundleTransactions];
  for (const ordered of [next.transactions, applied.bundleTransactions]) leaveBatches(ordered, context.batches);
  context.blocks.bodies.get(next.blockHash)?.transactions.noteExecuted();
  for (const sender of moveDoubtfulRows(context)) senders.add(sender);
  for (const pool of sealing === undefined ? [context.pool] : [context.pool, sealing.pool]) {
    for (const conflicting of pool.conflicts(transactions)) {
      const checked = prechecks.check(conflicting, 0n, "ordered");
      if (checked.ok) continue;
      pool.remove([conflicting.hash]);
      keepDropped(context, conflicting);
      context.outbox.effects.push({ type: "dropped", hash: conflicting.hash, refusal: checked.refusal });
    }
  }
  leavePools(context, transactions, senders);
  if (sealing === undefined) return executed;
  const height = Height.next(next.header.height);
  sealing.listed.advance({ height, transactions, checkPayable: orderedPayable(context) });
  return executed;
}

function receiptsOf(bundle: FinalizedBlock["bundle"]): readonly TransactionReceipt[] {
  return (bundle ?? []).flatMap(({ result }) => (result !== "unfit" && result.isIncluded ? result.receipts : []));
}

/** Releases the block's decryption results and advances our part of the key generation. */
function afterSealedExecution(context: Context, executed: readonly ExecutedBlock[]): void {
  if (context.sealing === undefined) return;
  forgetOpened(
    context,
    executed.map(({ blockHash }) => blockHash),
  );
  dropReplacedKey(context);
  dropLateMessages(context);
  submitDueMessage(context);
  poolEarlyMessages(context);
}

function differsFromOurs(context: Context, header: BlockHeader): boolean {
  if (!isEndRight(context, header)) return true;
  const ours = context.blocks.execution.rootAt(header.executedHeight);
  return ours !== undefined && ours !== header.executedRoot;
}

/** A quorum certified a state that our execution contradicts: stops signing and alerts the operator. */
export function diverge(context: Context, header: BlockHeader): void {
  if (context.blocks.hasDiverged) return;
  context.blocks.hasDiverged = true;
  const ours = context.blocks.execution.rootAt(header.executedHeight) ?? context.application.root;
  context.outbox.effects.push({ type: "diverged", height: header.executedHeight, ours, certified: header.executedRoot });
}

function afterExecution(context: Context, executed: readonly ExecutedBlock[]): void {
  const last = executed.at(-1);
  if (last === undefined) return;
  for (const { blockHash, receipts, bundle } of executed) {
    for (const ordered of [receipts, receiptsOf(bundle)]) context.blocks.recentlyFinal.addAll(hashesOf(ordered));
    context.blocks.retained.push(blockHash);
  }
  for (const blockHash of context.blocks.retained.splice(0, Math.max(0, context.blocks.retained.length - RETAINED_BODIES)))
    context.blocks.bodies.delete(blockHash);
  const height = Height.next(last.header.height);
  context.builders.auction.advance(last.header);
  const refusal = { code: "expired", canRetry: false, advice: "sign it again with a later expiry height" };
  for (const expired of [...context.pool.expire(height), ...(context.sealing?.pool.expire(height) ?? [])]) {
    context.outbox.effects.push({ type: "dropped", hash: expired.hash, refusal });
  }
  context.batches.expire(height, refusal);
  context.batches.recheck((row) => context.prechecks.check(row));
  context.batches.collect();
  recheckPools(context);
  context.backlog.noteExecuted();
  afterSealedExecution(context, executed);
  advanceReadinessProofs(context);
  recountWork(context);
  settleAwaiting(context);
}
