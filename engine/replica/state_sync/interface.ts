/** Beginning with a snapshot of others (E30): the boundary of a machine of its own beside the replica. Pure and synchronous as that one; a driver gives it the
 *  time, what peers say, and answers, and performs its effects. */

import type { ChunkName } from "../../../types/application.ts";
import type { BoundariesHash, BoundaryProof } from "../../../types/blocks/boundary.ts";
import type { BlockHash, Epoch, Height, StateRoot } from "../../../types/ids.ts";
import type { PeerKey } from "../../../types/sender.ts";
import type { PeerStatus } from "../../../types/sync/sync.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { ReplicaEffect, ReplicaInput } from "../interface.ts";

/** A validator set, and the boundaries that lead to it. */
export interface ReachedSet {
  readonly validators: ValidatorSetContext;
  readonly boundariesHash: BoundariesHash;
}

/** Where our own chain stands, with the set that certifies its next block. */
export interface OwnChain extends ReachedSet {
  /** The last executed block. */
  readonly finalHeight: Height;
  /** As in the replica's status. */
  readonly checkpointPages: number;
  /** The wall clock. */
  readonly timeMs: number;
}

export type StateSyncInput =
  /** At intervals. */
  | { readonly type: "tick"; readonly own: OwnChain }
  | { readonly type: "peerStatus"; readonly peer: PeerKey; readonly status: PeerStatus }
  | { readonly type: "peerGone"; readonly peer: PeerKey }
  | Extract<ReplicaInput, { readonly type: "response" | "requestFailed" }>
  /** Of the parts that were looked for, those that are here. */
  | { readonly type: "found"; readonly names: ReadonlySet<string> }
  /** What a `keep` of so many bytes brought is on disk. */
  | { readonly type: "kept"; readonly bytes: number };

export type StateSyncEffect =
  | Extract<ReplicaEffect, { readonly type: "request" | "penalize" }>
  /** What an earlier attempt has left; answered by `found`. */
  | { readonly type: "find"; readonly names: readonly string[] }
  /** What one answer brought, checked: parts under their names, or encoded blocks under their hashes. Answered by `kept`. */
  | { readonly type: "keep"; readonly parts: readonly KeptPart[]; readonly bytes: number }
  /** Everything is there. The node begins anew with it. */
  | { readonly type: "adopt"; readonly history: LoadedHistory };

export interface KeptPart {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** E25: a final block that an operator has from somebody whom he trusts. */
export interface Checkpoint {
  readonly height: Height;
  readonly hash: BlockHash;
  /** The epoch of the next block, and the boundaries that lead to it; both or neither. No header names its validator set, so without them retired keys
   *  can put other sets in the place of the true ones. */
  readonly epoch?: Epoch | undefined;
  readonly boundariesHash?: BoundariesHash | undefined;
}

export interface LoadedSnapshot {
  readonly height: Height;
  readonly root: StateRoot;
  readonly manifest: Uint8Array;
  readonly names: readonly ChunkName[];
  readonly keygenName: ChunkName;
}

export interface LoadedHistory {
  readonly snapshot: LoadedSnapshot;
  /** The last STATE_SYNC_BLOCKS up to the snapshot, ascending. */
  readonly blocks: readonly BlockHash[];
  /** A CC that proves the last of them. */
  readonly certificate: Certificate;
  /** How the epochs ended that the node has not seen, up to the snapshot. */
  readonly boundaries: readonly BoundaryProof[];
  /** Our own epoch when all this was checked. */
  readonly fromEpoch: Epoch;
}

/** E25: the driver asks this last, when its replica has stopped. Blocks may have overtaken the snapshot, or have ended the epoch that it was checked from. */
export const isAdoptable = (history: LoadedHistory, own: Pick<OwnChain, "finalHeight" | "validators">): boolean =>
  own.finalHeight < history.snapshot.height && own.validators.set.epoch === history.fromEpoch;

/** One epoch has two ends, and both are certified: a third of its validators have signed for both. */
export interface TwoEnds {
  readonly epoch: Epoch;
  readonly blocks: readonly [BlockHash, BlockHash];
}

/** E25: why nothing is loaded before an operator has acted. checkpointNeeded: the validators have changed too long ago to be believed without one.
 *  otherChain: what peers have shown so far is certified, and is not on the chain of the checkpoint. */
export type Obstacle = "checkpointNeeded" | "otherChain" | TwoEnds;

/** For people. `parts`: of the state, and blocks. */
export type StateSyncProgress =
  | { readonly phase: "following" }
  | { readonly phase: "seeking" }
  | { readonly phase: "refusing"; readonly obstacle: Obstacle }
  | { readonly phase: "loading"; readonly height: Height; readonly partsLoaded: number; readonly parts: number };

export interface StateSync {
  step(input: StateSyncInput, nowMs: number): readonly StateSyncEffect[];
  readonly progress: StateSyncProgress;
  /** Is this still what the joiner would adopt? More may have been proved since its `adopt`. */
  standsBy(history: LoadedHistory): boolean;
  /** The replica is not to fetch blocks now: a snapshot far above them is proved, and is being loaded. */
  readonly holdsBlocks: boolean;
}
