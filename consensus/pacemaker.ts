/** Deadlines of a view (R5). A proposal is due when there is work or at the heartbeat. The view times out 2Δ after that without a
 *  proposal, or 3Δ after that with one. `leader_times.ts` measures Δ and fixes both waits on entry (LT1 to LT4).
 *
 *  Deadlines are data, and timers only wake the machine. A timer is armed only if none fires early enough, and one that fires too early
 *  is armed again. So a stale timer does nothing, and a busy chain hardly touches its timers. All times are monotonic.
 *
 *  Far ahead of execution blocks must be empty, and more of them cannot replace missing commit votes. So the heartbeat slows down as the
 *  unfinalized chain grows. Otherwise a validator that withholds commit votes while another is down could grow that chain without bound. */

import { ValidatorIndex, View } from "../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import { NEAR_ROUND_TRIP_MS } from "./distance.ts";
import type { ConsensusConfig, ConsensusTimer, LeaderStatus } from "./interface.ts";
import { LeaderTimes, type Turn, type TurnEnd } from "./leader_times.ts";

/** The resend interval backs off up to this multiple of `resendMs`. */
export const RESEND_BACK_OFF_MAX = 8;
/** The heartbeat interval doubles for each run of this many unfinalized blocks, up to the maximum below. */
export const UNFINAL_HEIGHTS_PACED = EXECUTION_LAG_MAX;
export const PACED_HEARTBEAT_MS_MAX = 60_000;
/** An idle leader proposes at most this long after the first of a run of fast blocks, which are finalized without a commit certificate
 *  (CC). Older light clients can verify only a CC, and an empty block always gets one (FF14). */
export const FAST_RUN_MS_MAX = 2_000;

export interface ViewEntry {
  readonly nowMs: number;
  readonly view: View;
  readonly leader: ValidatorIndex;
  /** start: no view has ended, and the current one begins anew. */
  readonly by: TurnEnd["by"] | "start";
}

export interface Pacemaker {
  enterView(entry: ViewEntry): void;
  setWork(isAvailable: boolean, nowMs: number): void;
  /** The first proposal of the view has arrived. */
  noteProposal(nowMs: number): void;
  /** A validator has sent us its own proposal. It counts only if that view has already failed for lack of it. */
  noteLateProposal: LeaderTimes["noteLateProposal"];
  /** A validator has sent us a certificate over its own link. */
  noteForwarded: LeaderTimes["noteForwarded"];
  /** A block was certified or finalized: restarts the heartbeat and the resend interval. */
  noteProgress(nowMs: number): void;
  /** Call with each new highest QC, to track how long the chain has had only fast blocks. */
  noteHighestQuorum(quorum: { readonly isFast: boolean; readonly nowMs: number }): void;
  /** Sets the highest certified height − the final height, which slows the heartbeat. */
  setUnfinal(heights: number): void;
  /** A vote or request was sent: the next resend waits a full interval. */
  noteSent(nowMs: number): void;
  noteResend(nowMs: number): void;
  isDistant(leader: ValidatorIndex): boolean;
  /** When the leader should propose, and when followers begin to wait for it. */
  readonly proposalDueMs: number;
  /** When we give up on the view. */
  readonly deadlineMs: number;
  readonly resendDueMs: number;
  readonly enteredAtMs: number;
  /** Returns the delay to arm `timer` with, or undefined when it is armed early enough already. */
  arm(timer: ConsensusTimer, atMs: number, nowMs: number): number | undefined;
  fired(timer: ConsensusTimer): void;
  readonly deltaMs: number;
  readonly turn: Turn;
  readonly leaders: readonly LeaderStatus[];
  readonly consecutiveTimeouts: number;
}

export function createPacemaker(config: ConsensusConfig, weights: readonly number[]): Pacemaker {
  return new ViewPacemaker(config, weights);
}

class ViewPacemaker implements Pacemaker {
  enteredAtMs = 0;
  turn: Turn;
  consecutiveTimeouts = 0;
  readonly #config: ConsensusConfig;
  readonly #armed = new Map<ConsensusTimer, number>();
  readonly #times: LeaderTimes;
  #resendRounds = 0;
  /** The proposal delay for the current view. */
  #proposeDelayMs: number;
  #progressAtMs = 0;
  /** The last signature or request, first or repeated. */
  #sentAtMs = 0;
  #workSinceMs: number | undefined;
  #unfinalHeights = 0;
  /** When an idle leader proposes a block to end a run of fast blocks. Infinite outside such a run. */
  #ordinaryDueMs = Number.POSITIVE_INFINITY;
  #isProposalDue = false;
  /** When the proposal was due or seen, whichever was first; fixed once it is seen. */
  #proposedAtMs: number | undefined;

  constructor(config: ConsensusConfig, weights: readonly number[]) {
    this.#config = config;
    this.#proposeDelayMs = config.proposeDelayMs;
    this.#times = new LeaderTimes(weights, config);
    this.turn = this.#times.begin(View.ZERO, ValidatorIndex.of(0));
  }

  enterView({ nowMs, view, leader, by }: ViewEntry): void {
    if (by !== "start")
      this.#times.end(this.turn, { by, sinceMs: this.proposalDueMs, nowMs, hasProposal: this.#proposedAtMs !== undefined });
    this.turn = this.#times.begin(view, leader);
    this.consecutiveTimeouts = by === "TC" || by === "KC" ? this.consecutiveTimeouts + 1 : 0;
    this.enteredAtMs = nowMs;
    this.#proposeDelayMs = this.#config.proposeDelayMs;
    this.#proposedAtMs = undefined;
    // A certificate of keep votes (KC) does not finalize its block, and only a child can. So the next proposal is due even without work
    // (FF8).
    this.#isProposalDue = by === "KC";
    this.#resendRounds = 0;
  }

  setWork(isAvailable: boolean, nowMs: number): void {
    if (!isAvailable) this.#workSinceMs = undefined;
    else this.#workSinceMs ??= nowMs;
  }

  noteProposal(nowMs: number): void {
    this.#proposedAtMs ??= Math.min(nowMs, this.proposalDueMs);
  }

  noteLateProposal(...late: Parameters<Pacemaker["noteLateProposal"]>): void {
    this.#times.noteLateProposal(...late);
  }

  noteForwarded(...forwarded: Parameters<Pacemaker["noteForwarded"]>): void {
    this.#times.noteForwarded(...forwarded);
  }

  noteProgress(nowMs: number): void {
    this.#progressAtMs = nowMs;
    this.#resendRounds = 0;
  }

  noteHighestQuorum({ isFast, nowMs }: Parameters<Pacemaker["noteHighestQuorum"]>[0]): void {
    this.#ordinaryDueMs = isFast ? Math.min(this.#ordinaryDueMs, nowMs + FAST_RUN_MS_MAX) : Number.POSITIVE_INFINITY;
  }

  setUnfinal(heights: number): void {
    this.#unfinalHeights = heights;
  }

  noteSent(nowMs: number): void {
    this.#sentAtMs = nowMs;
  }

  noteResend(nowMs: number): void {
    this.#sentAtMs = nowMs;
    this.#resendRounds++;
  }

  /** With pending work a proposal is due after proposeDelayMs; an idle chain waits for the heartbeat, unless that is already
   *  overdue, as after a view that timed out. */
  get proposalDueMs(): number {
    if (this.#proposedAtMs !== undefined) return this.#proposedAtMs;
    if (this.#isProposalDue) return this.enteredAtMs;
    const heartbeatAtMs = Math.max(this.enteredAtMs, this.#progressAtMs + pacedHeartbeatMs(this.#unfinalHeights, this.#config));
    if (this.#workSinceMs === undefined) return Math.min(heartbeatAtMs, Math.max(this.enteredAtMs, this.#ordinaryDueMs));
    return Math.min(heartbeatAtMs, Math.max(this.enteredAtMs + this.#proposeDelayMs, this.#workSinceMs));
  }

  get deadlineMs(): number {
    return this.proposalDueMs + (this.#proposedAtMs === undefined ? this.turn.proposalWaitMs : this.turn.quorumWaitMs);
  }

  get deltaMs(): number {
    return this.turn.deltaMs;
  }

  isDistant(leader: ValidatorIndex): boolean {
    return (this.#times.meanMsOf(leader) ?? 0) > this.turn.usualMs + NEAR_ROUND_TRIP_MS;
  }

  get leaders(): readonly LeaderStatus[] {
    return this.#times.status;
  }

  get resendDueMs(): number {
    const sinceMs = Math.max(this.enteredAtMs, this.#progressAtMs, this.#sentAtMs);
    return sinceMs + this.#config.resendMs * Math.min(RESEND_BACK_OFF_MAX, 2 ** this.#resendRounds);
  }

  arm(timer: ConsensusTimer, atMs: number, nowMs: number): number | undefined {
    const armedMs = this.#armed.get(timer);
    if (armedMs !== undefined && armedMs <= atMs) return undefined;
    this.#armed.set(timer, atMs);
    return Math.max(0, Math.ceil(atMs - nowMs));
  }

  fired(timer: ConsensusTimer): void {
    this.#armed.delete(timer);
  }
}

function pacedHeartbeatMs(unfinalHeights: number, { heartbeatMs }: ConsensusConfig): number {
  const doublings = Math.floor(unfinalHeights / UNFINAL_HEIGHTS_PACED);
  return Math.max(heartbeatMs, Math.min(PACED_HEARTBEAT_MS_MAX, heartbeatMs * 2 ** doublings));
}
