/** E30: the peers that a snapshot may come from, and the requests that are open with them. What is known of a peer goes when the peer does. */

import type { Height } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";

const PEERS_ASKED_MAX = 8;
/** E29: so many requests for pages may wait for their turn there. One for anything else goes beside them: a turn that is not taken is lost. */
export const REQUESTS_PER_PEER = 2;

export type RequestKind = "pages" | "other";

export const kindOf = ({ type }: SyncRequest): RequestKind => (type === "parts" ? "pages" : "other");

export interface Source {
  readonly peer: PeerKey;
  status: PeerStatus;
  /** It is asked nothing before this time. For a peer that has lied it never comes. */
  pausedUntilMs: number;
  offersFromMs: number;
  /** E29: blocks count against what a full node may fetch, and pages do not: those go on while it gives no blocks. */
  blocksFromMs: number;
  /** It lacked a part of the snapshot that is being loaded, so it may have a newer one. */
  isLacking: boolean;
  /** The number of the last request of each kind to it. */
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

/** Peers ahead of us that may be asked now, those with the fewest open requests of this kind first. Equals take turns, so that a peer which answers
 *  little and late does not get the rest of its own portion again. */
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
