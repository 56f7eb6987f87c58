/** What waits in the pools, as admission control needs to know it (W1). */

import type { Waiting } from "./batch_rows.ts";
import type { Pooled } from "./selection.ts";

/** `count` and `bytes` are those of all open transactions that are held and not executed yet. */
export interface OpenWaiting extends Readonly<Waiting> {
  /** M7: those of them that the next blocks cannot take. */
  readonly deferred?: Readonly<Waiting> | undefined;
  /** Those of the deferred ones that our own clients sent. */
  readonly ownDeferred?: Readonly<Waiting> | undefined;
  /** W9: each other validator's batches, without what is deferred. Left out: all that waits counts in full. */
  readonly peers?: readonly Readonly<Waiting>[] | undefined;
  /** W9: the node gets no batches, so other validators' transactions are among those that came by gossip. */
  readonly isFullNode?: boolean;
}

/** M7, M8: keeps track of what is deferred. The replica implements it, since that takes the application's state. */
export interface BacklogTracker {
  readonly waiting: OpenWaiting;
  /** Whether `noteArrival` does anything. */
  readonly isAlert: boolean;
  /** Call it for each transaction that has begun to wait. */
  noteArrival(pooled: Pooled, origin: { readonly isOwn: boolean }): void;
  /** M13: these rows wait as objects from now on. */
  noteMoved(objects: ReadonlyMap<Pooled, Pooled>): void;
  /** Call it after execution, when the pools have lost what was executed. */
  noteExecuted(): void;
  hasTooManyDeferred(sender: string): boolean;
}
