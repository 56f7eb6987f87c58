/** The replica's inputs and effects with a remote signer (RS8 to RS11, RS14). With local keys none of them occurs. */

import type { BlockHash } from "../../../types/ids.ts";
import type { ChainProof, Grant, MessageRequest } from "../../../types/signer/messages.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

/** The driver's queue never drops these, and keeps their order. */
export type LeaseInput =
  | { readonly type: "leaseGranted"; readonly grant: Grant }
  | { readonly type: "leaseLost" }
  /** RS14: the operator has asked for a handover. */
  | { readonly type: "releaseAsked" }
  /** The answer to `fetchSignerBlock`. Undefined: the signer has dropped the block. */
  | { readonly type: "signerBlock"; readonly blockHash: BlockHash; readonly bytes: Uint8Array | undefined }
  /** The answer to `signMessage`. Undefined: refused, and the replica asks again when the message is next due. Unknown ids are ignored. */
  | { readonly type: "messageSigned"; readonly id: number; readonly signature: Uint8Array | undefined };

export type LeaseEffect =
  | { readonly type: "signMessage"; readonly id: number; readonly request: MessageRequest }
  /** RS4: to the signer, in order with the requests. */
  | { readonly type: "showSigner"; readonly proof: ChainProof }
  /** RS19: asks for a block that the grant lists. */
  | { readonly type: "fetchSignerBlock"; readonly blockHash: BlockHash }
  /** RS10 is met, RS22 applies, or the lease is lost: open the network again, unless it has that role already. */
  | { readonly type: "roleChanged"; readonly isActive: boolean }
  /** The moment of a handover has come (RS14), or the grant is of an epoch that has ended. `roleChanged` precedes it if we were active. */
  | { readonly type: "releaseLease" };

/** What `signVote` and `signProposal` carry for a remote signer. */
export interface RemoteBallot {
  /** The certificate by which we entered that view. */
  readonly admittedBy?: Certificate | undefined;
  /** RS19: the encoded block of the vote. */
  readonly block?: Uint8Array;
}

/** waiting: granted, and RS10 is not met yet. */
export type LeaseStatus = "none" | "waiting" | "active";
