/** The lower bound of block time: a block that is too old gets no vote of ours (R14). Like the upper bound, it makes no block invalid.
 *
 *  A block's age is measured against the earlier of two clocks: our wall clock, and the *observed time*, which is the time of a timely
 *  final block plus the monotonic time since it arrived. So a wall clock that jumps ahead does not make correct blocks look old.
 *
 *  Slow clocks vote only for old blocks, and a quorum may need them. So the bound is suspended once a whole rotation of views has passed
 *  after a refusal without a final block. Nothing here is stored, and a restarted node goes by its wall clock. */

import type { Moment, MonotonicMs, TimestampMs, View } from "../types/ids.ts";
import { BLOCK_AGE_MS_MAX, BLOCK_TIME_DRIFT_MS_MAX } from "../types/limits.ts";

/** A view, and the number of validators, which is the length of a rotation. */
interface Position {
  readonly view: View;
  readonly validatorCount: number;
}

export class TimeFloor {
  /** The view of the last stand-in block that we have voted for (old_blocks.ts). */
  standInView: View | undefined;
  /** The observed time minus the monotonic clock. It never falls, so neither faulty leaders nor late blocks can set it back. */
  #observedOffsetMs: number | undefined;
  /** The first view in which we have refused a block since the last final one; during a suspension, since the last timely one. */
  #refusedView: View | undefined;
  /** The last view whose block was too far ahead of our clock. */
  #earlyView: View | undefined;

  ageMs(timeMs: TimestampMs, moment: Moment): number {
    return this.#presentMs(moment) - timeMs;
  }

  /** True if a block with this time is older than the allowed clock difference plus the time that its view may take. */
  isTooOld(timeMs: TimestampMs, moment: Moment, { quorumWaitMs, ...position }: Position & { readonly quorumWaitMs: number }): boolean {
    if (this.#isSuspendedAt(position)) return false;
    return this.ageMs(timeMs, moment) > Math.min(BLOCK_AGE_MS_MAX, BLOCK_TIME_DRIFT_MS_MAX + quorumWaitMs);
  }

  noteRefused(view: View): void {
    this.#refusedView ??= view;
  }

  noteEarly(view: View): void {
    this.#earlyView = view;
  }

  /** True if a block of a later view was too far ahead of our clock, so that our clock may be slow. */
  wasEarlyAfter(view: View): boolean {
    return this.#earlyView !== undefined && this.#earlyView > view;
  }

  /** A final block is *timely* if it arrived no older than the allowed clock difference. It shows that a quorum accepts our time. */
  noteFinal(
    { timeMs, arrivedMs, ...position }: Position & { readonly timeMs: TimestampMs; readonly arrivedMs: MonotonicMs },
    moment: Moment,
  ): void {
    if (!this.#isSuspendedAt(position)) this.#refusedView = undefined;
    const ageOnArrivalMs = this.#presentMs(moment) - (moment.nowMs - arrivedMs) - timeMs;
    if (ageOnArrivalMs > BLOCK_TIME_DRIFT_MS_MAX) return;
    this.#observedOffsetMs = Math.max(this.#observedOffsetMs ?? Number.NEGATIVE_INFINITY, timeMs - arrivedMs);
    this.#refusedView = undefined;
  }

  #isSuspendedAt({ view, validatorCount }: Position): boolean {
    return this.#refusedView !== undefined && view >= this.#refusedView + validatorCount;
  }

  #presentMs({ nowMs, wallMs }: Moment): number {
    return this.#observedOffsetMs === undefined ? wallMs : Math.min(wallMs, nowMs + this.#observedOffsetMs);
  }
}
