/** No double signing: an honest validator never equivocates, even across restarts. R1 one proposal per view, none after a timeout; R2 one
 *  vote per view, in the current view, none after a timeout; R4 one commit vote, only for the block voted for, never after a timeout; R5
 *  a timeout in the current view, never after a commit vote; R9 nothing at or below the last final view. FF2 one vote of either
 *  kind; FF4 no timeout after a fast vote, and a keep excludes what a timeout does. */

import type { FinalityEntry } from "../../engine/replica/interface.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { TraceEventOf, TraceEventType } from "../trace/events.ts";
import { outlastsPowerCut } from "../trace/lasting.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { isVote, VOTE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { holderOf, rootViewOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

/** What one validator signed in one view; hashes of blocks. */
interface SignedInView {
  proposed: string | undefined;
  voted: string | undefined;
  committed: string | undefined;
  isVoteFast: boolean;
  hasTimedOut: boolean;
  /** The life in which each block was last kept. */
  kept: Map<string, number> | undefined;
}

interface Signer {
  readonly views: RecentMap<number, SignedInView>;
  /** Counts its starts. */
  life: number;
  /** The last view entered since the validator started. */
  view: number;
  /** The machine knows a final block of this view, so it signs nothing there or below. */
  finalView: number;
  /** The value of `finalView` after the next write. A step may still sign what it decided before it learned of finality. */
  nextFinalView: number;
  /** The final height according to the CCs reported so far. Below it catch-up is running, and consensus, which does not know the fetched
   *  blocks yet, may still sign in their views. */
  provenHeight: number;
  /** View of the last final block on disk. */
  savedView: number;
  /** V4: the same for what is synced, and the final blocks above it, which a power cut may lose. Their records are then still there. */
  lastingView: number;
  unsynced: readonly Pick<FinalityEntry, "height" | "view">[];
}

const EVENTS: readonly TraceEventType[] = ["signedVote", "signedProposal", "enteredView", "finalized", "saved", "started"];

const reportViolation = reporterOf("signedOnce", "safety");

export function createSignedOnceChecker(cluster: Pick<CheckedCluster, "honest" | "weights" | "membership" | "window">): Checker {
  const { honest, weights } = cluster;
  const signers = weights.map(
    (): Signer => ({
      views: new RecentMap(VIEWS_MAX, cluster.window),
      life: 0,
      view: 0,
      finalView: rootViewOf(cluster),
      nextFinalView: 0,
      provenHeight: 0,
      savedView: 0,
      lastingView: rootViewOf(cluster),
      unsynced: [],
    }),
  );
  const hashOf = createHeaderHasher();

  function inView(signer: Signer, view: number): SignedInView {
    let signed = signer.views.get(view);
    if (signed === undefined) {
      signed = { proposed: undefined, voted: undefined, committed: undefined, isVoteFast: false, hasTimedOut: false, kept: undefined };
      signer.views.set(view, signed);
    }
    return signed;
  }

  function onProposal({ atUs, validator, proposal }: TraceEventOf<"signedProposal">): Violation | undefined {
    const signer = signers[validator] as Signer;
    const { view } = proposal.header;
    const hash = hashOf(proposal.header);
    const signed = inView(signer, view);
    if (signed.proposed === hash) return undefined;
    const refuse = (what: string): Violation =>
      reportViolation(atUs, [validator], `Validator ${validator} signed a proposal ${brief(hash)} in view ${view} ${what}.`);
    if (signed.proposed !== undefined) return refuse(`after its proposal ${brief(signed.proposed)} in the same view`);
    signed.proposed = hash;
    if (holderOf(cluster, proposal.header.proposer) !== validator)
      return refuse(`that names validator ${proposal.header.proposer} as proposer`);
    const givenUp = afterGivingUp(signed);
    return givenUp !== undefined ? refuse(givenUp) : faultOfView(signer, view, true, refuse);
  }

  function onVote({ atUs, validator, vote, isResend }: TraceEventOf<"signedVote">): Violation | undefined {
    const signer = signers[validator] as Signer;
    const { kind, view, blockHash } = vote.ballot;
    const what = kind === "timeout" ? "a timeout" : `a ${VOTE_NAMES[kind]} for ${brief(blockHash)}`;
    const refuse = (why: string): Violation =>
      reportViolation(atUs, [validator], `Validator ${validator} signed ${what} in view ${view} ${why}.`);
    if (holderOf(cluster, vote.validator) !== validator) return refuse(`in the name of validator ${vote.validator}`);
    const signed = inView(signer, view);
    const contradiction = contradictionOf(signed, vote.ballot);
    if (contradiction !== undefined) return refuse(contradiction);
    const isRepeated = note(signed, vote.ballot, signer.life);
    if (!isRepeated) return faultOfView(signer, view, kind !== "commit", refuse);
    return isResend ? undefined : refuse("once more, as if it had not signed that before");
  }

  function onFinalized({ validator, blocks }: TraceEventOf<"finalized">): void {
    const signer = signers[validator] as Signer;
    for (const { header, certificate } of blocks) {
      signer.provenHeight = Math.max(signer.provenHeight, certificate.ballot.height);
      if (header.height >= signer.provenHeight) signer.nextFinalView = Math.max(signer.nextFinalView, header.view);
    }
  }

  return {
    invariant: "signedOnce",
    interests: EVENTS,
    observe(event) {
      switch (event.type) {
        case "signedVote":
          return honest.has(event.validator) ? onVote(event) : undefined;
        case "signedProposal":
          return honest.has(event.validator) ? onProposal(event) : undefined;
        case "enteredView":
          (signers[event.validator] as Signer).view = event.view;
          return undefined;
        case "started":
          onStarted(signers[event.validator] as Signer, event);
          return undefined;
        case "saved":
          onSaved(signers[event.validator] as Signer, event);
          return undefined;
        case "finalized":
          onFinalized(event);
          return undefined;
        default:
          return undefined;
      }
    },
  };
}

function onStarted(signer: Signer, { finalHeight }: TraceEventOf<"started">): void {
  signer.life++;
  signer.view = signer.provenHeight = 0;
  signer.finalView = Math.max(signer.finalView, signer.savedView);
  if (signer.unsynced.some(({ height }) => height > finalHeight)) {
    const survivor = signer.unsynced.findLast(({ height }) => height <= finalHeight);
    signer.finalView = signer.nextFinalView = signer.savedView = survivor?.view ?? signer.lastingView;
  }
  noteSynced(signer);
}

function onSaved(signer: Signer, { durable }: TraceEventOf<"saved">): void {
  signer.finalView = Math.max(signer.finalView, signer.nextFinalView);
  signer.savedView = durable.finality.at(-1)?.view ?? signer.savedView;
  if (outlastsPowerCut(durable)) noteSynced(signer);
  else signer.unsynced = [...signer.unsynced, ...durable.finality];
}

function noteSynced(signer: Signer): void {
  signer.lastingView = Math.max(signer.lastingView, signer.savedView);
  signer.unsynced = [];
}

/** Returns whether the validator must know that it has signed this vote payload before. Keeps are not recorded, so a restart forgets
 *  them. */
function note(signed: SignedInView, { kind, blockHash }: VotePayload, life: number): boolean {
  const { hasTimedOut, voted, committed } = signed;
  if (kind === "timeout") {
    signed.hasTimedOut = true;
    return hasTimedOut;
  }
  if (kind === "keep") {
    const keptIn = signed.kept?.get(blockHash);
    signed.kept = (signed.kept ?? new Map<string, number>()).set(blockHash, life);
    return keptIn === life;
  }
  signed.isVoteFast ||= kind === "fastVote";
  signed[isVote(kind) ? "voted" : "committed"] = blockHash;
  return (isVote(kind) ? voted : committed) === blockHash;
}

function afterGivingUp({ hasTimedOut, kept }: SignedInView): string | undefined {
  return hasTimedOut || kept !== undefined ? `after its ${hasTimedOut ? "timeout" : "keep"} in that view` : undefined;
}

function contradictionOf(signed: SignedInView, payload: VotePayload): string | undefined {
  const { blockHash } = payload;
  const { voted, committed, isVoteFast } = signed;
  const givenUp = afterGivingUp(signed);
  switch (payload.kind) {
    case "vote":
    case "fastVote":
      if (voted !== undefined && voted !== blockHash) return `after its vote for ${brief(voted)} in the same view`;
      if (committed !== undefined && committed !== blockHash) return `after its commit vote for ${brief(committed)} in the same view`;
      if (voted === undefined) return givenUp;
      return isVoteFast === (payload.kind === "fastVote") ? undefined : "after its vote of the other kind in the same view";
    case "commit":
      if (givenUp !== undefined) return givenUp;
      if (committed !== undefined && committed !== blockHash) return `after its commit vote for ${brief(committed)} in the same view`;
      return voted !== undefined && voted !== blockHash ? `after its vote for another block, ${brief(voted)}, in that view` : undefined;
    case "timeout":
    case "keep":
      if (payload.kind === "timeout" && isVoteFast) return "after its fast vote in that view";
      return committed === undefined ? undefined : `after its commit vote for ${brief(committed)} in that view`;
  }
}

/** Checks the view of a new signature: R2 and R5 require the current view, and R9 a view above the last final one. */
function faultOfView(signer: Signer, view: number, isBoundToView: boolean, refuse: (why: string) => Violation): Violation | undefined {
  if (isBoundToView && signer.view !== view) return refuse(`while it was in view ${signer.view}`);
  return view <= signer.finalView
    ? refuse(`although its last final block is of view ${signer.finalView}, so that its records may be gone`)
    : undefined;
}
