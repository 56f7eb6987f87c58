/** M14: shares a block's few requests about members among their senders, so that no sender can delay the votes of the others. */

import type { ParsedTransaction } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import type { BatchPool } from "./batch_pool.ts";
import type { OpenPool } from "./open_pool.ts";

export interface RequestChoice {
  readonly countMax: number;
  readonly height: Height;
  readonly isCarried: (request: ParsedTransaction) => boolean;
  /** The accounts that own an admitted member. It is called only if a request waits. */
  readonly listOwners: () => readonly string[];
}

export interface ChosenRequests {
  /** The only requests that the block may take. */
  readonly all: ReadonlySet<ParsedTransaction>;
  /** Those that overtake no other transaction of their sender, in order of arrival. They precede the block's ordinary transactions. */
  readonly ahead: readonly ParsedTransaction[];
}

/** Senders take turns, and in each turn the owners of members come first. Ties are broken by arrival. */
export function chooseRequests(
  { pool, batches }: { readonly pool: OpenPool; readonly batches: BatchPool },
  { countMax, height, isCarried, listOwners }: RequestChoice,
): ChosenRequests {
  const owners = new Set(pool.requests.size === 0 ? [] : listOwners());
  const bySender = new Map<string, { pooledCount: number; turn: number }>();
  const ranked: { readonly request: ParsedTransaction; readonly rank: number }[] = [];
  for (const request of pool.requests) {
    const sender = bySender.get(request.sender) ?? { pooledCount: 0, turn: 0 };
    bySender.set(request.sender, sender);
    sender.pooledCount++;
    if (sender.turn >= countMax || request.expiryHeight < height || isCarried(request)) continue;
    ranked.push({ request, rank: 2 * sender.turn + (owners.has(request.sender) ? 0 : 1) });
    sender.turn++;
  }
  const best = ranked.toSorted((left, right) => left.rank - right.rank).slice(0, countMax);
  const all = new Set(best.map(({ request }) => request));
  // A request that overtook its sender's other transactions could move the nonce window past them (L3).
  const hasOnlyRequests = (sender: string): boolean =>
    pool.countOf(sender) + (batches.rows.noncesOf(sender)?.size ?? 0) === bySender.get(sender)?.pooledCount;
  return { all, ahead: ranked.map(({ request }) => request).filter((request) => all.has(request) && hasOnlyRequests(request.sender)) };
}
