/** Downloads the blocks that headers name: by hash, in batches, from several peers at once, as far ahead as memory allows. What a block's
 *  hash covers is checked on arrival, and its decryption results at execution. Decryption results that exceed one response come in parts
 *  from a single peer, so that a bad one can be attributed (failure 7). */

import { bidHashOf, bodyRootOf, hashEach, hashHeader, listsRootOf } from "../../../crypto/hashes.ts";
import { type Block, decryptionCountOf, type Proposal } from "../../../types/blocks/block.ts";
import type { BlockHash } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { isFastKind } from "../../../types/votes/fast_finality.ts";
import { begunBlockOf, type Context, penalizePeer, sendRequest } from "../context.ts";
import type { HashedHeader, ServedBlock } from "./catch_up_state.ts";
import { sendHedged } from "./hedges.ts";
import { parseBody, proposalOf } from "./recovery.ts";
import { armSync } from "./sync_timer.ts";

/** Bounds on the blocks that are requested or buffered beyond the next one, by count and bytes. The next block is always allowed. */
const AHEAD_BLOCKS_MAX = 256;
const AHEAD_BYTES_MAX = 32 * 1024 * 1024;
const PORTION_BLOCKS_MAX = 64;
const PORTION_BYTES_MAX = 4 * 1024 * 1024;
const REQUESTS_MAX = 4;
/** A node that lacks more is catching up. Its responses are large, and copies would only slow it. */
const HEDGED_BLOCKS_MAX = 8;

type BlocksRequest = Extract<SyncRequest, { readonly type: "blocks" }>;

/** Requests missing final blocks and the ancestors that consensus lacks. `isLate`: execution has stalled for a while. Only then are
 *  decryption results requested, since shares usually arrive unasked; they are requested for all blocks at once. */
export function seekBlocks(context: Context, { isLate }: { readonly isLate: boolean } = { isLate: false }): void {
  if (context.blocks.hasDiverged) return;
  const asked = new Set<BlockHash>();
  const running = begunBlockOf(context);
  if (running !== undefined) asked.add(running.blockHash);
  let requests = 0;
  for (const { request } of context.requests.values()) {
    if (request.type !== "blocks") continue;
    requests++;
    for (const hash of request.hashes) asked.add(hash);
  }
  for (const run of [context.blocks.finalQueue, context.blocks.catchUp.ancestry]) {
    for (const portion of portionsOf(context, run, { asked, isLate })) {
      if (requests++ >= REQUESTS_MAX) return;
      askFor(context, portion, run === context.blocks.finalQueue);
    }
  }
}

/** The missing blocks near the front of `run`, in batches of consecutive heights. Decryption results are requested once a second, in
 *  `REQUESTS_MAX` batches. So a batch for decryption results also spans the blocks between them, or a node would gain only four sealed
 *  blocks a second. */
function* portionsOf(
  context: Context,
  run: readonly HashedHeader[],
  { asked, isLate }: { readonly asked: ReadonlySet<BlockHash>; readonly isLate: boolean },
): Generator<readonly HashedHeader[]> {
  let portion: HashedHeader[] = [];
  let [ahead, aheadBytes, portionBytes, wantedLength] = [0, 0, 0, 0];
  const { served } = context.blocks.catchUp;
  for (const entry of run) {
    const { bodyBytes } = entry.header;
    ahead++;
    aheadBytes += bodyBytes;
    if (ahead > AHEAD_BLOCKS_MAX || (ahead > 1 && aheadBytes > AHEAD_BYTES_MAX)) {
      // EL6: each result frees one place, and peers limit the rate of requests. So a batch that can still grow waits.
      if (!isLate && context.blocks.execution.running !== undefined && 2 * portion.length < ahead - 1) return;
      break;
    }
    const isWanted = !asked.has(entry.blockHash) && (isAbsent(context, entry) || (isLate && isUnopened(context, entry)));
    const isFull = portion.length >= PORTION_BLOCKS_MAX || portionBytes + bodyBytes > PORTION_BYTES_MAX;
    const maySpan = isLate && !asked.has(entry.blockHash) && !served.has(entry.blockHash);
    if (portion.length > 0 && (!(isWanted || maySpan) || isFull)) {
      yield portion.slice(0, wantedLength);
      [portion, portionBytes] = [[], 0];
    }
    if (!isWanted && portion.length === 0) continue;
    portion.push(entry);
    portionBytes += bodyBytes;
    if (isWanted) wantedLength = portion.length;
    // A partly served block fetches the rest of its decryption results separately.
    if (served.has(entry.blockHash)) {
      yield portion;
      [portion, portionBytes] = [[], 0];
    }
  }
  if (portion.length > 0) yield portion.slice(0, wantedLength);
}

/** A validator that still lacks the body of a final block fetches it at once. An observer waits, since the transactions are still in
 *  flight. */
function isAbsent({ blocks: { catchUp, bodies }, isObserver, nowMs }: Context, { blockHash }: HashedHeader): boolean {
  const served = catchUp.served.get(blockHash);
  if (served !== undefined) return isBegun(served);
  const body = bodies.get(blockHash);
  if (body === undefined) return true;
  return body.state === "incomplete" && !(isObserver && (body.graceEndMs ?? nowMs) > nowMs);
}

/** True if the decryption results must be fetched: the shares may be gone or not sent to us, but any peer that executed the block has the
 *  decryption results. */
function isUnopened(context: Context, { blockHash, header }: HashedHeader): boolean {
  if (decryptionCountOf(header) === 0 || context.blocks.catchUp.served.has(blockHash)) return false;
  const isOpen = context.sealing?.openings.resultsOf(blockHash) !== undefined;
  return !isOpen && header.height <= executedElsewhere(context);
}

/** The highest height known to be executed by others, from final headers and peer statuses. */
function executedElsewhere({ blocks: { finalQueue, syncPeers }, nowMs }: Context): number {
  return Math.max(finalQueue.at(-1)?.header.executedHeight ?? 0, syncPeers.claimedHeight(nowMs));
}

function askFor(context: Context, portion: readonly HashedHeader[], isFinal: boolean): void {
  const [first] = portion;
  if (first === undefined) return;
  const fromHeight = first.header.height;
  const begun = context.blocks.catchUp.served.get(first.blockHash);
  const candidates = begun !== undefined ? [begun.from] : isFinal ? context.blocks.syncPeers.candidates(fromHeight, context.nowMs) : [];
  const request = {
    type: "blocks",
    fromHeight,
    hashes: portion.map(({ blockHash }) => blockHash),
    openingsFrom: begun?.openings.length ?? 0,
  } as const;
  const { finalQueue, catchUp } = context.blocks;
  const isNearTip = begun === undefined && finalQueue.length + catchUp.ancestry.length <= HEDGED_BLOCKS_MAX;
  (isNearTip ? sendHedged : sendRequest)(context, { request, candidates, blockHash: undefined });
}

/** True if only part of the decryption results came. A peer that has not opened a block serves it with none. */
const isBegun = ({ block, openings }: Pick<ServedBlock, "block" | "openings">): boolean =>
  openings.length > 0 && openings.length < decryptionCountOf(block.header);

/** Takes a downloaded block once it is complete. */
export function takeServed(context: Context, blockHash: BlockHash): ServedBlock | undefined {
  const served = context.blocks.catchUp.served.get(blockHash);
  if (served === undefined || isBegun(served)) return undefined;
  context.blocks.catchUp.served.delete(blockHash);
  if (served.openings.length > 0) context.blocks.catchUp.slowOpenings = 0;
  return context.application.query("fastFromHeight") === undefined ? { ...served, block: withoutFastJustification(served.block) } : served;
}

/** FN5: a downloaded block's justification is not verified. One with a kind of fast finality would raise the store's format, and earlier
 *  releases would penalize us for serving it. */
export function withoutFastJustification(block: Block): Block {
  return isFastKind(block.parentCertificate?.ballot.kind) ? { ...block, parentCertificate: undefined, timeoutCertificates: [] } : block;
}

/** Keeps the blocks that match their hashes and ignores those no longer needed. Returns false if none was useful; a timer then retries,
 *  so that peers without the blocks are not polled in a tight loop. */
export function acceptBlocks(
  context: Context,
  request: BlocksRequest,
  response: Extract<SyncResponse, { readonly type: "blocks" }>,
  from: PeerKey,
): boolean {
  const isUseful =
    request.openingsFrom > 0
      ? continueDecryptions(context, request, response.openings[0] ?? [], from)
      : keep(context, request, response, from);
  if (isUseful) context.blocks.syncPeers.noteResponse(from);
  else {
    context.blocks.syncPeers.noteFailure(from, context.nowMs);
    armSync(context);
  }
  return isUseful;
}

function keep(
  context: Context,
  { hashes }: BlocksRequest,
  { blocks, openings }: Extract<SyncResponse, { readonly type: "blocks" }>,
  from: PeerKey,
): boolean {
  const { served } = context.blocks.catchUp;
  const waiting = new Set([...context.blocks.finalQueue, ...context.blocks.catchUp.ancestry].map(({ blockHash }) => blockHash));
  for (const [index, block] of blocks.entries()) {
    const blockHash = hashes[index] as BlockHash;
    const part = openings[index] ?? [];
    // Only the last block's decryption results may continue in another response, since each partial block is bound to this peer.
    const isPartWrong = part.length > decryptionCountOf(block.header) || (index < blocks.length - 1 && isBegun({ block, openings: part }));
    if (hashHeader(block.header) !== blockHash || !isBodyUnderRoot(block) || isPartWrong) {
      penalizePeer(context, from, "wrongResponse");
      return false;
    }
    if (!waiting.has(blockHash) || blockHash === begunBlockOf(context)?.blockHash) continue;
    served.set(blockHash, { block, openings: part, from, sinceMs: context.nowMs });
  }
  return blocks.length > 0;
}

function continueDecryptions(context: Context, request: BlocksRequest, part: ServedBlock["openings"], from: PeerKey): boolean {
  const { catchUp } = context.blocks;
  const { served } = catchUp;
  const blockHash = request.hashes[0] as BlockHash;
  const begun = served.get(blockHash);
  if (begun?.from !== from || begun.openings.length !== request.openingsFrom) return true;
  const openings = [...begun.openings, ...part];
  served.delete(blockHash);
  const isTooMany = openings.length > decryptionCountOf(begun.block.header);
  if (isTooMany) penalizePeer(context, from, "wrongResponse");
  // The block will be fetched again from another peer.
  if (part.length === 0 || isTooMany) return false;
  const continued = { ...begun, openings };
  // Parts are verified only once complete, so a peer could trickle them. Each next peer gets twice the time, in case our own connection
  // is slow.
  const isSlow = context.nowMs - begun.sinceMs > context.config.requestDeadlineMs * 2 ** (catchUp.slowOpenings + 1);
  if (isSlow && isBegun(continued)) {
    catchUp.slowOpenings++;
    for (const [hash, other] of served) if (other.from === from && isBegun(other)) served.delete(hash);
    return false;
  }
  served.set(blockHash, continued);
  return true;
}

/** Passes downloaded ancestors to consensus. A quorum built on them, so their justification, which their hashes do not cover, is left
 *  out. */
export function connectAncestry(context: Context): void {
  const {
    blocks: { catchUp, bodies },
  } = context;
  const proposals: Proposal[] = [];
  const arrived: Block[] = [];
  for (const { blockHash } of catchUp.ancestry) {
    const served = catchUp.served.get(blockHash);
    if (served === undefined && bodies.get(blockHash) === undefined) break;
    catchUp.served.delete(blockHash);
    if (served !== undefined) arrived.push(served.block);
    if (served !== undefined) proposals.push({ ...proposalOf(served.block), parentCertificate: undefined, timeoutCertificates: [] });
    if (served === undefined) proposals.push((bodies.get(blockHash) as { readonly proposal: Proposal }).proposal);
  }
  if (proposals.length === 0) return;
  catchUp.ancestry = catchUp.ancestry.slice(proposals.length);
  // A quorum has checked their transactions.
  context.blocks.transactionCache.keepFetched(arrived.flatMap((block) => parseBody(context.parse, block) ?? []));
  context.feed({ type: "ancestors", proposals });
}

/** Do the transactions, the lists and the bid of a served block hash to what its header names? */
export function isBodyUnderRoot(block: Block): boolean {
  const { header } = block;
  return (
    block.transactions.length === header.transactionCount &&
    bodyRootOf(hashEach(block.transactions)) === header.bodyRoot &&
    listsRootOf(block.lists) === header.listsRoot &&
    bidHashOf(block.bid) === header.bidHash
  );
}
