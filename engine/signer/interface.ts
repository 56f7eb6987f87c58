/** The remote signer as a pure machine: its durable state, inputs and effects. `node/signer/` and the simulator drive it.
 *  The node's side is not here: RS8 when it asks, RS9 what it does without the lease, and RS11 when it gives the lease up.
 *  Nor is RS22, what it does while it waits for the next epoch. */

import type { BlsBackend } from "../../types/backends.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { ChainId, StoreId, View } from "../../types/ids.ts";
import type { BlockName, FromSigner, Grant, ToSigner } from "../../types/signer/messages.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import type { SigningStop } from "../../types/votes/signing_stop.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";

/** What the signer knows of the chain (RS4), and whether it may sign there (RS6). */
export interface SignerPosition {
  /** RS5: the record's id. */
  readonly store: StoreId;
  /** The set of the present epoch. */
  readonly validators: ValidatorSetContext;
  /** The proof that began it. Undefined in the first epoch. */
  readonly boundary: BoundaryProof | undefined;
  readonly floor: View;
  readonly anchor: View;
  readonly anchorCertificate: Certificate | undefined;
  /** The highest CC or FC of this epoch. */
  readonly finalCertificate: Certificate | undefined;
  readonly stop: SigningStop | undefined;
  readonly resumedAbove: Grant["resumedAbove"];
}

export interface SignerState {
  readonly position: SignerPosition;
  /** Those of the present epoch above the floor, ascending by view. Final views lose their `admittedBy`. */
  readonly records: readonly SafetyRecord[];
}

/** RS19: the encoded block that a vote has carried. */
export interface VotedBlock extends BlockName {
  readonly bytes: Uint8Array;
}

export type SignerChange =
  { readonly type: "position"; readonly position: SignerPosition } | { readonly type: "record"; readonly record: SafetyRecord };

export type SignerInput =
  /** `node` is its position in `nodes`. A later connection has a higher number. The driver has checked its `hello` (RS21). */
  | { readonly type: "message"; readonly connection: number; readonly node: number; readonly message: ToSigner }
  | { readonly type: "closed"; readonly connection: number }
  /** Every 50 ms. */
  | { readonly type: "tick" };

export type SignerEffect =
  | { readonly type: "send"; readonly connection: number; readonly message: FromSigner; readonly awaitsSync: boolean }
  | { readonly type: "close"; readonly connection: number };

export interface SignerStep {
  /** RS19: synced before `change`, so that no crash leaves a recorded vote without its block. */
  readonly block: VotedBlock | undefined;
  readonly change: SignerChange | undefined;
  /** RS20: so many of the oldest blocks may go once `change` is synced. */
  readonly droppedBlocks: number;
  /** RS3: one with `awaitsSync` waits for this step's block and change, and for all earlier ones. Those keep their order. */
  readonly effects: readonly SignerEffect[];
}

export interface SignerMachine {
  step(input: SignerInput, nowMs: number): SignerStep;
}

export interface OwnPublicKeys {
  readonly ed25519PublicKey: string;
  readonly blsPublicKey: Uint8Array;
}

export interface SignerOptions {
  readonly chainId: ChainId;
  readonly genesis: ValidatorSetContext;
  readonly own: OwnPublicKeys;
  readonly signEd25519: (message: Uint8Array) => Uint8Array;
  readonly signBls: (message: Uint8Array) => Uint8Array;
  readonly bls: BlsBackend;
  /** Parses a blob's announcement, and returns what its receipt signs. It is an argument, since the engine imports no module. */
  readonly blobBytesOf?: ((announcement: Uint8Array) => Uint8Array | undefined) | undefined;
  /** RS16: sign only in views that a certificate admits. */
  readonly requiresProofs?: boolean;
  /** RS16: the operator says that the chain has no fast finality. */
  readonly refusesFastVotes?: boolean;
  /** RS17: the time of day, which bounds the sequence of an address record. */
  readonly wallMs: () => number;
  /** The names of the nodes. */
  readonly nodes: readonly string[];
  readonly leaseMs: number;
  readonly state: SignerState;
  /** Those on its disk, oldest first. */
  readonly blocks: readonly VotedBlock[];
}
