/** Bids in the replica: receiving them as leader, choosing one, and validating those in others' blocks. The rules B1 to B11 are in
 *  `engine/builder/SPEC.md`. Checks that need state use the state that the header names, so that all voters agree. A bid never delays a
 *  proposal: one that is not present and valid when we build is ignored. */

import { bodyRootOf } from "../../../crypto/hashes.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { type Bid, hasBundle, type OfferedBid, promiseOf } from "../../../types/blocks/bid.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import type { SelfBuildReason } from "../../../types/blocks/building.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { type BlockHash, Height, type TransactionHash, type ValidatorIndex, View } from "../../../types/ids.ts";
import { TAIL_TRANSACTIONS_MAX, UNOPENED_BLOCKS_MAX } from "../../../types/limits.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import type { Sender } from "../../../types/sender.ts";
import type { BestRequest, IsParentHeld } from "../../builder/auction.ts";
import { faultOfBid, faultOfTail, isOfRules, sealCheckOf, signatureCheckOf } from "../../builder/bid_rules.ts";
import { areMessagesFew, type Body } from "../blocks/bodies.ts";
import { findHeld } from "../blocks/held.ts";
import type { Carried } from "../blocks/pending_work.ts";
import { type Context, penalizePeer } from "../context.ts";
import { isAnyTooEarly } from "../epochs/before_members.ts";
import { responsesFor } from "../epochs/readiness_flow.ts";
import type { FinalizedBlock } from "../interface.ts";
import { overduePriority, republishLeftOut } from "../priority_flow.ts";
import { countingMessages } from "../sealing/keygen_flow.ts";
import { keyIdAt, NO_KEY } from "../sealing/sealing.ts";
import type { Builders } from "./builders.ts";
import { rulesAbove } from "./opportunities.ts";

/** Bids are accepted for this many views ahead of ours. */
const BID_VIEWS_AHEAD = 2;

/** The budget of tail lookups for one proposal: enough for the largest unencrypted part after another that lacks its last transaction. An
 *  unencrypted part's check stops at the first unusable transaction, so an unknown hash disqualifies its bid and costs the others one
 *  lookup. */
const LOOK_UPS_MAX = 2 * TAIL_TRANSACTIONS_MAX;

/** Handles a bid from a builder, cheap checks first. An honest builder that lags slightly is not blamed. */
export function acceptBid(context: Context, from: Sender, offered: OfferedBid): void {
  const { builders, config, epochContext } = context;
  if (!context.application.takesBids || epochContext.self === undefined || !config.takesBids || from.type === "self") return;
  const { bid, tailHashes } = offered;
  const { auction } = builders;
  if (bid.expiryView < context.consensus.view || !isSoonLeader(context, epochContext.self)) return;
  auction.advance(tipOf(context));
  const isParentHeld: IsParentHeld = (of) => isParentHeldOf(context, of);
  if (auction.refusalOf(offered, isParentHeld) !== undefined || !isAffordable(context, bid)) return;
  if (!isBidSigned(builders, bid)) return penalizePeer(context, from.peer, "invalidBid");
  auction.noteTry(bid);
  const isTailNamed = tailHashes.length === bid.tailCount && bodyRootOf(tailHashes) === bid.tailRoot;
  if (!isTailNamed) return penalizePeer(context, from.peer, "invalidBid");
  const bundle = validateBundle(context, builders, bid, keyIdAt(context.sealing, context.blocks.execution.final.height));
  if (bundle === "invalid") return penalizePeer(context, from.peer, "invalidBid");
  if (bundle !== "valid") return;
  keepReplaced(context, offered, isParentHeld);
  auction.offer(offered, isParentHeld);
}

/** B11: a new bid names the newest transactions, which may reach us only after our proposal. So the builder's first bid is kept
 *  when it is replaced, and gives way to a later one whose unencrypted part we hold. A bid of 0 cancels them all. */
function keepReplaced(context: Context, offered: OfferedBid, isParentHeld: IsParentHeld): void {
  const { auction, replaced } = context.builders;
  const { builder, height, parentHash, value } = offered.bid;
  const isHeld = (hash: TransactionHash): boolean => context.batches.has(hash) || findHeld(context, hash) !== undefined;
  const own: BestRequest = { height, parentHash, view: context.consensus.view, isUsable: ({ bid }) => bid.builder === builder };
  replaced.advance(tipOf(context));
  const last = value === 0n ? offered : auction.best(own);
  if (last === undefined) return;
  if (value === 0n || replaced.best(own) === undefined || last.tailHashes.every(isHeld)) replaced.offer(last, isParentHeld);
}

/** Called after a final block was executed. What builders paid for our own blocks sets their credit with us (B9). */
export function noteBuilt({ builders, epochContext }: Context, { header, built }: Pick<FinalizedBlock, "header" | "built">): void {
  builders.replaced.advance(header);
  if (built === undefined || header.proposer !== epochContext.self) return;
  builders.credit.note({ builder: built.builder, height: header.height, paid: built.value });
}

/** The highest certified block that we hold, or else the final one. Our next proposal extends it. */
function tipOf({
  blocks: {
    certifiedTip,
    bodies,
    execution: { final },
  },
}: Context): { readonly blockHash: BlockHash; readonly height: Height } {
  const certified = certifiedTip === undefined ? undefined : bodies.get(certifiedTip.blockHash)?.proposal.header.height;
  const isAbove = certifiedTip !== undefined && certified !== undefined && certified > final.height;
  return isAbove ? { blockHash: certifiedTip.blockHash, height: certified } : final;
}

function isParentHeldOf(
  {
    blocks: {
      bodies,
      execution: { final },
    },
  }: Context,
  { height, parentHash }: Pick<Bid, "height" | "parentHash">,
): boolean {
  const parentHeight = parentHash === final.blockHash ? final.height : bodies.get(parentHash)?.proposal.header.height;
  return parentHeight !== undefined && Height.next(parentHeight) === height;
}

function isSoonLeader(context: Context, self: ValidatorIndex): boolean {
  const { view } = context.consensus;
  for (let ahead = 0; ahead <= BID_VIEWS_AHEAD; ahead++) if (context.consensus.leaderOf(View.plus(view, ahead)) === self) return true;
  return false;
}

/** Checks against our current state; B2 is checked again when the block is built. */
function isAffordable({ application }: Context, bid: Bid): boolean {
  const known = application.query("bidder", bid.builder);
  return known?.isActiveAt(bid.height) === true && promiseOf(bid) <= known.bond;
}

function isBidSigned({ domain, verifyEd25519 }: Builders, bid: Bid): boolean {
  const { publicKey, message, signature } = signatureCheckOf(domain, bid);
  return verifyEd25519(publicKey, message, signature);
}

/** B3. otherKey: sealed to a key that was or will be live, which is nobody's fault before the block is built. */
function validateBundle({ sealing }: Context, { domain }: Builders, bid: Bid, keyId: KeyId): "valid" | "invalid" | "otherKey" {
  const check = sealCheckOf(domain.chainId, bid);
  if (check === undefined) return "valid";
  const live = sealing?.keygen.live;
  if (sealing === undefined || live === undefined || keyId === NO_KEY || bid.keyId !== keyId) return "otherKey";
  return sealing.suite.check({ ...check, publicKey: live.key.publicKey }) ? "valid" : "invalid";
}

/** The bid to build with and its unencrypted part, or why the best bid was not used. */
export type BidChoice =
  | { readonly bid: Bid; readonly tail: readonly ParsedTransaction[]; readonly reason?: undefined }
  | { readonly bid?: undefined; readonly tail?: undefined; readonly reason: SelfBuildReason };

/** B9: chooses the bid to build with, and its unencrypted part. It makes every check that voters will make, and also that the unencrypted
 *  part pays for its block space, which only the proposer can check. */
export function chooseBid(
  context: Context,
  block: Pick<BlockHeader, "height" | "view" | "parentHash" | "executedHeight" | "keyId" | "rules"> & {
    readonly isPaid: (tail: readonly ParsedTransaction[]) => boolean;
  },
): BidChoice {
  const { builders, config } = context;
  if (!context.application.takesBids || !config.takesBids) return { reason: "noBid" };
  const carried = context.blocks.work.carriedBy(block.parentHash, context.blocks.execution.final.blockHash);
  // Without a sealing key a builder could read everything, so no builder may censor key generation or readiness proofs.
  const answers = responsesFor(context, carried).map(({ hash }) => hash);
  const position = { height: block.height, isCarried: (hash: TransactionHash): boolean => carried.has(hash) };
  const overdue = overduePriority(context, position);
  const needed = [...answers, ...overdue, ...countingMessages(context).filter((hash) => !carried.has(hash))];
  const hasNeeded = ({ tailHashes }: OfferedBid): boolean => needed.every((hash) => columnOf(tailHashes).indexOf(hash) >= 0);
  let tail: readonly ParsedTransaction[] | undefined;
  let reason: SelfBuildReason | undefined;
  const budget = { lookUpsLeft: LOOK_UPS_MAX };
  const request: BestRequest = {
    ...block,
    isUsable: (offered) => {
      const { bid } = offered;
      const isFit = isOfRules(bid, block.rules) && isCovered(builders, bid, block) && isBundleInTime(bid, block) && hasNeeded(offered);
      const found = isFit ? tailOf(context, offered, { ...block, carried, budget }) : undefined;
      reason ??= found === "missing" ? "tailMissing" : "unusable";
      tail = found === "missing" ? undefined : found;
      return tail !== undefined && block.isPaid(tail);
    },
  };
  const best = builders.auction.best(request) ?? builders.replaced.best(request);
  if (best === undefined || tail === undefined) return { reason: reason ?? "noBid" };
  republishLeftOut(context, position, tail);
  return { bid: best.bid, tail };
}

/** True if a bid has a bundle that we can order now, which is work that no pool shows; unencrypted parts are in the pool already. Only the
 *  current leader reports it: bids go to leaders alone, and a validator that waited for work unknown to the leader would time out alone. */
export function isBundleWaiting(context: Context): boolean {
  const {
    builders,
    consensus,
    epochContext,
    blocks: { execution },
  } = context;
  if (builders.auction.count === 0 || !context.config.takesBids) return false;
  const { view } = consensus;
  if (epochContext.self !== consensus.leaderOf(view)) return false;
  const { final } = execution;
  const { blockHash: parentHash, height } = tipOf(context);
  const block = { height: Height.next(height), parentHash, executedHeight: final.height, keyId: keyIdAt(context.sealing, final.height) };
  const rules = rulesAbove(context, parentHash);
  const isUsable = ({ bid }: OfferedBid): boolean =>
    hasBundle(bid) && isOfRules(bid, rules) && bid.tailCount === 0 && isCovered(builders, bid, block) && isBundleInTime(bid, block);
  return builders.auction.best({ ...block, view, isUsable }) !== undefined;
}

/** The whole unencrypted part, or nothing: voters who lack a part of it would have to fetch it. */
function tailOf(
  context: Context,
  { bid, tailHashes }: OfferedBid,
  block: Pick<BlockHeader, "height" | "executedHeight"> & { readonly carried: Carried; readonly budget: { lookUpsLeft: number } },
): readonly ParsedTransaction[] | "missing" | undefined {
  const tail: ParsedTransaction[] = [];
  const seen = new Set<TransactionHash>();
  for (let position = 0; position < tailHashes.length; position++) {
    const hash = tailHashes.at(position) as TransactionHash;
    // A repeated hash also ends the check, so that one held transaction cannot use up the budget of all bids.
    if (block.budget.lookUpsLeft <= 0 || seen.has(hash)) return undefined;
    block.budget.lookUpsLeft--;
    seen.add(hash);
    if (block.carried.has(hash) || context.blocks.recentlyFinal.has(hash)) return undefined;
    const transaction = findHeld(context, hash);
    if (transaction === undefined) return "missing";
    if (transaction.expiryHeight < block.height) return undefined;
    tail.push(transaction);
  }
  if (isAnyTooEarly(context.application, tail, block)) return undefined;
  return areMessagesFew(tail) && faultOfTail(bid, tail) === undefined ? tail : undefined;
}

/** B2 for a block above this executed height; false as well where we cannot tell. */
function isCovered(builders: Builders, bid: Bid, block: Pick<BlockHeader, "height" | "parentHash" | "executedHeight">): boolean {
  return validateCover(builders, bid, block) === "valid";
}

type ValidationResult = "valid" | "invalid" | "unknown";

function validateCover(
  { history }: Builders,
  bid: Bid,
  { height, parentHash, executedHeight }: Pick<BlockHeader, "height" | "parentHash" | "executedHeight">,
): ValidationResult {
  const { isKnown, builder } = history.at(bid.builder, executedHeight);
  const promised = history.promised(bid.builder, { parentHash, executedHeight });
  if (!isKnown || promised === undefined) return "unknown";
  return builder?.isActiveAt(height) === true && promiseOf(bid) + promised <= builder.bond ? "valid" : "invalid";
}

/** B5: a bundle must be opened like a sealed lane, so it is allowed only where a lane is. */
function isBundleInTime(bid: Bid, { height, executedHeight, keyId }: Pick<BlockHeader, "height" | "executedHeight" | "keyId">): boolean {
  return !hasBundle(bid) || (bid.keyId === keyId && height - executedHeight <= UNOPENED_BLOCKS_MAX);
}

/** Checks B1 to B6 for a complete body whose executed height we have reached. unknown: the state that it needs is below our snapshot (E31). */
export function validateBid(context: Context, body: Body): ValidationResult {
  const { header, bid } = body.proposal;
  if (faultOfBid(bid, header) !== undefined) return "invalid";
  if (bid === undefined) return "valid";
  const { builders } = context;
  if (!context.application.takesBids || !isBundleInTime(bid, header)) return "invalid";
  const tail = body.transactions.slice(header.sealedCount);
  if (faultOfTail(bid, tail) !== undefined) return "invalid";
  const cover = validateCover(builders, bid, header);
  if (cover !== "valid") return cover;
  // What we built ourselves is made of a bid that was verified when it came.
  if (body.from.type === "self") return "valid";
  return isBidSigned(builders, bid) && validateBundle(context, builders, bid, header.keyId) === "valid" ? "valid" : "invalid";
}
