/** The peers that a snapshot may come from, and their open requests (E30). A peer's record is dropped when it disconnects. */

import type { Height } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";

const PEERS_ASKED_MAX = 8;
/** Page requests that may be queued at one peer (E29). One request of another kind may run beside them, since an unused turn is lost. */
export const REQUESTS_PER_PEER = 2;

export type RequestKind = "pages" | "other";

export const kindOf = ({ type }: SyncRequest): RequestKind => (type === "parts" ? "pages" : "other");

export interface Source {
  readonly peer: PeerKey;
  status: PeerStatus;
  /** No request is sent to the peer before this time. A peer that sent invalid data is paused for ever. */
  pausedUntilMs: number;
  offersFromMs: number;
  /** No blocks are requested before this time. Blocks count against a full node's quota and pages do not, so page requests continue
   *  (E29). */
  blocksFromMs: number;
  /** The peer lacked a part of the snapshot being loaded, so it may have a newer one. */
  isLacking: boolean;
  /** The id of the last request of each kind sent to the peer. */
  readonly turns: Record<RequestKind, number>;
}

export const createSource = (peer: PeerKey, status: PeerStatus): Source => ({
  peer,
  status,
  pausedUntilMs: 0,
  offersFromMs: 0,
  blocksFromMs: 0,
  isLacking: false,
  turns: { pages: -1, other: -1 },
});

export function pauseUntil(source: Source, untilMs: number): void {
  source.pausedUntilMs = Math.max(source.pausedUntilMs, untilMs);
}

/** Peers ahead of us that may be asked now, those with the fewest open requests of this kind first. Ties rotate, so that a peer with
 *  slow, partial responses is not asked for the remainder again. */
export function freeSources(
  sources: Iterable<Source>,
  open: Iterable<{ readonly source: Source; readonly request: SyncRequest }>,
  { kind, finalHeight, nowMs }: { readonly kind: RequestKind; readonly finalHeight: Height; readonly nowMs: number },
): Source[] {
  const requestsMax = kind === "pages" ? REQUESTS_PER_PEER : 1;
  const counts = new Map<PeerKey, number>();
  const countOf = ({ peer }: Source): number => counts.get(peer) ?? 0;
  for (const { source, request } of open) if (kindOf(request) === kind) counts.set(source.peer, countOf(source) + 1);
  return [...sources]
    .filter((source) => source.status.finalHeight > finalHeight && source.pausedUntilMs <= nowMs && countOf(source) < requestsMax)
    .sort((left, right) => countOf(left) - countOf(right) || left.turns[kind] - right.turns[kind])
    .slice(0, PEERS_ASKED_MAX);
}
