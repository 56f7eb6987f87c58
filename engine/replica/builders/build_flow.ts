/** Builds our block when we lead: the sealed lane from the inclusion lists, the rest from a builder's bid or from the pool, within the
 *  limits and without transactions of unfinalized ancestors. R1: one build per view, when consensus asks. The header names the latest
 *  height that we executed and can prove (SP14), never below the parent's (deferred root). SL2: with too few lists the build waits, since nobody would vote
 *  for it. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import { bidHashOf, bodyRootOf, listsRootOf } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, Refusal } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { hasBundle } from "../../../types/blocks/bid.ts";
import type { BlockHeader, EpochEnd } from "../../../types/blocks/block.ts";
import { Height, type ValidatorIndex, ZERO_HASH } from "../../../types/ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_TRANSACTIONS_MAX, EXECUTION_LAG_MAX } from "../../../types/limits.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../types/members/members.ts";
import { entryOf, isSameEntry, type ListEntry } from "../../../types/sealing/envelope.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import type { SignedKeygenMessage } from "../../../types/sealing/keygen.ts";
import { nameableAbove } from "../../../types/sync/common_heights.ts";
import { ORDINARY_HEIGHTS_APART } from "../../../types/votes/fast_finality.ts";
import type { SigningDomain } from "../../../types/votes/signing.ts";
import { chooseRequests } from "../../mempool/member_requests.ts";
import { type Pooled, selectOpen } from "../../mempool/selection.ts";
import { KEYGEN_BLOCK_MESSAGES_MAX } from "../../sealing/keygen/interface.ts";
import { Contents } from "../blocks/contents.ts";
import { findListed, isBranchKnown } from "../blocks/held.ts";
import { pushContents } from "../blocks/push.ts";
import type { Context } from "../context.ts";
import { isTooEarly } from "../epochs/before_members.ts";
import { endAbove, endOfBlock } from "../epochs/epoch_end.ts";
import { responsesFor } from "../epochs/readiness_flow.ts";
import { createGasBudget, createGasFraction, fitsBlockGas, leavesWorkForPasses, workBeside } from "../offer_flow.ts";
import { selectPriority } from "../priority_flow.ts";
import { refusalOfKeygen } from "../sealing/keygen_flow.ts";
import { askForMissing, listForOwnBuild } from "../sealing/list_flow.ts";
import { keyIdFor, NO_KEY, needsLists, type Sealing } from "../sealing/sealing.ts";
import { type BidChoice, chooseBid } from "./bid_flow.ts";
import { createSolvency, type Solvency } from "./promises.ts";

type BuildEffect = Extract<ConsensusEffect, { type: "build" }>;

interface SealedLane {
  readonly lists: readonly InclusionList[];
  readonly transactions: readonly ParsedTransaction[];
}

/** This multiple of a block's capacity is examined, so that transactions that must wait do not keep others out. */
const CHECKED_SHARE = 4;

/** Transactions that cannot pay may take up this many bytes, or this fraction, of a builder's unencrypted part. */
const UNPAID_TAIL_BYTES_MAX = 16 * 1024;
const UNPAID_TAIL_SHARE = 8;

const EMPTY_LANE: SealedLane = { lists: [], transactions: [] };

export interface Author {
  readonly domain: SigningDomain;
  readonly self: ValidatorIndex;
}

export function buildBlock(context: Context, effect: BuildEffect, author: Author): void {
  const executed = executedPosition(context, effect);
  if (executed === undefined) {
    context.feed({ type: "built", view: effect.view, header: undefined, transactionHashes: [], lists: [] });
    return;
  }
  const { keyId, ...position } = executed;
  const lane = needsLists({ height: effect.height, ...executed }) ? sealedLane(context, effect, executed.executedHeight) : EMPTY_LANE;
  if (lane === undefined) return;
  // If the ancestors' contents are unknown, their transactions could be ordered twice.
  const isTail = executed.end !== undefined && executed.end.closingHash !== ZERO_HASH;
  const isEmpty = isTail || effect.height - executed.executedHeight > EXECUTION_LAG_MAX || !isBranchKnown(context, effect.parentHash);
  const isPaid = (tail: readonly ParsedTransaction[]): boolean =>
    fitsBlockGas(context.blocks.execution.gasCounterAt(executed.executedHeight), tail) &&
    leavesWorkForPasses(context, tail) &&
    isTailPaid(context, tail, () => createSolvency(context, { parentHash: effect.parentHash, lane: lane.transactions }));
  const built: BidChoice = isEmpty ? { reason: "empty" } : chooseBid(context, { ...effect, ...executed, isPaid });
  if (built.reason !== undefined) context.builders.selfBuilt[built.reason]++;
  const open = built.tail ?? (isEmpty ? [] : selectTransactions(context, { ...effect, ...executed }, lane.transactions));
  const { bid } = built;
  const transactions = Contents.of([...lane.transactions, ...open], context.batches);
  const transactionHashes = transactions.hashes;
  const header: BlockHeader = {
    epoch: author.domain.epoch,
    height: effect.height,
    view: effect.view,
    proposer: author.self,
    parentHash: effect.parentHash,
    parentView: effect.parentView,
    timeMs: effect.timeMs,
    bodyRoot: bodyRootOf(transactionHashes),
    transactionCount: transactions.length,
    bodyBytes: transactions.bytes,
    ...position,
    rules: effect.rules,
    sealedCount: lane.transactions.length,
    listsRoot: listsRootOf(lane.lists),
    keyId,
    bidHash: bidHashOf(bid),
    bundleCount: hasBundle(bid) ? 1 : 0,
  };
  pushContents(context, transactions);
  context.blocks.transactionCache.keepDraft(transactions);
  context.feed({ type: "built", view: effect.view, header, transactionHashes, lists: lane.lists, bid });
}

/** Retries a waiting build after new input. */
export function resumeBuild(context: Context, author: Author | undefined): void {
  const { sealing } = context;
  const waiting = sealing?.waitingBuild;
  if (sealing === undefined || waiting === undefined || author === undefined) return;
  if (sealing.triedAt === updateOf(context, sealing)) return;
  sealing.waitingBuild = undefined;
  buildBlock(context, waiting, author);
}

/** A counter that grows with every list, transaction and executed block that could unblock a waiting build. */
function updateOf(context: Context, { inclusion, pool, listed }: Sealing): number {
  return inclusion.addedCount + pool.firstSeenCount + listed.keptCount + context.blocks.execution.proven.height;
}

/** The executed height and root for the new header; undefined when the parent is not held. */
function executedPosition(
  context: Context,
  { parentHash, rules }: Pick<BuildEffect, "parentHash" | "rules">,
): (Pick<BlockHeader, "executedHeight" | "executedRoot" | "keyId"> & { readonly end?: EpochEnd }) | undefined {
  const { final, proven } = context.blocks.execution;
  const parent = parentHash === final.blockHash ? context.blocks.finalHeader : context.blocks.bodies.get(parentHash)?.proposal.header;
  if (parent === undefined && (parentHash !== final.blockHash || final.height !== Height.ZERO)) return undefined;
  if (parent?.end !== undefined && parent.epoch === context.epochContext.domain.epoch) {
    // E5: a tail block repeats its parent's values.
    const { executedHeight, executedRoot, keyId } = parent;
    return { executedHeight, executedRoot, keyId, end: endAbove(parent.end, parentHash) };
  }
  // Our execution can be behind the parent's claim only while a CC or a decryption result is in flight; a quorum has checked that claim.
  if (parent !== undefined && parent.executedHeight > proven.height) {
    const { executedHeight, executedRoot } = parent;
    // A key generated under other rules may lack shares, so it is not named.
    return { executedHeight, executedRoot, keyId: parent.rules === rules ? parent.keyId : NO_KEY };
  }
  // E26: applied under rules 1 too, although they do not require it.
  const nameable = nameableAbove(parent?.executedHeight ?? Height.ZERO, context.config.consensus.commonHeightsApart);
  const highest = Height.of(Math.min(proven.height, nameable));
  const executedHeight = multipleToName(context, { parent, highest }) ?? highest;
  const root = context.blocks.execution.rootAt(executedHeight);
  if (root === undefined) return undefined;
  const end = endOfBlock(context, executedHeight);
  return {
    executedHeight,
    executedRoot: root,
    keyId: keyIdFor(context.sealing, { executedHeight, rules }),
    ...(end === undefined ? {} : { end }),
  };
}

/** FF14: the block that passes a multiple of 16 gets a CC, so it names that multiple, whose state every node has frozen. */
function multipleToName(
  { application, blocks }: Context,
  { parent, highest }: { readonly parent: BlockHeader | undefined; readonly highest: Height },
): Height | undefined {
  const multiple = Height.of(highest - (highest % ORDINARY_HEIGHTS_APART));
  if (multiple <= (parent?.executedHeight ?? Height.ZERO)) return undefined;
  const isFast = multiple >= (application.query("fastFromHeight") ?? Number.POSITIVE_INFINITY);
  // E26: the root of a common height is remembered for longer than those below it.
  return isFast && blocks.execution.rootAt(multiple) !== undefined ? multiple : undefined;
}

/** SL2: n − f lists all of whose entries we hold, and the lane that follows from them. Undefined: too few, or a block below is not here yet; the build waits. */
function sealedLane(context: Context, effect: BuildEffect, executedHeight: Height): SealedLane | undefined {
  const { sealing } = context;
  assert(sealing !== undefined, "a chain without sealing has no key");
  const { view, height, rules, parentHash } = effect;
  const isHeld = (entry: ListEntry): boolean =>
    entry.expiryHeight < height || sealing.lanes.isOrdered(parentHash, entry.id) || isDescribed(context, sealing, entry);
  const isReported = isBranchKnown(context, parentHash);
  if (isReported) listForOwnBuild(context, sealing, view);
  const lists = isReported ? sealing.inclusion.choose({ view, quorumCount: sealing.quorumCount, isHeld }) : undefined;
  if (lists === undefined) {
    sealing.waitingBuild = effect;
    sealing.triedAt = updateOf(context, sealing);
    askForMissing(context, sealing, view);
    return undefined;
  }
  const changes = context.application.query("changesAt", executedHeight);
  const { lane } = sealing.lanes.laneOver(parentHash, { height, rules, lists, changes });
  const transactions = lane.map(({ id }) => {
    const transaction = findListed(context, id);
    assert(transaction !== undefined, "lists count only when all of their entries are held");
    return transaction;
  });
  return { lists, transactions };
}

function isDescribed(context: Context, sealing: Sealing, entry: ListEntry): boolean {
  const envelope = findListed(context, entry.id)?.sealed;
  const keyId = sealing.keygen.live?.key.keyId;
  return envelope !== undefined && envelope.keyId === keyId && isSameEntry(entry, entryOf(entry.id, envelope));
}

/** Selects transactions that can pay, in the order of `selectOpen`. Those that never can are evicted; those that may pay once earlier blocks are
 *  executed stay without taking block space. */
function selectTransactions(
  context: Context,
  effect: BuildEffect & Pick<BlockHeader, "executedHeight">,
  lane: readonly ParsedTransaction[],
): readonly Pooled[] {
  const { rows } = context.batches;
  const solvency = createSolvency(context, { parentHash: effect.parentHash, lane });
  const carried = context.blocks.work.carriedBy(effect.parentHash, context.blocks.execution.final.blockHash);
  // E45: a header may name a lower executed height than ours (E26), and so one below the plan that activated members.
  const isDue = (transaction: ParsedTransaction): boolean => !isTooEarly(context.application, transaction, effect);
  const answers = responsesFor(context, carried).filter(isDue);
  const countMax = Math.min(context.config.blockTransactionsMax, BLOCK_TRANSACTIONS_MAX - lane.length - answers.length);
  const dropped: { readonly pooled: Pooled; readonly refusal: Refusal }[] = [];
  const { application } = context;
  const isPriced = application.query("changesAt", effect.executedHeight).pricedWork;
  const workMax = isPriced ? Math.min(workBeside(lane), application.query("leaderWork")) : undefined;
  const gasOf = context.blocks.execution.gasCounterAt(effect.executedHeight);
  const takeGas = createGasBudget(gasOf, 1, workMax, rows);
  for (const answer of answers) takeGas?.(answer);
  let keygenCount = 0;
  let checkedCount = 0;

  function isWorthy(pooled: Pooled): boolean {
    // A row without a sender was checked when it came, and no account can change that validation result.
    if (typeof pooled === "number" && rows.senderOf(pooled) === "") return true;
    const transaction = typeof pooled === "number" ? undefined : pooled;
    const keygen = transaction?.keygen;
    if (checkedCount === CHECKED_SHARE * countMax || (transaction !== undefined && !isDue(transaction))) return false;
    checkedCount++;
    const result =
      transaction === undefined || keygen === undefined ? solvency.check(pooled) : validateKeygen(context, transaction, keygen);
    if (result === "pays") return (keygen === undefined || ++keygenCount <= KEYGEN_BLOCK_MESSAGES_MAX) && takeGas?.(pooled) !== false;
    if (result === "later" || result === "unclear") return false;
    dropped.push({ pooled, refusal: result });
    return false;
  }

  const bytesMax = Math.min(context.config.blockBytesMax, BLOCK_BODY_BYTES_MAX - bytesOf(lane) - bytesOf(answers));
  const urgent = selectPriority(context, { height: effect.height, countMax, bytesMax, isCarried: (hash) => carried.has(hash) });
  const worthy = selectOpen(context, {
    urgent: urgent.map(({ transaction }) => transaction),
    requests: chooseRequests(context, {
      countMax: MEMBER_BLOCK_TRANSACTIONS_MAX - answers.length,
      height: effect.height,
      isCarried: ({ hash }) => carried.has(hash),
      listOwners: () => application.query("candidates").all.flatMap(({ isAdmitted, owner }) => (isAdmitted ? owner : [])),
    }),
    bytesMax,
    countMax,
    height: effect.height,
    isCarried: (pooled) => (typeof pooled === "number" ? carried.hasAt(rows.hashes, pooled) : carried.has(pooled.hash)),
    isDeferred: (pooled) => solvency.isDeferred(typeof pooled === "number" ? rows.senderOf(pooled) : pooled.sender),
    isWorthy,
    gasFractionOf: createGasFraction(gasOf, workMax, rows),
  });
  for (const { pooled, refusal } of dropped) drop(context, pooled, refusal);
  return answers.length === 0 ? worthy : [...answers, ...worthy];
}

function drop({ pool, batches, outbox }: Context, pooled: Pooled, refusal: Refusal): void {
  if (typeof pooled === "number") return batches.drop(pooled, refusal);
  pool.remove([pooled.hash]);
  outbox.effects.push({ type: "dropped", hash: pooled.hash, refusal });
}

/** later: its phase has not begun. */
function validateKeygen(context: Context, transaction: ParsedTransaction, message: SignedKeygenMessage): "pays" | "later" | Refusal {
  const refusal = refusalOfKeygen(context, transaction, message);
  if (refusal !== undefined) return refusal;
  return context.sealing?.keygen.check(message) === "counted" ? "pays" : "later";
}

/** A builder packs against its own executed state, which may be older than ours, so a small unpaid part is tolerated. */
function isTailPaid({ prechecks }: Context, tail: readonly ParsedTransaction[], solvencyHere: () => Solvency): boolean {
  if (bytesOf(tail) <= UNPAID_TAIL_BYTES_MAX) return true;
  prechecks.fetch(tail, { claims: "none", source: "pools" });
  const solvency = solvencyHere();
  let unpaidBytes = 0;
  for (const transaction of tail) {
    if (transaction.keygen !== undefined) continue;
    const result = solvency.check(transaction);
    if (result !== "pays" && result !== "unclear") unpaidBytes += transaction.bytes.length;
  }
  return unpaidBytes <= Math.max(UNPAID_TAIL_BYTES_MAX, bytesOf(tail) / UNPAID_TAIL_SHARE);
}

function bytesOf(transactions: readonly ParsedTransaction[]): number {
  let bytes = 0;
  for (const transaction of transactions) bytes += transaction.bytes.length;
  return bytes;
}
