/** The roles at the two ends of a direct link, and which messages may travel in which direction. Pure.
 *
 *  Two validators exchange everything but bids. A builder receives what it needs to keep up: proposals, certificates, transactions, and
 *  the shares and seeds that open an ordered block. Without those it would execute half a second late and bid for past blocks. It sends
 *  bids and transactions, and its link carries no votes, lists or disputes. Any other message on a link is malformed. */

import { unreachable } from "../../types/assert.ts";
import type { AccountId, ValidatorIndex } from "../../types/ids.ts";
import { decodeMessage, type Message } from "../../types/message.ts";

/** peerValidator: both ends are validators. peerBuilder: we are a validator, the peer is a builder. toValidator: the other way round. */
export type LinkRole = "peerValidator" | "peerBuilder" | "toValidator";

export interface LinkEnd {
  readonly validator: ValidatorIndex | undefined;
  readonly builder: AccountId | undefined;
}

/** The role of the link between two ends; undefined if they may not have one. */
export function linkRoleOf(ends: { readonly own: LinkEnd; readonly peer: LinkEnd }): LinkRole | undefined {
  const { own, peer } = ends;
  if (own.validator !== undefined) {
    if (peer.validator !== undefined) return "peerValidator";
    return peer.builder === undefined ? undefined : "peerBuilder";
  }
  return own.builder !== undefined && peer.validator !== undefined ? "toValidator" : undefined;
}

/** May we send messages of this type over the link? */
export function isCarried(role: LinkRole, type: Message["type"]): boolean {
  switch (role) {
    case "peerValidator":
      return type !== "bid";
    case "peerBuilder":
      return isForBuilders(type);
    case "toValidator":
      return isFromBuilders(type);
    default:
      return unreachable(role);
  }
}

/** May the peer send us messages of this type? */
export function isAccepted(role: LinkRole, type: Message["type"]): boolean {
  switch (role) {
    case "peerValidator":
      return type !== "bid";
    case "peerBuilder":
      return isFromBuilders(type);
    case "toValidator":
      return isForBuilders(type);
    default:
      return unreachable(role);
  }
}

/** Decodes a frame received over a link, or returns an error message. */
export function readFrame(
  body: Uint8Array,
  peer: { readonly role: LinkRole | undefined; readonly builder: AccountId | undefined },
): Message | string {
  const decoded = decodeMessage(body);
  if (!decoded.ok) return `frame does not decode: ${decoded.reason}`;
  const { message } = decoded;
  if (peer.role === undefined || !isAccepted(peer.role, message.type)) return `${message.type} does not go over this link`;
  if (message.type === "bid" && message.bid.builder !== peer.builder) return "a bid of another builder does not go over this link";
  return message;
}

const FOR_BUILDERS: ReadonlySet<Message["type"]> = new Set(["proposal", "certificate", "transactions", "shares", "seeds"]);
const isForBuilders = (type: Message["type"]): boolean => FOR_BUILDERS.has(type);
/** These messages are attributed to the peer that sends them, so they are never relayed. */
export const isNeverRelayed = (type: Message["type"]): boolean => type === "shares" || type === "seeds";

const isFromBuilders = (type: Message["type"]): boolean => type === "bid" || type === "transactions";

/** A validator receives the commit votes itself, and needs our CC only if some were withheld from it. No view waits for that (V3). */
export const isLowPriority = (role: LinkRole, message: Message): boolean =>
  role === "peerValidator" && message.type === "certificate" && message.certificate.ballot.kind === "commit";
