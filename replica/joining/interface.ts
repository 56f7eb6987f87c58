/** Beginning with a snapshot of others (E30): the boundary of a machine of its own beside the replica. Pure and synchronous as that one; a driver gives it the
 *  time, what peers say, and answers, and performs its effects. */

import type { ChunkName } from "../../types/application.ts";
import type { BoundaryProof } from "../../types/boundary.ts";
import type { BlockHash, Height, StateRoot } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { PeerStatus } from "../../types/sync.ts";
import type { Certificate } from "../../types/vote.ts";
import type { ReplicaEffect, ReplicaInput } from "../interface.ts";
import type { TwoEnds } from "./followed_sets.ts";

export type JoinerInput =
  /** At intervals: where our own chain ends, and what time it is. */
  | { readonly type: "tick"; readonly finalHeight: Height; readonly timeMs: number }
  | { readonly type: "peerStatus"; readonly peer: PeerKey; readonly status: PeerStatus }
  | { readonly type: "peerGone"; readonly peer: PeerKey }
  | Extract<ReplicaInput, { readonly type: "response" | "requestFailed" }>
  /** Of the parts that were looked for, those that are here. */
  | { readonly type: "found"; readonly names: ReadonlySet<string> }
  /** What a `keep` of so many bytes brought is on disk. */
  | { readonly type: "kept"; readonly bytes: number };

export type JoinerEffect =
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
  /** The last JOINING_BLOCKS up to the snapshot, ascending. */
  readonly blocks: readonly BlockHash[];
  /** A CC that proves the last of them. */
  readonly certificate: Certificate;
  /** How the epochs ended that the node has not seen, up to the snapshot. */
  readonly boundaries: readonly BoundaryProof[];
}

/** E25: why nothing is loaded before an operator has acted. checkpointNeeded: the validators have changed too long ago to be believed without one. */
export type Obstacle = "checkpointNeeded" | TwoEnds;

/** For people. `parts`: of the state, and blocks. */
export type JoiningProgress =
  | { readonly phase: "following" }
  | { readonly phase: "seeking" }
  | { readonly phase: "refusing"; readonly obstacle: Obstacle }
  | { readonly phase: "loading"; readonly height: Height; readonly partsLoaded: number; readonly parts: number };

export interface Joiner {
  step(input: JoinerInput, nowMs: number): readonly JoinerEffect[];
  readonly progress: JoiningProgress;
  /** The replica is not to fetch blocks now: most likely it will never need them. */
  readonly holdsBlocks: boolean;
}
