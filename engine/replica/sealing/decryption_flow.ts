/** Threshold decryption in the replica. A block is held once its body is valid, our shares are released once it is final (SL3), and it is
 *  executed when fully opened (SL5). This file only performs the effects of the decryption results. SL6: lanes that can never be opened,
 *  because too few key shares exist, are executed unopened if all operators configure the same unexecuted heights. Their shares are not
 *  released. */

import { leastDeltaMsOf } from "../../../consensus/distance.ts";
import { assert, unreachable } from "../../../types/assert.ts";
import { type Bid, bundleLabelOf, hasBundle } from "../../../types/blocks/bid.ts";
import { type BlockHeader, decryptionCountOf } from "../../../types/blocks/block.ts";
import type { BlockHash, ChainId, ValidatorIndex } from "../../../types/ids.ts";
import type { DecryptionMessage } from "../../../types/sealing/decryption_message.ts";
import { labelIn } from "../../../types/sealing/envelope.ts";
import { type DecryptionResult, type OpenResult, RETURNED } from "../../../types/sealing/sealing.ts";
import type { Sender } from "../../../types/sender.ts";
import type { DecryptionEffect, Decryptions, SealedItem } from "../../sealing/decryption/interface.ts";
import { resultOf, validateDecryptions } from "../../sealing/decryption/validate.ts";
import type { Body } from "../blocks/bodies.ts";
import type { BlockTransactions } from "../blocks/contents.ts";
import type { Context } from "../context.ts";
import { type Sealing, setSealingEpoch } from "./sealing.ts";

/** Prepares to open a block whose body is valid. */
export function holdBlock(context: Context, body: Body): void {
  const { sealing } = context;
  const { header } = body.proposal;
  if (sealing === undefined || decryptionCountOf(header) === 0 || sealing.openings.isHeld(body.blockHash)) return;
  const live = sealing.keygen.live;
  assert(live !== undefined && live.key.keyId === header.keyId, "SL1, B3: a block that has something to open names the live key");
  const { blockHash } = body;
  const { height, view } = header;
  const items = itemsToOpen({ header, bid: body.proposal.bid, transactions: body.transactions }, sealing);
  const { isHeld, effects } = sealing.openings.hold({ blockHash, height, view, key: live.key, items });
  if (isHeld) sealing.unheld.delete(blockHash);
  else sealing.unheld.add(blockHash);
  carryOut(context, sealing, effects);
}

/** RS10, RS11: our role has changed. Blocks are held again under the new one, so a validator sends its shares of those that are final. */
export function reopenAs(context: Context, self: ValidatorIndex | undefined): void {
  const { sealing, blocks } = context;
  if (sealing === undefined) return;
  const { openings: before, proposedView } = sealing;
  setSealingEpoch(sealing, { ...context.epochContext, self });
  sealing.proposedView = proposedView;
  for (const blockHash of blocks.retained) {
    const openings = before.openingsOf(blockHash);
    if (openings !== undefined) sealing.openings.restoreDecryptions({ blockHash, openings });
  }
  for (const { blockHash, isFinal } of before.status()) {
    const body = blocks.bodies.get(blockHash);
    if (body === undefined || body.proposal.header.keyId !== sealing.keygen.live?.key.keyId) continue;
    if (isFinal) openFinalBlock(context, body);
    else holdBlock(context, body);
  }
}

/** What a block has to open. */
export interface OpenableBlock {
  readonly header: BlockHeader;
  readonly bid: Bid | undefined;
  readonly transactions: BlockTransactions;
}

/** The sealed lane in its order, then the bundle. */
export function itemsOf({ header, bid, transactions }: OpenableBlock, chainId: ChainId): readonly SealedItem[] {
  const items: SealedItem[] = transactions.slice(0, header.sealedCount).map(({ bytes, sealed: envelope }) => {
    assert(envelope !== undefined, "a sealed lane holds sealed transactions");
    return { label: labelIn(bytes), sealed: envelope.sealed };
  });
  if (bid !== undefined && hasBundle(bid)) items.push({ label: bundleLabelOf(chainId, bid), sealed: bid.bundle });
  return items;
}

/** Attaches our precomputed shares. E17: a share for another key or epoch is skipped. */
function itemsToOpen(block: OpenableBlock, { domain: { chainId }, keygen }: Sealing): readonly SealedItem[] {
  const { keyId, sealedCount } = block.header;
  return itemsOf(block, chainId).map((item, position) => {
    const ownShare = position < sealedCount ? block.transactions.at(position)?.ownShare : undefined;
    return ownShare?.keyId === keyId && ownShare.epoch === keygen.live?.handed?.epoch ? { ...item, share: ownShare.share } : item;
  });
}

/** SL3: the block is final, and its body is held. Returns what it holds once it is open, in order. */
export function openFinalBlock(
  context: Context,
  body: Body,
): { readonly opened: readonly OpenResult[]; readonly openings: readonly DecryptionResult[] } | undefined {
  const { sealing, nowMs } = context;
  const { header } = body.proposal;
  if (sealing === undefined || decryptionCountOf(header) === 0) return NOTHING_SEALED;
  if (isReturned(context, header)) return returnedLaneOf(header);
  const { blockHash } = body;
  holdBlock(context, body);
  // E24: our keys give the share even if another store signs for this validator.
  const secretShare = sealing.self === undefined ? undefined : sealing.keygen.secretShare;
  carryOut(context, sealing, sealing.openings.release({ blockHash, secretShare }));
  // O6: shares and seeds take two hops, like a proposal and its votes.
  const seedsWithinMs = Math.max(leastDeltaMsOf(context.config.consensus), 2 * context.consensus.usualDelayMs);
  carryOut(context, sealing, sealing.openings.finalize({ blockHash, nowMs, seedsWithinMs }));
  const opened = sealing.openings.resultsOf(blockHash);
  const openings = sealing.openings.openingsOf(blockHash);
  return opened === undefined || openings === undefined ? undefined : { opened, openings };
}

/** Starts opening a final block that is queued behind others, unless its key is not live here yet. */
export function openAhead(context: Context, body: Body): void {
  if (context.sealing?.keygen.live?.key.keyId === body.proposal.header.keyId) openFinalBlock(context, body);
}

const NOTHING_SEALED = { opened: [], openings: [] } as const;

/** SL6: true if the operators configured this height to be executed unopened. */
function isReturned({ config: { returnedLanes } }: Context, { height }: BlockHeader): boolean {
  return returnedLanes !== undefined && height >= returnedLanes.fromHeight && height <= returnedLanes.toHeight;
}

function returnedLaneOf(header: BlockHeader): { readonly opened: readonly OpenResult[]; readonly openings: readonly DecryptionResult[] } {
  const openings = Array.from({ length: decryptionCountOf(header) }, () => RETURNED);
  return { openings, opened: openings.map(() => ({ ok: false, reason: "returned" })) };
}

/** Decryption results that came with a final block: undefined when they are not right. */
export function validateServedDecryptions(
  context: Context,
  block: OpenableBlock,
  openings: readonly DecryptionResult[],
): readonly OpenResult[] | undefined {
  const { sealing } = context;
  const { header } = block;
  if (decryptionCountOf(header) === 0) return openings.length === 0 ? [] : undefined;
  if (isReturned(context, header)) {
    const { opened, openings: expected } = returnedLaneOf(header);
    const isAlike =
      openings.length === expected.length && openings.every((opening) => opening.type === "failed" && opening.shares.length === 0);
    return isAlike ? opened : undefined;
  }
  const key = sealing?.keygen.live?.key;
  if (sealing === undefined || key === undefined || key.keyId !== header.keyId) return undefined;
  const { suite } = sealing;
  const items = itemsOf(block, sealing.domain.chainId);
  if (!validateDecryptions({ suite, key, items, openings })) return undefined;
  return items.map((item, position) => resultOf({ suite, key, item, opening: openings[position] as DecryptionResult }));
}

export function acceptDecryptionMessage(context: Context, from: Sender, message: DecryptionMessage): void {
  const { sealing, nowMs } = context;
  // Shares and seeds are accepted only over direct links, which authenticate their author.
  if (sealing === undefined || from.type !== "validator" || from.validator === sealing.self) return;
  sealing.links.set(from.validator, from.peer);
  carryOut(context, sealing, sealing.openings.receive({ from: from.validator, message, nowMs }));
}

/** SP15: the driver has done what a `findSeeds` effect asked for. */
export function onSeedsFound(context: Context, results: Parameters<Decryptions["takeSeeds"]>[0]): void {
  const { sealing } = context;
  if (sealing !== undefined) carryOut(context, sealing, sealing.openings.takeSeeds(results));
}

export function onDecryptionTimer(context: Context): void {
  const { sealing, nowMs } = context;
  if (sealing === undefined) return;
  sealing.decryptionDueMs = undefined;
  carryOut(context, sealing, sealing.openings.proceed());
  const { dueMs } = sealing.openings;
  if (dueMs !== undefined && dueMs <= nowMs) carryOut(context, sealing, sealing.openings.timer(nowMs));
}

/** Runs at the end of each step: the decryption results' timer, and blocks that did not fit earlier. */
export function advanceDecryptions(context: Context): void {
  const { sealing } = context;
  if (sealing === undefined) return;
  const { dueMs } = sealing.openings;
  if (dueMs !== undefined) armDecryptionTimer(context, sealing, dueMs);
}

/** Forgets executed or abandoned blocks, which frees capacity for waiting ones. */
export function forgetOpened(context: Context, blockHashes: readonly BlockHash[]): void {
  const { sealing } = context;
  if (sealing === undefined) return;
  for (const blockHash of blockHashes) {
    sealing.openings.forget(blockHash);
    sealing.unheld.delete(blockHash);
  }
  for (const blockHash of [...sealing.unheld]) {
    const body = context.blocks.bodies.get(blockHash);
    if (body === undefined) sealing.unheld.delete(blockHash);
    else holdBlock(context, body);
  }
}

function carryOut(context: Context, sealing: Sealing, effects: readonly DecryptionEffect[]): void {
  const { outbox } = context;
  for (const effect of effects) {
    switch (effect.type) {
      case "send":
        outbox.effects.push({ type: "sendDirect", to: effect.to, message: effect.message });
        break;
      case "broadcast":
        outbox.effects.push({ type: "sendDirect", to: undefined, message: effect.message });
        break;
      case "opened":
        outbox.effects.push({ type: "opened", blockHash: effect.blockHash });
        sealing.isNewDecryption = true;
        break;
      case "findSeeds":
        outbox.effects.push(effect);
        break;
      case "penalize":
        blame(context, sealing, effect.validator);
        break;
      case "proceed":
        armDecryptionTimer(context, sealing, context.nowMs);
        break;
      default:
        unreachable(effect);
    }
  }
}

function blame(context: Context, sealing: Sealing, validator: ValidatorIndex): void {
  const peer = sealing.links.get(validator);
  if (peer === undefined) return;
  context.outbox.effects.push({ type: "penalize", sender: { type: "validator", validator, peer }, reason: "invalidOpening" });
}

/** Arms the decryption results' timer, or brings it forward. */
function armDecryptionTimer(context: Context, sealing: Sealing, atMs: number): void {
  if (sealing.decryptionDueMs !== undefined && sealing.decryptionDueMs <= atMs) return;
  sealing.decryptionDueMs = atMs;
  context.outbox.effects.push({ type: "setTimer", timer: "opening", afterMs: Math.max(0, Math.ceil(atMs - context.nowMs)) });
}
