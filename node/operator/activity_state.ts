/** What the log's summary line reads from the parts of a running node. */

import type { Network } from "../../p2p/interface.ts";
import type { Replica } from "../../replica/interface.ts";
import type { TransactionTracker } from "../ingress/transaction_tracker.ts";
import type { Machine } from "../machine/machine.ts";
import { presentSeats } from "../network/seats.ts";
import { describeKeygen } from "../rpc/sealing_answer.ts";
import { seatSentence } from "../rpc/seat_sentence.ts";
import { whyNotFinalAt } from "../rpc/why_not_final.ts";
import type { ActivityLogOptions } from "./activity_log.ts";

export function activityState(parts: {
  readonly machine: Pick<Machine, "identity" | "replica" | "epochs" | "application">;
  readonly network: Pick<Network, "peers">;
  readonly tracker: Pick<TransactionTracker, "finality">;
}): ReturnType<ActivityLogOptions["state"]> {
  const { replica, epochs, application } = parts.machine;
  const { peers } = parts.network;
  const { p50Ms, p99Ms } = parts.tracker.finality;
  const { status } = replica;
  const refusal = epochs && seatSentence({ ...epochs, members: application.application.members?.all ?? [] }, status);
  return {
    height: status.executedHeight,
    view: status.view,
    peers: peers.length,
    isCatchingUp: status.isCatchingUp,
    hasStoppedSigning: status.hasStoppedSigning || refusal !== undefined,
    whyNotFinal: refusal ?? whyNotFinalAt({ replica: status, ...presentSeats(parts.machine, peers) }),
    p50Ms,
    p99Ms,
  };
}

/** How far the sealing key is. Status is expensive: once the key is live there is nothing new to say. */
export function createSealingSentence(replica: Pick<Replica, "status" | "sealingKey">): () => string | undefined {
  let last: string | undefined;
  return () => {
    if (last !== undefined) return last;
    const { sealing } = replica.status;
    const sentence = sealing === undefined ? undefined : describeKeygen(sealing.keygen);
    if (replica.sealingKey !== undefined && sealing?.keygen.handover === undefined) last = sentence;
    return sentence;
  };
}
