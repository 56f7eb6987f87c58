/** Whom a sync request asks, and which responses end it. Real and simulated nodes share these rules. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { isEmptyResponse, type SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";

/** Peers tried for one request. */
export const ATTEMPTS_MAX = 3;

/** Returns a function that chooses the peers for a request that names none. They rotate, so a retry starts at another peer. FF13: all
 *  requests share the rotation, so a repeated one could miss the only holder of a block every time. Its last attempt is therefore drawn
 *  from all remaining peers. `below` draws an integer from 0 up to its argument, exclusive. */
export function createPeerChoice(below: (bound: number) => number): <Peer>(peers: readonly Peer[], request: SyncRequest) => Peer[] {
  let turn = 0;
  return (peers, { type }) => {
    const start = peers.length === 0 ? 0 : turn++ % peers.length;
    const rotated = [...peers.slice(start), ...peers.slice(0, start)];
    if (peers.length > ATTEMPTS_MAX && (type === "transactions" || type === "block"))
      rotated.splice(ATTEMPTS_MAX - 1, below(peers.length - ATTEMPTS_MAX + 1));
    return rotated;
  };
}

/** FF13: a response with other transactions must not end the request, or a liar could cancel every slow response of an honest peer. One
 *  wanted transaction is progress, so only the first is hashed. */
export function isHelpful(request: SyncRequest, response: SyncResponse): boolean {
  if (request.type !== "transactions") return !isEmptyResponse(response);
  const first = response.type === "transactions" ? response.transactions[0] : undefined;
  return first !== undefined && request.hashes.includes(hashTransaction(first));
}
