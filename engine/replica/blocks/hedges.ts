/** Hedged requests (Dean and Barroso 2013, "The Tail at Scale"). A request waits seconds for a silent peer before it tries the next, and
 *  the chain may need our vote meanwhile. So what we lack near the tip is requested again after Δ/2, while the first request stays open.
 *  LT5: the view of an honest leader does not wait for that, since its delay is a sample for Δ. */

import type { BlockHash, ValidatorIndex, View } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { armTimer, type Context, finalHeadOf, type Hedge, isRequested, type Query, sendRequest } from "../context.ts";
import type { ReplicaInput } from "../interface.ts";
import type { Leading } from "./blocks.ts";

/** Further copies of one request. The wait doubles with each. */
const COPIES_MAX = 3;

/** Like `sendRequest`, with copies until `endHedge`. No vote waits for an observer, so it sends none. */
export function sendHedged(context: Context, query: Query): void {
  sendRequest(context, query);
  if (context.isObserver) return;
  const waitMs = Math.ceil(context.consensus.deltaMs / 2);
  context.hedges.set(query.request, { query, copies: 0, waitMs, dueMs: context.nowMs + waitMs });
  armHedges(context);
}

export function fetchCertified(context: Context, blockHash: BlockHash): void {
  if (isRequested(context, "block", blockHash)) return;
  sendHedged(context, { request: { type: "block", hash: blockHash }, candidates: [], blockHash });
}

export function sendDueCopies(context: Context): void {
  for (const hedge of context.hedges.values()) {
    if (hedge.dueMs > context.nowMs) continue;
    hedge.waitMs *= 2;
    hedge.dueMs = context.nowMs + hedge.waitMs;
    sendCopy(context, hedge);
  }
  armHedges(context);
}

/** The request has brought what it asked for. Its open copies are forgotten, so that they hold up no later request. */
export function endHedge(context: Context, request: SyncRequest): void {
  context.hedges.delete(request);
  for (const [requestId, pending] of context.requests) if (pending.request === request) context.requests.delete(requestId);
}

/** LT5: how long a leader that cannot build waits for one peer. It grows with the load, and not with the distance. */
export const leaderWaitMs = ({ config, consensus }: Context): number =>
  Math.max(config.bodyGraceMs, (consensus.usualDelayMs - (config.consensus.roundTripMs ?? 0)) / 2);

/** Call it when a view begins. */
export function noteLeader(context: Context, leader: ValidatorIndex): void {
  const isOurs = leader === context.epochContext.self;
  context.blocks.leading = isOurs ? { copiesDueMs: context.nowMs + leaderWaitMs(context), isParentRequested: false } : undefined;
}

export function noteProposer({ blocks }: Context, { from, proposal }: Extract<ReplicaInput, { type: "proposal" }>): void {
  if (from.type === "validator") blocks.proposers.set(from.validator, { view: proposal.header.view, peer: from.peer });
}

/** LT5: sends the copies that the current view waits for. Call it at the end of every step. */
export function sendPriorityCopies(context: Context): void {
  const { leading } = context.blocks;
  if (leading !== undefined) askAllAtOnce(context, leading);
  else if (context.hedges.size > 0) askProposer(context, context.consensus.view);
}

/** Nobody knows which peer is honest, so the leader asks as many as it may. */
function askAllAtOnce(context: Context, leading: Leading): void {
  const { bodies, certifiedTip } = context.blocks;
  // The parent's transactions were requested only from its proposer, which may have withheld them in the first place.
  const isParentIncomplete = certifiedTip !== undefined && bodies.get(certifiedTip.blockHash)?.state === "incomplete";
  // A final block has its own request.
  const isParentWanted = isParentIncomplete && !leading.isParentRequested && certifiedTip.view > finalHeadOf(context).view;
  if (!isParentWanted && awaitedHedges(context).length === 0) return;
  if (context.nowMs < leading.copiesDueMs) return armHedgeTimer(context, leading.copiesDueMs);
  leading.isParentRequested ||= isParentWanted;
  if (isParentWanted) fetchCertified(context, certifiedTip.blockHash);
  for (const hedge of awaitedHedges(context)) while (hedge.copies < COPIES_MAX) sendCopy(context, hedge);
}

/** An honest proposer holds all that its block builds on. */
function askProposer(context: Context, view: View): void {
  const proposer = context.blocks.proposers.get(context.consensus.leaderOf(view));
  if (proposer?.view !== view) return;
  for (const hedge of awaitedHedges(context)) {
    if (hedge.proposerView === view) continue;
    hedge.proposerView = view;
    sendCopy(context, hedge, proposer.peer);
  }
}

/** Leaves out requests for a block that has arrived by itself, and those for TCs, which no peer can withhold (R3). */
function awaitedHedges({ hedges, blocks: { bodies } }: Context): readonly Hedge[] {
  return [...hedges.values()].filter(({ query: { request } }) =>
    request.type === "block" ? bodies.get(request.hash)?.state !== "valid" : request.type === "blocks",
  );
}

function sendCopy(context: Context, hedge: Hedge, peer?: PeerKey): void {
  const { query } = hedge;
  hedge.copies++;
  // Without candidates the driver takes the next peer of its rotation.
  sendRequest(context, { ...query, candidates: peer === undefined ? query.candidates.slice(hedge.copies) : [peer] });
  if (hedge.copies === COPIES_MAX) context.hedges.delete(query.request);
}

function armHedges(context: Context): void {
  if (context.hedges.size > 0) armHedgeTimer(context, Math.min(...[...context.hedges.values()].map(({ dueMs }) => dueMs)));
}

export function armHedgeTimer(context: Context, dueMs: number): void {
  const afterMs = Math.ceil(dueMs - context.nowMs);
  if ((context.armed.get("hedge") ?? 0) > context.nowMs + afterMs) context.armed.delete("hedge");
  armTimer(context, "hedge", afterMs);
}
