/** What happens at a remote signer, and between it and the validator's two nodes. */

import type { SignRefusal } from "../../types/signer/messages.ts";
import type { VoteKind, VotePayload } from "../../types/votes/vote.ts";
import type { SignerFaultType } from "../scenario/signer_plan.ts";

export type SignedPayload = Omit<VotePayload, "kind"> & { readonly kind: VoteKind | "proposal" };

export type SignerEvent =
  /** A signature leaves the signer. `isRecorded`: its disk covers it. `isHostile`: no replica has asked for it. `hasBlock`:
   *  its disk has the block that the signature names, or proof that the view is final; undefined if it stores no blocks (RS21). */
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
  | { readonly type: "role"; readonly isActive: boolean }
  /** The node is the one that was active when the fault began. */
  | { readonly type: "fault"; readonly fault: SignerFaultType };
