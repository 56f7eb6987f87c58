/** What waits in the mempools, as admission control needs it to estimate the backlog. *Open* transactions are unencrypted. *Deferred* ones
 *  cannot enter the next blocks, so counting them would refuse clients while blocks have room (W1). */

import type { Waiting } from "./batch_rows.ts";
import type { Pooled } from "./selection.ts";

/** `count` and `bytes` are those of all open transactions that are held and not executed yet. */
export interface OpenWaiting extends Readonly<Waiting> {
  /** The deferred transactions among them, which the next blocks cannot take (M7). */
  readonly deferred?: Readonly<Waiting> | undefined;
  /** The deferred transactions that our own clients sent. */
  readonly ownDeferred?: Readonly<Waiting> | undefined;
  /** Each other validator's batches, without what is deferred. Left out: all that waits counts in full (W9). */
  readonly peers?: readonly Readonly<Waiting>[] | undefined;
  /** True at a full node. It gets no batches, so the validators' transactions arrive by gossip (W9). */
  readonly isFullNode?: boolean;
}

/** Tracks the deferred transactions, which wait behind earlier ones of their sender or for a block's gas. The replica implements it, since
 *  it needs the application's state (M7, M8). */
export interface BacklogTracker {
  readonly waiting: OpenWaiting;
  /** Whether `noteArrival` does anything. It does only while deferred transactions were seen lately, which saves work otherwise. */
  readonly isAlert: boolean;
  /** Call it for each transaction that has begun to wait. */
  noteArrival(pooled: Pooled, origin: { readonly isOwn: boolean }): void;
  /** Call when transactions have moved from batches to the open pool. The map leads from each one's row index to its new object (M13). */
  noteMoved(objects: ReadonlyMap<Pooled, Pooled>): void;
  /** Call after execution, once the executed transactions have left the pools. */
  noteExecuted(): void;
  hasTooManyDeferred(sender: string): boolean;
}
