/** What a simulated validator needs of the cluster around it. */

import type { TraceEvent, WireMessage } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import type { Scheduler } from "../../chaos/workload/scheduler.ts";
import type { Durable, Replica, ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { Epoch, ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { Hooks } from "./hooks.ts";
import type { TransactionChecker } from "./transaction_checker.ts";

export interface Host {
  readonly fixture: Fixture;
  readonly scheduler: Scheduler;
  readonly transactions: TransactionChecker;
  readonly hooks: Hooks;
  emit(event: TraceEvent): void;
  /** Sends one message; the network decides on its delivery. */
  transmit(from: number, to: number, message: WireMessage, extraDelayUs: number, onDelivered?: () => void): void;
  /** Called just before and after a write is synced. A fault may stop the validator here. */
  onSave(validator: number, durable: Durable, edge: "before" | "after"): void;
  peerOf(validator: number): PeerKey;
  validatorOf(peer: PeerKey): number | undefined;
  /** The sender of a message, as `receiver` identifies it. */
  senderOf(from: number, receiver: number): Exclude<Sender, { readonly type: "self" }>;
  /** The nodes of validators that run and that this one has a link with, in order. */
  linked(validator: number): readonly ValidatorIndex[];
  /** The validator whose links this node has. Undefined for a builder and a standby. */
  linkOf(node: number): number | undefined;
  /** Undefined for a node without a remote signer. */
  connectSigner(parts: RemoteParts): RemoteSigning | undefined;
}

export type BallotEffect = Extract<ReplicaEffect, { readonly type: "signVote" | "signProposal" }>;

/** What a node's process gives to the client of its signer. */
export interface RemoteParts {
  readonly node: number;
  readonly replica: Replica;
  readonly boundary: (epoch: Epoch) => BoundaryProof | undefined;
  readonly input: (input: ReplicaInput) => void;
  /** A timer of this process. */
  readonly after: (ms: number, act: () => void) => void;
  /** Broadcasts a vote or proposal, and feeds it back. */
  readonly cast: (effect: BallotEffect, signature: Uint8Array) => void;
}

export interface RemoteSigning {
  afterStep(input: ReplicaInput, effects: readonly ReplicaEffect[]): void;
  /** Sees each effect once the write of its step is synced. */
  afterWrite(effect: ReplicaEffect): void;
}
