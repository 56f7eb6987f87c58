/** Translates a peer's message into the replica's input. The node and the simulator both call it. */

import { unreachable } from "../../types/assert.ts";
import type { Message } from "../../types/message.ts";
import type { Sender } from "../../types/sender.ts";
import type { ReplicaInput } from "./interface.ts";

/** Transactions and attestations go to the driver's signature checks instead. */
export type ReplicaMessage = Exclude<Message, { readonly type: "transactions" | "attestation" }>;

/** An input has the name of its frame on the wire. Returns undefined for a message that this sender may not send. */
export function inputOfMessage(from: Sender, message: ReplicaMessage): ReplicaInput | undefined {
  switch (message.type) {
    case "proposal":
      return { type: "proposal", from, proposal: message.proposal };
    case "vote":
      return { type: "vote", from, vote: message.vote };
    case "certificate":
      return { type: "certificate", from, certificate: message.certificate };
    case "bid":
      return { type: "bid", from, offered: { bid: message.bid, tailHashes: message.tailHashes } };
    case "signaturesRequest":
      return from.type === "validator" ? { type: "signaturesRequest", by: from.validator } : undefined;
    case "signatures":
      return { type: "signatures", from, held: message.held };
    case "boundary":
      return { type: "boundary", from, proof: message.proof };
    case "headerRequest":
      return { type: "headerRequest", from, height: message.height };
    case "barrierRequest":
    case "barrierResponse":
      return { ...message, from };
    case "list":
    case "shares":
    case "seeds":
    case "openingRequest":
    case "proofRequest":
    case "proofs":
      return { type: "sealing", from, message };
    default:
      return unreachable(message);
  }
}
