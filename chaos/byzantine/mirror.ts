/** An equivocating voter that sends each honest validator a vote for whatever that validator votes for. The Byzantine validators of a run
 *  share what they know of everybody's branch, so all of them support each half of a split cluster. With W/3 or more of the weight, both
 *  halves reach a quorum; with less, no quorum forms twice (R2, R4, R5). It signs only with its own key. */

import type { ValidatorIndex } from "../../types/ids.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import type { MessageKind } from "../scenario/manifest.ts";
import type { WireMessage } from "../trace/events.ts";
import { isGivingUp, isVote } from "../trace/vote_kinds.ts";
import type { ActLedger } from "./act_ledger.ts";
import { createFifoMap, type FifoMap, sharedMapOf } from "./memory.ts";
import type { ByzantineContext, Outgoing } from "./strategy.ts";
import { isConspiracy, isSamePayload, unchanged, voteName, withKind } from "./vote_payloads.ts";

export interface Route {
  readonly to: ValidatorIndex;
  readonly kind: MessageKind;
  readonly view: number;
}

export interface Mirror {
  /** Plans which block `validator` shall see in the vote payload's view, before it has voted. */
  assign(validator: ValidatorIndex, payload: VotePayload, context: ByzantineContext): void;
  onSend(message: WireMessage, route: Route, context: ByzantineContext): readonly Outgoing[];
  /** Responds to a vote, and returns what the replica may see of the message. */
  onReceive(message: WireMessage, from: ValidatorIndex, context: ByzantineContext): readonly WireMessage[];
}

const BRANCHES_MAX = 4_096;
const SENT_MAX = 4_096;

export function createMirror(acts: ActLedger): Mirror {
  /** The vote payloads sent to each validator, and those received from each. */
  const sent = createFifoMap<string, true>(SENT_MAX);
  const observed = createFifoMap<string, true>(SENT_MAX);

  function signAnew(payload: VotePayload, to: ValidatorIndex, context: ByzantineContext): WireMessage {
    if (acts.contradicts(payload)) context.note(payload.view, `signs ${describe(payload)} for ${to}, against what it signed before`);
    acts.noteOwn(payload);
    sent.put(`${voteName(payload)}/${to}`, true);
    return { type: "vote", vote: context.signVote(payload) };
  }

  function sendOwnVote(message: WireMessage, payload: VotePayload, { route, context }: Leaving): readonly Outgoing[] {
    const theirs = branchOf(context, payload.view, route.to);
    const isTheirs = payload.kind === "timeout" || theirs === undefined || theirs.blockHash === payload.blockHash;
    if (isTheirs || !context.acts(payload.view)) {
      sent.put(`${voteName(payload)}/${route.to}`, true);
      return unchanged(message);
    }
    return unchanged(signAnew(isVote(payload.kind) ? theirs : withKind(theirs, payload.kind), route.to, context));
  }

  /** A repeated vote gets the response again: its sender is stuck, and the first response may be lost. */
  function answerVote(payload: VotePayload, from: ValidatorIndex, context: ByzantineContext): void {
    const name = `${voteName(payload)}/${from}`;
    const isAnswered = sent.has(name) && !observed.has(name);
    observed.put(name, true);
    // A replica with an FC signs no commit vote or keep that could be turned into one for the other branch.
    const isOtherBranch = acts.signedIn(payload.view).some(({ kind, blockHash }) => kind === "fastVote" && blockHash !== payload.blockHash);
    const isWorthIt = isConspiracy(context) || isOtherBranch || acts.contradicts(payload);
    if (!isWorthIt || isAnswered || !context.acts(payload.view)) return;
    context.send(from, signAnew(payload, from, context), 0);
  }

  return {
    assign(validator, payload, context) {
      learnBranch(context, validator, payload);
    },
    onSend(message, route, context) {
      if (context.byzantineValidators.includes(route.to)) return unchanged(message);
      if (message.type === "vote" && message.vote.validator === context.self) {
        return sendOwnVote(message, message.vote.ballot, { route, context });
      }
      const shown = isConspiracy(context) ? certificateShownBy(message) : undefined;
      if (shown === undefined || !isForeignTo(route.to, shown.ballot, context) || !context.acts(shown.ballot.view))
        return unchanged(message);
      context.note(shown.ballot.view, `keeps the other branch's ${message.type} from ${route.to}`);
      return [];
    },
    onReceive(message, from, context) {
      if (message.type !== "vote" || message.vote.validator !== from || context.byzantineValidators.includes(from))
        return acts.concealed(message, context);
      learnBranch(context, from, message.vote.ballot);
      answerVote(message.vote.ballot, from, context);
      return [message];
    },
  };
}

interface Leaving {
  readonly route: Route;
  readonly context: ByzantineContext;
}

/** What a message proves about a block: itself, or the QC of a proposal's parent. */
function certificateShownBy(message: WireMessage): Certificate | undefined {
  if (message.type === "certificate") return message.certificate;
  return message.type === "proposal" ? message.proposal.parentCertificate : undefined;
}

function isForeignTo(validator: ValidatorIndex, payload: VotePayload, context: ByzantineContext): boolean {
  const theirs = branchOf(context, payload.view, validator);
  return payload.kind !== "timeout" && theirs !== undefined && theirs.blockHash !== payload.blockHash;
}

/** What an honest validator voted for in a view is its branch there, whatever was planned; timeouts and keeps do not show it. */
function learnBranch(context: ByzantineContext, validator: ValidatorIndex, payload: VotePayload): void {
  if (isGivingUp(payload.kind)) return;
  const name = `${payload.view}/${validator}`;
  const branches = branchesOf(context);
  const known = branches.get(name);
  if (isVote(payload.kind)) branches.put(name, payload);
  else if (known === undefined || !isSamePayload(known, withKind(payload, known.kind))) branches.put(name, withKind(payload, "vote"));
}

function branchOf(context: ByzantineContext, view: number, validator: ValidatorIndex): VotePayload | undefined {
  return branchesOf(context).get(`${view}/${validator}`);
}

function branchesOf(context: ByzantineContext): FifoMap<string, VotePayload> {
  return sharedMapOf(context.shared, "branches", BRANCHES_MAX);
}

function describe({ kind, view, blockHash }: VotePayload): string {
  return kind === "timeout" ? `Timeout(${view})` : `${kind}(${view}, ${blockHash.slice(0, 8)})`;
}
