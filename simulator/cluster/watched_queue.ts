/** The shipped input queue, wrapped so that it reports dropped inputs as trace events. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { createInputQueue, type InputQueue } from "../../node/driver/input_queue.ts";
import { INPUT_QUEUE_LIMITS } from "../../node/limits.ts";
import type { PeerKey } from "../../types/sender.ts";
import type { ValidatorOptions } from "./simulated_validator.ts";

export function createWatchedQueue({ index: validator, host, onBuildable }: ValidatorOptions): InputQueue {
  const { scheduler, emit, validatorOf } = host;
  return createInputQueue({ ...INPUT_QUEUE_LIMITS, isFollower: () => onBuildable !== undefined }, (input) => {
    const peer = peerOf(input);
    const from = peer === undefined ? undefined : validatorOf(peer);
    if (from !== undefined)
      emit({ type: "inputDropped", atUs: scheduler.nowUs, validator, from, input: input.type === "batch" ? "transactions" : input.type });
  });
}

function peerOf(input: ReplicaInput): PeerKey | undefined {
  const sender = "from" in input ? input.from : "source" in input && input.source.type === "peer" ? input.source.sender : undefined;
  return typeof sender === "object" && sender.type !== "self" ? sender.peer : undefined;
}
