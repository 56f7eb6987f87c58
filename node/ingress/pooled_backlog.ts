/** Computes how much of the pools' contents counts as backlog, above which admission control refuses clients. *Deferred* transactions do
 *  not count: they wait for their sender's earlier ones or for gas, so the next blocks cannot take them. A peer counts only up to its
 *  share, so that a faulty peer cannot close admission for our clients (W9). */

import type { OpenWaiting } from "../../engine/mempool/waiting.ts";

const NOTHING = { count: 0, bytes: 0 };

/** work = count + bytes / workUnitBytes. Operations are not counted, since a transaction costs far more than an extra operation in it. */
export const workOf = (
  { workUnitBytes }: { readonly workUnitBytes: number },
  { count, bytes }: { readonly count: number; readonly bytes: number },
): number => count + bytes / workUnitBytes;

export interface BacklogShares {
  readonly limits: { readonly workUnitBytes: number };
  /** The pending work of our own clients. */
  readonly clientWork: number;
  readonly peerWorkMax: number;
  /** The work of the latest blocks. */
  readonly finalWork: number;
}

/** The work that counts, and our own clients' part of it. */
export function backlogOf(waiting: OpenWaiting, shares: BacklogShares): { readonly all: number; readonly own: number } {
  const { limits, clientWork, peerWorkMax, finalWork } = shares;
  const { deferred = NOTHING, ownDeferred = NOTHING, peers } = waiting;
  const ready = Math.max(0, workOf(limits, waiting) - workOf(limits, deferred));
  // Transactions that left the pool unreported must not keep admission closed.
  const own = Math.min(ready, Math.max(0, clientWork - workOf(limits, ownDeferred)));
  // The pool of encrypted transactions does not report who sent what.
  if (peers === undefined) return { all: ready, own };
  let all = own;
  // What neither our clients nor a validator's batches account for came by gossip. All of that together gets one share.
  let relayed = ready - own;
  for (const peer of peers) {
    const work = workOf(limits, peer);
    all += Math.min(work, peerWorkMax);
    relayed -= work;
  }
  // A full node gets the whole chain's load by gossip. Real load shows in the blocks, and costs fees there.
  const relayedMax = waiting.isFullNode === true ? Math.max(peerWorkMax, finalWork) : peerWorkMax;
  return { all: Math.min(ready, all + Math.min(Math.max(0, relayed), relayedMax)), own };
}
