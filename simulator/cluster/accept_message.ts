/** Routes a message that reached a running validator to the replica's queue, to transaction ingress, or to request handling. */

import type { WireMessage } from "../../chaos/trace/events.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { inputOfMessage } from "../../engine/replica/message_input.ts";
import type { Sender } from "../../types/sender.ts";
import type { Effects } from "./effects.ts";
import type { Requests } from "./requests.ts";

export interface Reception {
  readonly from: number;
  readonly sender: Exclude<Sender, { readonly type: "self" }>;
  readonly effects: Pick<Effects, "fromGossip" | "fromFrame" | "sharedChecks">;
  readonly requests: Pick<Requests, "onResponse">;
  readonly serve: (request: Extract<WireMessage, { readonly type: "request" }>) => void;
  readonly input: (input: ReplicaInput) => void;
}

export function acceptMessage(message: WireMessage, reception: Reception): void {
  const { sender, effects, input } = reception;
  if (message.type === "proposal" && "runs" in message && sender.type === "validator") {
    return effects.fromFrame(sender, message.runs, () => undefined);
  }
  switch (message.type) {
    case "attestation":
      return effects.sharedChecks?.onAttestation(sender, message);
    case "status":
      return input({ type: "peerStatus", peer: sender.peer, status: message.status });
    case "transactions":
      return effects.fromGossip(sender, message.transactions);
    case "request":
      return reception.serve(message);
    case "response":
      return reception.requests.onResponse(reception.from, message.requestId, message.response);
    case "bytes":
      return effects.fromFrame(sender, message.frame, (decoded) => acceptMessage(decoded, reception));
    default: {
      const translated = inputOfMessage(sender, message);
      if (translated !== undefined) input(translated);
    }
  }
}
