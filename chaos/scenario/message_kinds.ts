/** The kinds of messages that faults and reports tell apart. Seeds draw from them by position, so new ones are appended. */

export const MESSAGE_KINDS = [
  "proposal",
  "vote",
  "commit",
  "timeout",
  "certificate",
  "transactions",
  "status",
  "request",
  "response",
  "bytes",
  "list",
  "shares",
  "seeds",
  "openingRequest",
  "proofRequest",
  "proofs",
  "bid",
  "signaturesRequest",
  "signatures",
  "boundary",
  "attestation",
  "fastVote",
  "keep",
  "headerRequest",
  "barrierRequest",
  "barrierResponse",
] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

/** Whether a link fault with these kinds affects a message. "vote" includes fast votes and "timeout" keeps, which are sent in their place. */
export function isAmongKinds(kinds: readonly MessageKind[], kind: MessageKind): boolean {
  return kinds.includes(kind) || (kind === "fastVote" && kinds.includes("vote")) || (kind === "keep" && kinds.includes("timeout"));
}
