/** What the replica tells a builder that runs beside it: which block may be built next, and what from. Only `notifyBuildable` runs within
 *  a step. The other functions change nothing, and may be called at any time.
 *  T6 A builder bids on a proposal before the replica has processed it. The bid races the votes for that proposal, and would lose if it
 *  waited for certificates, execution, missing transactions and the disk. A bid on an invalid parent is never used. */

import { rulesOfChild } from "../../../consensus/proposal_check.ts";
import { isHeaderSigned } from "../../../crypto/evidence.ts";
import { bidHashOf, bodyRootOf, hashHeader } from "../../../crypto/hashes.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { NO_BID, promiseOf } from "../../../types/blocks/bid.ts";
import type { BlockHeader, Proposal } from "../../../types/blocks/block.ts";
import type { BuildingMaterial, Opportunity, UnprocessedBlock } from "../../../types/blocks/building.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { type AccountId, type BidHash, type BlockHash, Height, type TransactionHash, View } from "../../../types/ids.ts";
import { TAIL_BYTES_MAX, TAIL_TRANSACTIONS_MAX, UNOPENED_BLOCKS_MAX } from "../../../types/limits.ts";
import { LATEST_RULES, type ProtocolRules } from "../../../types/protocol_rules.ts";
import type { Context } from "../context.ts";
import { linkOfIndex } from "../epochs/index_mapping.ts";
import { createGasBudget } from "../offer_flow.ts";
import { type PriorityBlock, selectPriority } from "../priority_flow.ts";
import { isLanePaused, keyIdAt, NO_KEY } from "../sealing/sealing.ts";
import { createSolvency } from "./promises.ts";

/** A builder is at most this many proposals ahead of its replica. */
export const UNPROCESSED_BLOCKS_MAX = 4;

/** Notifies a builder that runs this replica of each block that it may build on, once. */
export function notifyBuildable(
  context: Context,
  at: { readonly parentHash: BlockHash; readonly parentHeight: Height; readonly view: View },
): void {
  const { builders } = context;
  if (!context.isObserver || !context.application.takesBids) return;
  const { parentHash, view } = at;
  if (builders.notified?.parentHash === parentHash && builders.notified.view === view) return;
  builders.notified = { parentHash, view };
  const opportunity = { height: Height.next(at.parentHeight), parentHash, view, leader: context.consensus.leaderOf(view) };
  context.outbox.effects.push({ type: "buildable", opportunity });
}

/** T6: the block after a proposal that has just arrived. Its view's leader must have signed the proposal, on a known block of the view
 *  before, so a Byzantine validator can mislead builders in its own views only. `current` is the block that the builder bids for now. */
export function opportunityAfter(context: Context, proposal: Proposal, current: Opportunity | undefined): Opportunity | undefined {
  const { consensus, epochContext, builders } = context;
  const { header } = proposal;
  if (!context.isObserver || !context.application.takesBids) return undefined;
  if (header.view + 1 < consensus.view || header.view < (current?.view ?? 0)) return undefined;
  if (header.epoch !== epochContext.domain.epoch || header.end !== undefined) return undefined;
  const below = unprocessedFrom(context, header.parentHash, current?.unprocessed);
  const parent = below[0]?.proposal.header ?? headerOf(context, header.parentHash);
  if (parent === undefined || below.length >= UNPROCESSED_BLOCKS_MAX) return undefined;
  if (header.view !== View.next(parent.view) || header.height !== Height.next(parent.height)) return undefined;
  if (header.proposer !== consensus.leaderOf(header.view)) return undefined;
  if (!isHeaderSigned(proposal, { ...epochContext, verifyEd25519: builders.verifyEd25519 })) return undefined;
  if (bodyRootOf(proposal.transactionHashes) !== header.bodyRoot || bidHashOf(proposal.bid) !== header.bidHash) return undefined;
  const view = View.next(header.view);
  const leader = context.epochs === undefined ? consensus.leaderOf(view) : linkOfIndex(context, consensus.leaderOf(view));
  if (leader === undefined) return undefined;
  const blockHash = hashHeader(header);
  return { height: Height.next(header.height), parentHash: blockHash, view, leader, unprocessed: [{ blockHash, proposal }, ...below] };
}

export function materialFor(context: Context, account: AccountId, opportunity: Opportunity): BuildingMaterial | undefined {
  const { builders, sealing, config } = context;
  const { final } = context.blocks.execution;
  const { height } = opportunity;
  const ahead = unprocessedFrom(context, opportunity.parentHash, opportunity.unprocessed).map(({ proposal }) => proposal);
  const tipHash = ahead.at(-1)?.header.parentHash ?? opportunity.parentHash;
  // Final bodies are kept only for a while, so catch-up may have made the opportunity obsolete.
  if (tipHash !== final.blockHash && (height - ahead.length <= final.height || headerOf(context, tipHash) === undefined)) return undefined;
  const executedHeight = final.height;
  const { builder } = builders.history.at(account, executedHeight);
  const promisedBelow = builders.history.promised(account, { parentHash: tipHash, executedHeight });
  if (builder === undefined || promisedBelow === undefined) return undefined;
  const promised = ahead.reduce((sum, { bid }) => (bid?.builder === account ? sum + promiseOf(bid) : sum), promisedBelow);
  const covered = builder.isActiveAt(height) ? builder.bond - promised : 0n;
  const keyId = keyIdAt(sealing, executedHeight);
  const isOpenSoon = height - executedHeight <= UNOPENED_BLOCKS_MAX && keyId !== NO_KEY && !isLanePaused(sealing, executedHeight);
  const carried = context.blocks.work.carriedBy(tipHash, final.blockHash);
  const carriedAhead = ahead.map(({ transactionHashes }) => columnOf(transactionHashes));
  const [parent] = ahead;
  const isCarried = (hash: TransactionHash): boolean => carried.has(hash) || carriedAhead.some((column) => column.indexOf(hash) >= 0);
  return {
    executedHeight,
    rules: parent === undefined ? rulesAbove(context, tipHash) : rulesOfChild(parent.header, config.consensus.newRulesFromHeight),
    spendable: covered > 0n ? covered : 0n,
    feeRecipient: builder.feeRecipient,
    ancestorBids: [...ahead.map(({ header }) => header.bidHash), ...bidHashesFrom(context, tipHash)].filter((hash) => hash !== NO_BID),
    key: isOpenSoon ? sealing?.keygen.live?.key : undefined,
    transactions: tailCandidatesOf(context, { bytesMax: TAIL_BYTES_MAX, countMax: TAIL_TRANSACTIONS_MAX, height, isCarried }),
  };
}

/** FE6: priority transactions come first, since a proposer refuses a bid without them. M7: it also refuses one with many
 *  that their senders' earlier transactions may leave unpaid, and those would keep all others out of the unencrypted part. */
function tailCandidatesOf(context: Context, block: PriorityBlock): readonly ParsedTransaction[] {
  const urgent = new Set(selectPriority(context, block).map(({ transaction }) => transaction));
  const solvency = createSolvency(context, { parentHash: context.blocks.execution.final.blockHash, lane: [] });
  const ordinary = context.pool.select({
    bytesMax: [...urgent].reduce((left, { bytes }) => left - bytes.length, block.bytesMax),
    countMax: block.countMax - urgent.size,
    height: block.height,
    isExcluded: (hash, transaction) => urgent.has(transaction) || block.isCarried(hash) || solvency.check(transaction) === "later",
  });
  const all = urgent.size === 0 ? ordinary : [...urgent, ...ordinary];
  const takeGas = createGasBudget(context.application.query("gasCounter"));
  return takeGas === undefined ? all : all.filter(takeGas);
}

/** R15: the protocol rules of a child of this block, as far as they are known. */
export function rulesAbove(context: Context, parentHash: BlockHash): ProtocolRules {
  const parent = headerOf(context, parentHash);
  // Nobody is a builder at genesis.
  return parent === undefined ? LATEST_RULES : rulesOfChild(parent, context.config.consensus.newRulesFromHeight);
}

function headerOf({ blocks: { bodies, execution, finalHeader } }: Context, blockHash: BlockHash): BlockHeader | undefined {
  return blockHash === execution.final.blockHash ? finalHeader : bodies.get(blockHash)?.proposal.header;
}

/** Those of `blocks` that lead from `tipHash` down to the first block that the replica holds by now. */
function unprocessedFrom(context: Context, tipHash: BlockHash, blocks: readonly UnprocessedBlock[] = []): readonly UnprocessedBlock[] {
  const found: UnprocessedBlock[] = [];
  for (const block of blocks) {
    const wanted = found.at(-1)?.proposal.header.parentHash ?? tipHash;
    if (block.blockHash === wanted && headerOf(context, wanted) === undefined) found.push(block);
  }
  return found;
}

/** The bid hashes of the blocks from `tipHash` down to the executed head, which is left out. */
function bidHashesFrom(context: Context, tipHash: BlockHash): readonly BidHash[] {
  const bids: BidHash[] = [];
  for (let hash = tipHash; hash !== context.blocks.execution.final.blockHash;) {
    const header = context.blocks.bodies.get(hash)?.proposal.header;
    if (header === undefined) return bids;
    bids.push(header.bidHash);
    hash = header.parentHash;
  }
  return bids;
}
