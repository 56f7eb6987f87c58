/** The limits and delays that a driver configures for the replica. */

import type { ConsensusConfig } from "../../consensus/interface.ts";
import type { Height } from "../../types/ids.ts";
import type { OpenPoolLimits } from "../mempool/open_pool.ts";
import type { Checkpoint } from "./state_sync/interface.ts";

/** Limits and delays of one replica. Times in ms, sizes in bytes. */
export interface ReplicaConfig {
  readonly consensus: ConsensusConfig;
  readonly pool: OpenPoolLimits;
  /** M13: so many of our clients' transactions must come together to become rows. Left out: OWN_ROWS_MIN. */
  readonly ownRowsMin?: number | undefined;
  /** What our own proposals may hold; never above the protocol's limits. */
  readonly blockBytesMax: number;
  readonly blockTransactionsMax: number;
  /** LT7: our blocks of at most this many transactions are published whole. Default: 0. */
  readonly pushedTransactionsMax?: number | undefined;
  readonly snapshotBlocks: number;
  readonly requestDeadlineMs: number;
  /** Catch-up starts when a peer is still ahead after this long. */
  readonly syncDelayMs: number;
  /** Gossip gets this long before missing transactions of a proposal are asked for. */
  readonly bodyGraceMs: number;
  readonly bodyRetryMs: number;
  /** Replaces both delays for an observer: no vote waits for its bodies, and on a busy machine signatures are checked long after the
   *  proposal arrives. */
  readonly observerGraceMs: number;
  /** A client's transaction that is still not final after this long is published again. */
  readonly republishMs: number;
  /** SL6: sealed lanes of these heights are executed unopened; both ends included. */
  readonly returnedLanes?: { readonly fromHeight: Height; readonly toHeight: Height } | undefined;
  /** E25: a final block that the operator trusts. "genesis": all epoch ends are trusted, however old. */
  readonly checkpoint?: Checkpoint | "genesis" | undefined;
  /** Do we let builders build our blocks? */
  readonly takesBids: boolean;
}
