/** Coverage points of one validator: what it signed in each view and between restarts, what it had recorded, and what it received. It
 *  remembers only the latest views. */

import { unreachable } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import type { PenaltyReason } from "../../types/sender.ts";
import type { SignedVote, VoteKind } from "../../types/votes/vote.ts";
import type { CoveragePoint } from "./coverage_points.ts";
import type { TraceEvent, TraceEventOf } from "./events.ts";
import { RecentMap } from "./recent_map.ts";
import { isGivingUp, isVote } from "./vote_kinds.ts";

export type Count = (point: CoveragePoint) => void;

export interface ValidatorCoverage {
  /** Everything that this validator did. */
  observe(event: Exclude<TraceEvent, TraceEventOf<"sent" | "delivered" | "phase" | "fault" | "submitted" | "answered">>): void;
  delivered(event: TraceEventOf<"delivered">): void;
  /** Called when the validator's pause ends. */
  resumed(): void;
}

/** Views, vote payloads and proposals remembered, each. */
const REMEMBERED_MAX = 512;

/** What a validator may sign in a view; with the view, a key. */
const SIGNED_KINDS = { vote: 0, commit: 1, timeout: 2, proposal: 3, fastVote: 4, keep: 5 } as const;
const keyOf = (view: number, kind: VoteKind | "proposal"): number => view * 6 + SIGNED_KINDS[kind];

export function createValidatorCoverage(index: number, count: Count): ValidatorCoverage {
  const state = new ValidatorState(index, count);
  return {
    observe: (event) => observe(state, event),
    delivered: (event) => {
      if (event.message.type === "proposal") state.proposalDelivered(event.message.proposal.header);
      else if (event.message.type === "vote") state.voteDelivered(event.message.vote);
    },
    resumed: () => {
      state.isFirstSinceResume = true;
    },
  };
}

function observe(state: ValidatorState, event: Parameters<ValidatorCoverage["observe"]>[0]): void {
  switch (event.type) {
    case "saved":
      return state.saved(event);
    case "signedVote":
      return state.signedVote(event);
    case "signedProposal":
      return state.signedProposal(event);
    case "enteredView":
      return state.enteredView(event);
    case "certificate":
      return state.certificate(event);
    case "finalized":
      return state.finalized(event);
    case "started":
      return state.started(event);
    case "stopped":
      return state.stopped(event);
    case "penalized":
      return state.penalized(event);
    case "dropped":
      if (event.refusal.code === "evicted") state.count("evictedFromPool");
      if (event.refusal.code === "expired") state.count("transactionExpired");
      return;
    case "snapshot":
      return state.count("snapshotTaken");
    case "refusedStart":
      return state.count("startRefused");
    case "ordered":
    case "executed":
    case "barrier":
    case "opened":
    case "validated":
    case "keyLive":
    case "certified":
    case "evidence":
    case "halted":
    case "diverged":
    case "inputDropped":
    case "epochBegan":
    case "signer":
    case "pruned":
    case "sizes":
    case "byzantineAct":
    case "bidMade":
    case "bundleSubmitted":
      return;
    default:
      return unreachable(event);
  }
}

class ValidatorState {
  readonly count: Count;
  isFirstSinceResume = false;
  readonly #index: number;
  /** For each signed key, the `life` (start count) in which it was last signed. */
  readonly #signed = new RecentMap<number, number>(REMEMBERED_MAX);
  /** For each key that is on disk but not signed yet, the `life` that saved it. */
  readonly #unsent = new RecentMap<number, number>(REMEMBERED_MAX);
  readonly #leftByTc = new RecentMap<number, boolean>(REMEMBERED_MAX);
  readonly #proposals = new RecentMap<number, BlockHeader>(REMEMBERED_MAX);
  readonly #payloads = new RecentMap<number, string>(REMEMBERED_MAX);
  #life = 0;
  #view = 0;
  #leader = -1;
  #enteredBy: TraceEventOf<"enteredView">["by"] = "start";
  #participatedIn = 0;
  #isObserver = false;
  #wasUpgraded = false;
  #lastFinalTimeMs = 0;
  #lastLostView = 0;
  #badSignatureIn: number | undefined;

  constructor(index: number, count: Count) {
    this.#index = index;
    this.count = count;
  }

  saved({ durable }: TraceEventOf<"saved">): void {
    for (const record of durable.records) {
      if (record.proposedHash !== ZERO_HASH) this.#recorded(keyOf(record.view, "proposal"));
      if (record.votedHash !== ZERO_HASH) this.#recorded(keyOf(record.view, record.isVoteFast === true ? "fastVote" : "vote"));
      if (record.committedHash !== ZERO_HASH) this.#recorded(keyOf(record.view, "commit"));
      if (record.hasTimedOut) this.#recorded(keyOf(record.view, record.isVoteFast === true ? "keep" : "timeout"));
    }
  }

  #recorded(key: number): void {
    if (!this.#signed.has(key) && !this.#unsent.has(key)) this.#unsent.set(key, this.#life);
  }

  signedVote({ vote, isResend }: TraceEventOf<"signedVote">): void {
    const { kind, view } = vote.ballot;
    if (this.isFirstSinceResume && kind === "timeout") this.count("timeoutRightAfterPause");
    this.isFirstSinceResume = false;
    if (kind === "timeout" && !isResend && this.#signed.has(keyOf(view, "vote"))) this.count("timeoutAfterVote");
    if (kind === "commit" && !isResend) this.#committed(view);
    if (kind !== "commit" && view > this.#participatedIn) this.#participatedIn = view;
    this.#sign(keyOf(view, kind));
  }

  #committed(view: number): void {
    if (this.#participatedIn > view) this.count("commitAfterNextViewBegan");
    if (this.#view >= view + 4) this.count("commitLongAfterView");
    if (this.#lastLostView > view) this.count("commitAfterLostViews");
  }

  signedProposal({ proposal }: TraceEventOf<"signedProposal">): void {
    const { view } = proposal.header;
    if (view > this.#participatedIn) this.#participatedIn = view;
    this.isFirstSinceResume = false;
    if (this.#sign(keyOf(view, "proposal"))) this.count("proposalRepeatedAfterRestart");
  }

  /** Records a signature. Returns whether it was signed or recorded before a restart. */
  #sign(key: number): boolean {
    const isRepeated = (this.#signed.get(key) ?? this.#unsent.get(key) ?? this.#life) < this.#life;
    if (isRepeated) this.count("repeatedAfterRestart");
    this.#unsent.delete(key);
    this.#signed.set(key, this.#life);
    return isRepeated;
  }

  enteredView({ view, by, leader }: TraceEventOf<"enteredView">): void {
    if (by !== "start") {
      if (view >= this.#view + 2) this.count("enteredFarAhead");
      if (by === "TC") {
        if (this.#enteredBy === "TC" && view === this.#view + 1) this.count("viewsLostInARow");
        this.#lastLostView = view - 1;
        this.#leftByTc.set(view - 1, true);
      }
    }
    this.#view = view;
    this.#leader = leader;
    this.#enteredBy = by;
  }

  certificate({ certificate }: TraceEventOf<"certificate">): void {
    const { kind, view } = certificate.ballot;
    if (isVote(kind) && this.#leftByTc.delete(view)) this.count("lateQcAfterTc");
    if (this.#badSignatureIn === undefined || view < this.#badSignatureIn) return;
    if (view === this.#badSignatureIn) this.count("quorumAfterBadSignature");
    this.#badSignatureIn = undefined;
  }

  finalized({ blocks }: TraceEventOf<"finalized">): void {
    if (this.#isObserver) this.count("observerFollows");
    let sameProof = 0;
    for (const [position, { header, certificate }] of blocks.entries()) {
      if (header.parentView > 0 && header.view > header.parentView + 1) this.count("skippedViewsFinal");
      if (header.timeMs === this.#lastFinalTimeMs + 1) this.count("blockTimeClamped");
      this.#lastFinalTimeMs = header.timeMs;
      sameProof = position > 0 && blocks[position - 1]?.certificate.ballot.view === certificate.ballot.view ? sameProof + 1 : 0;
      if (sameProof === 1) this.count("manyBlocksByOneCc");
    }
  }

  started({ life, isSigning, restoredHeight }: TraceEventOf<"started">): void {
    this.#life = life;
    this.#isObserver = !isSigning;
    this.#view = 0;
    // Finality may have advanced unseen while the validator was down, so block times are not compared across a restart.
    this.#lastFinalTimeMs = 0;
    if (restoredHeight !== undefined && restoredHeight > 0) this.count("restoredFromSnapshot");
    if (this.#wasUpgraded) this.count("upgraded");
    this.#wasUpgraded = false;
  }

  stopped({ why, lostWrites }: TraceEventOf<"stopped">): void {
    const isUnsent = this.#unsent.values().includes(this.#life);
    if (why === "crash" && isUnsent) this.count("restartBetweenRecordAndSend");
    if ((lostWrites ?? 0) > 0) this.count("unsyncedWriteLost");
    if (why === "crash" && this.#leader === this.#index) this.count("leaderCrashed");
    if (why === "diskFull") this.count("stoppedByFullDisk");
    this.#wasUpgraded = why === "upgrade";
    this.#badSignatureIn = undefined;
    this.isFirstSinceResume = false;
  }

  penalized({ reason, sender }: TraceEventOf<"penalized">): void {
    if (reason === "invalidSignature" && sender.type === "validator") this.#badSignatureIn = this.#view;
    const point = PENALTY_POINTS[reason];
    if (point !== undefined) this.count(point);
  }

  proposalDelivered(header: BlockHeader): void {
    const key = header.view * 64 + header.proposer;
    const first = this.#proposals.get(key);
    if (first === undefined) this.#proposals.set(key, header);
    else if (!isSameHeader(first, header)) this.count("twoProposalsDelivered");
  }

  voteDelivered({ ballot, validator }: SignedVote): void {
    // A timeout names no block, so two of one view are the same vote payload. Several keeps are allowed.
    if (isGivingUp(ballot.kind)) return;
    const key = keyOf(ballot.view, ballot.kind) * 64 + validator;
    const first = this.#payloads.get(key);
    if (first === undefined) this.#payloads.set(key, ballot.blockHash);
    else if (first !== ballot.blockHash) this.count("twoVotesDelivered");
  }
}

const PENALTY_POINTS: Readonly<Partial<Record<PenaltyReason, CoveragePoint>>> = {
  invalidCertificate: "badCertificateRefused",
  invalidProposal: "badProposalRefused",
  invalidBlock: "badProposalRefused",
  malformedMessage: "badMessageRefused",
  flood: "badMessageRefused",
  wrongResponse: "syncLieRefused",
  unsolicitedResponse: "syncLieRefused",
};

function isSameHeader(left: BlockHeader, right: BlockHeader): boolean {
  return (
    left.parentHash === right.parentHash && left.bodyRoot === right.bodyRoot && left.timeMs === right.timeMs && left.height === right.height
  );
}
