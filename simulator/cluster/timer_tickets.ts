/** Tracks the current setting of each timer, as in node/driver/timers.ts, so that the expiry of an earlier setting is ignored. */

import type { ReplicaTimer } from "../../engine/replica/interface.ts";
import type { TimerTicket } from "../../node/driver/timers.ts";

export interface TimerTickets {
  /** Called when the replica sets or cancels the timer, which invalidates its earlier setting. */
  invalidate(timer: ReplicaTimer): void;
  ticketOf(timer: ReplicaTimer): TimerTicket;
  isCurrent(ticket: TimerTicket): boolean;
}

export function createTimerTickets(): TimerTickets {
  const generations = new Map<ReplicaTimer, number>();
  const generationOf = (timer: ReplicaTimer): number => generations.get(timer) ?? 0;
  return {
    invalidate(timer) {
      generations.set(timer, generationOf(timer) + 1);
    },
    ticketOf: (timer) => ({ timer, generation: generationOf(timer) }),
    isCurrent: ({ timer, generation }) => generationOf(timer) === generation,
  };
}
