/** Hedged requests (Dean and Barroso 2013, "The Tail at Scale"). A request waits seconds for a silent peer before it tries the next, and
 *  the chain may need our vote meanwhile. So what we lack near the tip is requested again after Δ/2, while the first request stays open. */

import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import { armTimer, type Context, type Query, sendRequest } from "../context.ts";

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

export function sendDueCopies(context: Context): void {
  for (const [request, hedge] of context.hedges) {
    if (hedge.dueMs > context.nowMs) continue;
    hedge.copies++;
    hedge.waitMs *= 2;
    hedge.dueMs = context.nowMs + hedge.waitMs;
    // Without candidates the driver takes the next peer of its rotation.
    sendRequest(context, { ...hedge.query, candidates: hedge.query.candidates.slice(hedge.copies) });
    if (hedge.copies === COPIES_MAX) context.hedges.delete(request);
  }
  armHedges(context);
}

/** The request has brought what it asked for. Its open copies are forgotten, so that they hold up no later request. */
export function endHedge(context: Context, request: SyncRequest): void {
  context.hedges.delete(request);
  for (const [requestId, pending] of context.requests) if (pending.request === request) context.requests.delete(requestId);
}

function armHedges(context: Context): void {
  if (context.hedges.size === 0) return;
  const dueMs = Math.min(...[...context.hedges.values()].map((hedge) => hedge.dueMs));
  if ((context.armed.get("hedge") ?? 0) > dueMs) context.armed.delete("hedge");
  armTimer(context, "hedge", Math.ceil(dueMs - context.nowMs));
}
