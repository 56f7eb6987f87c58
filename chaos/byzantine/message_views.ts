/** Translates between wire messages and the views of `definition.ts`. A view is frozen and stands for one wire message, so a strategy
 *  can send only what its validator has seen or signed. */

import { hashHeader } from "../../crypto/hashes.ts";
import { type BlockHash, type Epoch, Height, View } from "../../types/ids.ts";
import { timeoutPayload, VOTE_KINDS, type VotePayload } from "../../types/votes/vote.ts";
import { viewOf } from "../network/wire.ts";
import type { WireMessage } from "../trace/events.ts";
import type { StrategyMessage, Vote } from "./definition.ts";

const wires = new WeakMap<StrategyMessage, WireMessage>();
/** A broadcast passes the hooks once for each recipient, and a proposal's hash is costly. */
const views = new WeakMap<WireMessage, StrategyMessage>();

/** `currentView` is used for a message that belongs to no view. */
export function messageViewOf(wire: WireMessage, currentView: number): StrategyMessage {
  const view = viewOf(wire) || currentView;
  const known = views.get(wire);
  if (known?.view === view) return known;
  const message = Object.freeze(fieldsOf(wire, view));
  wires.set(message, wire);
  views.set(wire, message);
  return message;
}

/** Throws TypeError for anything but the result of `messageViewOf`. */
export function wireOf(message: StrategyMessage): WireMessage {
  const wire = wires.get(message);
  if (wire !== undefined) return wire;
  throw new TypeError("a message must come from a hook, signVote or signConflictingProposal; a copy has no signature");
}

/** Throws TypeError or RangeError. */
export function payloadOf(vote: Vote, epoch: Epoch): VotePayload {
  if (!VOTE_KINDS.includes(vote?.kind)) throw new TypeError(`signVote takes a kind of ${VOTE_KINDS.join(", ")}, not ${vote?.kind}`);
  const view = View.of(wholeNumber(vote.view, { name: "the view of a vote", min: 0, max: Number.MAX_SAFE_INTEGER }));
  if (vote.kind === "timeout") return timeoutPayload(epoch, view);
  const height = Height.of(wholeNumber(vote.height, { name: "the height of a vote", min: 0, max: Number.MAX_SAFE_INTEGER }));
  if (typeof vote.block !== "string" || !/^[0-9a-f]{64}$/.test(vote.block))
    throw new TypeError("the block of a vote must be 64 lower-case hex digits");
  return { kind: vote.kind, epoch, view, height, blockHash: vote.block as BlockHash };
}

export function wholeNumber(value: number, { name, min, max }: { readonly name: string; readonly min: number; readonly max: number }) {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} must be a whole number from ${min} to ${max}, not ${String(value)}`);
}

function fieldsOf(wire: WireMessage, currentView: number): StrategyMessage {
  switch (wire.type) {
    case "proposal": {
      const { header } = wire.proposal;
      const { view, height, proposer, parentHash: parent, transactionCount } = header;
      return { kind: "proposal", view, height, block: hashHeader(header), parent, proposer, transactionCount };
    }
    case "vote":
      return { ...voteOf(wire.vote.ballot), signer: wire.vote.validator };
    case "certificate":
      return { kind: "certificate", view: wire.certificate.ballot.view, vote: Object.freeze(voteOf(wire.certificate.ballot)) };
    default:
      return { kind: wire.type, view: currentView };
  }
}

const voteOf = ({ kind, view, height, blockHash }: VotePayload): Vote =>
  kind === "timeout" ? { kind, view } : { kind, view, height, block: blockHash };
