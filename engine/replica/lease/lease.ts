/** The replica's state with a remote signer. RS9: until it has taken the lease, the replica is that of a full node. */

import type { ConsensusEffect } from "../../../consensus/interface.ts";
import type { Block } from "../../../types/blocks/block.ts";
import { type Epoch, type ValidatorIndex, View } from "../../../types/ids.ts";
import type { BlockName, Grant } from "../../../types/signer/messages.ts";
import type { SyncRequest } from "../../../types/sync/sync_request.ts";
import type { OwnKeys } from "../epochs/epochs.ts";
import type { LeaseStatus } from "./interface.ts";

export type CastVote = Extract<ConsensusEffect, { type: "castVote" }>;

/** RS19: a block from the signer, whose contents match its hash. */
export interface FetchedBlock extends BlockName {
  readonly block: Block;
  /** orphan: consensus has its parent's certificate. proposed: it has been given the block. */
  stage: "arrived" | "orphan" | "proposed";
  /** When its missing transactions may go to the workers again. */
  verifyAtMs: number;
}

export interface Lease {
  /** Who we are with the lease: our index in a fixed set, or our keys where the set can change. */
  readonly self: ValidatorIndex | undefined;
  readonly own: OwnKeys | undefined;
  /** The grant that we hold. */
  grant: Grant | undefined;
  /** The grant that the consensus core was made with. It follows `grant` at the end of a step. */
  taken: Grant | undefined;
  /** RS22: we have the validator's links under this grant, and have not taken it yet. */
  sharing: { readonly grant: Grant; spreadAtMs: number } | undefined;
  /** The epoch in which the grant's proofs were last acted on. */
  provenIn: Epoch | undefined;
  /** RS4: the signer's anchor is at least this. */
  anchor: View;
  /** The view of the last CC or FC that was shown to the signer. */
  shownFinalView: View;
  /** Requests of `signMessage` that wait for their answer, by subject. */
  readonly pending: Map<string, { readonly id: number; readonly onAnswer: (signature: Uint8Array | undefined) => void }>;
  nextId: number;
  /** RS10: recorded votes and keeps whose block we have not stored, and the last request for such a block. */
  heldBack: readonly CastVote[];
  blockRequest: SyncRequest | undefined;
  /** RS19: blocks of recent views that we have sent under this grant. Those that it lists may be a hostile node's junk. */
  carried: readonly BlockName[];
  /** RS19: the grant's blocks on their way from the signer into this node. */
  unfetched: BlockName[];
  fetching: BlockName | undefined;
  fetched: FetchedBlock[];
  /** RS14: we release the lease at this time, or once a proposal of ours from this view on is certified. */
  handover: { readonly dueMs: number; readonly fromView: View } | undefined;
}

export function createLease(identity: Pick<Lease, "self" | "own">): Lease {
  return {
    ...identity,
    grant: undefined,
    taken: undefined,
    sharing: undefined,
    provenIn: undefined,
    anchor: View.ZERO,
    shownFinalView: View.ZERO,
    pending: new Map(),
    nextId: 1,
    heldBack: [],
    blockRequest: undefined,
    carried: [],
    unfetched: [],
    fetching: undefined,
    fetched: [],
    handover: undefined,
  };
}

export function leaseStatusOf({ grant, taken }: Lease): LeaseStatus {
  if (grant === undefined) return "none";
  return grant === taken ? "active" : "waiting";
}

/** True if a remote signer signs for us now. */
export const isHolder = (lease: Lease | undefined): boolean => lease !== undefined && leaseStatusOf(lease) === "active";
