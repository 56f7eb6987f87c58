/** Tracks reachability through starts, stops and network faults. For each pair of nodes it knows the latest time at which a message from
 *  one can have reached the other, over any number of hops and with any delay. It overestimates: loss, stalls and pauses disconnect
 *  nothing, messages sent before a partition still arrive, and Byzantine validators always reach each other. */

import type { FaultAction } from "../scenario/manifest.ts";
import type { TraceEvent, TraceEventType } from "../trace/events.ts";
import type { CheckedCluster } from "./checker.ts";

export interface Reach {
  observe(event: TraceEvent): void;
  /** The latest time, in microseconds, at which `from` can have sent something that `to` knows by now. Infinity while they are connected,
   *  -1 if they never were. */
  reachedUntilUs(to: number, from: number): number;
  /** Whether all running nodes can reach each other. */
  readonly isWhole: boolean;
}

export const REACH_EVENTS: readonly TraceEventType[] = ["started", "stopped", "halted", "fault", "phase"];

type CuttingAction = Extract<FaultAction, { type: "partition" | "cut" | "message" }>;

export function createReach({ weights, honest }: Pick<CheckedCluster, "weights" | "honest">): Reach {
  const count = weights.length;
  const isUp = weights.map(() => false);
  const cuts = new Map<number, CuttingAction>();
  let core: ReadonlySet<number> = new Set();
  /** By `to * count + from`. */
  let observed = new Array<number>(count * count).fill(-1);
  let isWhole = true;
  /** The pairs that are connected now, directly or through others. */
  let connected = closure();

  function isLinked(from: number, to: number): boolean {
    if (from === to) return true;
    if (!isUp[from] || !isUp[to]) return false;
    if (core.has(from) && core.has(to)) return true;
    if (!honest.has(from) && !honest.has(to)) return true;
    let isCut = false;
    for (const action of cuts.values()) {
      if (lets(action, from, to)) return true;
      isCut ||= separates(action, from, to);
    }
    return !isCut;
  }

  function closure(): boolean[] {
    const reaches = new Array<boolean>(count * count);
    for (let to = 0; to < count; to++) for (let from = 0; from < count; from++) reaches[to * count + from] = isLinked(from, to);
    for (let via = 0; via < count; via++) {
      for (let to = 0; to < count; to++) {
        if (!reaches[to * count + via]) continue;
        for (let from = 0; from < count; from++) reaches[to * count + from] ||= reaches[via * count + from] as boolean;
      }
    }
    return reaches;
  }

  /** Ends the current connections at `atUs`, and records what they can have delivered. */
  function settle(atUs: number): void {
    observed = observed.map((_, pair) => (connected[pair] ? atUs : throughOthers(Math.floor(pair / count), pair % count)));
  }

  function throughOthers(to: number, from: number): number {
    let latest = observed[to * count + from] as number;
    for (let via = 0; via < count; via++) {
      if (connected[to * count + via]) latest = Math.max(latest, observed[via * count + from] as number);
    }
    return latest;
  }

  function change(atUs: number, apply: () => void): void {
    settle(atUs);
    apply();
    connected = closure();
    isWhole = true;
    for (let to = 0; to < count; to++)
      for (let from = 0; from < count; from++) isWhole &&= !isUp[to] || !isUp[from] || (connected[to * count + from] as boolean);
  }

  return {
    get isWhole() {
      return isWhole;
    },
    observe(event) {
      switch (event.type) {
        case "started":
          return change(event.atUs, () => (isUp[event.validator] = true));
        case "stopped":
        case "halted":
          return change(event.atUs, () => (isUp[event.validator] = false));
        case "phase":
          return change(event.atUs, () => {
            if (event.phase === "core") core = new Set(event.core);
            if (event.phase === "heal") cuts.clear();
          });
        case "fault": {
          const { index, edge } = event;
          const { action } = event.fault;
          if (action.type !== "partition" && action.type !== "cut" && action.type !== "message") return;
          return change(event.atUs, () => {
            if (edge === "begin") cuts.set(index, action);
            else cuts.delete(index);
          });
        }
        default:
          return;
      }
    },
    reachedUntilUs: (to, from) => (connected[to * count + from] ? Number.POSITIVE_INFINITY : throughOthers(to, from)),
  };
}

export function separates(action: CuttingAction, from: number, to: number): boolean {
  switch (action.type) {
    case "partition":
      return !action.groups.some((group) => group.includes(from) && group.includes(to));
    case "cut":
      return action.from.includes(from) && action.to.includes(to);
    case "message":
      return false;
  }
}

/** A message with a scripted delivery passes through any partition. */
function lets(action: CuttingAction, from: number, to: number): boolean {
  return action.type === "message" && action.delaysMs.length > 0 && action.message.from === from && action.message.to === to;
}
