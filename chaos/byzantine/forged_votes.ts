/** Forges other validators' votes, timeouts, certificates and proposals, with signatures that are random, copied from other vote payloads,
 *  or its own. R11: a relayed vote is verified before it takes a slot. R12: evidence needs two valid signatures. R5: a leader's Timeout
 *  counts only if the leader signed it. The strategy has only its own key, so no forgery may ever pass. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import { type BlockHash, Height, TimestampMs, type ValidatorIndex, View } from "../../types/ids.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import { type SignedVote, timeoutPayload, type VotePayload } from "../../types/votes/vote.ts";
import type { WireMessage } from "../trace/events.ts";
import { inventBlsSignature, inventCertificate, inventEd25519Signature, inventHash } from "./inventions.ts";
import { createSample, type Sample } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf, payloadFor, sampleKind } from "./vote_payloads.ts";

interface Seen {
  readonly votes: Sample<SignedVote>;
  readonly proposals: Sample<Proposal>;
}

const FORGERIES_MIN = 4;
const FORGERIES_MAX = 16;

export function createForgedVotes(): Strategy {
  const seen: Seen = { votes: createSample({ earlyMax: 16, lateMax: 64 }), proposals: createSample({ earlyMax: 4, lateMax: 12 }) };
  const forgeSome = (view: number, context: ByzantineContext): void => {
    const targets = othersOf(context);
    if (targets.length === 0 || !context.acts(view)) return;
    const count = context.stream.between(FORGERIES_MIN, FORGERIES_MAX);
    for (let index = 0; index < count; index++) {
      const to = context.stream.pick(targets);
      context.send(to, forgedMessage(View.of(view), seen, context), context.stream.below(30));
    }
    context.note(view, `forges ${count} messages of others`);
  };
  return {
    onReceive(message, from, context) {
      // Keeps only votes that come from their signer, not its own forgeries that another Byzantine validator sends back.
      if (message.type === "vote" && message.vote.validator === from) seen.votes.add(message.vote);
      if (message.type === "proposal" && message.proposal.header.proposer === from) {
        seen.proposals.add(message.proposal);
        forgeSome(message.proposal.header.view, context);
      }
      return [message];
    },
    onView: forgeSome,
  };
}

function forgedMessage(view: View, seen: Seen, context: ByzantineContext): WireMessage {
  const { stream } = context;
  switch (stream.below(8)) {
    case 0:
      return { type: "certificate", certificate: forgedCertificate(payloadIn(view, seen, context), context) };
    case 1: {
      const model = seen.proposals.pickLate(stream);
      if (model !== undefined && model.header.proposer !== context.self)
        return { type: "proposal", proposal: forgedProposal(model, view, context) };
      return { type: "vote", vote: forgedVote(payloadIn(view, seen, context), seen, context) };
    }
    case 2:
      // The leader's own Timeout would end the view (R5).
      return { type: "vote", vote: forgedVoteOf(context.status.leader, timeoutPayload(context.status.epoch, view), { seen, context }) };
    default:
      return { type: "vote", vote: forgedVote(payloadIn(view, seen, context), seen, context) };
  }
}

function payloadIn(view: View, seen: Seen, context: ByzantineContext): VotePayload {
  const { stream, status } = context;
  if (stream.chance(0.3)) return timeoutPayload(context.status.epoch, view);
  const kind = sampleKind(context);
  const real = seen.proposals.pickLate(stream);
  if (real !== undefined && stream.chance(0.6)) return payloadFor(kind, real.header);
  return { kind, epoch: context.status.epoch, view, height: Height.next(status.finalHeight), blockHash: inventHash<BlockHash>(stream) };
}

function forgedVote(ballot: VotePayload, seen: Seen, context: ByzantineContext): SignedVote {
  return forgedVoteOf(context.stream.pick(othersOf(context)), ballot, { seen, context });
}

/** Forges a vote in the name of `named`, whose key it lacks. If that is this validator, another victim is picked. */
function forgedVoteOf(
  named: ValidatorIndex,
  ballot: VotePayload,
  { seen, context }: { readonly seen: Seen; readonly context: ByzantineContext },
): SignedVote {
  const { stream } = context;
  const victim = named === context.self ? stream.pick(othersOf(context)) : named;
  switch (stream.below(4)) {
    case 0:
      return { ballot, validator: victim, signature: inventBlsSignature(stream) };
    case 1:
      return { ballot, validator: victim, signature: context.signVote(ballot).signature };
    case 2: {
      const reused = seen.votes.pick(stream);
      // A signature under its own vote payload would be a replay, not a forgery.
      const isForeign = reused !== undefined && (reused.validator !== victim || !isSameStatement(reused.ballot, ballot));
      return { ballot, validator: victim, signature: isForeign ? reused.signature.slice() : inventBlsSignature(stream) };
    }
    default: {
      // Adding our own signature makes it invalid for everybody.
      const model = seen.votes.pick(stream);
      const own = context.signVote(ballot).signature;
      const sum = model === undefined ? undefined : context.aggregate?.([model.signature, own]);
      return { ballot, validator: victim, signature: sum ?? own };
    }
  }
}

function forgedCertificate(ballot: VotePayload, context: ByzantineContext): ReturnType<typeof inventCertificate> {
  const { signature } = context.signVote(ballot);
  const all = inventCertificate(ballot, { count: context.count, signature });
  if (context.stream.chance(0.5)) return all;
  return { ...all, signers: Signers.of(othersOf(context)), signature: inventBlsSignature(context.stream) };
}

/** Another block in the name of a proposer who is not us. */
function forgedProposal(model: Proposal, view: View, context: ByzantineContext): Proposal {
  const { stream } = context;
  const isLater = view > model.header.view && stream.chance(0.5);
  const over = { view, height: Height.next(model.header.height), parentHash: hashHeader(model.header), parentView: model.header.view };
  const header = { ...model.header, timeMs: TimestampMs.plus(model.header.timeMs, stream.between(1, 5)), ...(isLater ? over : {}) };
  const forged = { ...model, header };
  switch (stream.below(3)) {
    case 0:
      return { ...forged, signature: inventEd25519Signature(stream) };
    case 1:
      return { ...forged, signature: model.signature.slice() };
    default:
      return { ...forged, signature: context.signProposal(forged).signature };
  }
}

function isSameStatement(left: VotePayload, right: VotePayload): boolean {
  return left.kind === right.kind && left.view === right.view && left.blockHash === right.blockHash;
}
