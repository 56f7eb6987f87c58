/** Deadlines of a view (R5). A proposal is due when there is work or at the heartbeat. The view times out 2Δ after that without a
 *  proposal, or 3Δ after that with one. Δ is measured, backs off with lost views, and is fixed for a view on entry.
 *
 *  Deadlines are data, and timers only wake the machine. A timer is armed only if none fires early enough, and one that fires too early
 *  is armed again. So a stale timer does nothing, and a busy chain hardly touches its timers (failure 8). All times are monotonic.
 *
 *  Blocks above the execution lag are empty, and more of them cannot make up for missing commit votes. So the heartbeat slows down as the
 *  unfinalized chain grows. Otherwise a validator that withholds commit votes while another is down could grow that chain without bound. */

import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import { backedOffDeltaMs, type DelayEstimate, deltaMsOf, measureDelay, NO_ESTIMATE } from "./delay_estimate.ts";
import type { ConsensusConfig, ConsensusTimer } from "./interface.ts";

/** The resend interval backs off to this multiple. */
export const RESEND_BACK_OFF_MAX = 8;
/** The heartbeat interval doubles for each run of this many unfinalized blocks, up to the maximum below. */
export const UNFINAL_HEIGHTS_PACED = EXECUTION_LAG_MAX;
export const PACED_HEARTBEAT_MS_MAX = 60_000;
/** FF14: an idle view proposes this long after the first of a run of fast blocks. That block is empty, so it gets a CC. */
export const FAST_RUN_MS_MAX = 2_000;
const PROPOSAL_DELTAS = 2;
const VIEW_DELTAS = 3;

export interface Pacemaker {
  /** `isProposalDue`: also without work, since only a child can make a kept block final (FF8). */
  enterView(entry: { readonly nowMs: number; readonly isLost: boolean; readonly isProposalDue?: boolean }): void;
  setWork(isAvailable: boolean, nowMs: number): void;
  /** The first proposal of the view has arrived. */
  noteProposal(nowMs: number): void;
  /** QC of the current view: measures Δ. */
  noteQuorum(nowMs: number): void;
  /** A block was certified or finalized: restarts the heartbeat and the resend interval. */
  noteProgress(nowMs: number): void;
  /** The kind of a new highest QC. */
  noteHighestQuorum(quorum: { readonly isFast: boolean; readonly nowMs: number }): void;
  /** Heights from the last final block to the highest certified one. */
  setUnfinal(heights: number): void;
  /** A vote or request was sent: the next resend waits a full interval. */
  noteSent(nowMs: number): void;
  noteResend(nowMs: number): void;
  /** When the leader should propose, and when followers begin to wait for it. */
  readonly proposalDueMs: number;
  /** When the view is given up. */
  readonly deadlineMs: number;
  readonly resendDueMs: number;
  readonly enteredAtMs: number;
  /** Returns the delay to arm `timer` with, or undefined when it is armed early enough already. */
  arm(timer: ConsensusTimer, atMs: number, nowMs: number): number | undefined;
  fired(timer: ConsensusTimer): void;
  readonly deltaMs: number;
  readonly consecutiveTimeouts: number;
}

export function createPacemaker(config: ConsensusConfig): Pacemaker {
  return new Clockwork(config);
}

class Clockwork implements Pacemaker {
  enteredAtMs = 0;
  /** Δ for the current view. */
  deltaMs: number;
  consecutiveTimeouts = 0;
  readonly #config: ConsensusConfig;
  readonly #armed = new Map<ConsensusTimer, number>();
  #estimate: DelayEstimate = NO_ESTIMATE;
  #resendRounds = 0;
  /** The proposal delay for the current view. */
  #proposeDelayMs: number;
  #progressAtMs = 0;
  /** The last signature or request, first or repeated. */
  #sentAtMs = 0;
  #workSinceMs: number | undefined;
  #unfinalHeights = 0;
  #ordinaryDueMs = Number.POSITIVE_INFINITY;
  #isProposalDue = false;
  /** When the proposal was due or seen, whichever was first; fixed once it is seen. */
  #proposedAtMs: number | undefined;

  constructor(config: ConsensusConfig) {
    this.#config = config;
    this.#proposeDelayMs = config.proposeDelayMs;
    this.deltaMs = deltaMsOf(NO_ESTIMATE, config);
  }

  enterView({ nowMs, isLost, isProposalDue = false }: Parameters<Pacemaker["enterView"]>[0]): void {
    const config = this.#config;
    this.consecutiveTimeouts = isLost ? this.consecutiveTimeouts + 1 : 0;
    this.deltaMs = backedOffDeltaMs(deltaMsOf(this.#estimate, config), this.consecutiveTimeouts, config);
    this.enteredAtMs = nowMs;
    this.#proposeDelayMs = config.proposeDelayMs;
    this.#proposedAtMs = undefined;
    this.#isProposalDue = isProposalDue;
    this.#resendRounds = 0;
  }

  setWork(isAvailable: boolean, nowMs: number): void {
    if (!isAvailable) this.#workSinceMs = undefined;
    else this.#workSinceMs ??= nowMs;
  }

  noteProposal(nowMs: number): void {
    this.#proposedAtMs ??= Math.min(nowMs, this.proposalDueMs);
  }

  noteQuorum(nowMs: number): void {
    if (this.#proposedAtMs === undefined) return;
    const [sampleMs, viewMs] = [nowMs - this.#proposedAtMs, VIEW_DELTAS * this.deltaMs];
    // A late QC shows that the timeout was too short, but not by how much: it may have waited for a validator that was down.
    if (sampleMs > viewMs && this.#estimate.meanMs === undefined) this.#estimate = { meanMs: this.deltaMs, deviationMs: 0 };
    this.#estimate = measureDelay(this.#estimate, Math.min(sampleMs, viewMs), this.#config);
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

  /** With pending work a proposal is due after proposeDelayMs; an idle chain waits for the heartbeat. After a failed view the heartbeat
   *  is overdue, so there is no wait. */
  get proposalDueMs(): number {
    if (this.#proposedAtMs !== undefined) return this.#proposedAtMs;
    if (this.#isProposalDue) return this.enteredAtMs;
    const heartbeatAtMs = Math.max(this.enteredAtMs, this.#progressAtMs + pacedHeartbeatMs(this.#unfinalHeights, this.#config));
    if (this.#workSinceMs === undefined) return Math.min(heartbeatAtMs, Math.max(this.enteredAtMs, this.#ordinaryDueMs));
    return Math.min(heartbeatAtMs, Math.max(this.enteredAtMs + this.#proposeDelayMs, this.#workSinceMs));
  }

  get deadlineMs(): number {
    return this.proposalDueMs + this.deltaMs * (this.#proposedAtMs === undefined ? PROPOSAL_DELTAS : VIEW_DELTAS);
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
