/** Colluding validators fork the chain without signing a pair of vote payloads that is evidence. Once, their leader proposes A to one half
 *  of the honest validators and B to the other. The first half gets their fast votes for A and nothing more. The second gets their keeps of
 *  B, and from then on a copy of each of its own vote payloads. From W/3 on that makes FC(A) and KC(B), which the checkers must attribute
 *  (FF6). */

import type { BlockHash, ValidatorIndex } from "../../types/ids.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { sharedMapOf } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { hashOf, laterBy } from "./variants.ts";
import { honestOf, unchanged, voteFor, withKind } from "./vote_payloads.ts";

interface Fork {
  readonly view: number;
  readonly finalHash: BlockHash;
}

const FORK = "keptFork";
/** On real processes the other colluders must have learned of the fork before the honest votes reach them. */
const SHARING_MS = 50;

const forkOf = ({ shared }: ByzantineContext): Fork | undefined => sharedMapOf<Fork>(shared, FORK, 1).get(FORK);

export function createKeptFork(): Strategy {
  return {
    beforeVote: (payload, context) => (payload.view >= (forkOf(context)?.view ?? Number.POSITIVE_INFINITY) ? [] : [payload]),
    beforeProposal(proposal, context) {
      const { header } = proposal;
      if (forkOf(context) !== undefined) return [];
      if (voteFor(header, context).kind !== "fastVote" || !context.acts(header.view)) return [proposal];
      sharedMapOf<Fork>(context.shared, FORK, 1).put(FORK, { view: header.view, finalHash: hashOf(proposal) });
      context.note(header.view, "proposes one block to finalize and one to keep");
      return [proposal, laterBy(proposal, 1)];
    },
    onSend(message, { to, view }, context) {
      const fork = forkOf(context);
      if (fork === undefined || (view > 0 && view < fork.view)) return unchanged(message);
      const isMeant = message.type === "proposal" && (hashOf(message.proposal) === fork.finalHash) === isInFirstHalf(to, context);
      if (isMeant) return [{ message, delayMs: SHARING_MS }];
      return message.type === "transactions" || message.type === "response" ? unchanged(message) : [];
    },
    onReceive(message, from, context) {
      const fork = forkOf(context);
      if (fork === undefined || message.type === "request") return [message];
      const reply =
        message.type === "vote" && honestOf(context).includes(from) ? replyTo(message.vote.ballot, from, fork, context) : undefined;
      if (reply !== undefined) context.send(from, { type: "vote", vote: context.signVote(reply) }, 0);
      return [];
    },
  };
}

function replyTo(payload: VotePayload, from: ValidatorIndex, fork: Fork, context: ByzantineContext): VotePayload | undefined {
  if (payload.view > fork.view) return isInFirstHalf(from, context) ? undefined : payload;
  if (payload.view < fork.view || payload.kind !== "fastVote") return undefined;
  return payload.blockHash === fork.finalHash ? payload : withKind(payload, "keep");
}

function isInFirstHalf(validator: ValidatorIndex, context: ByzantineContext): boolean {
  const honest = honestOf(context);
  return honest.indexOf(validator) < honest.length / 2;
}
