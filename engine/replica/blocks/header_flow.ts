/** Finds the blocks that we lack by fetching pages of headers, from a certified block down to one we hold. Each page is checked by hash
 *  on arrival, so any peer may send it and the length needs no limit (failure 7, R7). One request at a time. */

import { upToClosing } from "../../../consensus/finality.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import { type BlockHeader, isClosing, isTail } from "../../../types/blocks/block.ts";
import { type BlockHash, Height } from "../../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../../types/limits.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { provesFinality } from "../../../types/votes/fast_finality.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { type Context, finalHeadOf, isBelowCheckpoint, isRequested, penalizePeer, sendRequest } from "../context.ts";
import { seekBlocks } from "./block_flow.ts";
import type { HashedHeader, HeaderSync } from "./catch_up_state.ts";
import type { FinalPosition } from "./execution.ts";
import { queueProven } from "./final_flow.ts";
import { armSync } from "./sync_timer.ts";

/** With so many final blocks waiting for their bodies no further headers are asked for. */
const QUEUED_MAX = PAGE_HEADERS_MAX / 2;
/** A certificate more than a page above us may have been chosen by a Byzantine peer. This many peers are asked at once for a nearer one,
 *  and one more at intervals, since all may have lied and the chain may not fit in memory. */
const PROOFS_ASKED_AT_ONCE = 3;
const PAGES_PER_PROOF = 2;

type HeadersRequest = Extract<SyncRequest, { readonly type: "headers" }>;

/** Asks for the next page, if there is something above our final head. What is final goes first. */
export function seekHeaders(context: Context): void {
  const {
    blocks: { catchUp },
  } = context;
  if (context.blocks.hasDiverged || isRequested(context, "headers", undefined)) return;
  const head = finalHeadOf(context);
  const obstacle = context.blocks.checkpoint.obstacleAt(head.height, context.wallMs);
  if (obstacle === "checkpointNeeded" || obstacle === "otherChain") return;
  forgetPassed(context, head);
  const queued = context.blocks.finalQueue.at(-1);
  // Above a closing block is the next epoch, whose certificates count once the block is executed.
  if (context.blocks.finalQueue.length >= QUEUED_MAX || (queued !== undefined && isClosing(queued.header))) return;
  if (catchUp.final !== undefined && hasMet(catchUp.final, head)) {
    if (isBelowCheckpoint(context)) return askBelowCheckpoint(context);
    // Consensus has finalized these blocks itself, so no page will complete this chain.
    catchUp.final = undefined;
  }
  const { commit, quorum } = catchUp;
  const isClaimed = context.blocks.syncPeers.claimedHeight(context.nowMs) > head.height;
  // A CC near enough is as good as any that peers could show.
  const isNear = commit !== undefined && (!isClaimed || catchUp.hasProofFailed || commit.ballot.height - head.height <= PAGE_HEADERS_MAX);
  if (catchUp.final === undefined && isNear) catchUp.final = { certificate: commit, chain: [] };
  if (catchUp.final !== undefined && !isNearerSought(context, catchUp.final)) return askPage(context, catchUp.final);
  const isCertifiedWanted = catchUp.isStuck && quorum !== undefined && catchUp.ancestry.length === 0;
  // A Byzantine peer can keep claiming heights under new identities.
  const isProofNext = isClaimed && !(catchUp.hasProofFailed && isCertifiedWanted);
  if (isProofNext || catchUp.final !== undefined) return askProof(context);
  if (!isCertifiedWanted) return;
  catchUp.certified ??= { certificate: quorum, chain: [] };
  askPage(context, catchUp.certified);
}

export function acceptHeaders(
  context: Context,
  request: HeadersRequest,
  response: Extract<SyncResponse, { readonly type: "headers" }>,
  peer: PeerKey,
): void {
  const {
    blocks: { catchUp },
  } = context;
  if (request === catchUp.walking) return acceptBelowCheckpoint(context, { request, headers: response.headers, peer });
  // Nodes of release 35ac78c respond with a proof of their own instead of the headers below the named block.
  const isProof = request.last === undefined || response.certificate !== undefined;
  const sync = isProof
    ? headerSyncOf(context, request, { certificate: response.certificate, from: peer })
    : [catchUp.final, catchUp.certified].find((each) => each !== undefined && nextOf(each) === request.last);
  // What was asked for may have become final meanwhile.
  if (sync === undefined && !isProof) return seekHeaders(context);
  const page = sync === undefined ? undefined : validatePage(response.headers, nextOf(sync));
  if (sync === undefined || page === undefined || page.length === 0) {
    // A peer that cannot prove its claimed height may be honest and still catching up. A peer that started from a snapshot has one
    // certificate for all blocks below it, possibly of a later epoch than ours (E11).
    const isOfLaterEpoch = context.epochs !== undefined && (response.certificate?.ballot.epoch ?? 0) > context.epochContext.domain.epoch;
    if (response.headers.length > 0 && !isOfLaterEpoch) penalizePeer(context, peer, "wrongResponse");
    context.blocks.syncPeers.noteFailure(peer, context.nowMs);
    return failHeaders(context, request);
  }
  context.blocks.syncPeers.noteResponse(peer);
  if (isProof) catchUp.hasProofFailed = false;
  sync.chain.push(...page);
  const isNearer = sync.certificate.ballot.height < (catchUp.final?.certificate.ballot.height ?? Number.POSITIVE_INFINITY);
  const isWhole = page.at(-1)?.header.height === finalHeadOf(context).height + 1;
  if (isProof && (isNearer || isWhole)) catchUp.final = sync;
  if (catchUp.final !== undefined) finish(context, catchUp.final);
  if (catchUp.certified !== undefined) finishCertified(context, catchUp.certified);
  seekHeaders(context);
  seekBlocks(context);
}

/** A timer retries the request, so that an immediate failure does not cause a tight loop. */
export function failHeaders(context: Context, request: HeadersRequest): void {
  const { catchUp } = context.blocks;
  catchUp.hasProofFailed = request.last === undefined;
  // E25: old keys can certify a block to which no headers lead.
  if (isBelowCheckpoint(context) && catchUp.final !== undefined && request !== catchUp.walking) catchUp.final = undefined;
  armSync(context);
}

/** Returns the page, descending, if each header matches its hash and the first matches `last`; otherwise undefined. */
export function validatePage(headers: readonly BlockHeader[], last: BlockHash): readonly HashedHeader[] | undefined {
  const page: HashedHeader[] = [];
  let expected = last;
  for (const header of headers.toReversed()) {
    const child = page.at(-1)?.header;
    const isParent = child === undefined || (header.height === child.height - 1 && header.view === child.parentView);
    if (!isParent || hashHeader(header) !== expected) return undefined;
    page.push({ blockHash: expected, header });
    expected = header.parentHash;
  }
  return page;
}

/** The header chain by which a peer proves `fromHeight`. */
function headerSyncOf(
  context: Context,
  { fromHeight }: HeadersRequest,
  { certificate, from }: { readonly certificate: Certificate | undefined; readonly from: PeerKey },
): HeaderSync | undefined {
  if (certificate === undefined || certificate.ballot.height < fromHeight) return undefined;
  return context.isFinalityProven(certificate) ? { certificate, from, chain: [] } : undefined;
}

/** E11: adopts a chain of headers that starts at a proof. */
export function adoptHeaderSync(context: Context, sync: HeaderSync): void {
  context.blocks.catchUp.final = sync;
  finish(context, sync);
  seekHeaders(context);
  seekBlocks(context);
}

/** RS19: continues the chain below a proof of finality with the headers that we hold or `find` has, which must match their hashes. */
export function extendHeaderSync(context: Context, find: (blockHash: BlockHash) => BlockHeader | undefined): void {
  const { catchUp, bodies } = context.blocks;
  const sync = catchUp.final;
  if (sync === undefined) return;
  const { length } = sync.chain;
  while (!hasMet(sync, finalHeadOf(context))) {
    const blockHash = nextOf(sync);
    const header = bodies.get(blockHash)?.proposal.header ?? find(blockHash);
    if (header === undefined) break;
    sync.chain.push({ blockHash, header });
  }
  if (sync.chain.length > length) adoptHeaderSync(context, sync);
}

const nextOf = ({ certificate, chain }: HeaderSync): BlockHash => chain.at(-1)?.header.parentHash ?? certificate.ballot.blockHash;

function askPage(context: Context, sync: HeaderSync): void {
  const fromHeight = Height.next(finalHeadOf(context).height);
  const isFinal = provesFinality(sync.certificate, context.epochContext.validators);
  const holders = isFinal ? context.blocks.syncPeers.candidates(sync.certificate.ballot.height, context.nowMs) : [];
  const candidates = sync.from !== undefined && isBelowCheckpoint(context) ? [sync.from] : holders;
  sendRequest(context, { request: { type: "headers", fromHeight, last: nextOf(sync) }, candidates, blockHash: undefined });
}

function askProof(context: Context): void {
  const fromHeight = Height.next(finalHeadOf(context).height);
  context.blocks.catchUp.proofsAsked++;
  const candidates = context.blocks.syncPeers.candidates(fromHeight, context.nowMs);
  sendRequest(context, { request: { type: "headers", fromHeight, last: undefined }, candidates, blockHash: undefined });
}

/** E25: a header chain has reached our final head and must still be checked against the checkpoint. */
function askBelowCheckpoint(context: Context): void {
  const { catchUp, checkpoint, syncPeers } = context.blocks;
  const { wanted } = checkpoint;
  if (wanted === undefined) return;
  catchUp.walking = { type: "headers", ...wanted };
  sendRequest(context, {
    request: catchUp.walking,
    candidates: syncPeers.candidates(wanted.fromHeight, context.nowMs),
    blockHash: undefined,
  });
}

function acceptBelowCheckpoint(
  context: Context,
  { request, headers, peer }: { readonly request: HeadersRequest; readonly headers: readonly BlockHeader[]; readonly peer: PeerKey },
): void {
  const { catchUp, checkpoint, syncPeers } = context.blocks;
  const page = request.last === undefined ? undefined : validatePage(headers, request.last);
  // Nobody is blamed: the checkpoint may be mistyped, and nodes of release 35ac78c send other headers than requested.
  if (page === undefined || !checkpoint.follow(page)) {
    syncPeers.noteFailure(peer, context.nowMs);
    return failHeaders(context, request);
  }
  syncPeers.noteResponse(peer);
  if (catchUp.final !== undefined && hasMet(catchUp.final, finalHeadOf(context))) finish(context, catchUp.final);
  seekHeaders(context);
  seekBlocks(context);
}

const hasMet = ({ chain }: HeaderSync, head: FinalPosition): boolean =>
  (chain.at(-1)?.header.height ?? Number.POSITIVE_INFINITY) <= head.height + 1;

function isNearerSought(context: Context, { chain }: HeaderSync): boolean {
  const pages = Math.floor(chain.length / PAGE_HEADERS_MAX);
  return pages > 0 && context.blocks.catchUp.proofsAsked < PROOFS_ASKED_AT_ONCE + Math.floor(pages / PAGES_PER_PROOF);
}

/** The header chain has reached our final head, so all of it is final, unless it contradicts the checkpoint (E25). */
function finish(context: Context, { certificate, chain, tail, from }: HeaderSync): void {
  const {
    blocks: { catchUp, checkpoint, syncPeers },
  } = context;
  const head = finalHeadOf(context);
  while ((chain.at(-1)?.header.height ?? Number.POSITIVE_INFINITY) <= head.height) chain.pop();
  const lowest = chain.at(-1);
  if (lowest !== undefined && lowest.header.height > head.height + 1) return;
  const blocks = chain.toReversed();
  const result = checkpoint.check(upToClosing(blocks).blocks, context.wallMs);
  if (result === "unknown") return;
  catchUp.final = undefined;
  catchUp.proofsAsked = 0;
  if (result === "foreign" && from !== undefined) {
    penalizePeer(context, from, "wrongResponse");
    syncPeers.noteOtherChain(from, context.nowMs);
  }
  if (result !== "right" || lowest === undefined) return;
  if (lowest.header.parentHash !== head.blockHash && isBelowCheckpoint(context)) checkpoint.noteOtherChain();
  // E6: under a valid certificate, too, a tail block never becomes final.
  if (lowest.header.parentHash === head.blockHash && !isTail(lowest.header)) queueProven(context, { blocks, certificate, tail });
}

/** The header chain has reached a block that consensus holds. */
function finishCertified(context: Context, { chain }: HeaderSync): void {
  const {
    blocks: { catchUp, bodies },
  } = context;
  const head = finalHeadOf(context);
  const isHeld = (blockHash: BlockHash): boolean => blockHash === head.blockHash || bodies.get(blockHash) !== undefined;
  const lowest = chain.findIndex(({ header }) => isHeld(header.parentHash));
  const isLost = (chain.at(-1)?.header.height ?? 0) <= head.height + 1;
  if (lowest < 0 && !isLost) return;
  if (lowest < 0) catchUp.quorum = undefined;
  catchUp.certified = undefined;
  catchUp.ancestry = chain.slice(0, lowest + 1).reverse();
}

/** Drops awaited ancestors that finality has passed or forked off: no peer has them any more, and consensus will name what it needs. Not
 *  in a step that hands ancestors over, since their bodies are opened at its end. */
export function forgetLostAncestry(context: Context): void {
  const {
    blocks: { catchUp, bodies, finalQueue },
  } = context;
  const head = finalHeadOf(context);
  const { ancestry, served } = catchUp;
  const isChild = ({ header: { height, parentHash } }: HashedHeader): boolean =>
    parentHash === head.blockHash || (height > head.height + 1 && bodies.get(parentHash) !== undefined);
  const start = ancestry.findIndex(isChild);
  if (start === 0 || ancestry.length === 0) return;
  catchUp.ancestry = start < 0 ? [] : ancestry.slice(start);
  if (start < 0) catchUp.quorum = undefined;
  const waiting = new Set([...finalQueue, ...catchUp.ancestry].map(({ blockHash }) => blockHash));
  for (const blockHash of served.keys()) if (!waiting.has(blockHash)) served.delete(blockHash);
}

/** What became final meanwhile needs no headers any more. */
function forgetPassed(context: Context, { height }: FinalPosition): void {
  const {
    blocks: { catchUp, bodies },
  } = context;
  if (catchUp.quorum !== undefined && bodies.get(catchUp.quorum.ballot.blockHash) !== undefined) catchUp.quorum = undefined;
  for (const slot of ["commit", "quorum"] as const) if ((catchUp[slot]?.ballot.height ?? 0) <= height) catchUp[slot] = undefined;
  for (const slot of ["final", "certified"] as const) {
    if ((catchUp[slot]?.certificate.ballot.height ?? 0) <= height) catchUp[slot] = undefined;
  }
}
