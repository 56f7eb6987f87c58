/** What happens at a remote signer, and between it and the validator's two nodes. */

import type { SignRefusal } from "../../types/signer/messages.ts";
import type { VoteKind, VotePayload } from "../../types/votes/vote.ts";
import type { SignerFaultType } from "../scenario/signer_plan.ts";

export type SignedPayload = Omit<VotePayload, "kind"> & { readonly kind: VoteKind | "proposal" };

/** What is wrong with a node, by the simulator's own knowledge. noSigner: its reports do not arrive. noLink: the active node hears no
 *  validator. noFirstLink: it has heard none since it became active. unconnected: a node that is not active is connected to none. */
export type NodeFault =
  "gone" | "frozen" | "noSigner" | "hungWrite" | "hungWorker" | "hungLedger" | "diverged" | "noLink" | "noFirstLink" | "unconnected";

export interface NodeHealth {
  /** When each began. */
  readonly faults: Readonly<Partial<Record<NodeFault, number>>>;
  /** Its network is open, and it has executed nearly all final blocks. */
  readonly isFollowing: boolean;
  readonly hasQuorum: boolean;
}

export type SignerEvent =
  /** A signature leaves the signer. `isRecorded`: its disk covers it. `isHostile`: no replica has asked for it. `hasBlock`:
   *  its disk has the block that the signature names, or proof that the view is final. */
  | {
      readonly type: "released";
      readonly payload: SignedPayload;
      readonly isRecorded: boolean;
      readonly isHostile?: boolean;
      readonly hasBlock?: boolean | undefined;
    }
  /** The signer refuses what the node's replica has asked for. */
  | { readonly type: "refused"; readonly payload: SignedPayload; readonly refusal: SignRefusal }
  /** RS6: the signer has recorded a signing stop. */
  | { readonly type: "stopped" }
  | { readonly type: "died" }
  /** These two occur only with `expectLease`. */
  | { readonly type: "granted" }
  | ({ readonly type: "health" } & NodeHealth)
  | { readonly type: "role"; readonly isActive: boolean }
  /** The node is the one that was active when the fault began. */
  | { readonly type: "fault"; readonly fault: SignerFaultType };
