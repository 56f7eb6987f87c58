/** SC16: follows the trace to know the role `leader`, which is the leader of the newest view that an honest validator has entered. */

import type { TraceEvent } from "../trace/events.ts";
import type { Scenario } from "./manifest.ts";

export interface LeaderTracker {
  observe(event: TraceEvent): void;
  /** By its index in the scenario. Undefined until a view has begun. */
  readonly leader: number | undefined;
}

export function createLeaderTracker({ byzantine }: Pick<Scenario, "byzantine">): LeaderTracker {
  const epochs = new Map<number, { readonly epoch: number; readonly seats: readonly number[] }>();
  let newest: { readonly epoch: number; readonly view: number; readonly leader: number } | undefined;
  return {
    observe(event) {
      if (event.type === "epochBegan") epochs.set(event.validator, { epoch: event.domain.epoch, seats: event.seats });
      if (event.type !== "enteredView" || byzantine.some(({ validator }) => validator === event.validator)) return;
      const { epoch = 0, seats = [] } = epochs.get(event.validator) ?? {};
      const isNewer = newest === undefined || epoch > newest.epoch || (epoch === newest.epoch && event.view > newest.view);
      if (isNewer) newest = { epoch, view: event.view, leader: seats[event.leader] ?? event.leader };
    },
    get leader() {
      return newest?.leader;
    },
  };
}
