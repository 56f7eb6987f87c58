/** A node's side of its remote signer (RS8 to RS14). Only a node that has a signer loads the other files of this folder. */

import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { Epoch, StoreId } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { NodeReport, SignRequest } from "../../types/signer/messages.ts";
import type { SignerClient } from "../signer/client.ts";

export interface RemoteSigner {
  /** RS9: whether the node works as the validator. The network takes its role from this. */
  readonly isActive: boolean;
  /** The id of the signer's record. Undefined until the signer has been reached. */
  readonly store: StoreId | undefined;
  readonly connection: SignerClient["state"];
  /** RS14: whether the node reaches a quorum, as it has last reported to the signer. */
  readonly hasQuorum: boolean;
  /** For the network and for modules. Never rejects; undefined if the signer refuses, or the node is not active. */
  sign(request: Extract<SignRequest, { readonly kind: "handshake" | "addresses" | "blob" }>): Promise<Uint8Array | undefined>;
  /** Begins to dial the signer. Call it once, before the first step. */
  connect(node: LeaseNode): void;
  /** RS8: call it straight after each step of the replica, before that step's write. */
  onStep(input: ReplicaInput, effects: readonly ReplicaEffect[]): void;
  /** Call it in the order of the effects, after their step's write. */
  perform(effect: SignerEffect): void;
  /** Ends the connection, and with it the lease. Nothing is signed or released afterwards. */
  stop(): void;
}

export type SignerEffect = Extract<
  ReplicaEffect,
  { readonly type: "signVote" | "signProposal" | "signMessage" | "showSigner" | "fetchSignerBlock" | "roleChanged" | "releaseLease" }
>;

export interface LeaseNode {
  readonly submit: (input: ReplicaInput) => void;
  readonly broadcast: (message: Message) => void;
  /** Opens the network again in the role of `isActive`. Resolves when the old links are closed, and never rejects. */
  readonly changeRole: () => Promise<void>;
  /** RS13: sees each step of the replica. */
  readonly onStep?: (input: ReplicaInput) => void;
  readonly report: () => NodeReport;
  readonly boundary: (epoch: Epoch) => BoundaryProof | undefined;
}
