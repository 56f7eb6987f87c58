/** A bounded record, by view, of what a Byzantine validator has signed and which of it its honest replica knows. A strategy uses it to
 *  detect its own equivocations, and to hide what would stop its replica: a certificate with its signature on a vote payload that the
 *  replica never signed (failure 10). */

import type { Justification } from "../../types/blocks/block.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import type { WireMessage } from "../trace/events.ts";
import { areEvidence } from "../trace/vote_kinds.ts";
import { createFifoMap } from "./memory.ts";
import type { ByzantineContext } from "./strategy.ts";
import { voteName } from "./vote_payloads.ts";

export interface ActLedger {
  /** Records a vote payload that the honest replica signs. */
  noteMachine(ballot: VotePayload): void;
  /** The `beforeVote` of a strategy that lets the replica sign every vote payload: records the vote payload and returns it. */
  readonly passVote: (ballot: VotePayload) => readonly VotePayload[];
  /** Records a vote payload that the strategy signs. */
  noteOwn(ballot: VotePayload): void;
  /** Records and signs one. */
  sign(ballot: VotePayload, context: ByzantineContext): WireMessage;
  hasSigned(ballot: VotePayload): boolean;
  /** Did we sign something of this view that no honest validator signs together with `ballot`? */
  contradicts(ballot: VotePayload): boolean;
  /** Everything signed in a view. */
  signedIn(view: number): readonly VotePayload[];
  /** Filters `message` so that the replica does not learn that its key signed something without it. */
  concealed(message: WireMessage, context: ByzantineContext): readonly WireMessage[];
}

interface SignedView {
  readonly machine: Map<string, VotePayload>;
  readonly own: Map<string, VotePayload>;
}

const VIEWS_MAX = 256;
const VOTE_PAYLOADS_PER_VIEW_MAX = 64;

export function createActLedger(): ActLedger {
  const views = createFifoMap<number, SignedView>(VIEWS_MAX);
  const viewOf = (view: number): SignedView => views.ensure(view, () => ({ machine: new Map(), own: new Map() }));
  const note = (signed: Map<string, VotePayload>, ballot: VotePayload): void => {
    if (signed.size < VOTE_PAYLOADS_PER_VIEW_MAX) signed.set(voteName(ballot), ballot);
  };
  const signedIn = (view: number): readonly VotePayload[] => {
    const signed = views.get(view);
    return signed === undefined ? [] : [...signed.machine.values(), ...signed.own.values()];
  };
  const isUnknownVotePayload = (ballot: VotePayload): boolean => {
    const signed = views.get(ballot.view);
    const name = voteName(ballot);
    return signed?.own.has(name) === true && !signed.machine.has(name);
  };
  const isBehindItsBack = ({ ballot, signers }: Certificate, context: ByzantineContext): boolean =>
    isUnknownVotePayload(ballot) && Signers.has(signers, context.self);
  return {
    noteMachine: (ballot) => note(viewOf(ballot.view).machine, ballot),
    passVote(ballot) {
      note(viewOf(ballot.view).machine, ballot);
      return [ballot];
    },
    noteOwn: (ballot) => note(viewOf(ballot.view).own, ballot),
    sign(ballot, context) {
      note(viewOf(ballot.view).own, ballot);
      return { type: "vote", vote: context.signVote(ballot) };
    },
    hasSigned: (ballot) => signedIn(ballot.view).some((signed) => voteName(signed) === voteName(ballot)),
    contradicts: (ballot) => signedIn(ballot.view).some((signed) => areEvidence(signed, ballot)),
    signedIn,
    concealed(message, context) {
      if (message.type === "signatures") {
        const { held } = message;
        const votes = held.votes.filter(({ ballot }) => !isUnknownVotePayload(ballot));
        const certificates = held.certificates.filter((certificate) => !isBehindItsBack(certificate, context));
        return [{ ...message, held: { ...held, votes, certificates } }];
      }
      return certificatesIn(message).some((certificate) => isBehindItsBack(certificate, context)) ? [] : [message];
    },
  };
}

/** The certificates that the replica would learn from a message. For responses: those of single blocks, TCs, and proofs of finality. */
function certificatesIn(message: WireMessage): readonly Certificate[] {
  if (message.type === "certificate") return [message.certificate];
  if (message.type === "proposal") return justifying(message.proposal);
  if (message.type !== "response") return [];
  const { response } = message;
  if (response.type === "timeoutCertificates") return response.certificates;
  if (response.type === "block") return response.block === undefined ? [] : justifying(response.block);
  const proof = response.type === "headers" ? response.certificate : undefined;
  return proof === undefined ? [] : [proof];
}

function justifying({ parentCertificate, timeoutCertificates }: Justification): readonly Certificate[] {
  return parentCertificate === undefined ? timeoutCertificates : [parentCertificate, ...timeoutCertificates];
}
