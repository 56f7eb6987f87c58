/** Votes and commit-votes for several blocks of one view, and signs commit votes together with timeouts. It either echoes each
 *  validator's own choice (mirror.ts) or sends two ballots to everybody. R2, R4 and R5 keep honest validators from following, and R12
 *  turns the pairs into evidence. With W/3 or more of the weight in this strategy, agreement breaks. */

import type { BlockHash } from "../../types/ids.ts";
import type { Ballot } from "../../types/votes/vote.ts";
import { type ActLedger, createActLedger } from "./act_ledger.ts";
import { honestOf, isConspiracy, voteFor, withKind } from "./ballots.ts";
import { inventHash } from "./inventions.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";
import { createMirror } from "./mirror.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";

const VIEWS_MAX = 64;
const BLOCKS_PER_VIEW_MAX = 4;
/** Share of views in which a lone Byzantine validator shows both ballots to everybody instead of one to each side. */
const OPEN_CHANCE = 0.6;

interface Memory {
  readonly acts: ActLedger;
  /** Votable blocks of a view, as their Vote ballots. */
  readonly blocks: FifoMap<number, Ballot[]>;
  readonly isOpen: FifoMap<number, boolean>;
}

export function createDoubleVote(): Strategy {
  const memory: Memory = { acts: createActLedger(), blocks: createFifoMap(VIEWS_MAX), isOpen: createFifoMap(VIEWS_MAX) };
  const { acts } = memory;
  const mirror = createMirror(acts);
  return {
    beforeVote(ballot, context) {
      acts.noteMachine(ballot);
      if (isConspiracy(context) || !context.acts(ballot.view) || !isOpenView(memory, ballot.view, context)) return [ballot];
      const second = contradictionOf(ballot, memory, context);
      if (acts.hasSigned(second)) return [ballot];
      acts.noteOwn(second);
      context.note(ballot.view, `signs ${second.kind} next to ${ballot.kind}`);
      return [ballot, second];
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

/** A ballot that an honest validator never signs together with `ballot`. */
function contradictionOf(ballot: Ballot, { blocks, acts }: Memory, context: ByzantineContext): Ballot {
  const known = (blocks.get(ballot.view) ?? []).find(({ blockHash }) => blockHash !== ballot.blockHash);
  switch (ballot.kind) {
    case "vote":
    case "fastVote":
      return known ?? { ...ballot, blockHash: inventHash<BlockHash>(context.stream) };
    case "keep":
      return withKind(ballot, "commit");
    case "commit":
      return withKind(ballot, "timeout");
    case "timeout": {
      const voted = acts.signedIn(ballot.view).find(({ kind }) => kind === "vote") ?? known;
      const height = context.status.finalHeight;
      return voted === undefined
        ? { ...ballot, kind: "commit", height, blockHash: inventHash<BlockHash>(context.stream) }
        : withKind(voted, "commit");
    }
  }
}

/** Votes for every further block of a current or past view, whoever proposed it. */
function voteForAll({ blocks, acts }: Memory, ballot: Ballot, context: ByzantineContext): void {
  const known = blocks.ensure(ballot.view, () => []);
  if (known.length >= BLOCKS_PER_VIEW_MAX || known.some(({ blockHash }) => blockHash === ballot.blockHash)) return;
  known.push(ballot);
  // When colluding, each side gets only the votes for its own branch, which that side's votes identify.
  if (isConspiracy(context) || !acts.contradicts(ballot) || !context.acts(ballot.view)) return;
  acts.noteOwn(ballot);
  context.note(ballot.view, "votes for one more block of the view");
  const vote = context.signVote(ballot);
  for (const to of honestOf(context)) context.send(to, { type: "vote", vote }, 0);
}
