/** Empty blocks whose headers make a state provable. A block's mark is work for all validators (MK31). A node's request counts only while
 *  a block with transactions is unnamed, so each empty block costs a fee. It is work for the leader at once, and for the others once
 *  the chain is quiet: every node has then made the request itself, so nobody times out alone (CL32).
 *
 *  A header names only a proven height (SP14), so an empty block is of use only after the commit votes were checked. A chain with other
 *  work checks nothing for it: its next blocks prove the height anyway. */

import type { ApplicationView } from "../../../types/application_view.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { Height } from "../../../types/ids.ts";
import { armTimer, type Context } from "../context.ts";
import type { ReplicaInput } from "../interface.ts";
import type { HeaderRequests } from "./blocks.ts";

/** The sender of a request may be so many blocks ahead of us. A greater height counts as that one, so that no request lasts for ever. */
export const REQUEST_AHEAD_MAX = 8;

/** A chain is quiet this long after its last block. That is shorter than the start of a program, and longer than most gaps between the
 *  orders of a busy chain. */
export const QUIET_MS = 100;

/** The state at a start. The chain may have been quiet since a sealed block, whose requests were lost with the process. */
export function recoverHeaderRequests(recentFinalHeaders: readonly BlockHeader[], application: ApplicationView): HeaderRequests {
  function lastHeightOf(isWanted: (header: BlockHeader) => boolean): Height {
    const header = recentFinalHeaders.findLast(isWanted);
    return header !== undefined && application.query("changesAt", header.executedHeight).requestedHeaders ? header.height : Height.ZERO;
  }
  const sealedHeight = lastHeightOf(({ sealedCount }) => sealedCount > 0);
  return {
    sealedHeight,
    contentHeight: lastHeightOf(hasContent),
    wantedHeight: sealedHeight,
    awaitedHeight: Height.ZERO,
    toSend: { wantedHeight: Height.ZERO, awaitedHeight: Height.ZERO },
    sentHeight: Height.ZERO,
    quietAtMs: 0,
  };
}

/** Call it for each executed block. */
export function noteRequestable({ blocks: { headerRequests: requests }, application, nowMs }: Context, header: BlockHeader): void {
  requests.quietAtMs = nowMs + QUIET_MS;
  if (!hasContent(header) || !application.query("changesAt", header.executedHeight).requestedHeaders) return;
  requests.contentHeight = header.height;
  if (header.sealedCount > 0) requests.sealedHeight = header.height;
}

export function acceptHeaderRequest({ blocks }: Context, request: Extract<ReplicaInput, { type: "headerRequest" }>): void {
  const { headerRequests: requests, orderedHeight } = blocks;
  const height = Math.min(request.height, orderedHeight + REQUEST_AHEAD_MAX);
  // A peer names an open block only for a reader that waits.
  const isAwaited = request.isAwaited === true || request.from.type !== "self";
  // A validator has told the others itself.
  for (const highest of request.from.type === "validator" ? [requests] : [requests, requests.toSend]) {
    highest.wantedHeight = Height.of(Math.max(highest.wantedHeight, height));
    if (isAwaited) highest.awaitedHeight = Height.of(Math.max(highest.awaitedHeight, height));
  }
}

/** Call it at the end of each step. Passes on the requests of our clients and of full nodes, once for a height. */
export function sendHeaderRequest(context: Context): void {
  const requests = context.blocks.headerRequests;
  const { toSend, sealedHeight, contentHeight } = requests;
  const height = Height.of(Math.max(Math.min(toSend.wantedHeight, sealedHeight), Math.min(toSend.awaitedHeight, contentHeight)));
  if (height <= requests.sentHeight || isNamed(context, height)) return;
  requests.sentHeight = height;
  context.outbox.effects.push({ type: "sendDirect", to: undefined, message: { type: "headerRequest", height } });
}

/** Call it when there is no other work. The check gets a step of its own, so that the block's results leave first. Followers make it too,
 *  since they cannot vote before it. */
export function isHeaderDue(context: Context): boolean {
  const { work, execution, checkedForHeader } = context.blocks;
  const markedHeight = work.awaitedHeight;
  const sealedHeight = requestedSealedHeightOf(context);
  const awaitedHeight = markedHeight ?? sealedHeight ?? requestedOpenHeightOf(context);
  if (awaitedHeight === undefined) return false;
  const { consensus, epochContext } = context;
  const isOurWork =
    markedHeight !== undefined ||
    consensus.leaderOf(consensus.view) === epochContext.self ||
    (sealedHeight === undefined ? joinOpenRequest(context) : isQuiet(context));
  const isUnproven = awaitedHeight > execution.proven.height && awaitedHeight <= execution.final.height;
  // After wrong signatures only a further block proves the height.
  if (!isUnproven || checkedForHeader === execution.final.height) return isOurWork;
  armTimer(context, "header", 0);
  return false;
}

export function proveForHeader(context: Context): void {
  const { height } = context.blocks.execution.final;
  context.blocks.checkedForHeader = height;
  context.feed({ type: "prove", height });
}

/** Arms a timer for the moment at which it will be. */
function isQuiet(context: Context): boolean {
  const leftMs = context.blocks.headerRequests.quietAtMs - context.nowMs;
  if (leftMs > 0) armTimer(context, "quiet", Math.ceil(leftMs));
  return leftMs <= 0;
}

/** One header serves all requests, so it waits for the execution of all final blocks, and names the last sealed one. */
function requestedSealedHeightOf(context: Context): Height | undefined {
  const { headerRequests, orderedHeight, execution } = context.blocks;
  const { wantedHeight, sealedHeight } = headerRequests;
  return orderedHeight > execution.final.height || isNamed(context, Math.min(wantedHeight, sealedHeight)) ? undefined : sealedHeight;
}

/** A request that comes before its block is final here waits for that, or the header would name the block before it. */
function requestedOpenHeightOf(context: Context): Height | undefined {
  const { headerRequests, orderedHeight, execution, work } = context.blocks;
  const { awaitedHeight, contentHeight } = headerRequests;
  if (orderedHeight > execution.final.height || isNamed(context, Math.min(awaitedHeight, contentHeight))) return undefined;
  return work.hasUnfinalContent(context.consensus.view) ? undefined : contentHeight;
}

/** Returns whether a follower expects the header after an open block. It then repeats the request, since a faulty validator may have
 *  told only us. At revision 4 it never does: the leader may run a release that ignores the request. */
function joinOpenRequest(context: Context): boolean {
  const { headerRequests: requests, finalHeader } = context.blocks;
  if (!context.application.query("changesAt", finalHeader?.executedHeight ?? Height.ZERO).headersAfterOpen || !isQuiet(context))
    return false;
  if (context.epochContext.self !== undefined) requests.toSend.awaitedHeight = requests.awaitedHeight;
  return true;
}

const hasContent = ({ transactionCount, bundleCount }: BlockHeader): boolean => transactionCount + bundleCount > 0;

function isNamed({ blocks: { work, finalHeader } }: Context, height: number): boolean {
  return height <= (finalHeader?.executedHeight ?? 0) || height <= (work.namedHeight ?? 0);
}
