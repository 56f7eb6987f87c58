/** The replica's inputs, effects and state for barriers (CL75). */

import type { Epoch, Height, ValidatorIndex } from "../../../types/ids.ts";
import type { Sender } from "../../../types/sender.ts";
import type { BarrierMessage, BarrierRequest } from "../../../types/votes/barrier.ts";

export type BarrierInput =
  /** A client of ours waits. Ids ascend, and no earlier process of this validator has used them. */
  { readonly type: "barrier"; readonly id: number } | (BarrierMessage & { readonly from: Sender });

/** Ends all barriers up to `id`. `height` is executed, and includes every block that was final when they began. Undefined: this node
 *  cannot ask the validators. */
export interface BarrierEnded {
  readonly type: "barrierEnded";
  readonly id: number;
  readonly height: Height | undefined;
}

/** One request to all validators of an epoch. */
export interface Round {
  readonly id: number;
  readonly epoch: Epoch;
  readonly heights: Map<ValidatorIndex, Height>;
  sendAtMs: number;
}

export interface Barriers {
  /** The newest barrier of our clients that has not ended. */
  wantedId: number | undefined;
  round: Round | undefined;
  /** The newest request of each validator that we have not responded to, our own included. */
  requests: Map<ValidatorIndex, BarrierRequest>;
}
