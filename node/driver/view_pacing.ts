/** V1: how long a leader with work waits before it proposes, so that views leave time for everything else. What a view costs is measured where it runs:
 *  validators that share a machine, or have a slow one, make fewer and fuller blocks. A view that follows a pause waits for nothing, and neither does one for
 *  which waiting would gather nothing, nor one that sealed transactions wait for (E3): their pause lasts a number of blocks.
 *
 *  It reads no clock. What consensus is told is fixed when a view begins (consensus/pacemaker.ts). */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { View } from "../../types/ids.ts";

export interface ViewPacing {
  /** For a view that begins with the input noted last. */
  readonly delayMs: number;
  /** Call before each step. */
  note(input: ReplicaInput, nowMs: number): void;
  /** The main thread was busy with the machine for so long, waits for a core and for the disk included. */
  noteBusy(ms: number): void;
}

/** Views may keep the machine busy for one part in so many of the time: messages, clients and the other threads need as much again, and the rest is room. */
const TIME_PARTS = 3;
/** How fast the cost of a view follows the last one. */
const COST_PART = 1 / 8;
/** So many transactions must have come between a proposal and the next view for that one to wait: with fewer, views keep up with them. */
const ARRIVALS_MIN = 2;

/** `fixedMs`: what the operator wants instead. `delayMsMax`: what the timers of followers leave room for. */
export function createViewPacing({
  fixedMs,
  delayMsMax,
  isLanePaused,
}: {
  readonly fixedMs: number | undefined;
  readonly delayMsMax: number;
  readonly isLanePaused?: () => boolean;
}): ViewPacing {
  let delayMs = fixedMs ?? 0;
  let busyMs = 0;
  let costMs: number | undefined;
  /** Busy time that a view may use without waiting; grows with time up to the cost of one view, which each view takes from it. */
  let creditMs = 0;
  let creditAtMs = 0;
  let lastView: View | undefined;
  /** Transactions since the latest proposal, and since the latest one that we voted for: anybody may send a proposal. */
  let sinceProposal = 0;
  let arrivals = 0;

  function spend(nowMs: number): void {
    costMs = costMs === undefined ? busyMs : costMs + COST_PART * (busyMs - costMs);
    busyMs = 0;
    // Never more than one view behind: the delay of a view is bounded, and what was too short does not add up.
    creditMs = Math.max(0, Math.min(costMs, creditMs + (nowMs - creditAtMs) / TIME_PARTS)) - costMs;
    creditAtMs = nowMs;
  }

  return {
    get delayMs() {
      return fixedMs === undefined && isLanePaused?.() === true ? 0 : delayMs;
    },
    note(input, nowMs) {
      if (fixedMs !== undefined) return;
      if (input.type === "proposal" || input.type === "signedProposal") sinceProposal = 0;
      if (input.type === "transactions") {
        sinceProposal += input.transactions.length;
        arrivals += input.transactions.length;
      }
      // We vote once for each block that is proposed in time, our own included.
      if (input.type === "signedVote" && input.vote.ballot.kind === "vote" && input.vote.ballot.view !== lastView) {
        lastView = input.vote.ballot.view;
        arrivals = sinceProposal;
        spend(nowMs);
      }
      delayMs = arrivals < ARRIVALS_MIN ? 0 : Math.min(delayMsMax, Math.max(0, creditAtMs - TIME_PARTS * creditMs - nowMs));
    },
    noteBusy(ms) {
      busyMs += ms;
    },
  };
}
