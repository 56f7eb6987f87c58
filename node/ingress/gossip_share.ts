/** Limits each peer's share of the verification queue for gossiped transactions: a peer may use at most as much as remains free for all
 *  others. One flooding peer holds half, two hold two thirds, and there is always capacity for the next peer and for clients. The excess
 *  is dropped, since a proposed transaction is fetched by its hash. */

import type { PeerKey, Sender } from "../../types/sender.ts";
import type { TransactionIngress } from "./transaction_ingress.ts";

type FromGossip = TransactionIngress["fromGossip"];

/** The fixed cost of a signature check, expressed in bytes. */
const CHECK_BYTES = 1_024;

/** `bytesMax` is the capacity of the verification queue. */
export function shareGossip(fromGossip: FromGossip, bytesMax: number): FromGossip {
  const underWay = new Map<PeerKey, number>();
  let total = 0;

  function add(peer: PeerKey, bytes: number): void {
    const own = (underWay.get(peer) ?? 0) + bytes;
    total += bytes;
    if (own === 0) underWay.delete(peer);
    else underWay.set(peer, own);
  }

  return async (sender: Sender, transactions) => {
    if (sender.type === "self") return fromGossip(sender, transactions);
    const bytes = transactions.reduce((sum, { length }) => sum + Math.max(CHECK_BYTES, length), 0);
    const free = bytesMax - total - bytes;
    if ((underWay.get(sender.peer) ?? 0) + bytes > free) return false;
    add(sender.peer, bytes);
    try {
      return await fromGossip(sender, transactions);
    } finally {
      add(sender.peer, -bytes);
    }
  };
}
