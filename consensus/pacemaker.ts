/** When things are due. R5: a proposal is due when there is work or the heartbeat comes; the view is given up 2Δ after that
 *  without a proposal, 3Δ after that with one. Δ is measured, backs off with lost views and is fixed for a view on entry.
 *
 *  Deadlines are data; timers only wake us up. A timer is armed when none is armed that fires early enough, and one that fires
 *  too early is armed again, so a stale timer does nothing and a busy chain hardly ever touches one (failure 8).
 *  All times are of the monotonic clock.
 *
 *  Blocks above the execution lag are empty, and more of them bring finality no nearer than the commit votes that are missing. So the longer
 *  the unfinished chain, the longer the heartbeat: otherwise one who withholds commit votes while another is away would grow it without end. */

import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import { backedOffDeltaMs, type DelayEstimate, deltaMsOf, measureDelay, NO_ESTIMATE } from "./delay_estimate.ts";
import type { ConsensusConfig, ConsensusTimer } from "./interface.ts";

/** Repetition while stuck slows down to this multiple of its interval. */
export const RESEND_BACK_OFF_MAX = 8;
/** With so many blocks that are not final the heartbeat doubles, and with each further as many, up to this time. */
export const UNFINAL_HEIGHTS_PACED = EXECUTION_LAG_MAX;
export const PACED_HEARTBEAT_MS_MAX = 60_000;
const PROPOSAL_DELTAS = 2;
const VIEW_DELTAS = 3;

export interface Pacemaker {
  enterView(entry: { readonly nowMs: number; readonly isLost: boolean }): void;
  setWork(isAvailable: boolean, nowMs: number): void;
  /** The first proposal of the view has arrived. */
  noteProposal(nowMs: number): void;
  /** QC of the current view: measures Δ. */
  noteQuorum(nowMs: number): void;
  /** Something was certified or became final: the heartbeat counts from here and repetition starts over. */
  noteProgress(nowMs: number): void;
  /** Heights from the last final block to the highest certified one. */
  setUnfinal(heights: number): void;
  /** Something was signed or asked for: repetition waits an interval from here. */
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

interface Clockwork {
  enteredAtMs: number;
  /** Of the view. */
  proposeDelayMs: number;
  progressAtMs: number;
  /** The last signature or request, first or repeated. */
  sentAtMs: number;
  workSinceMs: number | undefined;
  unfinalHeights: number;
  /** When the proposal was due or seen, whichever was first; fixed once it is seen. */
  proposedAtMs: number | undefined;
}

export function createPacemaker(config: ConsensusConfig): Pacemaker {
  const state: Clockwork = {
    enteredAtMs: 0,
    proposeDelayMs: config.proposeDelayMs,
    progressAtMs: 0,
    sentAtMs: 0,
    workSinceMs: undefined,
    unfinalHeights: 0,
    proposedAtMs: undefined,
  };
  const armed = new Map<ConsensusTimer, number>();
  let estimate: DelayEstimate = NO_ESTIMATE;
  let consecutiveTimeouts = 0;
  let resendRounds = 0;
  let viewDeltaMs = deltaMsOf(estimate, config);

  const proposalDueMs = (): number => state.proposedAtMs ?? dueMs(state, config);

  function noteProgress(nowMs: number): void {
    state.progressAtMs = nowMs;
    resendRounds = 0;
  }

  return {
    enterView({ nowMs, isLost }) {
      consecutiveTimeouts = isLost ? consecutiveTimeouts + 1 : 0;
      viewDeltaMs = backedOffDeltaMs(deltaMsOf(estimate, config), consecutiveTimeouts, config);
      state.enteredAtMs = nowMs;
      state.proposeDelayMs = config.proposeDelayMs;
      state.proposedAtMs = undefined;
      resendRounds = 0;
    },
    setWork(isAvailable, nowMs) {
      if (!isAvailable) state.workSinceMs = undefined;
      else state.workSinceMs ??= nowMs;
    },
    noteProposal(nowMs) {
      state.proposedAtMs ??= Math.min(nowMs, proposalDueMs());
    },
    noteQuorum(nowMs) {
      if (state.proposedAtMs === undefined) return;
      const [sampleMs, viewMs] = [nowMs - state.proposedAtMs, VIEW_DELTAS * viewDeltaMs];
      // A late QC shows that the view was too short, and not by how much: it may have waited for a validator that was away.
      if (sampleMs > viewMs && estimate.meanMs === undefined) estimate = { meanMs: viewDeltaMs, deviationMs: 0 };
      estimate = measureDelay(estimate, Math.min(sampleMs, viewMs), config);
    },
    noteProgress,
    setUnfinal(heights) {
      state.unfinalHeights = heights;
    },
    noteSent(nowMs) {
      state.sentAtMs = nowMs;
    },
    noteResend(nowMs) {
      state.sentAtMs = nowMs;
      resendRounds++;
    },
    get proposalDueMs() {
      return proposalDueMs();
    },
    get deadlineMs() {
      return proposalDueMs() + viewDeltaMs * (state.proposedAtMs === undefined ? PROPOSAL_DELTAS : VIEW_DELTAS);
    },
    get resendDueMs() {
      const sinceMs = Math.max(state.enteredAtMs, state.progressAtMs, state.sentAtMs);
      return sinceMs + config.resendMs * Math.min(RESEND_BACK_OFF_MAX, 2 ** resendRounds);
    },
    get enteredAtMs() {
      return state.enteredAtMs;
    },
    arm(timer, atMs, nowMs) {
      const armedMs = armed.get(timer);
      if (armedMs !== undefined && armedMs <= atMs) return undefined;
      armed.set(timer, atMs);
      return Math.max(0, Math.ceil(atMs - nowMs));
    },
    fired: (timer) => void armed.delete(timer),
    get deltaMs() {
      return viewDeltaMs;
    },
    get consecutiveTimeouts() {
      return consecutiveTimeouts;
    },
  };
}

/** Work makes a proposal due at once, but for the spacing of views under load (proposeDelayMs); an idle chain waits for the
 *  heartbeat. A view that follows a lost one finds the heartbeat overdue and waits for nothing. */
function dueMs(state: Clockwork, config: ConsensusConfig): number {
  const heartbeatAtMs = Math.max(state.enteredAtMs, state.progressAtMs + pacedHeartbeatMs(state.unfinalHeights, config));
  if (state.workSinceMs === undefined) return heartbeatAtMs;
  return Math.min(heartbeatAtMs, Math.max(state.enteredAtMs + state.proposeDelayMs, state.workSinceMs));
}

function pacedHeartbeatMs(unfinalHeights: number, { heartbeatMs }: ConsensusConfig): number {
  const doublings = Math.floor(unfinalHeights / UNFINAL_HEIGHTS_PACED);
  return Math.max(heartbeatMs, Math.min(PACED_HEARTBEAT_MS_MAX, heartbeatMs * 2 ** doublings));
}
