/** The interface of state sync (E30), a state machine that runs beside the replica and is likewise pure and synchronous. A driver feeds
 *  it the time, peers' statuses and responses, and performs its effects. */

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

/** The head of our own chain, with the set that certifies its next block. */
export interface OwnChain extends ReachedSet {
  /** The last executed block. */
  readonly finalHeight: Height;
  /** Same meaning as in the replica's status. */
  readonly checkpointPages: number;
  /** The wall clock. */
  readonly timeMs: number;
}

export type StateSyncInput =
  /** Sent periodically. */
  | { readonly type: "tick"; readonly own: OwnChain }
  | { readonly type: "peerStatus"; readonly peer: PeerKey; readonly status: PeerStatus }
  | { readonly type: "peerGone"; readonly peer: PeerKey }
  | Extract<ReplicaInput, { readonly type: "response" | "requestFailed" }>
  /** The result of `find`: the parts that are already on disk. */
  | { readonly type: "found"; readonly names: ReadonlySet<string> }
  /** A `keep` of this many bytes has been written to disk. */
  | { readonly type: "kept"; readonly bytes: number };

export type StateSyncEffect =
  | Extract<ReplicaEffect, { readonly type: "request" | "penalize" }>
  /** Looks for parts that an earlier attempt left on disk. Answered by `found`. */
  | { readonly type: "find"; readonly names: readonly string[] }
  /** Stores the verified content of one response: parts under their names, or encoded blocks under their hashes. Answered by `kept`. */
  | { readonly type: "keep"; readonly parts: readonly KeptPart[]; readonly bytes: number }
  /** The snapshot is complete, and the node restarts from it. */
  | { readonly type: "adopt"; readonly history: LoadedHistory };

export interface KeptPart {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** A final block that the operator obtained from a trusted source (E25). */
export interface Checkpoint {
  readonly height: Height;
  readonly hash: BlockHash;
  /** The epoch of the next block and the boundaries that lead to it; both or neither. Headers do not name their validator set, so without
   *  these, retired keys could substitute false sets. */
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
  /** The boundary proofs of the epochs that the node missed, up to the snapshot. */
  readonly boundaries: readonly BoundaryProof[];
  /** Our own epoch when all this was checked. */
  readonly fromEpoch: Epoch;
}

/** The driver's last check, made after its replica has stopped (E25). Blocks may have overtaken the snapshot, or ended the epoch that it
 *  was verified from. */
export const isAdoptable = (history: LoadedHistory, own: Pick<OwnChain, "finalHeight" | "validators">): boolean =>
  own.finalHeight < history.snapshot.height && own.validators.set.epoch === history.fromEpoch;

/** Two conflicting ends of one epoch are certified, so a third of its validators signed both. */
export interface TwoEnds {
  readonly epoch: Epoch;
  readonly blocks: readonly [BlockHash, BlockHash];
}

/** Why nothing is loaded until the operator acts (E25). `checkpointNeeded`: the validator set changed too long ago to be trusted without
 *  a checkpoint. `otherChain`: what peers have sent is certified, but is not on the checkpoint's chain. `archive`: a snapshot would
 *  delete this archive's blocks (E30). */
export type Obstacle = "checkpointNeeded" | "otherChain" | "archive" | TwoEnds;

/** Progress for status output. `parts` counts state parts and blocks. */
export type StateSyncProgress =
  | { readonly phase: "following" }
  | { readonly phase: "seeking" }
  | { readonly phase: "refusing"; readonly obstacle: Obstacle }
  | { readonly phase: "loading"; readonly height: Height; readonly partsLoaded: number; readonly parts: number };

export interface StateSync {
  step(input: StateSyncInput, nowMs: number): readonly StateSyncEffect[];
  readonly progress: StateSyncProgress;
  /** Would state sync still adopt this history? More may have been proved since its `adopt` effect. */
  standsBy(history: LoadedHistory): boolean;
  /** The replica should not fetch blocks now, because a proven snapshot far ahead of them is being loaded. */
  readonly holdsBlocks: boolean;
}
