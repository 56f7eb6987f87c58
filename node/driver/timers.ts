/** The replica's named timers, one per name. Setting or cancelling a timer invalidates any queued expiry of the same name, so the replica
 *  never sees a timer that it has replaced (failure 8: timers armed twice). */

import type { ReplicaTimer } from "../../engine/replica/interface.ts";
import { assert } from "../../types/assert.ts";

export interface TimerTicket {
  readonly timer: ReplicaTimer;
  readonly generation: number;
}

export interface Timers {
  /** Call when the replica sets or cancels this timer. Earlier settings and their expiries become invalid. */
  invalidate(timer: ReplicaTimer): void;
  arm(timer: ReplicaTimer, afterMs: number): void;
  /** Whether this expiry belongs to the latest setting of its timer. */
  isCurrent(ticket: TimerTicket): boolean;
  stop(): void;
}

/** setTimeout takes 32 bits. Longer delays are clamped, which only makes a timer fire early. */
const DELAY_MS_MAX = 2 ** 31 - 1;

export function createTimers(onExpiry: (ticket: TimerTicket) => void): Timers {
  const generations = new Map<ReplicaTimer, number>();
  const handles = new Map<ReplicaTimer, ReturnType<typeof setTimeout>>();
  let isStopped = false;

  function invalidate(timer: ReplicaTimer): void {
    generations.set(timer, (generations.get(timer) ?? 0) + 1);
    clearTimeout(handles.get(timer));
    handles.delete(timer);
  }

  function arm(timer: ReplicaTimer, afterMs: number): void {
    assert(Number.isFinite(afterMs), "a timer's delay is a number");
    if (isStopped) return;
    clearTimeout(handles.get(timer));
    const generation = generations.get(timer) ?? 0;
    handles.set(
      timer,
      setTimeout(() => onExpiry({ timer, generation }), Math.min(Math.max(0, afterMs), DELAY_MS_MAX)),
    );
  }

  return {
    invalidate,
    arm,
    isCurrent: (ticket) => (generations.get(ticket.timer) ?? 0) === ticket.generation,
    stop() {
      isStopped = true;
      for (const handle of handles.values()) clearTimeout(handle);
      handles.clear();
    },
  };
}
