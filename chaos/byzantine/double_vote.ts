/** Votes and commit-votes for several blocks of one view, and signs commit votes together with timeouts. It either echoes each
 *  validator's own choice (mirror.ts) or sends two vote payloads to everybody. R2, R4 and R5 keep honest validators from following, and R12
 *  turns the pairs into evidence. With W/3 or more of the weight in this strategy, agreement breaks. */

import type { BlockHash } from "../../types/ids.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { type ActLedger, createActLedger } from "./act_ledger.ts";
import { inventHash } from "./inventions.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";
import { createMirror } from "./mirror.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, isConspiracy, voteFor, withKind } from "./vote_payloads.ts";

const VIEWS_MAX = 64;
const BLOCKS_PER_VIEW_MAX = 4;
/** Share of views in which a lone Byzantine validator shows both vote payloads to everybody instead of one to each side. */
const OPEN_CHANCE = 0.6;

interface Memory {
  readonly acts: ActLedger;
  /** Votable blocks of a view, as their Vote payloads. */
  readonly blocks: FifoMap<number, VotePayload[]>;
  readonly isOpen: FifoMap<number, boolean>;
}

export function createDoubleVote(): Strategy {
  const memory: Memory = { acts: createActLedger(), blocks: createFifoMap(VIEWS_MAX), isOpen: createFifoMap(VIEWS_MAX) };
  const { acts } = memory;
  const mirror = createMirror(acts);
  return {
    beforeVote(payload, context) {
      acts.noteMachine(payload);
      if (isConspiracy(context) || !context.acts(payload.view) || !isOpenView(memory, payload.view, context)) return [payload];
      const second = contradictionOf(payload, memory, context);
      if (acts.hasSigned(second)) return [payload];
      acts.noteOwn(second);
      context.note(payload.view, `signs ${second.kind} next to ${payload.kind}`);
      return [payload, second];
    },
    onSend(message, route, context) {
      const isOpen = message.type === "vote" && memory.isOpen.get(message.vote.ballot.view) === true;
      return isOpen ? [{ message, delayMs: 0 }] : mirror.onSend(message, route, context);
    },
    onReceive(message, from, context) {
      if (message.type === "proposal") voteForAll(memory, voteFor(message.proposal.header, context), context);
      return mirror.onReceive(message, from, context);
    },
  };
}

function isOpenView({ isOpen }: Memory, view: number, context: ByzantineContext): boolean {
  return isOpen.ensure(view, () => context.stream.chance(OPEN_CHANCE));
}

/** A vote payload that an honest validator never signs together with `ballot`. */
function contradictionOf(payload: VotePayload, { blocks, acts }: Memory, context: ByzantineContext): VotePayload {
  const known = (blocks.get(payload.view) ?? []).find(({ blockHash }) => blockHash !== payload.blockHash);
  switch (payload.kind) {
    case "vote":
    case "fastVote":
      return known ?? { ...payload, blockHash: inventHash<BlockHash>(context.stream) };
    case "keep":
      return withKind(payload, "commit");
    case "commit":
      return withKind(payload, "timeout");
    case "timeout": {
      const voted = acts.signedIn(payload.view).find(({ kind }) => kind === "vote") ?? known;
      const height = context.status.finalHeight;
      return voted === undefined
        ? { ...payload, kind: "commit", height, blockHash: inventHash<BlockHash>(context.stream) }
        : withKind(voted, "commit");
    }
  }
}

/** Votes for every further block of a current or past view, whoever proposed it. */
function voteForAll({ blocks, acts }: Memory, payload: VotePayload, context: ByzantineContext): void {
  const known = blocks.ensure(payload.view, () => []);
  if (known.length >= BLOCKS_PER_VIEW_MAX || known.some(({ blockHash }) => blockHash === payload.blockHash)) return;
  known.push(payload);
  // When colluding, each side gets only the votes for its own branch, which that side's votes identify.
  if (isConspiracy(context) || !acts.contradicts(payload) || !context.acts(payload.view)) return;
  acts.noteOwn(payload);
  context.note(payload.view, "votes for one more block of the view");
  const vote = context.signVote(payload);
  for (const to of honestOf(context)) context.send(to, { type: "vote", vote }, 0);
}
