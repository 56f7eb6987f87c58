/** Once, as leader: sends its block with a corrupted copy of a widely known certificate to all honest validators but one, helps them
 *  certify it, and falls silent permanently. Holders of the certificate notice nothing, since R3 drops known vote payloads unverified. The
 *  excluded validator must still get the block from them in a form that it accepts (R7), or the rest is no quorum. */

import type { ValidatorIndex } from "../../types/ids.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { isVote } from "../trace/vote_kinds.ts";
import type { ByzantineContext, Strategy, UnsignedProposal } from "./strategy.ts";
import { honestOf, unchanged } from "./vote_payloads.ts";

interface Poisoning {
  readonly view: number;
  readonly leftOut: ValidatorIndex;
  hasVoted: boolean;
}

/** Waits out the first views, which offer little to corrupt and nothing to halt. */
const VIEW_MIN = 6;

export function createPoisonedProposal(): Strategy {
  let done: Poisoning | undefined;
  return {
    beforeProposal(proposal, context) {
      const { view } = proposal.header;
      if (done !== undefined) return [];
      const honest = honestOf(context);
      if (view < VIEW_MIN || honest.length < 2 || proposal.parentCertificate === undefined || !context.acts(view)) return [proposal];
      done = { view, leftOut: context.stream.pick(honest), hasVoted: false };
      context.note(view, `spoils what everybody holds, leaves out ${done.leftOut}, and falls silent`);
      return [poison(proposal, proposal.parentCertificate, context)];
    },
    onSend(message, { to }) {
      if (done === undefined) return unchanged(message);
      return message.type === "proposal" && message.proposal.header.view === done.view && to !== done.leftOut ? unchanged(message) : [];
    },
    onReceive(message, from, context) {
      if (done === undefined || done.hasVoted || message.type !== "vote" || message.vote.validator !== from) return [message];
      const { ballot } = message.vote;
      if (!isVote(ballot.kind) || ballot.view !== done.view || context.byzantineValidators.includes(from)) return [message];
      done.hasVoted = true;
      const vote = context.signVote(ballot);
      for (const to of honestOf(context)) if (to !== done.leftOut) context.send(to, { type: "vote", vote }, 0);
      return [message];
    },
  };
}

/** Keeps the header, and so the hash, and keeps the QC's vote payload, so that the QC is recognised as known. */
function poison(proposal: UnsignedProposal, parent: Certificate, { stream }: ByzantineContext): UnsignedProposal {
  const isSignature = stream.chance(0.5);
  const bytes = (isSignature ? parent.signature : parent.signers).slice();
  const at = isSignature ? stream.below(bytes.length) : 0;
  bytes[at] = (bytes[at] as number) ^ 1;
  return { ...proposal, parentCertificate: isSignature ? { ...parent, signature: bytes } : { ...parent, signers: bytes } };
}
